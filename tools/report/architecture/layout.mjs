// Places boxes and calls. Dagre lays out each connected part of the graph; the parts, such as the
// variants that a lesson compares, then fill a grid.
import {Graph, layout} from '@dagrejs/dagre';

import {groupBy} from './graph.mjs';

/**
 * @typedef {import('./graph.mjs').Box} Box
 * @typedef {import('./graph.mjs').Call} Call
 * @typedef {{x: number, y: number}} Point
 * @typedef {{width: number, height: number}} Size
 * @typedef {{call: Call, points: Point[], label: Point}} Route
 * @typedef {Size & {downwards: boolean, corners: Map<Box, Point>, routes: Route[]}} Part
 * @typedef {Size & {parts: (Part & Point)[]}} Layout
 */

const gap = {x: 36, y: 22};

/** @type {(graph: import('./graph.mjs').Graph) => import('./graph.mjs').Graph[]} */
function connectedParts({boxes, calls}) {
  const partOf = new Map(boxes.map((box) => [box, box]));
  for (const {from, to} of calls) {
    const [kept, merged] = [partOf.get(from) ?? from, partOf.get(to)];
    for (const [box, part] of partOf) if (part === merged) partOf.set(box, kept);
  }
  return [...groupBy(boxes, (box) => partOf.get(box))].map(([part, members]) => ({
    boxes: members,
    calls: calls.filter(({from}) => partOf.get(from) === part),
  }));
}

/** @type {(graph: import('./graph.mjs').Graph, sizeOf: (box: Box) => Size, downwards: boolean) => Part} */
function layOutPart({boxes, calls}, sizeOf, downwards) {
  const id = (/** @type {Box} */ box) => `box${boxes.indexOf(box)}`;
  const isChain = [calls.map(({from}) => from), calls.map(({to}) => to)].every(
    (ends) => new Set(ends).size === calls.length,
  );
  const graph = new Graph();
  const spacing = {nodesep: 16, edgesep: 14, ranksep: isChain ? 14 : 40};
  graph.setGraph({rankdir: downwards ? 'TB' : 'LR', ...spacing});
  for (const box of boxes) {
    const {width, height} = sizeOf(box);
    graph.setNode(id(box), {width, height});
  }
  for (const {from, to} of calls) {
    graph.setEdge(id(from), id(to), {width: 38, height: 18, labelpos: 'c'});
  }
  layout(graph);

  /** @type {(point: Point) => Point} */
  const rounded = ({x, y}) => ({x: Math.round(x), y: Math.round(y)});
  /** The middle of a box's side: `end` is 1 where calls leave, and -1 where they arrive. */
  const port = (/** @type {Box} */ box, /** @type {number} */ end) => {
    const {x, y, width, height} = graph.node(id(box));
    return downwards ? {x, y: y + (end * height) / 2} : {x: x + (end * width) / 2, y};
  };
  const {width, height} = graph.graph();
  return {
    width: Math.ceil(width),
    height: Math.ceil(height),
    downwards,
    corners: new Map(
      boxes.map((box) => {
        const node = graph.node(id(box));
        return [box, rounded({x: node.x - node.width / 2, y: node.y - node.height / 2})];
      }),
    ),
    routes: calls.map((call) => {
      const edge = graph.edge(id(call.from), id(call.to));
      const points = [port(call.from, 1), ...edge.points.slice(1, -1), port(call.to, -1)];
      return {call, points: points.map(rounded), label: rounded(edge)};
    }),
  };
}

/** @type {(parts: Part[], columns: number) => Layout} */
function inGrid(parts, columns) {
  /** @type {number[]} */
  const widths = [];
  /** @type {number[]} */
  const heights = [];
  const cellOf = (/** @type {number} */ i) => [i % columns, Math.floor(i / columns)];
  parts.forEach(({width, height}, i) => {
    const [column, row] = cellOf(i);
    widths[column] = Math.max(widths[column] ?? 0, width + gap.x);
    heights[row] = Math.max(heights[row] ?? 0, height + gap.y);
  });
  const sum = (/** @type {number[]} */ sizes) => sizes.reduce((a, b) => a + b, 0);
  return {
    width: sum(widths) - gap.x,
    height: sum(heights) - gap.y,
    parts: parts.map((part, i) => {
      const [column, row] = cellOf(i);
      return {...part, x: sum(widths.slice(0, column)), y: sum(heights.slice(0, row))};
    }),
  };
}

/**
 * Returns a function that gives the layout which is largest when scaled into a frame. Calls go
 * from left to right unless going downwards is clearly better.
 * @param {import('./graph.mjs').Graph} graph
 * @param {(box: Box) => Size} sizeOf
 * @returns {(frame: Size) => Layout}
 */
export function layouts(graph, sizeOf) {
  const connected = connectedParts(graph);
  const across = connected.map((part) => layOutPart(part, sizeOf, false));
  /** @type {Part[] | undefined} */
  let down;
  return (frame) => {
    // A page scrolls downwards but not sideways, so too much height counts for less.
    const scale = (/** @type {Size} */ {width, height}) =>
      Math.min(1, frame.width / width, Math.sqrt(frame.height / height));
    const best = (/** @type {Part[]} */ parts) =>
      parts
        .map((_, i) => inGrid(parts, i + 1))
        .reduce((chosen, each) => (scale(each) > scale(chosen) ? each : chosen));
    const usual = best(across);
    if (scale(usual) >= 0.85) return usual;
    down ??= connected.map((part) => layOutPart(part, sizeOf, true));
    const turned = best(down);
    return scale(turned) > 1.1 * scale(usual) ? turned : usual;
  };
}
