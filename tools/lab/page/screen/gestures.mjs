// What clicks, keys and drawn lines do on a diagram.
import {signal} from '@preact/signals';

import {connect} from '../editor/design.mjs';
import {dialog, player, selection, tab, toast} from '../state.mjs';
import {addPartition} from './faults.mjs';

/** @typedef {{x: number, y: number}} Point */

/** The line that is being drawn, in the window's coordinates. */
export const line = signal(/** @type {{from: Point, to: Point, cuts: boolean} | null} */ (null));

/** @type {(element: EventTarget | null) => Record<string, any>} */
function partAt(element) {
  const dataOf = (/** @type {string} */ key) =>
    /** @type {any} */ (element)?.closest(`[data-${key}]`)?.dataset;
  return {...dataOf('kind'), lane: Number(dataOf('lane')?.lane)};
}

/** @param {Record<string, any>} part */
function choose({kind, name, service, from, to, lane}) {
  if (kind === 'request') {
    player.pause();
    dialog.value = {kind, from, to, lane};
    return;
  }
  selection.value = kind ? {kind, name, service, from, to, lane} : null;
  if (kind && tab.value !== 'JSON') tab.value = 'Settings';
}

/**
 * The names of the parts on either side of a line, without those beyond its ends.
 * @type {(parts: Iterable<Element>, from: Point, to: Point) => string[][]}
 */
function sidesOf(parts, from, to) {
  const [dx, dy] = [to.x - from.x, to.y - from.y];
  const sides = new Map();
  for (const part of parts) {
    const {left, top, width, height} = part.getBoundingClientRect();
    const [x, y] = [left + width / 2 - from.x, top + height / 2 - from.y];
    const along = (x * dx + y * dy) / (dx * dx + dy * dy);
    const across = x * dy - y * dx;
    const {name} = partAt(part);
    // A zone has a row in each service, and the one nearest to the line decides.
    const isNearest = Math.abs(across) < Math.abs(sides.get(name) ?? Infinity);
    if (width > 0 && along >= 0 && along <= 1 && isNearest) sides.set(name, across);
  }
  return [1, -1].map((sign) => [...sides.keys()].filter((name) => sign * sides.get(name) > 0));
}

/** @type {(diagram: Element, start: Record<string, any>, from: Point, to: Point) => void} */
function finishLine(diagram, start, from, to) {
  const end = partAt(document.elementFromPoint(to.x, to.y));
  const boxOf = (/** @type {Record<string, any>} */ {kind, name, service}) =>
    kind === 'service' || kind === 'workload' ? name : service;
  if (boxOf(start) && boxOf(end) && boxOf(start) !== boxOf(end)) {
    return void connect(boxOf(start), boxOf(end));
  }
  const arePlaces = [start, end].every(({kind}) => kind === 'zone' || kind === 'node');
  if (arePlaces && start.name !== end.name) return addPartition([start.name], ['rest']);
  for (const kind of ['zone', 'node']) {
    const [one, other] = sidesOf(diagram.querySelectorAll(`[data-kind=${kind}]`), from, to);
    if (one.length > 0 && other.length > 0) return addPartition(one, other);
  }
  toast('Draw a line between zones or nodes for a partition, or from box to box to connect them.');
}

/** @param {PointerEvent} down */
function onPointerDown(down) {
  if (down.button !== 0 || down.shiftKey) return;
  const diagram = /** @type {HTMLElement} */ (down.currentTarget);
  const start = partAt(down.target);
  const from = {x: down.clientX, y: down.clientY};
  diagram.setPointerCapture(down.pointerId);
  diagram.onpointermove = ({clientX: x, clientY: y}) => {
    if (!line.value && Math.hypot(x - from.x, y - from.y) < 8) return;
    line.value = {from, to: {x, y}, cuts: start.kind !== 'service' && start.kind !== 'workload'};
  };
  diagram.onpointerup = () =>
    line.value ? finishLine(diagram, start, from, line.value.to) : choose(start);
  diagram.onlostpointercapture = () => {
    diagram.onpointermove = diagram.onpointerup = line.value = null;
  };
}

/** @param {KeyboardEvent} event */
function onKeyDown(event) {
  if (event.key !== 'Enter') return;
  event.preventDefault();
  choose(partAt(event.target));
  setTimeout(() =>
    /** @type {any} */ (document.querySelector('.selected .actions button'))?.focus(),
  );
}

export const gestures = {onPointerDown, onKeyDown};
