// The panels of --show operations and --show roles.
import {distinct} from '../../lists.mjs';
import {palette} from '../../theme.mjs';
import {scaleOf} from '../intervals.mjs';
import {colourBy} from '../spec.mjs';
import {endOf, timeAxis, timeMarks, titledAxis} from './axes.mjs';

/**
 * @typedef {import('./chart.mjs').Row} Row
 * @typedef {(chart: import('./chart.mjs').Chart, panel: import('./chart.mjs').Panel) => any[]} Layers
 */

const [blue, vermilion, green, purple, orange, sky, black] = palette;
const outcomeColours = {
  ok: sky,
  aborted: green,
  'stale read': purple,
  'timed out': orange,
  failed: vermilion,
  'lost write': black,
};
const roleColours = {
  leader: blue,
  candidate: orange,
  follower: '#cfe3f2',
  up: '#cfe3f2',
  paused: purple,
  down: '#555555',
  absent: '#f2f2f2',
};

/** In the whole chart. An SVG file takes about 160 bytes for each. */
const maxDots = 10_000;

/**
 * Keeps one dot of each outcome in cells that grow until few enough are left.
 * @param {Row[]} rows @param {number} end @param {number} limit
 */
function thinned(rows, end, limit) {
  let dots = rows;
  const shuffled = [...rows].sort((a, b) => ((a.x * 1e4) % 1) - ((b.x * 1e4) % 1));
  for (let columns = 200; dots.length > limit && columns > 1; columns *= 0.9) {
    const cellOf = (/** @type {Row} */ {x, value, outcome}) =>
      `${Math.round((columns * x) / end)} ${Math.round((columns / 8) * Math.log10(value))} ${outcome}`;
    dots = [...new Map(shuffled.map((row) => [cellOf(row), row])).values()];
  }
  return dots;
}

/** @type {Layers} */
export function operationLayers(_, panel) {
  const latencies = panel.peers
    .flatMap(({rows}) => rows.map(({value}) => 1e3 * value))
    .filter(Boolean)
    .sort((a, b) => a - b);
  const [least = 1] = latencies;
  const scale = scaleOf([{value: least, high: 9 * least}, {value: latencies.at(-1)}], {
    logarithmic: true,
  });
  const order = Object.keys(outcomeColours);
  const values = thinned(panel.parts[0].rows, endOf(panel), maxDots / panel.peers.length)
    .map(({x, value, outcome}) => ({x, value: 1e3 * value || scale.domain[0], outcome}))
    .sort((a, b) => order.indexOf(a.outcome) - order.indexOf(b.outcome));
  const y = titledAxis('value', panel.left ? 'latency (ms)' : '', scale, panel.height);
  const color = colourBy('outcome', outcomeColours, panel.peers.flatMap(({rows}) => rows));
  return [
    ...timeMarks(panel),
    {
      data: {values},
      mark: {type: 'circle', size: panel.peers.length > 1 ? 8 : 13, opacity: 1},
      encoding: {x: timeAxis(panel, 'x'), y, color},
    },
  ];
}

/** @type {Layers} */
export function roleLayers(_, panel) {
  const [{rows, nodes = 0}] = panel.parts;
  const names = distinct(rows.map(({node}) => node));
  const pixel = endOf(panel) / panel.width;
  const values = names.flatMap((name) =>
    rows
      .filter(({node}) => node === name)
      .map((row, i, own) => {
        const to = own[i + 1]?.x ?? endOf(panel);
        const texts = row.term
          ? [`${row.role}, term ${row.term}`, `term ${row.term}`, `${row.term}`]
          : [row.role];
        const label = texts.find(({length}) => 7 * length + 3 < (to - row.x) / pixel) ?? '';
        // A candidate that wins at once stays visible.
        return {
          ...row,
          x: row.role === 'candidate' ? Math.max(0, Math.min(row.x, to - 4 * pixel)) : row.x,
          to,
          middle: (row.x + to) / 2,
          label,
        };
      }),
  );
  const title = nodes > names.length ? `${names.length} of ${nodes} nodes` : null;
  const y = {
    field: 'node',
    type: 'nominal',
    title,
    scale: {domain: names, paddingInner: 0.3, paddingOuter: 0.2},
    axis: {ticks: false, labelPadding: 6},
  };
  const ink = {expr: "datum.role === 'leader' || datum.role === 'down' ? '#ffffff' : '#222222'"};
  const color = colourBy('role', roleColours, panel.peers.flatMap((part) => part.rows));
  return [
    ...timeMarks(panel, false),
    {
      data: {values},
      mark: {type: 'bar', stroke: '#ffffff', strokeWidth: 0.7},
      encoding: {x: timeAxis(panel, 'x'), x2: {field: 'to'}, y, color},
    },
    {
      data: {values},
      mark: {type: 'text', fontSize: Math.min(13, (0.7 * panel.height) / names.length), color: ink},
      encoding: {x: timeAxis(panel, 'middle'), y, text: {field: 'label'}},
    },
  ];
}
