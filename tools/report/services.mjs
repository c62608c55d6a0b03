// What results say of services beyond their load: declared metrics, and parts such as partitions.
import {amount, percent, span} from './words.mjs';

/** @typedef {Record<string, any>} Json */

/** @param {string} metric */
export const metricName = (metric) => metric.replaceAll('_', ' ');

/**
 * The headline metrics of a member of "services": rates, latencies, gauges, then the rest.
 * @param {Json | undefined} service
 * @returns {string[]}
 */
export function headlineMetrics(service) {
  const rank = (/** @type {Json} */ {unit, type}) =>
    unit === 'rate' ? 0 : ['ratio', 'gauge', 'counter'].indexOf(type) + 1;
  return Object.entries(service?.metrics ?? {})
    .filter(([, style]) => style.headline)
    .sort(([, a], [, b]) => rank(a) - rank(b))
    .map(([name]) => name);
}

/**
 * Its first headline metric with this `value` under `key`, as in ("unit", "rate").
 * @type {(service: Json | undefined, key: string, value: string) => string | undefined}
 */
export const headlineWith = (service, key, value) =>
  headlineMetrics(service).find((metric) => service?.metrics[metric][key] === value);

/**
 * The unit of a metric of a service or of one of its parts.
 * @type {(service: Json, metric: string) => string}
 */
export const unitOfMetric = (service, metric) =>
  service.metrics?.[metric]?.unit ?? (metric.endsWith('_ratio') ? 'fraction' : 'none');

/**
 * How to show values of a unit that are as large as `largest`: `factor` turns them into `unit`.
 * @type {(unit: string, largest: number) => {unit: string, factor: number}}
 */
export function scaleFor(unit, largest) {
  if (unit === 'duration') return largest >= 2 ? {unit: 's', factor: 1} : {unit: 'ms', factor: 1e3};
  if (unit === 'fraction') return {unit: '%', factor: 100};
  if (unit !== 'size' && unit !== 'bandwidth') return {unit: unit === 'rate' ? '/s' : '', factor: 1};
  const power = Math.max(0, Math.min(3, Math.floor(Math.log10(largest / 10) / 3)));
  const name = ['bytes', 'kB', 'MB', 'GB'][power];
  return {unit: unit === 'size' ? name : `${name}/s`, factor: 1000 ** -power};
}

/** @param {string} metric whether its values in a part are numbers of the service's nodes */
export const namesNode = (metric) => metric === 'leader' || metric === 'owner';

/**
 * A value of a metric of a service or of one of its parts, with its unit.
 * @type {(service: Json, metric: string, value: number | null | undefined) => string}
 */
export function metricText(service, metric, value) {
  if (namesNode(metric)) return service.nodes[value ?? -1] ?? 'none';
  if (typeof value !== 'number') return '–';
  const declared = unitOfMetric(service, metric);
  if (declared === 'duration') return span(value);
  if (declared === 'fraction') return percent(value);
  const {unit, factor} = scaleFor(declared, value);
  return amount(value * factor) + (unit && `\u00a0${unit}`);
}
