// What clients saw in each phase, as figures with their intervals over all trials.
import {
  axisTitle,
  estimated,
  estimateIn,
  failedShare,
  metricOf,
  phasesIn,
  scaled,
  withoutInterval,
} from '../metrics.mjs';
import {configOf, schema, titled} from '../theme.mjs';
import {inPhase, intervalName, listed, plusMinus} from '../words.mjs';
import {byShape, intervals, lineOfEach, scaleOf, ticksOf, within} from './intervals.mjs';
import {failuresInLegend, withFailures} from './lines.mjs';

/** "bars are 95 % intervals over 20 trials" */
export const overTrials = ({trials, confidence}, marks = 'bars') =>
  `${marks} are ${intervalName(confidence)}s over ${trials} trials`;

/** Whether the interval of an estimate lies above that of another. */
export const isAbove = (a, b) => (a.low ?? a.value) > (b.high ?? b.value);

export const spokenPhase = (phase) => inPhase(phase).trim() || 'over the whole run';

/** What is said of an estimate: with its unit when pointed at, without it beside its interval. */
export const texts = (estimate, metric, failures = {}) => ({
  text: withFailures(estimate ? plusMinus(estimate, metric) : '', failures),
  label: withFailures(estimate ? plusMinus(estimate, metric, {units: false}) : '', failures),
});

/** The phases by themselves if there are several; "all" if it is the only one. */
const apart = (workload) => {
  const phases = phasesIn(workload);
  return phases.length > 1 ? phases.filter((phase) => phase !== 'all') : phases;
};

const percentiles = [
  ['p50', 0.5],
  ['p90', 0.9],
  ['p99', 0.99],
  ['p999', 0.999],
];
const nines = (quantile) => -Math.log10(1 - quantile);
const labelOf = {p50: 'p50', p90: 'p90', p99: 'p99', p999: 'p99.9'};

/** Percentiles of latency of all trials together, a line for each phase. */
export const percentilesByPhase = (trials, name) =>
  percentilesOf(
    trials.workloads[name],
    `all trials together, by percentile and phase; ${overTrials(trials)}`,
  );

/** The same of a single run, as far as it can tell how sure they are; if not, why. */
export function percentilesOfRun(result, name) {
  const phases = result.workloads[name].intervals ?? {};
  const paths = Object.fromEntries(
    percentiles.map(([percentile]) => [`latency.${percentile}`, labelOf[percentile]]),
  );
  const whys = Object.values(phases)
    .flatMap((figures) => withoutInterval(figures, Object.keys(paths)))
    .map((each) => `; no ${listed(each.paths.map((path) => paths[path]))}: ${each.why}`);
  return percentilesOf(
    {phases},
    `by percentile, before any fault; bars are 95\u00a0% confidence intervals within this run${whys.join('')}`,
    result.workloads[name].phases,
  );
}

function percentilesOf(workload, note, measured = workload.phases) {
  const phases = apart(workload);
  const metric = metricOf('latency.p99');
  const step = Math.min(0.045, 0.36 / phases.length);
  const values = phases.flatMap((phase, i) =>
    percentiles.flatMap(([percentile, quantile]) => {
      const estimate = estimateIn(workload.phases[phase], `latency.${percentile}`);
      if (estimate === null) return [];
      return {
        series: phase,
        percentile: labelOf[percentile],
        // Phases stand a little beside each other, so that equal ones can be seen.
        nines: nines(quantile) + (i - (phases.length - 1) / 2) * step,
        text: plusMinus(estimate, metric),
        ...scaled(estimate, metric),
      };
    }),
  );
  if (values.length === 0) return null;
  const scale = scaleOf(values, metric);
  const drawn = within(values, scale);
  const {color, shape} = failuresInLegend(
    byShape(phases),
    phases.map((name) => ({name, failed: failedShare(measured[name])})),
  );
  const shown = percentiles.filter(([percentile]) =>
    values.some((value) => value.percentile === labelOf[percentile]),
  );
  const x = {
    field: 'nines',
    type: 'quantitative',
    title: 'percentile',
    scale: {domain: [0.1, nines(shown.at(-1)[1]) + 0.2], nice: false},
    axis: {
      values: shown.map(([, quantile]) => nines(quantile)),
      labelExpr: percentiles.reduceRight(
        (rest, [percentile, quantile]) =>
          `datum.value < ${nines(quantile) + 0.01} ? '${labelOf[percentile]}' : ${rest}`,
        "''",
      ),
    },
  };
  const y = (field) => ({
    field,
    type: 'quantitative',
    title: axisTitle({...metric, name: 'latency'}),
    scale,
    axis: ticksOf(scale),
  });
  const tooltip = [{field: 'series'}, {field: 'percentile'}, {field: 'text', title: 'latency'}];
  return {
    $schema: schema,
    config: configOf(phases),
    title: titled(
      'Latency percentiles by phase',
      `latency of successful operations, ${note}${scale.type === 'log' ? '; log scale' : ''}`,
    ),
    width: 720,
    height: 260,
    layer: [
      ...lineOfEach(drawn, phases, {
        strokeWidth: 1.2,
        opacity: 0.7,
        encoding: {x, y: y('value'), color},
      }),
      {
        data: {values: drawn.filter(({low, high}) => low !== null && high !== null)},
        mark: {type: 'rule', strokeWidth: 2.5},
        encoding: {x, y: y('low'), y2: {field: 'high'}, color, tooltip},
      },
      {
        data: {values: drawn},
        mark: {type: 'point', filled: true, size: 75, opacity: 1},
        encoding: {x, y: y('value'), color, shape, tooltip},
      },
    ],
  };
}

