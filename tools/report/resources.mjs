// What a result says of resources, episodes and limits. Nothing is diagnosed here.

/**
 * @typedef {Record<string, any>} Json
 * @typedef {{resource: string, noun: string, of: string, to?: string | null, capacity?: number,
 *   utilisation: number, saturated: boolean, waiting?: number, refused?: number}} Resource
 * @typedef {Resource & {from?: number, until?: number}} Limit  The times are those of its episode.
 */

/** From this utilisation on a resource is saturated, as in result.json. */
export const saturation = 0.95;

/** The resources that are also metrics: `metric` is that of a service, `ofHost` of a host. */
export const metered = [
  {noun: 'CPU', resource: 'cpu', metric: 'cpu_utilisation', ofHost: 'cpu_utilisation'},
  {noun: 'disk', resource: 'disk', metric: 'disk_utilisation', ofHost: 'disk_utilisation'},
  {noun: 'uplink', resource: 'network', metric: 'network_utilisation', ofHost: 'uplink_utilisation'},
  {noun: 'thread pool', resource: 'threads', metric: 'thread_utilisation', ofHost: null},
];

/** @param {Json} result @returns {Json[]} the worst first */
export const episodesOf = (result) => result.diagnosis?.episodes ?? [];

/** @param {Resource} resource @returns {string} "api's connection pool to db", "the link a-b" */
export const resourceName = ({resource, noun, of, to}) =>
  resource === 'link'
    ? `the link ${of}`
    : `${of}'${of.endsWith('s') ? '' : 's'} ${noun}${to ? ` to ${to}` : ''}`;

/** @param {Json} run @returns {string} the phase whose load is shown */
export const loadPhase = ({facts}) => facts?.load_phase ?? 'all';

/**
 * The resources of a result that was stored without them, from its metrics and `bottlenecks`.
 * @param {Json} result
 * @param {string} phase
 * @returns {Resource[]}
 */
function storedResources({services, bottlenecks = {}}, phase) {
  /** @type {Json[]} */
  const named = bottlenecks[phase] ?? [];
  const all = Object.entries(services).flatMap(([of, {phases}]) =>
    metered.flatMap(({resource, noun, metric}) => {
      const own = named.find((each) => each.of === of && each.resource === resource);
      const utilisation = phases[phase]?.[metric] ?? 0;
      // A disk that is busy with batched syncs limits nothing, and `bottlenecks` passes it over.
      const ranked = Math.min(saturation, (named[0]?.utilisation ?? 1) + 0.05);
      if (!own && resource === 'disk' && utilisation >= Math.max(0.5, ranked)) return [];
      return {resource, noun: own?.pool ?? noun, of, utilisation, saturated: !!own?.saturated};
    }),
  );
  const links = named.filter(({resource}) => resource === 'link');
  /** @param {Json} each */
  const rank = ({of, resource}) =>
    named.findIndex((each) => each.of === of && each.resource === resource) + 1 || named.length + 1;
  return [...all, .../** @type {Resource[]} */ (links)].sort(
    (a, b) => rank(a) - rank(b) || b.utilisation - a.utilisation,
  );
}

/** @param {Json} result @param {string} phase @returns {Resource[]} the busiest first */
export const resourcesIn = (result, phase) =>
  result.resources ? (result.resources[phase] ?? []) : storedResources(result, phase);

/**
 * The limits that the diagnosis names, that of the worst episode first.
 * @param {Json} result
 * @param {string} phase  It matters only for a result that was stored without a diagnosis.
 * @returns {Limit[]}
 */
export function limitsOf(result, phase) {
  if (!result.diagnosis) return resourcesIn(result, phase).filter(({saturated}) => saturated);
  const ofEpisodes = episodesOf(result).flatMap(({limit, from, to}) =>
    limit ? {...limit, from, until: to} : [],
  );
  return ofEpisodes.concat(result.diagnosis.bottleneck ?? []);
}

/**
 * What stands for a service: its diagnosed limit, else its busiest resource.
 * @param {Limit[]} limits
 * @param {Resource[]} resources
 * @param {string} service
 * @returns {Limit}
 */
export function leadingResource(limits, resources, service) {
  const isOwn = (/** @type {Resource} */ {of, resource}) => of === service && resource !== 'link';
  const idle = {...metered[0], of: service, utilisation: 0, saturated: false};
  return (
    limits.find(isOwn) ??
    resources.filter(isOwn).find((each) => each.utilisation > 0.01 || each.resource === 'cpu') ??
    idle
  );
}

/**
 * A row of the scope `resource` of a time series, by its name: "api/0:connections>db", or of
 * clients "users@east:window>api".
 * @param {string} name
 * @returns {{of: string, resource: string, to: string | null}}
 */
export function resourceOfSeries(name) {
  const [, node = '', resource = '', to = null] = /^(.*):([^:>]*)(?:>(.*))?$/.exec(name) ?? [];
  return {of: resource === 'link' ? node : node.replace(/[/@].*$/, ''), resource, to};
}

/** @type {(a: Json, b: Json) => boolean} */
export const isSameResource = (a, b) =>
  a.of === b.of && a.resource === b.resource && (a.to ?? null) === (b.to ?? null);
