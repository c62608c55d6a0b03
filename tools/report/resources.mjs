// The resources of a service, and the phase whose load is shown. Charts and the diagram share them.

/** From this utilisation on a resource is saturated, as in result.json. */
export const saturation = 0.95;

/** `key` names a resource in `bottlenecks`, `metric` is that of a service, `ofHost` of a host. */
export const resources = [
  {name: 'CPU', key: 'cpu', metric: 'cpu_utilisation', ofHost: 'cpu_utilisation'},
  {name: 'disk', key: 'disk', metric: 'disk_utilisation', ofHost: 'disk_utilisation'},
  {name: 'network', key: 'network', metric: 'network_utilisation', ofHost: 'uplink_utilisation'},
  {name: 'threads', key: 'threads', metric: 'thread_utilisation', ofHost: null},
];

/**
 * The whole run if a resource is saturated throughout, else the longest phase in which one is, else
 * the time before the first fault if it had load. Must agree with bottleneck_phase() in
 * sim/experiment/findings/result_view.cpp.
 * @param {Record<string, any>} result
 * @returns {string}
 */
export function bottleneckPhase({bottlenecks = {}, phases}) {
  const saturated = (/** @type {string} */ name) => bottlenecks[name]?.[0]?.saturated;
  if (saturated('all')) return 'all';
  const [longest] = /** @type {{name: string, from: number, to: number}[]} */ (phases)
    .filter(({name, from, to}) => to > from && saturated(name))
    .sort((a, b) => b.to - b.from - (a.to - a.from));
  return longest?.name ?? (bottlenecks.before?.[0]?.load > 0 ? 'before' : 'all');
}
