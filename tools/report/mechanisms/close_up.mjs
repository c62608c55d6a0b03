// Chooses a dozen consecutive operations on a key, around an event such as a stale read.
import {versionName} from './scene.mjs';

/**
 * @typedef {import('./scene.mjs').Json} Json
 * @typedef {{kind: string, time: number, index: number, title?: string}} KeyEvent `index` is that
 *   of the operation at the event
 * @typedef {KeyEvent & {operations: Json[], repairs: Json[], times: number[]}} CloseUp
 */

const dozen = 12;
const repairKinds = ['hint delivered', 'anti-entropy repair', 'read repair', 'hint stored'];
const harmKinds = ['stale read', 'lost write', 'failed'];

/**
 * A stale read counts from its start: by its end, the replica may have caught up. So does a failed
 * request, which may end long after its cause.
 * @param {Json} operation
 */
export const momentOf = ({kind, anomalous, outcome, invoked, completed}) =>
  (anomalous && kind === 'get') || outcome !== 'ok' ? invoked : completed;

/** @param {Json} operation */
export function markOf({kind, outcome, anomalous}) {
  if (outcome !== 'ok') return 'failed';
  if (kind === 'get') return anomalous ? 'stale read' : 'read';
  return anomalous ? 'lost write' : 'write';
}

/** @param {Json} repair */
function titleOf({kind, node, from, version}) {
  const value = versionName(version);
  if (kind === 'hint stored') return `${node} stored a hint for a replica that missed a write`;
  if (kind === 'hint delivered') return `${from} kept ${value} as a hint, and handed it to ${node}`;
  const finder = kind === 'read repair' ? 'A read' : 'Anti-entropy';
  return `${finder} found ${node} behind, and repaired it with ${value}`;
}

/** Those whose neighbours were recorded. @param {Record<string, Json[]>} key @returns {KeyEvent[]} */
function eventsOf({operations, repairs = []}) {
  const last = operations.length - 1;
  const isSurrounded = (/** @type {number} */ i) =>
    [4, 5, 6, 7, 8, 9, 10].some((before) => {
      const [from, to] = [Math.max(0, i - before), Math.min(last, i - before + dozen - 1)];
      return operations[to].index - operations[from].index === to - from;
    });
  return [
    ...operations
      .map((each, index) => ({kind: markOf(each), time: momentOf(each), index}))
      .filter(({index}) => isSurrounded(index)),
    ...repairs.map((each) => ({
      ...{kind: each.kind, time: each.at, title: titleOf(each)},
      index: operations.findLastIndex(({invoked}) => invoked <= each.at),
    })),
  ];
}

/**
 * The most telling first: after a fault, that is a repair.
 * @type {(key: Json, run: Json) => string[]}
 */
export function eventKindsOf(key, {faults}) {
  const present = new Set(eventsOf(key).map(({kind}) => kind));
  const order = faults.length > 0 ? [repairKinds, harmKinds] : [harmKinds, repairKinds];
  return [...order.flat(), 'read', 'write'].filter((kind) => present.has(kind));
}

/**
 * Returns the close-up of the event of that kind that is nearest to `time`.
 * @type {(key: Json, kind: string, time: number) => CloseUp | undefined}
 */
export function closeUpOf(key, kind, time) {
  const {operations: all, repairs: known = []} = /** @type {Record<string, Json[]>} */ (key);
  const [event] = eventsOf(key)
    .filter((each) => each.kind === kind)
    .sort((a, b) => Math.abs(a.time - time) - Math.abs(b.time - time));
  if (!event) return undefined;
  const middle = all[event.index];
  const consecutive = all.filter(({index}, i) => index - middle.index === i - event.index);
  // Most of the dozen precede the event, because they explain it.
  const operations = consecutive
    .slice(0, Math.max(dozen, consecutive.indexOf(middle) + 4))
    .slice(-dozen);
  const moments = [event.time, ...operations.map(({invoked}) => invoked)];
  const repairs = known.filter(({at}) => at >= Math.min(...moments) && at <= Math.max(...moments));
  const times = [...new Set([...moments, ...repairs.map(({at}) => at)])].sort((a, b) => a - b);
  return {...event, operations, repairs, times};
}

/** From 0 to 1, with `times` evenly spaced. @type {(times: number[], at: number) => number} */
export function positionAmong(times, at) {
  const i = times.findLastIndex((each) => each <= at);
  if (i < 0 || at > times[times.length - 1]) return Number(i >= 0);
  return (i + 0.5 + (at - times[i]) / ((times[i + 1] ?? Infinity) - times[i])) / times.length;
}
