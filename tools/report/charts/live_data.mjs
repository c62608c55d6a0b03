// What live charts show of a run: its time series, or its frames while it has no result.
import {outageAt} from '../architecture/outages.mjs';
import {distinct, groupBy} from '../lists.mjs';
import {columnOf} from '../series_index.mjs';
import {palette} from '../theme.mjs';
import {amount, percent, span} from '../words.mjs';
import {curve, intervalOf, pointOf, steps} from './common.mjs';

/**
 * @typedef {Record<string, any>} Json
 * @typedef {string} Metric  A key of `metrics`, or any series as "SCOPE.METRIC[ of NAME]".
 * @typedef {{frames?: Json[], result?: Json | null, series?: Json[] | null}} Run
 * @typedef {{run: Run | null, label: string, ghost?: boolean,
 *   legend?: Record<string, {label: string, color: string}>}} Line  The legend is by name.
 * @typedef {{time: number, name: string, value: number}} Row
 * @typedef {{time: number, series: string, value: number | null}} Point
 * @typedef {object} Definition
 * @property {string} title
 * @property {string} scope
 * @property {string} [only] the one name to show
 * @property {string[]} columns its names in the time series
 * @property {(a: number, b: number) => number} merge of several workloads or services
 * @property {(value: number) => string} text
 */

/** @type {Record<Metric, Definition>} */
const metrics = {
  latency: {
    title: 'p99 latency',
    scope: 'workload',
    columns: ['latency_p99'],
    merge: Math.max,
    text: span,
  },
  availability: {
    title: 'Availability',
    scope: 'workload',
    columns: ['availability'],
    merge: Math.min,
    text: percent,
  },
  goodput: {
    title: 'Goodput',
    scope: 'workload',
    columns: ['goodput'],
    merge: (a, b) => a + b,
    text: (rate) => `${amount(rate)}\u00a0/s`,
  },
  stale: {
    title: 'Stale reads',
    scope: 'workload',
    columns: ['stale_fraction'],
    merge: Math.max,
    text: percent,
  },
  lag: {
    title: 'Lag',
    scope: 'service',
    columns: ['replication_lag', 'consumer_lag_time'],
    merge: Math.max,
    text: span,
  },
};

/** @type {(series: string) => Metric} The short name of "SCOPE.METRIC", if it has one. */
export const metricNamed = (series) =>
  Object.keys(metrics).find((key) =>
    metrics[key].columns.some((column) => series === `${metrics[key].scope}.${column}`),
  ) ?? series;

/** @type {(metric: Metric) => Definition} */
export function definitionOf(metric) {
  if (Object.hasOwn(metrics, metric)) return metrics[metric];
  const [, scope, column, only] = /^(\w+)\.(.+?)(?: of (.+))?$/.exec(metric) ?? [];
  const like = Object.values(metrics).find(({columns}) => columns.includes(column));
  const isTime = /latency|staleness|_(time|age|delay)$/.test(column);
  const isShare = /(utilisation|fraction|ratio)$/.test(column);
  const words = column.replace(/^[cg]pu|^./, (first) => first.toUpperCase()).replaceAll('_', ' ');
  const by = ['workload', 'service'].includes(scope) ? '' : ` by ${scope}`;
  return {
    merge: Math.max,
    text: isTime ? span : isShare ? percent : amount,
    ...like,
    title: (like?.title ?? words) + (only ? ` of ${only.replace('@', ' in ')}` : by),
    scope,
    columns: [column],
    only,
  };
}

export const titleOf = (/** @type {Metric} */ metric) => definitionOf(metric).title;

/**
 * Times and shares have their unit in each tick.
 * @type {(run: Run | null, metric: Metric) => string}
 */
export function unitOf(run, metric) {
  const {columns: [column], text} = definitionOf(metric);
  if (text === span || text === percent) return '';
  if (/goodput|throughput|request_rate|offered/.test(column)) return 'requests/s';
  const isRate = Object.values(run?.result?.services ?? {}).some(({metrics: own}) => own?.[column]?.type === 'counter');
  return column.replaceAll('_', ' ') + (isRate ? ' per s' : '');
}

