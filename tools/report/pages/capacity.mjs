// The page of a capacity search: the answer, the curve, and the objectives that it rests on.
import {drawArchitecture} from '../architecture/index.mjs';
import {extrapolationNote} from '../caveats.mjs';
import {page} from '../document.mjs';
import {escape, figures, folded, notDrawn, table} from '../html.mjs';
import {BadInput, requireMembers} from '../json.mjs';
import {readJson} from '../json_file.mjs';
import {amount, counted, percent, roughPercent, span} from '../words.mjs';
import {findingsList} from './sections.mjs';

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

/**
 * The design at its capacity, with the resource of each service that saturates first. Empty for a
 * folder of an earlier version.
 * @param {Capacity} result
 */
export function bottlenecksDiagram({architecture, bottlenecks = [], capacity, limit, curve = []}) {
  if (!architecture) return '';
  // A limit without a utilisation, such as a lock, is not among the bottlenecks.
  const unranked = limit && ['of', 'resource'].some((key) => limit[key] !== bottlenecks[0]?.[key]);
  const tags = new Map(unranked ? [[limit.of, 'bottleneck']] : []);
  const loads = new Map();
  for (const [i, {of, noun, utilisation, ...spread}] of bottlenecks.entries()) {
    if (loads.has(of)) continue;
    const tag = i === 0 && !unranked ? 'saturates first' : '';
    // Of an uneven load, the search does not record which hosts are the busy ones.
    const on = () => (spread.on === spread.out_of ? utilisation : (spread.elsewhere ?? 0));
    loads.set(of, {resource: noun, utilisation, queue: 0, lags: false, tag, on});
  }
  const text = capacity && loads.size > 0 ? `At about ${amount(capacity.value)} requests/s.` : '';
  const met = curve.findLast(({missed}) => missed.length === 0);
  /** @type {(workload: string, region: string | null) => number | null} */
  const availability = (workload, region) => {
    const overall = met?.workloads[workload]?.availability ?? null;
    return region === null || overall === 1 ? overall : null;
  };
  return drawArchitecture(architecture, {loads, tags, availability, rate: () => null, text});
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
  const headings = ['load/s', 'goodput/s', ...columns, 'highest utilisation', 'objectives'];
  return `<h2>Objectives</h2>\n<ol>${list.join('\n')}</ol>
${folded('Runs of the first trial', table(headings, rows))}`;
}

/** @type {(result: Capacity, diagram: string, charts: any[], runtime: string[]) => string} */
export function capacityPage(result, diagram, charts, runtime) {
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
${findingsList(result.findings)}
${figures(charts.slice(0, 1))}
${notes.map((text) => `<p class="dim">${escape(text)}.</p>`).join('\n')}
${diagram && `<figure id="bottlenecks" class="diagram">${diagram}</figure>`}
${figures(charts.slice(1))}
${curveTable(result)}
${aside.length > 0 ? `<h2>Expectations set aside</h2>\n<ul>${aside.join('\n')}</ul>` : ''}
${notDrawn(charts)}`;
  return page(title, body, charts, runtime);
}
