// Finds the rows of a time series without scanning it, in Node and in the lab's page.

/**
 * Row numbers by scope, metric and name.
 * @typedef {Map<string, Map<string, Map<string, number[]>>>} Index
 */

/** @type {WeakMap<object, {length: number, index: Index}>} by time series, which may only grow */
const indexes = new WeakMap();

/** @param {import('./series_csv.mjs').Row[]} series @returns {Index} */
export function seriesIndex(series) {
  const known = indexes.get(series);
  if (known?.length === series.length) return known.index;
  const index = new Map();
  series.forEach(({scope, metric, name}, i) => {
    const byMetric = index.get(scope) ?? index.set(scope, new Map()).get(scope);
    const byName = byMetric.get(metric) ?? byMetric.set(metric, new Map()).get(metric);
    (byName.get(name) ?? byName.set(name, []).get(name)).push(i);
  });
  indexes.set(series, {length: series.length, index});
  return index;
}

/** @type {Record<string, string>} Charts show the share served in time, and answers as they arrive. */
const preferred = {availability: 'served_fraction', goodput: 'answer_rate'};

/**
 * The metric whose rows are drawn for `metric`. Older runs lack the preferred one.
 * @type {(series: Parameters<typeof seriesIndex>[0], metric: string) => string}
 */
export const columnOf = (series, metric) =>
  seriesIndex(series).get('workload')?.has(preferred[metric]) ? preferred[metric] : metric;