/** How large a share was answered well in each phase, by the clients' region. */
export function availabilityByPhase(trials, name) {
  const workload = trials.workloads[name];
  const phases = apart(workload);
  const metric = metricOf('availability');
  const everybody = 'all clients';
  const regions = Object.keys(workload.phases.all.regions ?? {});
  const names = regions.length > 1 && regions.length < 7 ? [everybody, ...regions] : [everybody];
  const values = phases.flatMap((row) =>
    names.flatMap((series) => {
      const path = series === everybody ? [] : ['regions', series];
      const figures = path.reduce((at, key) => at?.[key], workload.phases[row]);
      const estimate = estimateIn(figures, 'availability');
      if (estimate === null) return [];
      return {row, series, text: plusMinus(estimate, metric), ...scaled(estimate, metric)};
    }),
  );
  if (values.length === 0) return null;
  return intervals({
    title: 'Availability by phase',
    subtitle: `share of operations that succeeded, by phase${names.length > 1 ? ' and client region' : ''}; ${overTrials(trials)}`,
    values,
    rows: phases,
    names,
    x: {title: axisTitle(metric), full: metric.full},
    step: 13 * names.length + 14,
  });
}

/** How much was done in each phase, and how much came to nothing. */
export function throughputByPhase(trials, name) {
  const workload = trials.workloads[name];
  const phases = apart(workload);
  const metric = metricOf('goodput');
  const named = {goodput: 'goodput', throughput: 'throughput'};
  const names = Object.values(named);
  const values = phases.flatMap((row) =>
    Object.entries(named).flatMap(([path, series]) => {
      const estimate = estimateIn(workload.phases[row], path);
      if (estimate === null) return [];
      return {row, series, ...texts(estimate, metric), ...scaled(estimate, metric)};
    }),
  );
  if (values.length === 0) return null;
  return intervals({
    title: 'Throughput by phase',
    subtitle: `operations per second, by phase; ${overTrials(trials)}`,
    values,
    rows: phases,
    names,
    x: {title: 'throughput (operations/s)', axis: {format: '~s'}},
  });
}

/** For milliseconds that may be many seconds: each label has the unit that people say. */
const timeWithUnit =
  "datum.value < 1000 ? format(datum.value, '~g') + ' ms' : format(datum.value / 1000, '~g') + ' s'";

const stale = {
  time_mean: 'mean',
  time_max: 'max',
};

/**
 * How old what stale reads returned was, by phase. `phasesOf` are the phases of a workload in a
 * result or in a summary; figures of a single run have no interval.
 */
export function stalenessInTime(phasesOf, note) {
  const metric = {name: 'staleness', unit: 'ms', factor: 1e3, logarithmic: true};
  const rows = Object.keys(phasesOf).filter((phase, _, every) =>
    every.length === 1 ? true : phase !== 'all',
  );
  const values = rows.flatMap((row) =>
    Object.entries(stale).flatMap(([path, series]) => {
      const found = estimated(phasesOf[row].staleness?.[path] ?? null);
      if (found === null || !(found.value > 0)) return [];
      const text = plusMinus(found, metric);
      return {row, series, text, label: text, ...scaled(found, metric)};
    }),
  );
  if (values.length === 0) return null;
  return intervals({
    title: 'Staleness by phase',
    subtitle: `how long the value of a stale read had been out of date, by phase; ${note}`,
    values,
    rows: rows.filter((row) => values.some((value) => value.row === row)),
    names: Object.values(stale),
    x: {title: 'staleness', logarithmic: true, axis: {labelExpr: timeWithUnit}},
  });
}