/** All that can be charted. @type {(run: Run | null) => Metric[]} */
export function metricsIn(run) {
  const series = new Set(run?.series?.map(({scope, metric}) => `${scope}.${metric}`));
  const own = [...series].filter((name) => !name.startsWith('run.')).map(metricNamed);
  own.sort((a, b) => titleOf(a).localeCompare(titleOf(b)));
  return [...new Set([...Object.keys(metrics), ...own])];
}

/** More workloads or services than this are merged into one line. */
const maxLines = 6;
/** Replicas in step lag by less than this many seconds. */
const notableLag = 0.5;
const ghostColor = '#88888873';

/** @type {(run: Run, definition: Definition) => Row[]} */
function rowsOf({result, series, frames = []}, {scope, columns, only}) {
  if (result) {
    const drawn = columns.map((column) => columnOf(/** @type {any} */ (series ?? []), column));
    return (series ?? [])
      .filter((row) => row.scope === scope && drawn.includes(row.metric))
      .filter(({name}) => !only || name === only)
      .map(({time, name, value}) => ({time, name, value}))
      .sort((a, b) => a.time - b.time);
  }
  if (only || !['workload', 'service'].includes(scope)) return [];
  return frames
    .flatMap(({from, clients, services}) =>
      Object.entries(scope === 'workload' ? clients : services).flatMap(([name, own]) =>
        columns.map((column) => ({
          time: from,
          name,
          value: column === 'latency_p99' ? own.latency?.p99 : own[column],
        })),
      ),
    )
    .filter(({value}) => typeof value === 'number');
}

/**
 * Whether an availability is 0 because of an outage, as in the diagram. The series counts a request
 * that is held through an outage as served when it was sent.
 * @type {(run: Run, metric: Metric, name: string, time: number) => boolean}
 */
function isDown(run, metric, name, time) {
  if (!metric.includes('availability')) return false;
  const [workload, region = null] = name.split('@');
  return outageAt(run, workload, region, time) !== null;
}

/** @param {Run} run @param {Metric} metric */
function measure(run, metric) {
  const {merge} = definitionOf(metric);
  const [frame] = run.frames ?? [];
  const interval = frame ? frame.to - frame.from : intervalOf({series: run.series ?? []});
  const rows = rowsOf(run, definitionOf(metric)).map((row) => {
    const ends = [row.time, row.time + interval - 1e-9];
    return ends.every((time) => isDown(run, metric, row.name, time)) ? {...row, value: 0} : row;
  });
  const merged = [...groupBy(rows, ({time}) => time).values()].map((all) =>
    all.reduce((a, b) => ({...b, value: merge(a.value, b.value)})),
  );
  return {rows, merged, names: distinct(rows.map(({name}) => name)).sort(), interval};
}

/** @type {WeakMap<Run, Partial<Record<Metric, ReturnType<typeof measure>>>>} */
const cache = new WeakMap();

/** A run is a new object whenever it changes. @type {typeof measure} */
function measured(run, metric) {
  const known = cache.get(run) ?? {};
  cache.set(run, known);
  return (known[metric] ??= measure(run, metric));
}

/**
 * The metric in the interval around `time`: of several lines the worst, with its name, or the total goodput.
 * `source` is the workload or service, if only one has that value.
 * @type {(run: Run | null, metric: Metric, time: number) => {text: string, source?: string}}
 */
export function readoutAt(run, metric, time) {
  if (!run) return {text: '–'};
  const {rows, merged, names, interval} = measured(run, metric);
  const at = Math.min(time + 1e-9, (run.result?.duration ?? Infinity) - 1e-9);
  const row = merged.findLast((each) => each.time <= at);
  if (!row || at >= row.time + interval) return {text: '–'};
  const {columns, text} = definitionOf(metric);
  const now = rows.filter((each) => each.time === row.time);
  const valueOf = (/** @type {string} */ name) =>
    isDown(run, metric, name, at) ? 0 : now.find((each) => each.name === name)?.value;
  const value = names.some((name) => isDown(run, metric, name, at)) ? 0 : row.value;
  const worst = names.filter((name) => valueOf(name) === value);
  const several = worst.length === names.length ? 'all' : `${worst.length} of ${names.length}`;
  const isOneWorkload = new Set(names.map((name) => name.split('@')[0])).size === 1;
  const who = worst.length === 1 ? worst[0].replace(isOneWorkload ? /.*@/ : '', '') : several;
  const note = columns[0] === 'goodput' ? ' in total' : ` (${who})`;
  const isRate = run.result?.services?.[row.name]?.metrics?.[columns[0]]?.type === 'counter';
  return {
    text: text(value) + (isRate ? '\u00a0/s' : '') + (names.length > 1 ? note : ''),
    source: worst.length === 1 ? worst[0] : undefined,
  };
}

