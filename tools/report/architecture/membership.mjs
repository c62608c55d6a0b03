// Which nodes of a store whose size changes have yet to join, are copying its data, or have left.
import {groupBy} from '../lists.mjs';

/** @typedef {{node: string, from: number, ready: number, to: number}} Stay  It copies until `ready`. */
/** @typedef {import('./views.mjs').View['conditions']} Conditions */
/** @type {(result: any) => Stay[]} */
export const staysOf = ({services, events = [], diagnosis}) =>
  Object.entries(services).flatMap(([name, {membership = []}]) =>
    membership.map((/** @type {any} */ {node, joined, left}) => {
      const caughtUp = events.find((/** @type {any} */ e) => e.node === node && e.event === 'caught up' && e.at >= joined);
      // The list of events may end early. The node is then ready when the whole resize is.
      const resize = diagnosis?.sharding?.[name]?.reshardings
        ?.find((/** @type {any} */ {to}) => to > joined);
      const ready = joined === undefined ? 0 : (caughtUp?.at ?? resize?.to ?? Infinity);
      return {node, from: joined ?? 0, ready, to: left ?? Infinity};
    }),
  );

/**
 * Adds the membership at a time to the conditions. A fault shows only on a node that is there.
 * @type {(conditions: Conditions, stays: Stay[], time: number) => Conditions}
 */
export function withMembership(conditions, stays, time) {
  for (const [node, own] of groupBy(stays, (stay) => stay.node)) {
    const stay = own.findLast(({from}) => from <= time);
    if (!stay || stay.to <= time) conditions.set(node, stay ? 'removed' : 'absent');
    else if (time < stay.ready && !conditions.has(node)) conditions.set(node, 'joining');
  }
  return conditions;
}
