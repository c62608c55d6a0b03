// Which nodes and links the faults of a run hit, and when.
import {legacyOneWay, legacySides} from '../legacy.mjs';
import {groupBy} from '../lists.mjs';

/**
 * @typedef {{label: string, kind: string, what: string, from: number, to: number | null,
 *   hosts?: string[], nodes?: string[], sides?: string[][] | null, targets?: string[][],
 *   one_way?: boolean}} Span
 *   An entry of result.json's `faults`.
 * @typedef {{label: string, at: number, nodes: string[], host?: boolean}} Strike
 * @typedef {{kind: string, sideOf: Map<string, number>, largest: number, divided?: string[],
 *   common: WeakMap<string[], number | undefined>, bridged: WeakMap<object, boolean>}} Split
 *   The sides of a partition or the ends of a degraded link, by host. The weak maps are caches.
 *   `divided` has the clients of regions that the partition runs through.
 * @typedef {{label: string, kind: string, what: string, from: number, to: number, nodes: string[],
 *   struck: string[], split: Split | null, oneWay: boolean}} Fault
 * @typedef {'down' | 'paused' | 'impaired' | 'absent' | 'joining' | 'removed'} Condition
 */

const crashKinds = new Set(['crash', 'random_crashes', 'region_outage']);

/** @type {(kind: string) => Condition} */
const conditionOf = (kind) =>
  crashKinds.has(kind) ? 'down' : kind === 'pause' ? 'paused' : 'impaired';

/**
 * A side that only roles make up (store/leader) is empty in result.json. The strike lists their
 * nodes in the order in which the fault names them.
 * @type {(sides: string[][], groups: string[][], struckHosts: string[]) => string[][]}
 */
function withRoles(sides, groups, struckHosts) {
  const lastEmpty = sides.findLastIndex((side) => side.length === 0);
  const left = [...struckHosts];
  const filled = sides.map((side, i) => {
    if (side.length > 0) return null;
    const roles = groups.length === sides.length ? groups[i].length : 1;
    return left.splice(0, i === lastEmpty ? left.length : roles);
  });
  const moved = new Set(filled.flat());
  return sides.map((side, i) => filled[i] ?? side.filter((host) => !moved.has(host)));
}

/**
 * The host clients@REGION stands for a region's clients in the diagram, but has only those of its
 * first zone. The others are on another side, or on none if the partition takes only that zone.
 * @type {(sides: string[][], nodes: import('./graph.mjs').Node[]) => string[]}
 */
const dividedClients = (sides, nodes) =>
  sides.flatMap((side) => side.filter((host) => /^clients@[^/]+$/.test(host)).filter((host) => {
    const others = sides.flat().filter((each) => each.startsWith(`${host}/`));
    if (others.length > 0) return others.some((each) => !side.includes(each));
    const local = nodes.filter(({region}) => host === `clients@${region}`).map((node) => node.host);
    const isNamed = local.some((each) => side.includes(each));
    return isNamed && local.some((each) => !sides.flat().includes(each));
  }));

/**
 * @param {{faults: Span[], strikes?: Strike[]}} result
 * @param {import('./graph.mjs').Node[]} nodes  The nodes of all services.
 * @returns {Fault[]}
 */
export function faultsOf(result, nodes) {
  const onHost = groupBy(nodes, ({host}) => host);
  const hostOf = new Map(nodes.map(({name, host}) => [name, host]));
  const strikes = groupBy(result.strikes ?? [], ({label}) => label);
  return result.faults.map(({label, kind, what, from, to: end, hosts, nodes: hit, ...span}) => {
    const to = end ?? Infinity;
    const strike = strikes.get(label)?.find(({at}) => at >= from && at < to);
    const struck = strike?.nodes ?? [];
    const struckHosts = struck.flatMap((name) => hostOf.get(name) ?? []);
    const residents = [...(hosts ?? []), ...(strike?.host ? struckHosts : [])]
      .flatMap((host) => onHost.get(host) ?? [])
      .map(({name}) => name);
    const sides =
      span.sides && withRoles(span.sides, span.targets ?? legacySides(what), struckHosts);
    const sizes = (sides ?? []).map((side) => side.filter((host) => onHost.has(host)).length);
    const split = sides && {
      kind,
      sideOf: new Map(sides.flatMap((side, i) => side.map((host) => [host, i]))),
      largest: sizes.lastIndexOf(Math.max(...sizes)),
      divided: dividedClients(sides, nodes),
      common: new WeakMap(),
      bridged: new WeakMap(),
    };
    return {
      label,
      kind,
      what,
      from: strike?.at ?? from, // a fault on a vacant role waits
      to,
      nodes: split ? [] : [...residents, ...(hit ?? []), ...struck],
      struck,
      split: split ?? null,
      oneWay: span.one_way ?? legacyOneWay(what),
    };
  });
}

