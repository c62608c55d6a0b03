// Draws the whole diagram: boxes, calls, legend and caption.
import {compacted, drawBox} from './box.mjs';
import {drawCall} from './call.mjs';
import {fit, layouts, maxSceneZoom, sceneLayouts} from './layout.mjs';
import {Markup, shortened, textWidth} from './markup.mjs';
import {heatClass, heatSteps, marks, styleSheet} from './style.mjs';
import {description} from './text.mjs';

/**
 * @typedef {import('./box.mjs').Drawn} Drawn
 * @typedef {import('./layout.mjs').Point} Point
 * @typedef {import('./layout.mjs').Size} Size
 * @typedef {import('./views.mjs').View} View
 * @typedef {{width: number, draw: (x: number, y: number) => string}} Item
 */

const margin = 12;
const lineHeight = 17;

/**
 * Explains the colours, and those marks that the picture has.
 * @type {(markup: Markup, picture: string) => Item[]}
 */
function legend(markup, picture) {
  if (markup.views[0].loads.size === 0) return [];
  /** @type {(text: string, width: number, symbol: (x: number, y: number) => string) => Item} */
  const item = (text, width, symbol) => ({
    width: width + textWidth(text, 11) + 14,
    draw: (x, y) =>
      symbol(x, y - 4) + markup.element('text', {class: 'dim', x: x + width, y, text}),
  });
  /** @type {(text: string, style: string, path: string, shift?: number) => Item} */
  const mark = (text, style, path, shift = 0) =>
    item(text, 20, (x, y) =>
      markup.element('path', {class: style, d: `M${x + 8} ${y + shift}${path}`}),
    );
  /** @type {(text: string, style: string) => Item} */
  const dot = (text, style) =>
    item(text, 12, (x, cy) => markup.element('circle', {class: style, cx: x + 4, cy, r: 3.4}));
  const shown = picture + markup.tracks();
  const steps = [...(/[" ]u0[" ]/.test(shown) ? [0] : []), 0.1, ...heatSteps];
  const swatches = steps.map((from) => {
    const isLast = from === steps.at(-1);
    const text = from === 0 ? 'idle' : from === 0.1 ? '<50' : `≥${from * 100}${isLast ? ' %' : ''}`;
    const swatch = item(text, 14, (x, y) =>
      markup.element('rect', {
        class: `node ${heatClass(from)}`,
        x,
        y: y - 5,
        width: 10,
        height: 10,
      }),
    );
    return {...swatch, width: swatch.width - (isLast ? 0 : 8)};
  });
  const node = (/** @type {string} */ text, style = text) => item(text, 18, (x, y) =>
    markup.element('rect', {class: `node ${style}`, x, y: y - 6, width: 12, height: 12, rx: 3}),
  );
  const has = (/** @type {string} */ kind) =>
    markup.views.some((view) => [...view.conditions.values()].some((each) => each === kind));
  return [
    ...(markup.showsLoad
      ? [{...item('node utilisation', 0, () => ''), width: 92}, ...swatches]
      : [node('node', 'u1')]),
    ...(markup.isScene ? [dot('requests', 'dot'), dot('failing', 'dot failing')] : []),
    ...(shown.includes(marks.leader) ? [mark('leader', 'crown', marks.leader, 11)] : []),
    ...(has('down') ? [mark('down', 'mark', marks.down)] : []),
    ...['joining', 'removed'].filter((kind) => shown.includes(`node ${kind}`)).map((kind) => node(kind)),
    ...(has('paused') ? [mark('paused', 'mark', marks.paused)] : []),
    ...(has('impaired') ? [mark('impaired', 'mark', marks.impaired)] : []),
    ...(shown.includes('call quiet') ? [mark('no requests', 'call quiet', 'm-8 0h17')] : []),
    ...(/[" ]cut"/.test(shown) ? [mark('partition', 'cut', 'm-8 0h17')] : []),
    ...(/[" ]degraded"/.test(shown) ? [mark('degraded link', 'degraded', 'm-8 0h17')] : []),
  ];
}

/**
 * Breaks a row of things into lines.
 * @template T
 * @param {T[]} things
 * @param {(thing: T) => number} widthOf
 * @param {number} room
 */
function wrap(things, widthOf, room) {
  /** @type {{thing: T, x: number}[][]} */
  const lines = [];
  let x = Infinity;
  for (const thing of things) {
    if (x + widthOf(thing) > room) {
      lines.push([]);
      x = 0;
    }
    lines[lines.length - 1].push({thing, x});
    x += widthOf(thing);
  }
  return lines;
}

/**
 * Returns a function that draws the diagram to suit a frame; the result has the content of an
 * `svg` element. Without `caption` the page says in its own text what the picture shows.
 * @param {Markup} markup
 * @param {import('./graph.mjs').Graph} graph
 * @param {{name: string, caption: boolean, isCompact?: boolean}} options
 * @returns {(frame: Size) => Drawn & {zoom: number}} At `zoom` a scene fills the frame.
 */
export function diagram(markup, graph, {name, caption, isCompact}) {
  const [overview] = markup.views;
  const boxes = new Map(
    graph.boxes.map((box) => [box, drawBox(markup, isCompact ? compacted(box) : box)]),
  );
  const drawn = (/** @type {import('./graph.mjs').Box} */ box) =>
    /** @type {Drawn} */ (boxes.get(box));
  const layoutFor = (markup.isScene ? sceneLayouts : layouts)(graph, drawn);
  /** @type {(at: Point, content: string) => string} */
  const moved = ({x, y}, content) =>
    markup.element('g', {transform: `translate(${x} ${y})`}, content);

  return (frame) => {
    const height = frame.height - (markup.isLive ? 0 : 26); // without the legend
    const inside = {width: frame.width - 2 * margin, height: height - 2 * margin};
    const layout = layoutFor(inside);
    const whole = {width: layout.width + 2 * margin, height: layout.height + 2 * margin};
    const zoom = Math.min(maxSceneZoom, fit(whole, {...frame, height}));
    // The legend does not grow with a scene.
    const shrink = markup.isScene ? Math.min(1, Number((1.1 / zoom).toFixed(2))) : 1;
    const textRoom = Math.min(overview.loads.size > 0 || overview.tags ? 460 : 0, inside.width);
    const room = Math.max(
      layout.width,
      markup.isScene ? Math.floor(0.8 * textRoom * shrink) : textRoom,
    );
    const left = margin + Math.round((room - layout.width) / 2);
    let svg = layout.parts
      .map(({x, y, corners, routes, downwards}) => {
        const calls = routes.map((route) => drawCall(markup, route, downwards));
        const placed = [...corners].map(([box, corner]) => `\n${moved(corner, drawn(box).svg)}`);
        return `${moved({x: left + x, y: margin + y}, calls.join('') + placed.join(''))}\n`;
      })
      .join('');

    let y = margin + layout.height;
    const items = legend(markup, svg);
    if (items.length > 0) y += 8;
    for (const line of wrap(items, ({width}) => width, room / shrink + 14)) {
      y += Math.round(lineHeight * shrink);
      const spare = room / shrink + 14 - line.reduce((sum, {thing}) => sum + thing.width, 0);
      /** @type {(start: number, y: number) => string} */
      const row = (start, y) => line.map(({thing, x}) => thing.draw(start + x, y)).join('');
      const transform = `translate(${margin} ${y}) scale(${shrink})`;
      svg += markup.isScene
        ? markup.element('g', {class: 'key', transform}, row(Math.round(spare / 2), 0))
        : row(margin, y);
    }
    for (const paragraph of caption && overview.text ? overview.text.split('\n') : []) {
      const words = paragraph.split(' ').map((word) => shortened(word, 40));
      for (const line of wrap(words, (word) => textWidth(`${word} `, 11), room)) {
        y += lineHeight;
        const text = line.map(({thing}) => thing).join(' ');
        svg += markup.element('text', {class: 'dim', x: margin, y, text});
      }
    }
    const size = {width: room + 2 * margin, height: y + margin};
    if (markup.isLive) return {...size, zoom, svg};
    const head =
      markup.element('title', {text: `Architecture${name ? `: ${name}` : ''}`}) +
      markup.element('desc', {text: description(graph, overview)}) +
      (caption ? markup.element('rect', {class: 'paper', ...size, rx: 8}) : '');
    return {...size, zoom, svg: `${head}\n${svg}`};
  };
}

/** @type {(drawn: Drawn, zoom: number, attributes: string, style?: string) => string} */
export const svgElement = ({width, height, svg}, zoom, attributes, style = '') =>
  `<svg ${attributes} role="img" viewBox="0 0 ${width} ${height}" ` +
  `width="${Math.round(width * zoom)}" height="${Math.round(height * zoom)}">${svg}${style}</svg>`;

/**
 * One view as a still scene with its own style: the text of an SVG file, which a page may inline.
 * @type {(name: string, graph: import('./graph.mjs').Graph, view: View, frame: Size) => string}
 */
export function sceneFile(name, graph, view, frame) {
  const drawn = diagram(new Markup([view], true), graph, {name, caption: false})(frame);
  const zoom = Math.min(Math.max(1, drawn.zoom), frame.width / drawn.width);
  const attributes = 'xmlns="http://www.w3.org/2000/svg" class="scene"';
  return svgElement(drawn, zoom, attributes, `<style>${styleSheet()}</style>`);
}
