// The page of `faultline explain`: the symptom before and after the best remedy, and all reruns.
import {extrapolationNote} from '../caveats.mjs';
import {axisOfLatencies, overTime} from '../charts/common.mjs';
import {page} from '../document.mjs';
import {escape, figures, table} from '../html.mjs';
import {BadInput, requireMembers} from '../json.mjs';
import {readJson} from '../json_file.mjs';
import {amount, count, counted, percent, span} from '../words.mjs';
import {findingsList} from './sections.mjs';

/**
 * @typedef {{change: string, arguments?: string, why?: string, value: number | null,
 *   outcome: string, cost_change: number | null, harms: string[], other_harm?: string,
 *   series?: number[][]}} Rerun
 * @typedef {{kind: string, of: string, metric: string, label?: string, unit: string, from: number,
 *   to: number, value: number | null, series: number[][]}} Symptom
 * @typedef {{scenario: string, runs: number, findings: string[], notes: string[],
 *   symptom: Symptom | null, cost: {monthly: number, currency: string} | null, duration: number,
 *   faults: any[], remedies: Rerun[], no_help: Rerun[], triggers: Rerun[], not_tried: Rerun[],
 *   extrapolation?: any}} Explanation
 */

/** @param {string} path @returns {Explanation} */
export function readExplanation(path) {
  const result = readJson(path);
  const tried = ['remedies', 'no_help', 'triggers'];
  const lists = ['findings', 'notes', 'faults', 'not_tried', ...tried];
  requireMembers(path, result, ['scenario', 'runs', 'symptom', 'cost', 'duration', ...lists]);
  const damaged = lists.find((name) => !Array.isArray(result[name]));
  if (damaged) throw new BadInput(`${path}: /${damaged}: not a list (run faultline explain again)`);
  if (result.symptom) requireMembers(path, result.symptom, ['metric', 'unit', 'value', 'series']);
  for (const rerun of tried.flatMap((name) => result[name])) {
    requireMembers(path, rerun, ['change', 'value', 'outcome', 'cost_change', 'harms']);
  }
  return result;
}

/** @param {Symptom} symptom @param {number | null} value */
const valueText = ({unit}, value) =>
  unit === 'fraction' ? percent(value) : unit === 'none' ? count(value) : span(value);

/** @param {Symptom} symptom */
const labelOf = ({label, metric}) => label ?? metric;

/** @param {number} at */
const instant = (at) => `${amount(Math.round(at * 100) / 100)} s`;

/** @param {Symptom} symptom */
const windowOf = ({from, to}) => `from ${instant(from)} to ${instant(to)}`;

/** @param {Explanation} result @param {Symptom} symptom */
function beforeAndAfter(result, symptom) {
  const after = [...result.remedies, ...result.triggers].find(({series}) => series);
  const lines = [{change: 'as it is', series: symptom.series}, ...(after ? [after] : [])];
  const share = symptom.unit === 'fraction';
  const factor = share ? 100 : symptom.kind === 'lag' ? 1 : 1e3;
  const values = lines.flatMap(({change, series = []}) =>
    series.map(([time, value]) => ({time, series: change, value: value * factor})),
  );
  if (values.length === 0) return null;
  const latency = symptom.kind === 'latency' ? axisOfLatencies(values, 'p99 (ms)') : null;
  const highest = values.reduce((most, {value}) => Math.max(most, value), 0);
  const axis = latency?.axis ?? {
    title: share ? `${labelOf(symptom)} (%)` : 'lag (s)',
    scale: {domain: [0, highest || 1], nice: false},
  };
  const before = `${labelOf(symptom)} of ${symptom.of} ${windowOf(symptom)}: ${valueText(symptom, symptom.value)}`;
  return overTime({
    title: after ? `${before} before, ${valueText(symptom, after.value)} after` : before,
    subtitle: `${after ? `the same seed, before and after the change: ${after.change}` : 'as it is'}${latency?.about ?? ''}`,
    result,
    values,
    names: lines.map(({change}) => change),
    // The padding keeps a line at the top of the scale clear of the names of faults above it.
    y: {...axis, scale: {...axis.scale, padding: 8}},
  });
}

/** @param {Explanation} result */
export const chartsOfExplanation = (result) =>
  result.symptom
    ? [{name: 'before-after', absent: null, spec: beforeAndAfter(result, result.symptom)}]
    : [];

/** @param {Explanation} result @param {Symptom} symptom */
function rerunTable({cost, remedies, no_help: noHelp, triggers}, symptom) {
  /** @type {(text: string) => string[]} */
  const ifBilled = (text) => (cost ? [text] : []);
  /** @type {(change: number | null) => string} */
  const signed = (change) =>
    change === null ? '' : `${Math.round(change) < 0 ? '−' : '+'}${count(Math.abs(change))}`;
  /** @type {(title: string, reruns: Rerun[], tone: string) => object[]} */
  const group = (title, reruns, tone) => [
    ...(reruns.length > 0 ? [{head: true, cells: [title]}] : []),
    ...reruns.map(({change, value, outcome, cost_change: extra, harms, other_harm: other}, i) => ({
      cells: [
        `${reruns === remedies ? `${i + 1}. ` : ''}${change}`,
        valueText(symptom, value),
        other ?? {text: outcome === 'adds nothing' ? 'no clear gain' : outcome, tone},
        ...ifBilled(signed(extra)),
        reruns === triggers ? '' : harms.map((harm) => `• ${harm}`).join('\n'),
      ],
    })),
  ];
  const spare = noHelp.filter(({outcome}) => outcome === 'adds nothing');
  const useless = noHelp.filter((each) => !spare.includes(each));
  const asItIs = ['as it is', valueText(symptom, symptom.value), ''];
  return `<h2>Reruns: ${escape(symptom.of)} ${windowOf(symptom)}</h2>
${table(
  ['change', labelOf(symptom), 'effect', ...ifBilled(`${cost?.currency} a month`), 'price'],
  [
    {cells: [...asItIs, ...ifBilled(count(cost?.monthly)), '']},
    ...group('Remedies, the best first', remedies, 'good'),
    ...group('Helped, but not clearly more than a smaller change', spare, ''),
    ...group('Did not help', useless, 'bad'),
    ...group('Tests of the trigger', triggers, ''),
  ],
)}`;
}

/** @param {Explanation} result @param {any[]} charts @param {string[]} runtime */
export function explanationPage(result, charts, runtime) {
  const title = `${result.scenario}: diagnosis and remedies`;
  /** @type {(heading: string, tag: string, items: string[]) => string} */
  const list = (heading, tag, items) =>
    items.length > 0 ? `${heading}<${tag}><li>${items.join('</li>\n<li>')}</li></${tag}>` : '';
  const commands = result.remedies.map((each) => `<code>${escape(each.arguments)}</code>`);
  const notTried = result.not_tried.map(({change, why}) => escape(`${change}: ${why}`));
  const body = `<h1>${escape(title)}</h1>${extrapolationNote(result)}
${findingsList(result.findings)}
${figures(charts)}
${result.symptom && result.runs > 1 ? rerunTable(result, result.symptom) : ''}
${list('<h2>To apply a remedy</h2>\n<p>Add to <code>faultline run</code>:</p>\n', 'ol', commands)}
${list('<h2>Not tested</h2>\n', 'ul', notTried)}
<p class="dim">${escape([counted(result.runs, 'run'), ...result.notes].join('; '))}.</p>`;
  const css = `code { overflow-wrap: anywhere; }
th:last-child, td:last-child { text-align: left; white-space: pre-line; }`;
  return page(title, body, charts, runtime, {css});
}
