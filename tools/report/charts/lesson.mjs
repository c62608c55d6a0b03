// The chart of a lesson: some metrics of its table, over its cases.
import {config, palette, schema, wrapped} from '../theme.mjs';
import {lineLayers} from './lines.mjs';

/**
 * @typedef {{label: string, series: string, text: string, number: number | null,
 *   unit: string}} Point
 * @typedef {{mark: string, log: boolean, title: string, corner: string, panels: Point[][]}} Chart
 * @typedef {{width: number, height?: number}} Room  Without a height, the cases decide it.
 */

/** @type {(points: Point[], field: 'label' | 'series') => string[]} */
const distinct = (points, field) => [...new Set(points.map((point) => point[field]))];

/** @type {(points: Point[]) => number[]} */
const numbersOf = (points) => points.flatMap(({number}) => (number === null ? [] : [number]));

/** @type {(labels: string[], width: number) => string} A Vega expression that wraps labels. */
const wrapping = (labels, width) =>
  `(${JSON.stringify(Object.fromEntries(labels.map((l) => [l, wrapped(l, width)])))})[datum.value]`;

/** @type {(plot: Chart, points: Point[]) => string[] | null} The first panel of bars has it. */
const cornerOf = ({mark, corner, panels}, points) =>
  mark === 'bar' && corner && points === panels[0] ? wrapped(corner, 22) : null;

/**
 * Horizontal bars with their values. A logarithmic scale has no zero to start from, so it has dots.
 * @param {Chart} plot
 * @param {Point[]} points
 * @param {Room} size
 */
function barPanel(plot, points, size) {
  const first = points === plot.panels[0];
  const [labels, names] = [distinct(plot.panels.flat(), 'label'), distinct(points, 'series')];
  const numbers = numbersOf(points).filter((number) => !plot.log || number > 0);
  const low = plot.log ? Math.min(...numbers, 1e9) / 2 : Math.min(0, ...numbers);
  const high = Math.max(...numbers) > low ? Math.max(...numbers) : low + 1;
  const width = (size.width - 160) / plot.panels.length;
  const room = 8 + 7 * Math.max(...points.map(({text}) => text.length));
  const lines = Math.max(...labels.map((label) => wrapped(label, 30).length));
  const barsPerCase = Math.max(...plot.panels.map((panel) => distinct(panel, 'series').length));
  const scale = {
    type: plot.log ? 'log' : 'linear',
    domain: [low, high],
    range: [0, Math.max(width - room, width / 3)],
    nice: false,
  };
  const color = names.length > 1 && {
    color: {field: 'series', scale: {domain: names, range: palette}, legend: {labelLimit: 400}},
  };
  const mark = plot.log ? {type: 'circle', size: 110, opacity: 1} : {type: 'bar'};
  const labelled = {labelExpr: wrapping(labels, 30), labelLimit: 260, labelFontSize: 12};
  const corner = cornerOf(plot, points);
  // The table's corner stands above the labels.
  const heading = {
    title: corner,
    ...(corner && {titleAngle: 0, titleAlign: 'right', titleBaseline: 'bottom', titleX: -8}),
    ...(corner && {titleY: 8 - 14 * corner.length, titleFontWeight: 400, titleFontStyle: 'italic'}),
  };
  // Vega hangs further lines of a label below the first.
  const labelOffset = {expr: `-6.5 * (length(${wrapping(labels, 30)}) - 1)`};
  return {
    width,
    height: Math.min(
      size.height ?? Infinity,
      labels.length * (size.height ? 2 : 1) * Math.max(14 * lines + 12, 20 * barsPerCase + 8),
    ),
    data: {values: points.map((point) => ({...point, number: Math.max(low, point.number ?? low)}))},
    encoding: {
      y: {
        field: 'label',
        type: 'nominal',
        scale: {domain: labels, paddingInner: 0.3, paddingOuter: 0.15, type: 'band'},
        axis: {...heading, ticks: false, labelPadding: 8, labels: first, ...labelled, labelOffset},
      },
      ...(color && {yOffset: {field: 'series', scale: {domain: names}}}),
      x: {field: 'number', type: 'quantitative', scale, axis: null, stack: null},
    },
    layer: [
      {mark: {...mark, color: palette[0]}, encoding: {...color}},
      {
        mark: {type: 'text', align: 'left', dx: plot.log ? 9 : 5, fontSize: 12},
        encoding: {text: {field: 'text'}},
      },
    ],
  };
}

