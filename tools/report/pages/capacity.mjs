// The page of a capacity search: the answer, the curve, and the objectives that it rests on.
import {extrapolationNote} from '../caveats.mjs';
import {escape, figures, notDrawn, page, table} from '../html.mjs';
import {BadInput, readJson, requireMembers} from '../json.mjs';
import {amount, counted, percent, roughPercent, span} from '../words.mjs';

/** @typedef {import('../charts/capacity.mjs').Capacity} Capacity */

/** @param {string} path @returns {Capacity} */
export function readCapacity(path) {
  const result = readJson(path);
  const lists = ['curve', 'findings', 'notes', 'objectives', 'set_aside'];
  requireMembers(path, result, ['scenario', 'phase', 'runs', 'capacity', ...lists]);
  const damaged = lists.find((name) => !Array.isArray(result[name]));
  if (damaged) throw new BadInput(`${path}: /${damaged}: not a list (run faultline capacity again)`);
  for (const point of result.curve) {
    requireMembers(path, point, ['load', 'goodput', 'utilisation', 'missed', 'workloads']);
  }
  return result;
}

/** @param {Capacity} result */
function curveTable({curve, objectives}) {
  const names = Object.keys(curve[0]?.workloads ?? {});
  const columns = names.flatMap((name) =>
    ['p50', 'p99', 'availability'].map((each) => (names.length > 1 ? `${each} of ${name}` : each)),
  );
  const rows = curve.map(({load, goodput, utilisation, missed, workloads}) => ({
    cells: [
      amount(load),
      amount(goodput),
      ...names
        .map((name) => workloads[name])
        .flatMap((its) => [span(its?.p50), span(its?.p99), percent(its?.availability)]),
      roughPercent(utilisation),
      missed.length === 0
        ? {text: 'met', tone: 'good'}
        : {text: `missed: ${missed.map((i) => i + 1).join(', ')}`, tone: 'bad'},
    ],
  }));
  const list = objectives.map(
    ({text, source}) => `<li>${escape(text)} <span class="dim">(${escape(source)})</span></li>`,
  );
  return `<h2>Objectives</h2>\n<ol>${list.join('\n')}</ol>
<h2>Runs of the first trial</h2>
${table(['load/s', 'goodput/s', ...columns, 'highest utilisation', 'objectives'], rows)}`;
}

/** @param {Capacity} result @param {any[]} charts @param {string[]} runtime */
export function capacityPage(result, charts, runtime) {
  const title = `${result.scenario}: capacity`;
  const {capacity} = result;
  const interval =
    capacity?.high && capacity.trials > 1
      ? `; the range is the 95 % confidence interval of ${capacity.trials} trials`
      : '';
  const notes = [`${counted(result.runs, 'run')}${interval}`, ...result.notes];
  const aside = result.set_aside.map(
    ({text, why}) => `<li>${escape(text)} <span class="dim">(${escape(why)})</span></li>`,
  );
  const body = `<h1>${escape(title)}</h1>${extrapolationNote(result)}
<ul>${result.findings.map((text) => `<li>${escape(text)}</li>`).join('\n')}</ul>
${notes.map((text) => `<p class="dim">${escape(text)}.</p>`).join('\n')}
${figures(charts)}
${curveTable(result)}
${aside.length > 0 ? `<h2>Expectations set aside</h2>\n<ul>${aside.join('\n')}</ul>` : ''}
${notDrawn(charts)}`;
  return page(title, body, charts, runtime);
}
