// The charts of metrics that a model declares with one: a line over time, in the metric's unit.
import {rows} from '../read.mjs';
import {titled} from '../theme.mjs';
import {amount, range} from '../words.mjs';
import {intervalOf, overTime, placed, pointOf, stacked, withGaps} from './common.mjs';

/**
 * @typedef {object} Declaration a member of a service's "metrics" in result.json
 * @property {'counter' | 'gauge' | 'ratio'} type
 * @property {string} unit
 * @property {string | null} chart the chart's title
 */

/** @type {Record<string, {symbol: string, factor: number}>} */
const units = {
  duration: {symbol: 'ms', factor: 1e3},
  size: {symbol: 'bytes', factor: 1},
  bandwidth: {symbol: 'bytes/s', factor: 1},
  rate: {symbol: '/s', factor: 1},
  fraction: {symbol: '%', factor: 100},
};

const meanings = {
  counter: 'per second, in each interval',
  gauge: 'of all nodes, at the end of each interval',
  ratio: 'in each interval',
};

/** @typedef {Record<string, any>} Json */

/**
 * From the least to the most after the warm-up: "12 to 98 %".
 * @param {Json[]} points
 * @param {string} unit
 * @param {Json} result
 */
function extent(points, unit, {warmup}) {
  const late = points.filter(({time}) => time >= warmup);
  const values = (late.length > 0 ? late : points).map(({value}) => value).sort((a, b) => a - b);
  const text = (/** @type {number} */ value) => amount(value) + (unit && `\u00a0${unit}`);
  return range(text(values[0]), text(values[values.length - 1]));
}

/** @param {Json} result */
const aboutExtent = ({warmup}) =>
  warmup > 0 ? `; the title's range leaves out the warm-up of ${warmup}\u00a0s` : '';

/**
 * A cache's hit ratio above the load that its misses put on the backend.
 * @param {Json} run
 * @param {string} cache
 * @param {Json} hitRatio its chart
 */
function withBackendLoad(run, cache, hitRatio) {
  const [backend] = run.result.services[cache].upstream ?? [];
  const found = placed(rows(run, 'service', ['request_rate'], backend ?? ''), run, 0.5);
  const values = found
    .filter((/** @type {Json} */ {time}) => time <= run.result.duration)
    .map((/** @type {Json} */ row) => pointOf(row, backend));
  if (values.length === 0) return hitRatio;
  const load = overTime({
    title: '',
    subtitle: '',
    result: run.result,
    values,
    names: [backend],
    y: {title: 'backend load (/s)', axis: {tickCount: 4}},
  });
  const title = titled(
    `${hitRatio.title.text.join(' ')}; ${backend} gets ${extent(values, 'requests/s', run.result)}`,
    `hit ratio of ${cache}, and requests per second at its backend ${backend}, in each interval${aboutExtent(run.result)}`,
  );
  return stacked([hitRatio, load], {title});
}

/**
 * Null if the metric has no chart or no values.
 * @param {Json} run
 * @param {string} service
 * @param {string} metric
 * @returns {object | null} a Vega-Lite specification
 */
export function declaredChart(run, service, metric) {
  /** @type {Declaration} */
  const {type, unit, chart} = run.result.services[service].metrics[metric];
  const found = placed(rows(run, 'service', [metric], service), run, type === 'gauge' ? 1 : 0.5);
  if (chart === null || found.length === 0) return null;
  const {symbol, factor} = units[unit] ?? {symbol: '', factor: 1};
  const name = metric.replaceAll('_', ' ');
  const suffix = [symbol, type === 'counter' ? 'per second' : ''].filter(Boolean).join(' ');
  const points = found.map((/** @type {object} */ row) => pointOf(row, service, factor));
  const spec = overTime({
    title: `${chart}: ${extent(points, suffix.replaceAll(' ', '\u00a0'), run.result)}`,
    subtitle: `${name} of ${service}, ${meanings[type]}${aboutExtent(run.result)}`,
    result: run.result,
    values: withGaps(points, intervalOf(run)),
    names: [service],
    y: {title: suffix ? `${name} (${suffix})` : name, axis: {tickCount: 5}},
  });
  return metric === 'hit_ratio' ? withBackendLoad(run, service, spec) : spec;
}