/**
 * The x axis is numeric if the labels differ only in one number, as "200/s" and "1,000/s" do.
 * @param {Chart} plot
 * @param {Point[]} points
 * @param {Room} size
 */
function linePanel(plot, points, size) {
  const labels = distinct(points, 'label');
  const number = /\d[\d,]*(\.\d+)?/;
  const positions = labels.map((label) => Number(number.exec(label)?.[0].replaceAll(',', '')));
  const patterns = new Set(labels.map((label) => label.replace(number, '')));
  const numeric = positions.every(Number.isFinite) && patterns.size === 1;
  const xs = numeric ? positions : labels.map((_, i) => i);
  const [left, right] = [Math.min(...xs), Math.max(...xs)];
  const spread = numeric && left > 0 && right / left >= 16;
  const shown = Object.fromEntries(labels.map((label, i) => [xs[i], wrapped(label, 14)]));
  const values = points.map((point) => ({
    ...point,
    x: xs[labels.indexOf(point.label)],
    value: plot.log && !(Number(point.number) > 0) ? null : point.number,
  }));
  const unit = points[0].unit && ` ${points[0].unit}`;
  return {
    width: size.width / plot.panels.length - 40,
    height: size.height ?? 200,
    layer: lineLayers(values.sort((a, b) => a.x - b.x), {
      names: distinct(points, 'series'),
      x: {
        field: 'x',
        type: 'quantitative',
        title: plot.corner || null,
        scale: {type: spread ? 'log' : 'linear', domain: [left, right], nice: false, padding: 14},
        axis: {
          values: xs,
          labelExpr: `(${JSON.stringify(shown)})[datum.value]`,
          labelOverlap: 'greedy',
          labelSeparation: 4,
          labelFlush: false,
          grid: false,
        },
      },
      y: {
        field: 'value',
        type: 'quantitative',
        title: null,
        scale: {type: plot.log ? 'log' : 'linear'},
        axis: {tickCount: plot.log ? 3 : 5, labelExpr: `datum.label && datum.label + '${unit}'`},
      },
    }),
  };
}

/** In a phone's width, the panels are stacked. @type {(whole: Chart, room?: Room) => object} */
export function lessonSpec(whole, room = {width: 640}) {
  const isStacked = room.width < 460;
  const size = isStacked ? {width: room.width} : room;
  const panels = whole.panels.map((points) => {
    const plot = isStacked ? {...whole, panels: [points]} : whole;
    const names = distinct(points, 'series');
    const heading = [names.length === 1 && names[0], plot.log && '(log scale)'];
    const text = wrapped(
      heading.filter(Boolean).join(' '),
      (size.width * 72) / 640 / plot.panels.length,
    );
    // Vega would put the heading above the corner.
    const lines = cornerOf(plot, points)?.length;
    const offset = lines ? 1 - 14 * lines : 6;
    return {
      title: {text, fontSize: 12, fontWeight: 400, offset, frame: 'group'},
      ...(plot.mark === 'bar' ? barPanel : linePanel)(plot, points, size),
    };
  });
  return {
    $schema: schema,
    config,
    ...(whole.title && {title: {text: wrapped(whole.title, (size.width * 76) / 640)}}),
    [isStacked ? 'vconcat' : 'hconcat']: panels,
    resolve: {scale: {color: 'independent', shape: 'independent'}},
  };
}
