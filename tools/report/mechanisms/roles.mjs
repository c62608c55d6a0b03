// Which node owns a key, and which leads, at a time.
import {inEffect} from './scene.mjs';

/** @typedef {import('./scene.mjs').Json} Json */

/** @type {(node: Json, time: number) => boolean} true unless the key moves */
export const ownsKey = ({ownership = [], conditions = []}, time) =>
  inEffect(conditions, time)?.role !== 'absent' && (inEffect(ownership, time)?.owns ?? true);

/** @type {(node: Json, time: number) => boolean} */
export const leadsAt = ({conditions = []}, time) => inEffect(conditions, time)?.role === 'leader';

/** @type {(node: Json, time: number) => number} when it last became leader; -1 if it never did */
const electedAt = ({conditions = []}, time) =>
  conditions.findLast(
    (/** @type {Json} */ {at, role}, /** @type {number} */ i) =>
      at <= time && role === 'leader' && !['leader', 'paused'].includes(conditions[i - 1]?.role),
  )?.at ?? -1;

/**
 * A node of the same shard that leads, and was elected later.
 * @type {(nodes: Json[], name: string, time: number) => Json | undefined}
 */
export function successorOf(nodes, name, time) {
  const old = nodes.find((each) => each.name === name);
  if (!old || electedAt(old, time) < 0) return undefined;
  return nodes.find(
    (each) =>
      each.shard === old.shard &&
      leadsAt(each, time) &&
      electedAt(each, time) > electedAt(old, time),
  );
}
