// Decides what a run is about: which charts deserve to be open.
import {groupBy, sum} from './lists.mjs';
import {headlineMetrics} from './services.mjs';

/** @typedef {Record<string, any>} Json */

/** Block means that differ by less than this share of the largest are flat. */
const flatWithin = 0.2;
const blocks = 12;

/**
 * Whether every series of a chart over time keeps its level, noise and start-up aside.
 * @param {Json} spec
 * @param {{ignored?: string[], noise?: number}} options series that do not count, and a share by
 *   which block means may differ in addition
 */
function isFlat(spec, {ignored = [], noise = 0} = {}) {
  /** @type {Json[]} */
  const points = (spec.vconcat ?? [spec]).flatMap(
    (/** @type {Json} */ panel) => panel.layer.at(-1).data.values,
  );
  const end = points.reduce((last, {time}) => Math.max(last, time), 0);
  const blockOf = (/** @type {Json} */ {time}) =>
    Math.min(blocks - 1, Math.floor((blocks * time) / (end || 1)));
  const counted = points.filter(
    (point) => point.value !== null && !ignored.includes(point.series) && blockOf(point) !== 0,
  );
  return [...groupBy(counted, ({series}) => series).values()].every((own) => {
    const means = [...groupBy(own, blockOf).values()].map(
      (block) => sum(block.map(({value}) => value)) / block.length,
    );
    return Math.max(...means) - Math.min(...means) <= (flatWithin + noise) * Math.max(0, ...means);
  });
}

/** @param {Json} result */
export const hasPartition = (result) =>
  result.faults.some((/** @type {Json} */ {kind}) => kind === 'partition');

/** @param {Json} result @param {string} workload @returns {boolean} whether any operation failed */
const hasFailures = (result, workload) =>
  (result.workloads[workload]?.phases.all.availability ?? 1) < 1;

/** @param {Json} result @param {string} workload @returns {boolean} if it only warms up */
export const isIdle = (result, workload) => result.workloads[workload]?.phases.all.operations === 0;

/** @param {Json} result @param {string} service */
const hasViolations = (result, service) =>
  result.consistency[service].levels.some((/** @type {Json} */ {verdict}) => verdict === 'invalid');

/** @typedef {{of: string, spec: Json, metric?: string}} Drawn */
/** @typedef {(chart: Drawn, run: Json) => boolean} Rule */

/** @type {Rule} */
const always = () => true;
/** @type {Rule} */
const flat = ({spec}) => isFlat(spec);
/** @type {Rule} */
const singleRun = (_, {trials}) => !trials;

/** @type {Record<string, Rule>} when a kind of chart is folded; kinds not listed are open */
const foldedInRun = {
  availability: ({of}, {result}) => {
    // With one region it repeats a line of the chart of all workloads.
    const regions = Object.keys(result.workloads[of].phases.all.regions ?? {}).length;
    const repeated = regions === 1 && Object.keys(result.workloads).length > 1;
    return repeated || !hasFailures(result, of);
  },
  throughput: ({of, spec}, {result}) => {
    // Three standard deviations of a block's count of Poisson arrivals.
    const noise = 3 / Math.sqrt(result.workloads[of].phases.all.operations / blocks);
    return !hasFailures(result, of) && isFlat(spec, {noise: Math.min(noise, 0.5)});
  },
  latency: ({spec}) => isFlat(spec, {ignored: ['max']}),
  'latency-by-hop': ({of}, {result}) => {
    const {p50, p99} = result.workloads[of].latency_by_hop.all;
    return p99.hops.length < 2 && p99.total < 1.5 * p50.total;
  },
  'latency-distribution': ({of}, {result}) => {
    const {p50, p999} = result.workloads[of].phases.all.latency;
    return p999 < 1.5 * p50;
  },
  consistency: ({of}, {result}) => !hasViolations(result, of),
  'phases-availability': ({of}, {trials}) =>
    trials.workloads[of].phases.all.availability.value === 1,
  'phases-latency': singleRun,
  'phases-staleness': always,
  'replication-lag': flat,
  'diverged-keys': flat,
  'queue-length': flat,
  metric: ({of, metric = '', spec}, {result}) => {
    const service = result.services[of];
    if (headlineMetrics(service).length === 0) return !spec.vconcat && isFlat(spec);
    // Such a service has many metrics, so only a headline in a run with faults is open.
    return !service.metrics[metric].headline || result.faults.length === 0 || isFlat(spec);
  },
  parts: ({of}, {result}) => result.services[of].parts.length <= 2,
  load: ({spec}) => spec.usermeta.imbalance < 1.2,
  promises: always,
  expectations: always,
};

/** Kinds of charts that each workload has. */
const ofWorkloads = /^(availability|throughput|latency|staleness)/;

/**
 * With three or more workloads, the charts of those that no finding is about are folded.
 * @param {Drawn & {kind: string}} chart
 * @param {Json} run
 */
export function isFoldedInRun(chart, run) {
  const {result, findings = []} = run;
  if (ofWorkloads.test(chart.kind)) {
    const crowded = findings.length > 0 && Object.keys(result.workloads).length >= 3;
    const named = findings.some((/** @type {Json} */ {of}) => of === chart.of);
    if (isIdle(result, chart.of) || (crowded && !named)) return true;
  }
  return foldedInRun[chart.kind]?.(chart, run) ?? false;
}

/**
 * @param {Drawn & {kind: string}} chart
 * @param {Json[]} results
 * @param {boolean} cap whether it is CP against AP, whose own chart repeats two others
 */
export function isFoldedInComparison({kind, of, spec, metric = ''}, results, cap) {
  if (kind === 'metric') {
    const values = results.flatMap(({services}) => services[of]?.phases.all[metric] ?? []);
    return Math.max(...values) <= 1.25 * Math.min(...values);
  }
  const failures = results.some((result) => hasFailures(result, of));
  const stale = results.some((result) => result.workloads[of]?.phases.all.stale_reads > 0);
  if (kind.startsWith('pacelc')) return !cap;
  if (kind === 'compare-availability') return cap || !failures;
  if (kind === 'compare-staleness') return cap || !stale;
  if (kind === 'compare-throughput') {
    const rates = results.map((result) => result.workloads[of]?.phases.all.goodput ?? 0);
    return !failures && isFlat(spec) && Math.min(...rates) > 0.95 * Math.max(...rates);
  }
  return kind.startsWith('phases-');
}
