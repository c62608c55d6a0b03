// How the diagram looks: colours for light and dark, icons and marks. Every colour that carries a
// meaning has a number or a shape beside it.
import {saturation} from '../resources.mjs';

const light = {
  paper: '#fff',
  box: '#fff',
  band: '#eef1f5',
  ink: '#1c1c1c',
  dim: '#59616b',
  line: '#7d8794',
  bad: '#c22f1c',
  warn: '#a86400',
  gold: '#ffc400',
  heat: ['#fff', '#bcdcf2', '#f7e08a', '#f5ad5c', '#f0705a'],
  edge: '#c5ccd6',
  accent: '#2472d8',
  good: '#1a7f4b',
};
const dark = {
  paper: '#1a1a1a',
  box: '#1f232a',
  band: '#2c323b',
  ink: '#eceef1',
  dim: '#a9b1bc',
  line: '#8490a0',
  bad: '#ff8672',
  warn: '#f0b24a',
  gold: '#ffc400',
  heat: ['#1f232a', '#2a5676', '#73651c', '#99581a', '#b53524'],
  edge: '#48515e',
  accent: '#62a8ff',
  good: '#5fd39a',
};

/** Utilisations from which the colours after the first two (idle, light load) begin. */
export const heatSteps = [0.5, 0.75, saturation];

/** @param {number} utilisation */
export const heatClass = (utilisation) =>
  `u${utilisation === 0 ? 0 : 1 + heatSteps.filter((step) => utilisation >= step).length}`;

/** @type {(colours: typeof light) => [string, string][]} */
const colourRules = (c) => [
  ['text', `fill:${c.ink}`],
  ['.paper', `fill:${c.paper}`],
  ['.box', `fill:${c.box};stroke:${c.line}`],
  ['.band', `fill:${c.band}`],
  ['.dim', `fill:${c.dim}`],
  ['.call', `stroke:${c.line}`],
  ['.tip', `fill:${c.line}`],
  ['.rate', `stroke:${c.paper}`],
  ['.icon', `stroke:${c.dim}`],
  ['.node', `stroke:${c.line}`],
  ...c.heat.map((fill, i) => /** @type {[string, string]} */ ([`.u${i}`, `fill:${fill}`])),
  ['.joining', `fill:${c.good}88;stroke:${c.good}`],
  ['.crown', `fill:${c.gold};stroke:#5c4400`],
  ['.bad', `fill:${c.bad}`],
  ['.tag', `fill:${c.paper}`],
  ['.hot', `stroke:${c.bad}`],
  ['.cut', `stroke:${c.bad}`],
  ['.degraded', `stroke:${c.warn}`],
  ['.mark', `stroke:${c.bad}`],
  ['.on', `stroke:${c.ink}`],
];

/** @type {[string, string][]} */
const shapeRules = [
  ['text', 'font:11px system-ui,"Segoe UI",Roboto,Arial,sans-serif'],
  ['.name', 'font-size:13px;font-weight:600'],
  ['.bad', 'font-weight:600'],
  ['.tag', 'font-size:10px;font-weight:600'],
  ['.mid', 'text-anchor:middle'],
  ['.end', 'text-anchor:end'],
  ['.clients', 'stroke-dasharray:4 2'],
  ['.call', 'fill:none'],
  ['.rate', 'paint-order:stroke;stroke-width:3;stroke-linejoin:round'],
  ['.removed', 'fill:none;stroke-dasharray:2 2'],
  ['.quiet', 'stroke-dasharray:2 3'],
  ['.icon', 'fill:none;stroke-width:1.3;stroke-linejoin:round'],
  ['.crown', 'stroke-width:.8'],
  ['.hot', 'stroke-width:2.5'],
  ['.cut', 'stroke-width:2;stroke-dasharray:4 3'],
  ['.thin', 'stroke-width:1.2;stroke-dasharray:none'],
  ['.degraded', 'stroke-width:2;stroke-dasharray:2 2'],
  ['.mark', 'fill:none;stroke-width:2.2;stroke-linecap:round;stroke-linejoin:round'],
];

/** @type {(colours: typeof light) => [string, string][]} */
const sceneColourRules = (c) => [
  ['.box:not(.hot)', `stroke:${c.edge}`],
  ['.icon', `stroke:${c.accent}`],
  ['.good', `fill:${c.good}`],
  ['.pill', `fill:${c.box};stroke:${c.edge}`],
  ['.lane', `stroke:${c.accent}`],
  ['.dot', `fill:${c.accent}`],
  ['.failing', `fill:${c.bad}`],
  ['.barrier', `stroke:${c.bad}`],
  ['.level', `stroke:${c.band}`],
  ...[c.accent, '#e0b61f', '#f08c2e', '#e5482f'].map(
    (colour, i) => /** @type {[string, string]} */ ([`.level.u${i + 1}`, `stroke:${colour}`]),
  ),
  ['.down', `fill:${c.box};stroke:${c.bad}`],
  [':is(.leader,.leaderless):not(.cut)', `stroke:${c.warn};stroke-width:1.5`],
  ['[data-kind]:hover:not(:has([data-kind]:hover))>rect', `stroke:${c.accent}`],
  ['g[data-kind][aria-current]>rect', `stroke:${c.accent};stroke-width:2`],
  ['g[data-kind]:focus-visible>rect', `stroke:${c.ink};stroke-width:2.5;stroke-dasharray:none`],
  ['.dot[data-kind]:is(:hover,:focus-visible)', `stroke:${c.accent}55`],
];

