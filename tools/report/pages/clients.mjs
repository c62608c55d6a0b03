// What clients saw in a single run: metrics by phase, outages, and latency by kind of operation.
import {withFootnote} from '../caveats.mjs';
import {aboutRepeats, escape, folded, table} from '../html.mjs';
import {estimateIn, metricOf, pathsOf, percentile, withoutInterval} from '../metrics.mjs';
import {faultPhases, rowsOf, textOfRow} from '../phases.mjs';
import {isIdle} from '../relevance.mjs';
import {count, counted, inPhase, kindName, listed, plusMinus, range, span} from '../words.mjs';

/** @typedef {Record<string, any>} Json */
/**
 * A heading, and its text from the metrics and the intervals of a phase. An `optional` column is
 * left out where it has only zeros.
 * @typedef {{heading: string, text: (phase: Json, intervals: Json) => string,
 *   optional?: boolean}} Column
 */

/** An interval narrower than this share of its value is not worth its digits. */
const negligible = 0.002;

/**
 * @param {Json} intervals
 * @param {string} path
 * @param {string} plain the text without an interval
 */
function withInterval(intervals, path, plain) {
  const estimate = estimateIn(intervals, path);
  if (estimate === null || estimate.high - estimate.low < negligible * estimate.value) return plain;
  return plusMinus(estimate, metricOf(path));
}

/**
 * A workload's phases, with their facts. Results before 0.4.0 count lost writes by service only, so
 * their phases get the `lost_writes` of the services that the workload reaches.
 * @param {Json} run
 * @param {string} name
 * @returns {Json}
 */
export function phasesOf({result: {workloads, services}, facts}, name) {
  const {target, phases = {}} = workloads[name] ?? {};
  const isOld = phases.all?.rolled_back_writes === undefined;
  const reached = new Set([target]);
  for (const each of reached) {
    for (const next of services[each]?.upstream ?? []) reached.add(next);
  }
  const lost = (/** @type {string} */ phase) =>
    [...reached].reduce((sum, each) => sum + (services[each]?.phases[phase]?.lost_writes ?? 0), 0);
  return Object.fromEntries(
    Object.entries(phases).map(([phase, metrics]) => [
      phase,
      {...metrics, ...facts?.workloads?.[name]?.phases[phase],
        ...(isOld && {lost_writes: lost(phase)})},
    ]),
  );
}

/** @param {string} text of a cell */
export const isNothing = (text) => /^(–|0(\u00a0\S+)?)$/.test(text);

/** @param {Json | undefined} phase or a kind of operation in it @param {string} path */
export function metricText(phase, path) {
  if (path.startsWith('latency.')) return percentile(phase, path.slice('latency.'.length));
  return metricOf(path).text(phase?.[path === 'outage.longest' ? 'longest_outage' : path]);
}

/** @type {Column[]} */
const columns = pathsOf('run_page')
  .map(metricOf)
  .map(({path, heading, anomaly}) => ({
    heading,
    optional: anomaly,
    text(p, intervals) {
      // The interval of `availability` is that of the share that succeeded.
      const isOther = path === 'availability' && (p.ok_fraction ?? p[path]) !== p[path];
      return withInterval(anomaly || isOther ? {} : intervals, path, metricText(p, path));
    },
  }));

/** @param {Json} result @param {string} name of a phase */
export const hasFault = (result, name) =>
  faultPhases(result).some((/** @type {Json} */ phase) => phase.name === name);

/**
 * One table of workloads by phase.
 * @param {Json} run
 * @param {string[]} workloads
 * @param {Column[]} wanted
 */
function byPhase(run, workloads, wanted) {
  const {result} = run;
  /** @type {string[]} */
  const names = result.phases.map((/** @type {Json} */ phase) => phase.name);
  const steady = names.length === 1;
  const rows = workloads.flatMap((workload) => {
    const phases = phasesOf(run, workload);
    const own = (steady ? names : [...names, 'all']).filter((name) => phases[name]);
    return rowsOf(own, result.faults).map((/** @type {Json} */ row) => ({
      ...row,
      workload,
      phases,
    }));
  });
  const shown = wanted
    .map(({heading, text, optional}) => ({
      heading,
      optional,
      cells: rows.map((row) =>
        textOfRow(row, row.phases, (/** @type {Json} */ metrics, /** @type {string} */ phase) =>
          text(metrics, result.workloads[row.workload].intervals?.[phase] ?? {}),
        ),
      ),
    }))
    .filter(({cells, optional}) => !cells.every(optional ? isNothing : (cell) => cell === '–'));
  const several = Object.keys(result.workloads).length > 1;
  const body = rows.flatMap((row, i) => {
    const label = `${row.workload} → ${result.workloads[row.workload].target}`;
    const cells = shown.map((column) => column.cells[i]);
    if (steady) return [{cells: [label, ...cells]}];
    const first = several && row.workload !== rows[i - 1]?.workload;
    return [
      ...(first ? [{head: true, cells: [label]}] : []),
      {fault: hasFault(result, row.names[0]), cells: [row.text, ...cells]},
    ];
  });
  const headings = [steady ? 'workload' : 'phase', ...shown.map(({heading}) => heading)];
  return withFootnote(table(headings, body)) + aboutRepeats(rows);
}

