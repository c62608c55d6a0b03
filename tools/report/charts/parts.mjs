// The parts of a service over time, such as partitions: a row for each part, and a panel for each
// metric. Leaders and owners have a colour for each node; quantities go from light to dark.
import {seriesIndex} from '../series_index.mjs';
import {metricName, metricText, namesNode, scaleFor, unitOfMetric} from '../services.mjs';
import {config, palette, schema, sequential, titled} from '../theme.mjs';
import {count, listed} from '../words.mjs';
import {faultLayers, intervalOf} from './common.mjs';
import {exactAxis} from './spec.mjs';

/** @typedef {Record<string, any>} Json */
/** @typedef {Map<string, (number | undefined)[]>} Samples by part, and by interval */

const partNouns = new Map([
  ['log', 'partitions'],
  ['queue', 'queues'],
  ['stream_processor', 'partitions and stages'],
]);

/** The same parts get at most this many panels. The table of parts has all metrics. */
const maxPanels = 3;
const maxCells = 2400;
const shades = 12;

/**
 * @param {Json} run
 * @param {string} service
 * @param {number} interval
 * @returns {Map<string, Samples>} by metric
 */
function samplesOf({series, result}, service, interval) {
  const byMetric = new Map();
  const own = [...(seriesIndex(series).get('part') ?? [])]
    .flatMap(([, byName]) => [...byName.values()])
    .filter(([i]) => series[i].name.startsWith(`${service}@`) && series[i].time < result.duration)
    .sort((a, b) => a[0] - b[0]);
  for (const numbers of own) {
    const {name, metric} = series[numbers[0]];
    /** @type {number[]} */
    const values = [];
    numbers.forEach((i) => {
      const {time, value} = series[i];
      if (time >= result.duration) return;
      // A sample is taken at the end of its interval, and holds until the next.
      const index = Math.round(time / interval);
      if (index === 0) values[0] = value;
      values[index + 1] = value;
    });
    if (!byMetric.has(metric)) byMetric.set(metric, new Map());
    byMetric.get(metric).set(name.slice(service.length + 1), values);
  }
  return byMetric;
}

/** @param {Samples} samples @returns {number[]} ascending, each once */
function valuesIn(samples) {
  const distinct = new Set();
  samples.forEach((values) => values.forEach((value) => distinct.add(value)));
  return [...Float64Array.from(distinct).sort()];
}

/**
 * The stretches of each part in which `classOf` gives the same for `stride` intervals at a time.
 * @param {Samples} samples
 * @param {{interval: number, end: number, stride: number}} time
 * @param {(values: number[]) => string | number | null} classOf
 */
function stretches(samples, {interval, end, stride}, classOf) {
  /** @type {number[]} */
  const times = [];
  const at = (/** @type {number} */ i) =>
    (times[i] ??= Math.min(end, Number((i * interval).toPrecision(9))));
  return [...samples].flatMap(([part, values]) => {
    /** @type {Json[]} */
    const own = [];
    for (let i = 0; at(i) < end; i += stride) {
      const value = classOf(values.slice(i, i + stride).filter((each) => each !== undefined));
      if (own.at(-1)?.value === value) own[own.length - 1].to = at(i + stride);
      else own.push({part, from: at(i), to: at(i + stride), value});
    }
    return own.filter(({value}) => value !== null);
  });
}

/** @typedef {{interval: number, end: number}} Time */

/** @type {(service: Json, metric: string, samples: Samples, time: Time) => Json} */
function nodeCells(service, metric, samples, time) {
  const cells = stretches(samples, {...time, stride: 1}, ([node]) =>
    metricText(service, metric, node),
  );
  const used = new Set(cells.map(({value}) => value));
  /** @type {string[]} */
  const domain = [...service.nodes, 'none'].filter((node) => used.has(node));
  const colourOf = (/** @type {string} */ node) =>
    node === 'none' ? '#dddddd' : palette[service.nodes.indexOf(node) % palette.length];
  const hasLegend = domain.length <= palette.length + 1;
  return {
    cells,
    title: hasLegend ? metric : `${metric} (colours repeat among ${domain.length} nodes)`,
    color: {
      type: 'nominal',
      scale: {domain, range: domain.map(colourOf)},
      legend: hasLegend ? {symbolType: 'square', symbolStrokeWidth: 0} : null,
    },
  };
}

