// Several workloads in one chart. Scenarios often run the variants of a design side by side.
import {rows} from '../read.mjs';
import {percent} from '../words.mjs';
import {percentile} from '../metrics.mjs';
import {
  axisOfLatencies,
  axisOfShares,
  intervalOf,
  overTime,
  placed,
  pointOf,
  steps,
  withGaps,
} from './common.mjs';

/** @typedef {Record<string, any>} Json */

/** More lines than this cannot be told apart. */
const maxLines = 10;

/**
 * The workloads that have a metric, the highest first; none unless they make a readable chart.
 * @param {Json} result
 * @param {(all: Json) => number | null} metric of the whole run
 * @returns {{name: string, all: Json}[]}
 */
function ranked(result, metric) {
  const found = Object.entries(result.workloads)
    .map(([name, {phases}]) => ({name, all: phases.all, value: metric(phases.all) ?? NaN}))
    .filter(({value}) => !Number.isNaN(value))
    .sort((a, b) => b.value - a.value);
  return found.length < 2 || found.length > maxLines ? [] : found;
}

/**
 * @param {Json} run
 * @param {{name: string}[]} workloads
 * @param {string} metric of the time series
 * @param {number} factor
 */
function linesOf(run, workloads, metric, factor) {
  const names = Object.keys(run.result.workloads).filter((name) =>
    workloads.some((each) => each.name === name),
  );
  const points = names.flatMap((name) =>
    rows(run, 'workload', [metric], name).map((/** @type {Json} */ row) =>
      pointOf(row, name, factor),
    ),
  );
  return {names, points};
}

/** @param {Json} run @returns {Json | null} null if no operation failed */
export function availabilityOfWorkloads(run) {
  const workloads = ranked(run.result, (all) => all.availability);
  const [best, worst] = [workloads[0], workloads.at(-1)];
  if (worst === undefined || worst.all.availability === 1) return null;
  const {names, points} = linesOf(run, workloads, 'availability', 1);
  if (points.length === 0) return null;
  return overTime({
    title: `Mean availability ranges from ${percent(worst.all.availability)} (${worst.name}) to ${percent(best.all.availability)} (${best.name})`,
    subtitle: 'share of operations that were served, by start time and workload',
    result: run.result,
    values: steps(points, run),
    names,
    y: axisOfShares('availability'),
    tooltipFormat: '.1%',
    mark: {interpolate: 'step-after'},
  });
}

/** @param {Json} run @returns {Json | null} */
export function latencyOfWorkloads(run) {
  const workloads = ranked(run.result, (all) => all.latency.p99);
  const {names, points} = linesOf(run, workloads, 'latency_p99', 1e3);
  if (points.length === 0) return null;
  const [slowest, fastest] = [workloads[0], workloads[workloads.length - 1]].map(
    ({name, all}) => `${percentile(all, 'p99')} (${name})`,
  );
  const {axis, about} = axisOfLatencies(points, 'p99 latency (ms)');
  return overTime({
    title: `Overall p99 latency ranges from ${fastest} to ${slowest}`,
    subtitle: `p99 latency of successful operations, by workload${about}`,
    result: run.result,
    values: withGaps(placed(points, run, 0.5), intervalOf(run)),
    names,
    y: axis,
  });
}