/** @type {[string, string][]} */
const sceneShapeRules = [
  ['', 'flex:none;margin:auto'],
  ['text', 'font-variant-numeric:tabular-nums;text-rendering:geometricPrecision'],
  [':is(text,path:not(.lane))', 'pointer-events:none'],
  ['.hot', 'stroke-width:1.6'],
  ['.tag', 'font-size:11px'],
  // Zoomed out, a scene keeps only its names, at a legible size.
  [':is(.far text):not(.name)', 'display:none'],
  [':is(.far .name)', 'font-size:max(13px,11px/var(--zoom))'],
  [':is(.pill,.node):where(:not(.cut))', 'stroke-width:.6'],
  ['.leaderless', 'stroke-dasharray:3 2'],
  ['.level', 'stroke-width:4'],
  ['.lane', 'fill:none;stroke-width:12;stroke-opacity:.07'],
  ['.lane[data-kind]:is(:hover,[aria-current])', 'stroke-opacity:.28'],
  ['.dot', 'stroke:transparent;stroke-width:8'],
  ['.absent', 'display:none'],
  ['.barrier', 'stroke-width:3;stroke-linecap:round'],
  ['[data-kind]', 'cursor:pointer;outline:none;user-select:none'],
  ['.dot[data-kind]', 'cursor:zoom-in'],
];

/**
 * The style sheet of a scene; with `markup`, that of a file, which has only the classes
 * that it uses. Either may be inlined in a page, so neither applies outside its diagram.
 * @param {string} [markup]
 */
export function styleSheet(markup) {
  const used = new Set(markup?.match(/(?<=class=")[^"]*/g)?.flatMap((names) => names.split(' ')));
  /** @param {[string, string][]} rules */
  const sheet = (rules) =>
    rules
      .filter(([selector]) => !markup || selector === 'text' || used.has(selector.slice(1)))
      .map(([selector, rule]) => `${markup ? '.arch ' : 'svg.scene '}${selector}{${rule}}`)
      .join('');
  /** @param {typeof light} c */
  const colours = (c) =>
    sheet(colourRules(c)) +
    (markup ? '' : `${sheet(sceneColourRules(c))}svg.scene:root{background:${c.paper}}`);
  const inDark = `@media screen and (prefers-color-scheme:dark){${colours(dark)}}`;
  return sheet(shapeRules) + (markup ? '' : sheet(sceneShapeRules)) + colours(light) + inDark;
}

/** Paths relative to the centre of a node. */
export const marks = {
  leader: 'm-5-6-1-6 3 2 3-3 3 3 3-2-1 6z',
  down: 'm-5-5 10 10m0-10-10 10',
  paused: 'm-2.5-4v8m5-8v8',
  joining: 'm0-4v8m-3.5-3.5 3.5 3.5 3.5-3.5',
  impaired: 'm0-5v6m0 4v.1',
};

/** Paths relative to the top left corner of a square of 14. */
const icons = {
  clients: 'm7 1a3 3 0 1 0 .1 0zm-6 13c0-7 12-7 12 0z',
  store: 'm1 3c0-3 12-3 12 0s-12 3-12 0v8c0 3 12 3 12 0v-8',
  cache: 'm8 0-6 8h4l-1 6 7-9h-4z',
  globe: 'm7 1a6 6 0 1 0 .1 0c-4 3-4 9 0 12 4-3 4-9 0-12m-6 6h12',
  fork: 'm0 7h14m-10 0 5-5h5m-10 5 5 5h5',
  shield: 'm7 0 6 2c0 6-1 9-6 12-5-3-6-6-6-12z',
  queue: 'm0 3h14v8h-14zm3.5 0v8m3.5-8v8m3.5-8v8',
  gear: 'm7 3a4 4 0 1 0 .1 0zm0-3v3m0 8v3m-7-7h3m8 0h3m-12-5 2 2m6 6 2 2m0-10-2 2m-6 6-2 2',
  server: 'm1 1h12v5h-12zm0 7h12v5h-12zm2-4.5h2m-2 7h2',
};

/** @type {[keyof typeof icons, string][]} */
const modelsByIcon = [
  ['clients', 'clients'],
  ['cache', 'cache'],
  ['globe', 'cdn dns service_discovery'],
  ['fork', 'load_balancer proxy sharded'],
  ['shield', 'api_gateway rate_limiter'],
  ['queue', 'log queue'],
  ['gear', 'worker stream_processor batch_job'],
  ['store', 'atomic_commit calvin causal chain_replication epaxos gossip leader_follower'],
  ['store', 'multi_leader multi_paxos percolator primary_backup quorum raft saga spanner'],
  ['store', 'object_store search_index time_series'],
];

/**
 * Any other model, such as a plug-in's, is a server.
 * @param {string} model
 */
export const iconOf = (model) =>
  icons[modelsByIcon.find(([, models]) => models.split(' ').includes(model))?.[0] ?? 'server'];
