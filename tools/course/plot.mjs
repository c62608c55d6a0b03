// The Vega-Lite specification of a plot: some metrics of a generated table, over its cases.
import {lineLayers} from '../report/charts/lines.mjs';
import {config, palette, schema, wrapped} from '../report/theme.mjs';
import {InputError} from './errors.mjs';
import {valueOf} from './table.mjs';

/**
 * @typedef {import('./page.mjs').Plot} Plot
 * @typedef {import('./metrics.mjs').Value & {label: string, series: string}} Point
 */

const totalWidth = 640;

/** @type {(markdown: string) => string} */
const plain = (markdown) => markdown.replace(/\[(.*?)\]\(.*?\)/g, '$1').replace(/`|\*\*|\\/g, '');

/** @type {(points: Point[], field: 'label' | 'series') => string[]} */
const distinct = (points, field) => [...new Set(points.map((point) => point[field]))];

/** @type {(points: Point[]) => number[]} */
const numbersOf = (points) => points.flatMap(({number}) => (number === null ? [] : [number]));

/** @type {(labels: string[], width: number) => string} A Vega expression that wraps labels. */
const wrapping = (labels, width) =>
  `(${JSON.stringify(Object.fromEntries(labels.map((l) => [l, wrapped(l, width)])))})[datum.value]`;

/**
 * Horizontal bars with their values. A logarithmic scale has no zero to start from, so it has dots.
 * @param {Plot} plot
 * @param {Point[]} points
 * @param {boolean} first  whether the panel is the one with the labels
 */
function barPanel(plot, points, first) {
  const [labels, names] = [distinct(points, 'label'), distinct(points, 'series')];
  const numbers = numbersOf(points).filter((number) => !plot.log || number > 0);
  const low = plot.log ? Math.min(...numbers) / 2 : Math.min(0, ...numbers);
  const high = Math.max(...numbers) > low ? Math.max(...numbers) : low + 1;
  const width = (totalWidth - 160) / plot.panels.length;
  const room = 8 + 7 * Math.max(...points.map(({text}) => text.length));
  const lines = Math.max(...labels.map((label) => wrapped(label, 30).length));
  const barsPerCase = Math.max(...plot.panels.map((panel) => panel.length));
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
  // Vega hangs further lines of a label below the first.
  const labelOffset = {expr: `-6.5 * (length(${wrapping(labels, 30)}) - 1)`};
  return {
    width,
    height: labels.length * Math.max(14 * lines + 12, 20 * barsPerCase + 8),
    data: {values: points.map((point) => ({...point, number: Math.max(low, point.number ?? low)}))},
    encoding: {
      y: {
        field: 'label',
        type: 'nominal',
        scale: {domain: labels, paddingInner: 0.3, paddingOuter: 0.15, type: 'band'},
        axis: {title: null, ticks: false, labelPadding: 8, labels: first, ...labelled, labelOffset},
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
 * @param {Plot} plot
 * @param {Point[]} points
 */
function linePanel(plot, points) {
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
    width: totalWidth / plot.panels.length - 40,
    height: 200,
    layer: lineLayers(values.sort((a, b) => a.x - b.x), {
      names: distinct(points, 'series'),
      x: {
        field: 'x',
        type: 'quantitative',
        title: plain(plot.table.cases[0]) || null,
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

/**
 * @param {Plot} plot
 * @param {import('./simulate.mjs').Outcomes} outcomes
 * @returns {object}
 */
export function plotSpec(plot, outcomes) {
  const {cells, cases, metrics} = plot.table;
  const panels = plot.panels.map((wanted, index) => {
    const points = cells
      .filter((cell) => wanted.includes(cell.metric))
      .map((cell) => ({
        ...valueOf(cell, outcomes),
        label: plain(cases[cell.case]),
        series: plain(metrics[cell.metric]),
      }));
    if (!numbersOf(points).some((number) => !plot.log || number > 0)) {
      throw new InputError(`metric ${wanted.join('+')} has no numbers to plot`);
    }
    if (new Set(points.map(({label, series}) => `${label}|${series}`)).size < points.length) {
      throw new InputError('the rows and the columns of a plotted table need distinct labels');
    }
    if (new Set(points.map(({unit}) => unit)).size > 1) {
      throw new InputError(`metrics ${wanted.join('+')} share a panel, so give them one unit`);
    }
    const heading = [wanted.length === 1 && points[0].series, plot.log && '(log scale)'];
    const text = wrapped(heading.filter(Boolean).join(' '), 72 / plot.panels.length);
    return {
      title: {text, fontSize: 12, fontWeight: 400, offset: 6, frame: 'group'},
      ...(plot.mark === 'bar' ? barPanel(plot, points, index === 0) : linePanel(plot, points)),
    };
  });
  return {
    $schema: schema,
    config,
    title: {text: wrapped(plot.title, 76)},
    hconcat: panels,
    resolve: {scale: {color: 'independent', shape: 'independent'}},
  };
}