/** @param {Json} metrics of a workload or a service @returns {string[]} */
export function connectionFacts({connections}) {
  if (connections === undefined) return [];
  const {used, requests_per_connection: each, retransmissions} = connections;
  return [
    `${counted(used, 'connection')} used, ${count(each)} requests on each`,
    ...(retransmissions > 0 ? [counted(retransmissions, 'retransmission')] : []),
  ];
}

/** @param {Json} result @param {string} name @returns {string} "shoppers: " if there are several */
const whose = (result, name) => (Object.keys(result.workloads).length > 1 ? `${name}: ` : '');

/** @param {Json} result @returns {string} what ± means, and why some metrics have none */
function aboutIntervals(result) {
  const paths = pathsOf('comparison').filter((path) => !metricOf(path).anomaly);
  const all = Object.entries(result.workloads).flatMap(([name, {intervals = {}}]) =>
    Object.values(intervals).map((metrics) => ({name, without: withoutInterval(metrics, paths)})),
  );
  if (all.length === 0) return '';
  const whys = all.flatMap(({name, without}) =>
    without.map(({paths: those, why}) => {
      const names = those.map((/** @type {string} */ path) => metricOf(path).name);
      return `<li>${escape(`${whose(result, name)}no interval for ${listed(names)}: ${why}`)}</li>`;
    }),
  );
  return folded(
    'Confidence intervals',
    `<p>± is the 95 % interval within this run. It is left out where it is below 0.1 % of the value. Use --trials for run-to-run variation.</p><ul>${whys.join('')}</ul>`,
  );
}

/** @param {Json} run @returns {string} the main metrics of all workloads */
export function workloadTables(run) {
  const {result} = run;
  const all = Object.keys(result.workloads);
  if (all.length === 0) return '';
  const names = all.filter((name) => !isIdle(result, name));
  const idle = all.filter((name) => isIdle(result, name));
  const note =
    idle.length > 0 ? `<p>No operations after the warm-up: ${escape(listed(idle))}.</p>` : '';
  const connections = names.map((name) => {
    const facts = connectionFacts(result.workloads[name].phases.all).join('; ');
    return facts && `<p>${escape(whose(result, name) + facts)}.</p>`;
  });
  return `<h2>What clients saw</h2>\n${names.length > 0 ? byPhase(run, names, columns) : ''}${note}${connections.join('')}${aboutIntervals(result)}`;
}

/** @param {Json} run @returns {string} p50 and p99 of each kind, where a workload has several */
export function latencyByKind(run) {
  const {result} = run;
  const kindsOf = (/** @type {string} */ name) =>
    Object.keys(result.workloads[name].phases.all.kinds ?? {});
  const mixed = Object.keys(result.workloads).filter((name) => kindsOf(name).length > 1);
  if (mixed.length === 0) return '';
  const wanted = [...new Set(mixed.flatMap(kindsOf))].flatMap((kind) =>
    ['p50', 'p99'].map((each) => ({
      heading: `${kindName(kind)} ${each}`,
      text: (/** @type {Json} */ phase) => percentile(phase.kinds?.[kind], each),
    })),
  );
  return `<h3>Latency by kind of operation</h3>\n${byPhase(run, mixed, wanted)}`;
}

/** @param {Json} [outage] the longest of a workload @returns {string[]} */
function outageFacts({length, kind, places, phase} = {}) {
  const group =
    (kind ? ` of ${kindName(kind)} operations` : '') + (places ? ` in ${listed(places)}` : '');
  return length > 0 ? [`longest outage${group}: ${span(length)}${inPhase(phase)}`] : [];
}

/**
 * @param {Json[]} recoveries
 * @returns {string[]} one for each fault that clients had to recover from
 */
const recoveryFacts = (recoveries) =>
  [...new Set(recoveries.map(({fault}) => fault))].flatMap((fault) => {
    const times = recoveries
      .filter((each) => each.fault === fault)
      .map((each) => each.recovered_after);
    if (times.includes(null)) return `no recovery from ${fault} before the next fault or the end`;
    const [least, most] = [Math.min(...times), Math.max(...times)];
    return most === 0 ? [] : `time to recover from ${fault}: ${range(span(least), span(most))}`;
  });

/** More outages than this are folded. */
const maxOutages = 8;

/** @param {Json} run @returns {string} outages and times to recover */
export function outagesList({result, facts: decided}) {
  const facts = Object.entries(result.workloads).flatMap(([name, {recoveries = []}]) =>
    [
      ...outageFacts(decided?.workloads?.[name]?.outage),
      ...recoveryFacts(isIdle(result, name) ? [] : recoveries),
    ].map((fact) => whose(result, name) + fact),
  );
  if (facts.length === 0) return '';
  const list = `<ul>${facts.map((fact) => `<li>${escape(fact)}</li>`).join('\n')}</ul>`;
  return facts.length > maxOutages ? folded(`${facts.length} outages and recoveries`, list) : list;
}