/** @type {(service: Json, metric: string, samples: Samples, time: Time) => Json} */
function quantityCells(service, metric, samples, time) {
  const values = valuesIn(samples);
  const largest = values[values.length - 1];
  const {unit, factor} = scaleFor(unitOfMetric(service, metric), largest);
  const step = values.length > shades ? largest / shades : 0;
  const stride = step ? Math.ceil((samples.size * time.end) / time.interval / maxCells) : 1;
  const cells = stretches(samples, {...time, stride}, (some) => {
    if (some.length === 0) return null;
    const peak = Math.max(...some);
    return Number(((step ? Math.round(peak / step) * step : peak) * factor).toPrecision(3));
  });
  const apart = (sequential.length - 1) / (values.length - 1);
  const few = values.length <= sequential.length;
  return {
    cells,
    title: metricName(metric) + (unit && ` (${unit})`),
    color: few
      ? {
          type: 'ordinal',
          scale: {range: values.map((_, i) => sequential[Math.round(i * apart)])},
          legend: {symbolType: 'square', symbolStrokeWidth: 0, columns: sequential.length},
        }
      : {
          type: 'quantitative',
          scale: {range: sequential, zero: true},
          legend: {gradientLength: 160, gradientThickness: 8},
        },
  };
}

/** @type {(run: Json, service: Json, metric: string, samples: Samples, first: boolean) => Json} */
function panel(run, service, metric, samples, first) {
  const time = {interval: intervalOf(run), end: run.result.duration};
  const draw = namesNode(metric) ? nodeCells : quantityCells;
  const {cells, title, color} = draw(service, metric, samples, time);
  /** @type {string[]} */
  const parts = service.parts
    .map((/** @type {Json} */ {name}) => name)
    .filter((/** @type {string} */ name) => samples.has(name));
  const labelled = parts.filter((_, i) => i % Math.ceil(parts.length / 18) === 0);
  const x = exactAxis('from', 'time (s)', [0, time.end], {tickCount: 6, grid: false});
  const [shade, labels] = /** @type {Json[]} */ (faultLayers(run.result.faults, time.end));
  const outline = {type: 'rect', fill: null, stroke: '#333333', strokeDash: [3, 3], strokeWidth: 1};
  return {
    title: {text: [title], frame: 'group', fontSize: 13, offset: 4},
    width: 660,
    height: Math.min(240, 15 * parts.length),
    layer: [
      {
        data: {values: cells},
        mark: {type: 'rect'},
        encoding: {
          x,
          x2: {field: 'to'},
          y: {
            field: 'part',
            type: 'nominal',
            title: null,
            scale: {domain: parts, paddingInner: parts.length > 40 ? 0 : 0.12},
            axis: {values: labelled, ticks: false, domain: false, labelPadding: 4, labelLimit: 90},
          },
          color: {field: 'value', ...color, legend: color.legend && {...color.legend, offset: 4}},
          tooltip: [{field: 'part'}, {field: 'value', title}, {field: 'from', title: 'from (s)'}],
        },
      },
      ...(shade ? [{...shade, mark: outline}] : []),
      ...(labels && first ? [labels] : []),
    ],
  };
}

/**
 * Null unless the service has several parts, and something to show of them.
 * @param {Json} run
 * @param {string} name of the service
 * @returns {Json | null} a Vega-Lite specification
 */
export function partsChart(run, name) {
  const service = run.result.services[name];
  if (!(service.parts?.length > 1)) return null;
  const all = [...samplesOf(run, name, intervalOf(run))].sort(
    ([a], [b]) => Number(namesNode(b)) - Number(namesNode(a)),
  );
  /** @type {[string, Samples][]} */
  const shown = [];
  const constant = [];
  for (const [metric, samples] of all) {
    const values = valuesIn(samples);
    const [part] = samples.keys();
    const siblings = shown.filter(([, others]) => others.has(part));
    // "consumer_lag_time" repeats "consumer_lag" in another unit.
    const repeats = siblings.some(([other]) => metric.startsWith(other));
    if (values.length === 1 && !namesNode(metric)) {
      constant.push(`${metricName(metric)} ${metricText(service, metric, values[0])}`);
    } else if (siblings.length < maxPanels && !repeats) {
      shown.push([metric, samples]);
    }
  }
  if (shown.length === 0) return null;
  const followed = new Set(all.flatMap(([, samples]) => [...samples.keys()])).size;
  const source = run.result.services[service.consumes] ?? service;
  const noun = partNouns.get(service.model) ?? partNouns.get(source.model) ?? 'parts';
  const parts = `${count(service.parts.length)} ${noun}`;
  const notes = [
    followed < service.parts.length ? `only the first ${followed} of ${parts} are shown` : '',
    'a row for each, as last sampled',
    constant.length > 0 ? `the same throughout: ${listed(constant)}` : '',
  ];
  const panels = shown.map(([metric, samples], i) => panel(run, service, metric, samples, i === 0));
  return {
    $schema: schema,
    config: {...config, legend: {...config.legend, columns: 8}},
    title: titled(`The ${parts} of ${name} over time`, notes.filter(Boolean).join('; ')),
    usermeta: {overTime: true, axisRoom: 100},
    spacing: 14,
    resolve: {scale: {x: 'shared', color: 'independent'}},
    vconcat: panels,
  };
}
