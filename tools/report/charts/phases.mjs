// What clients saw in each phase, as figures with their intervals over all trials.
import {
  axisTitle,
  estimated,
  estimateIn,
  metricOf,
  phasesIn,
  scaled,
  withoutInterval,
} from '../metrics.mjs';
import {configOf, schema, titled, wrapped} from '../theme.mjs';
import {amount, failuresMark, inPhase, intervalName, listed, plusMinus, span} from '../words.mjs';
import {byShape, intervals, lineOfEach, scaleOf, ticksOf, within} from './intervals.mjs';

/** "bars are 95 % intervals over 20 trials" */
export const overTrials = ({trials, confidence}, marks = 'bars') =>
  `${marks} are ${intervalName(confidence)}s over ${trials} trials`;

/** An estimate for a title: the chart shows its interval. */
export const briefly = (estimate, {unit, text}) =>
  (unit === '' || unit === '/s' ? amount(estimate.value) + unit : text(estimate.value)) +
  (estimate.hides_failures ? failuresMark : '');

/** Whether the interval of an estimate lies above that of another. */
export const isAbove = (a, b) => (a.low ?? a.value) > (b.high ?? b.value);

/** From the least to the largest of {estimate, where}; where, if it is sure and fits one line. */
export function fromTo(metric, found) {
  const sorted = [...found].sort((a, b) => a.estimate.value - b.estimate.value);
  if (sorted.length === 0) return metric.subject;
  const [least, most] = [sorted[0], sorted.at(-1)];
  const [from, to] = [least, most].map(({estimate}) => briefly(estimate, metric));
  if (from === to) return `${metric.subject} is ${from}${found.length > 1 ? ' throughout' : ''}`;
  if (!sorted.some((a) => sorted.some((b) => isAbove(a.estimate, b.estimate)))) {
    return `${metric.subject} does not differ significantly: from ${from} to ${to}`;
  }
  const full = `${metric.subject} ranges from ${from} (${least.where}) to ${to} (${most.where})`;
  const located = isAbove(most.estimate, least.estimate) && wrapped(full).length === 1;
  return located ? full : `${metric.subject} ranges from ${from} to ${to}`;
}

export const spokenPhase = (phase) => inPhase(phase).trim() || 'over the whole run';

function extremes(workload, phases, path) {
  const found = phases
    .map((phase) => ({
      where: spokenPhase(phase),
      estimate: estimateIn(workload.phases[phase], path),
    }))
    .filter(({estimate}) => estimate !== null);
  return fromTo(metricOf(path), found);
}

/** What is said of an estimate: with its unit when pointed at, without it beside its interval. */
export const texts = (estimate, metric, options = {}) => ({
  text: plusMinus(estimate, metric, options),
  label: plusMinus(estimate, metric, {...options, units: false}),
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
  );
}

function percentilesOf(workload, note) {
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
  // One run may tell how sure its median is, and not its 99th percentile.
  const told = values.some(({percentile}) => percentile === 'p99') ? 'latency.p99' : 'latency.p50';
  const scale = scaleOf(values, metric);
  const drawn = within(values, scale);
  const {color, shape} = byShape(phases);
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
      extremes(workload, phases, told),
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
    title: extremes(workload, phases, 'availability'),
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
    title: extremes(workload, phases, 'goodput'),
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
  const worst = values.reduce((a, b) => (b.value > a.value ? b : a));
  const mean = values.find(({row, series}) => row === worst.row && series === stale.time_mean);
  const where = rows.length > 1 ? inPhase(worst.row) : '';
  return intervals({
    title: `Stale reads are up to ${span(worst.value / 1e3)} out of date${where}${mean ? `, ${span(mean.value / 1e3)} on average` : ''}`,
    subtitle: `how long the value of a stale read had been out of date, by phase; ${note}`,
    values,
    rows: rows.filter((row) => values.some((value) => value.row === row)),
    names: Object.values(stale),
    x: {title: 'staleness', logarithmic: true, axis: {labelExpr: timeWithUnit}},
  });
}
