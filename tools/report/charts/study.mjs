// One condition of a study: a small chart over time for each design, on shared axes.
import {groupBy} from '../lists.mjs';
import {bySeries, configOf, wrapped} from '../theme.mjs';
import {listed} from '../words.mjs';
import {axisOfLatencies, axisOfShares, faultLayers} from './common.mjs';
import {exactAxis, framed} from './spec.mjs';

/**
 * @typedef {(number | null)[]} Steps  They divide the timeline into equal parts.
 * @typedef {{from: number, to: number, lines?: {label: string, served?: Steps}[],
 *   faults?: {from: number, to?: number, start: string}[]}} Timeline
 * @typedef {{design: string, condition: string, command: string, timeline: Timeline,
 *   trends?: Record<string, Record<string, Steps>>}} Cell
 * @typedef {{series: string, steps: Steps}} Line
 */

const maxColumns = 4;
const height = 120;
const mark = {type: 'line', interpolate: 'step-after'};
const isInstant = (/** @type {{from: number, to?: number}} */ {from, to}) => (to ?? Infinity) - from < 1e-3;

/** A line's label begins with the design, which the panel names. @type {(cell: Cell) => Line[]} */
const servedLines = ({design, timeline: {lines = []}}) =>
  lines.map(({label, served = []}) => {
    const named = label.replace(/ elsewhere$/, ' in ');
    const sibling = lines.find((other) => named !== label && other.label.startsWith(named));
    const place = sibling?.label.slice(named.length);
    const whole = place ? label.replace(/elsewhere$/, `outside ${place}`) : label;
    const who = whole.slice(design.length).replace(/^, /, '').replace(/^ /, 'clients ');
    return {series: who || 'all clients', steps: served};
  });

/**
 * A result leaves out a series that is zero throughout, and a service has no latency.
 * @type {(metrics: Record<string, string>, factor?: number) => (cell: Cell) => Line[]}
 */
const trendLines = (metrics, factor = 1) => ({trends}) =>
  Object.entries(trends ?? {})
    .filter(([, own]) => own?.latency_p99)
    .flatMap(([workload, own]) =>
      Object.entries(metrics).map(([metric, suffix]) => ({
        series: workload + suffix,
        steps: (own[metric] ?? own.latency_p99.map(() => 0)).map((each) => each && each * factor),
      })),
    );

const staleLines = trendLines({stale_fraction: ''});
const latencyLines = trendLines({latency_p50: ', p50', latency_p99: ', p99'}, 1000);

/** Failed requests come first, then many stale reads, and else latency. @param {Cell[]} cells */
function subjectOf(cells) {
  const valuesOf = (/** @type {(cell: Cell) => Line[]} */ linesOf) =>
    cells.flatMap(linesOf).flatMap(({steps}) => steps.flatMap((each) => each ?? []));
  const latencies = valuesOf(latencyLines).map((value) => ({value}));
  if (latencies.length === 0 || valuesOf(servedLines).some((share) => share < 0.95))
    return {noun: 'Requests served', linesOf: servedLines, y: axisOfShares('served'), about: ''};
  if (valuesOf(staleLines).some((share) => share > 0.2))
    return {noun: 'Stale reads', linesOf: staleLines, y: axisOfShares('stale reads'), about: ''};
  const {axis, about} = axisOfLatencies(latencies);
  return {noun: 'Latency', linesOf: latencyLines, y: axis, about};
}

/** @type {(line: Line, timeline: Timeline) => object[]} The last step needs a point at its end. */
const pointsOf = ({series, steps}, {from, to}) =>
  [...steps, steps.at(-1)].map((value, i) => ({
    series,
    value,
    time: from + (i * (to - from)) / steps.length,
  }));

/**
 * Returns null if no design ran. A design without a cell keeps its place, so that the rows align.
 * A line has the same colour in every row of `all`, the cells of the whole study.
 * @type {(condition: string, designs: string[], cells: Cell[], all?: Cell[]) => object | null}
 */
export function conditionChart(condition, designs, cells, all = cells) {
  if (cells.length === 0) return null;
  const {noun, linesOf, y, about} = subjectOf(cells);
  const [names, known] = [cells, all].map((some) => [
    ...new Set(some.flatMap(linesOf).map(({series}) => series)),
  ]);
  const end = Math.max(...cells.map(({timeline}) => timeline.to));
  const columns = Math.ceil(designs.length / Math.ceil(designs.length / maxColumns));
  const width = Math.floor(760 / columns) - 20;
  // The top label stays inside its panel, so that all titles stand at one height.
  const scale = {...y.scale, range: [height, 7]};
  const panels = designs.map((design, i) => {
    const cell = cells.find((each) => each.design === design);
    const values = cell ? linesOf(cell).flatMap((line) => pointsOf(line, cell.timeline)) : [];
    const inner = i % columns > 0 && {title: null, axis: {...y.axis, labels: false}};
    const encoding = {
      x: exactAxis('time', 'time (s)', [0, end], {tickCount: 4, grid: false}),
      y: {field: 'value', type: 'quantitative', ...y, scale, ...inner},
      ...bySeries(names, known),
    };
    // The subtitle names the faults, since a small chart has no room for their labels.
    const own = cell?.timeline.faults ?? [];
    const shades = faultLayers(own, end).slice(0, 1);
    const instants = own.filter(isInstant).map(({from}) => ({from}));
    const rules = {data: {values: instants}, mark: 'rule', encoding: {x: {field: 'from', type: 'quantitative'}}};
    const text = wrapped(cell ? design : `${design} (not run)`, width / 7);
    return {
      title: {text, fontSize: 12, frame: 'group', offset: 2, limit: width},
      width,
      height,
      layer: [...shades, ...(instants.length > 0 ? [rules] : []), {data: {values}, mark, encoding}],
    };
  });
  const faults = cells.flatMap(({timeline}) => timeline.faults ?? []);
  const shaded = [...groupBy(faults, (each) => (isInstant(each) ? 'vertical line' : 'shaded'))]
    .map(([how, own]) => `; ${how}: ${listed([...new Set(own.map(({start}) => start))])}`)
    .join('');
  return framed({
    title: `${noun} under "${condition}"`,
    subtitle: `one chart for each design, on the same axes${about}${shaded}`,
    config: configOf(names),
    usermeta: {fixed: true},
    width: undefined,
    columns,
    spacing: 16,
    resolve: {scale: {x: 'shared', y: 'shared'}},
    concat: panels,
  });
}
