// The charts of metrics that a model declares with one: a line over time, in the metric's unit.
import {rows} from '../read.mjs';
import {intervalOf, overTime, placed, pointOf, withGaps} from './common.mjs';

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

/**
 * Null if the metric has no chart or no values.
 * @param {{result: {services: Record<string, {metrics: Record<string, Declaration>}>}}} run
 * @param {string} service
 * @param {string} metric
 * @returns {object | null} a Vega-Lite specification
 */
export function declaredChart(run, service, metric) {
  const {type, unit, chart} = run.result.services[service].metrics[metric];
  const found = placed(rows(run, 'service', [metric], service), run, type === 'gauge' ? 1 : 0.5);
  if (chart === null || found.length === 0) return null;
  const {symbol, factor} = units[unit] ?? {symbol: '', factor: 1};
  const name = metric.replaceAll('_', ' ');
  const suffix = [symbol, type === 'counter' ? 'per second' : ''].filter(Boolean).join(' ');
  const points = found.map((/** @type {object} */ row) => pointOf(row, service, factor));
  return overTime({
    title: chart,
    subtitle: `${name} of ${service}, ${meanings[type]}`,
    result: run.result,
    values: withGaps(points, intervalOf(run)),
    names: [service],
    y: {title: suffix ? `${name} (${suffix})` : name},
  });
}