/** The interval that readoutAt() reads. @type {(...at: Parameters<typeof readoutAt>) => string} */
export function intervalAt(run, metric, time) {
  if (!run?.frames?.length && !run?.series?.length) return '';
  const {interval} = measured(run, metric);
  const at = Math.min(time + 1e-9, (run.result?.duration ?? Infinity) - 1e-9);
  const index = Math.floor(at / interval);
  return `${[index, index + 1].map((i) => Number((i * interval).toPrecision(9))).join('–')} s`;
}

/** The three metrics that say most about a run. @type {(run: Run | null) => Metric[]} */
export function metricsFor(run) {
  /** @type {(metric: Metric, bound: number) => boolean} */
  const exceeds = (metric, bound) =>
    !!run && measured(run, metric).merged.some(({value}) => value > bound);
  const third = exceeds('stale', 0.01) ? 'stale' : exceeds('lag', notableLag) ? 'lag' : 'goodput';
  return ['latency', 'availability', third];
}

/** Frames tell the faults to the nearest interval. @type {(run: Run) => Json[]} */
function faultsOf({result, frames = []}) {
  if (result) return result.faults;
  const faults = [];
  const latest = new Map();
  for (const {from, to, faults: labels} of frames) {
    for (const label of new Set(labels)) {
      if (latest.get(label)?.to !== from) {
        latest.set(label, {label, from});
        faults.push(latest.get(label));
      }
      latest.get(label).to = to;
    }
  }
  return faults;
}

/** @type {(metric: Metric, points: Point[], interval: number, duration: number) => Point[]} */
function shaped(metric, points, interval, duration) {
  const clock = {series: [{time: 0}, {time: interval}], result: {duration}};
  const shown = points.filter(({time}) => time < duration);
  if (metric.includes('availability')) return steps(shown, clock);
  return curve(shown, clock, metric === 'lag' ? 1 : 0.5);
}

/**
 * The curves of a chart, ghosts first, and its faults. Variants have a curve each; a single run
 * has one for each of a few workloads, and is then `split`.
 * @param {Metric} metric
 * @param {{duration: number, lines: Line[], isSaved?: boolean}} shown
 */
export function curvesOf(metric, {duration, lines, isSaved}) {
  const current = lines.filter(({ghost}) => !ghost);
  const all = [...new Set(lines.flatMap(({run}) => (run ? measured(run, metric).names : [])))];
  const {legend = {}} = current[0] ?? {};
  const cases = Object.keys(legend)
    .filter((name) => all.includes(name))
    .filter((name, i, own) => legend[name].label !== legend[own[i - 1]]?.label);
  const areCases = cases.length > 1;
  const names = areCases ? cases : all.sort();
  const split = current.length <= 1 && names.length > 1 && names.length <= maxLines;
  const curves = [...lines.filter(({ghost}) => ghost), ...current].flatMap((line) => {
    if (!line.run) return [];
    const {rows, merged, interval} = measured(line.run, metric);
    return (split ? names : [line.label]).map((name, i) => {
      const own = split ? rows.filter((row) => row.name === name) : merged;
      const known = split ? areCases && legend[name] : line.legend?.[''];
      const {label = name, color = ''} = known || {};
      const series = split && (line.ghost || (isSaved && lines.length > 1)) ? `${label} (${line.label})` : label;
      const points = own.map((row) => pointOf(row, series));
      const index = (split ? i : current.indexOf(line)) % palette.length;
      return {
        name: series,
        source: name,
        ghost: line.ghost === true,
        color: line.ghost ? ghostColor : color || palette[index],
        dash: line.ghost && !split ? 0 : index,
        points: shaped(metric, points, interval, duration),
      };
    });
  });
  const faults = current[0]?.run ? faultsOf(current[0].run) : [];
  return {curves: curves.filter(({points}) => points.length > 0), faults, split};
}
