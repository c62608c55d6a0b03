// The times, rates and spikes of a scenario as it is written. A spike is two changes in a row: one
// raises the load, and the next puts it back.
import {setsLoad} from './changes.mjs';

/**
 * @typedef {Record<string, any>} Json
 * @typedef {{path: (string | number)[], number: number, unit: string}} Knob  Sessions have no unit.
 * @typedef {{knobs: Knob[], at: number, length: number, factor: number}} Spike
 */

/** @type {(list: unknown) => Json[]} A text that is being typed may have anything there. */
export const entriesOf = (list) => [list ?? []].flat().map(Object);

/** @type {(pointer: string) => string[]} */
export const pathOf = (pointer) =>
  pointer.split('/').slice(1).map((key) => key.replaceAll('~1', '/').replaceAll('~0', '~'));

/** @type {(root: any, pointer: string) => any} */
export const valueAt = (root, pointer) => pathOf(pointer).reduce((own, key) => own?.[key], root);

/** @type {[RegExp, number][]} */
const units = [
  [/^n/, 1e-9],
  [/^([uµ]|micro)/, 1e-6],
  [/^(ms|milli)/, 1e-3],
  [/^s/, 1],
  [/^m/, 60],
  [/^h/, 3600],
  [/^d/, 86400],
  [/^w/, 7 * 86400],
  [/^y/, 365 * 86400],
];

/** @type {(text: unknown, otherwise: number) => number} */
export function secondsOf(text, otherwise) {
  const [, number, unit = ''] = /^([\d.]+)\s*(\D+)$/.exec(String(text)) ?? [];
  const size = units.find(([pattern]) => pattern.test(unit))?.[1];
  return size ? Number(number) * size : otherwise;
}

const ratePattern = /^([\d_ .]*\d(?:e\d+)?)(\s*[kM]?\s*(?:[a-z]*\s*(?:\/|per).*|[rqt]ps))$/;

/** @type {(value: any, path: Knob['path']) => Knob[]} */
export function knobsIn(value, path) {
  if (typeof value === 'object') {
    return Object.entries(value ?? {}).flatMap(([key, item]) =>
      knobsIn(item, [...path, Array.isArray(value) ? Number(key) : key]),
    );
  }
  if (typeof value === 'number') {
    return /(target|sessions)$/.test(`${path.at(-1)}`) ? [{path, number: value, unit: ''}] : [];
  }
  const [, number, unit] = ratePattern.exec(value) ?? [];
  return number ? [{path, number: Number(number.replace(/[_ ]/g, '')), unit}] : [];
}

/** @param {Knob} knob */
export function perSecond({number, unit}) {
  const multiple = {k: 1e3, M: 1e6}[unit.trim()[0]] ?? 1;
  const period = {m: 60, h: 3600, d: 86400}[/(?:\/|per)\s*(\w)/.exec(unit)?.[1] ?? ''] ?? 1;
  return (number * multiple) / period;
}

/** @type {(change: Json | undefined, pointer: string) => Knob | undefined} */
const setBy = (change, pointer) =>
  knobsIn(change?.set?.[pointer], pathOf(pointer)).find(
    ({path}) => path.length === pathOf(pointer).length,
  );

/** Rates are rounded to three digits. @type {(one: number, other: number) => boolean} */
const isNear = (one, other) => Math.abs(one - other) <= 0.02 * other;

/** The factor by which a change raises loads that the next one lowers, or 0.
 * @type {(changes: Json[], index: number) => number} */
function raiseAt(changes, index) {
  const pair = [changes[index], changes[index + 1]];
  const [pointers, next] = pair.map((each) => Object.keys(each?.set ?? {}).sort());
  if (!pointers.every(setsLoad) || String(pointers) !== String(next)) return 0;
  const factors = pointers.map((pointer) => {
    const [high, low] = pair.map((each) => setBy(each, pointer));
    return high && low ? perSecond(high) / perSecond(low) : NaN;
  });
  const factor = Number(factors[0]?.toPrecision(3));
  const isRaised = factor > 1 && factors.every((each) => isNear(each, factor));
  return isRaised && !raiseAt(changes, index - 1) ? factor : 0;
}

/** The load that a change has set by a time, without spikes.
 * @type {(scenario: Json, pointer: string, time: number) => Knob | undefined} */
export function steppedTo({changes}, pointer, time) {
  const steps = entriesOf(changes)
    .filter((_, index, all) => !raiseAt(all, index) && !raiseAt(all, index - 1))
    .filter((change) => setBy(change, pointer) && secondsOf(change.at, 0) <= time)
    .sort((a, b) => secondsOf(a.at, 0) - secondsOf(b.at, 0));
  return setBy(steps.at(-1), pointer);
}

/**
 * The spike that begins with this change.
 * @type {(scenario: Json, index: number) => Spike | undefined}
 */
export function spikeIn(scenario, index) {
  const changes = entriesOf(scenario.changes);
  const factor = raiseAt(changes, index);
  const [at, until] = [index, index + 1].map((i) => secondsOf(changes[i]?.at, NaN));
  if (!factor || !(at < until)) return undefined;
  const knobs = Object.keys(changes[index].set).map((pointer) => {
    const restored = /** @type {Knob} */ (setBy(changes[index + 1], pointer));
    // A base load that is not written is the default, to which the spike returns.
    const [base = restored] = knobsIn(valueAt(scenario, pointer), restored.path);
    const usual = steppedTo(scenario, pointer, until) ?? base;
    return isNear(perSecond(restored), perSecond(usual)) ? base : undefined;
  });
  return knobs.every((knob) => knob !== undefined)
    ? {knobs, at, length: until - at, factor}
    : undefined;
}