/**
 * The worst fault of each kind, and those that overlap it. Marking all would make a leader that
 * crashes again and again look like a cluster that is down.
 * @param {Fault[]} faults
 * @param {Record<string, any>[]} episodes  The worst first. Without any, the first fault is taken.
 */
export const worstOfEachKind = (faults, episodes) =>
  [...groupBy(faults, ({kind}) => kind).values()].flatMap((all) => {
    const first = all.reduce((earliest, each) => (each.from < earliest.from ? each : earliest));
    const [worst = first] = episodes.flatMap(
      ({trigger}) => all.find(({label, to}) => label === trigger?.fault && to > trigger.from) ?? [],
    );
    return all.filter(({from, to}) => from < worst.to && to > worst.from);
  });

/**
 * The worst condition of each node that these faults hit, by name.
 * @param {Fault[]} faults
 */
export function conditionsOf(faults) {
  /** @type {Map<string, Condition>} */
  const conditions = new Map();
  for (const condition of /** @type {const} */ (['impaired', 'paused', 'down'])) {
    for (const {kind, nodes} of faults) {
      if (conditionOf(kind) === condition) nodes.forEach((name) => conditions.set(name, condition));
    }
  }
  return conditions;
}

/**
 * The side that all of the hosts are on; undefined if they are on several or on none.
 * @type {(split: Split, hosts: string[]) => number | undefined}
 */
function commonSide({sideOf, common, divided}, hosts) {
  if (!common.has(hosts)) {
    const side = sideOf.get(hosts[0]);
    const isWhole = hosts.every((host) => sideOf.get(host) === side && !divided?.includes(host));
    common.set(hosts, isWhole ? side : undefined);
  }
  return common.get(hosts);
}

/**
 * What lies between two sets of hosts: 'cut' by a partition, a 'degraded' link, or nothing.
 * @type {(splits: Split[], these: string[], those: string[]) => 'cut' | 'degraded' | ''}
 */
export function between(splits, these, those) {
  const apart = splits.filter((split) => {
    const [one, other] = [commonSide(split, these), commonSide(split, those)];
    return one !== undefined && other !== undefined && one !== other;
  });
  if (apart.length === 0) return '';
  return apart.some(({kind}) => kind === 'partition') ? 'cut' : 'degraded';
}

/**
 * Whether a partition separates hosts of `rows`, while another of them reaches both sides.
 * @type {(split: Split, rows: {hosts: string[]}[]) => boolean}
 */
export function isBridged({kind, sideOf, bridged}, rows) {
  if (!bridged.has(rows)) {
    const sides = new Set(rows.flatMap(({hosts}) => hosts.map((host) => sideOf.get(host))));
    bridged.set(rows, kind === 'partition' && sides.has(undefined) && sides.size > 2);
  }
  return bridged.get(rows) ?? false;
}

/**
 * Whether a host is on a smaller side of a partition that no line between `rows` can show, or at
 * either end of one that is bridged.
 * @type {(splits: Split[], host: string, rows: {hosts: string[]}[]) => boolean}
 */
export function isCutOff(splits, host, rows) {
  return splits.some((split) => {
    if (split.kind !== 'partition') return false;
    if (isBridged(split, rows)) return split.sideOf.has(host);
    if ((split.sideOf.get(host) ?? split.largest) === split.largest) return false;
    const sides = rows.map(({hosts}) => commonSide(split, hosts));
    return sides.includes(undefined) || new Set(sides).size === 1;
  });
}
