// The report's chart over time as a small view that follows a run. Runs in the browser. The chart
// is compiled once; an update only swaps its data and signals.
/* global document, requestAnimationFrame, ResizeObserver */
import {parse, View} from 'vega';
import {compile} from 'vega-lite';

import {withSafeLabels} from '../labels.mjs';
import {dashes, titled} from '../theme.mjs';
import {percent, span} from '../words.mjs';
import {faultLayers, overTime} from './common.mjs';
import {scaleOf} from './intervals.mjs';
import {curvesOf, definitionOf, titleOf, unitOf} from './live_data.mjs';
import {faultPhrase} from './plot/phrases.mjs';

export {curvesOf, intervalAt, metricNamed, metricsFor, metricsIn, readoutAt, titleOf} from './live_data.mjs';

/**
 * @typedef {import('./live_data.mjs').Metric} Metric
 * @typedef {{duration: number, lines: import('./live_data.mjs').Line[]}} Shown
 */

/** Around the plot, in pixels. The top leaves room for a title. */
export const plotMargins = {left: 50, right: 14, top: 26, bottom: 18};
const legendHeight = 13;

const timeLabel = `datum.value > 0 && datum.value < 1
  ? format(datum.value * 1000, '~g') + ' ms' : format(datum.value, '~g') + ' s'`;
const shareLabel = `format(datum.value * 100, '~g') + ' %'`;
const plainLabel = `format(datum.value, datum.value < 1 ? '~g' : '~s')`;

/** @param {Metric} metric */
function labelOf(metric) {
  const {text} = definitionOf(metric);
  return text === span ? timeLabel : text === percent ? shareLabel : plainLabel;
}

const isLatency = (/** @type {Metric} */ metric) => /^(\w+\.)?latency/.test(metric);
const isAvailability = (/** @type {Metric} */ metric) => metric.includes('availability');

/**
 * A few ticks, of which the first and the last are the ends of the axis.
 * @type {(metric: Metric, points: {value: number | null}[]) => number[]}
 */
function ticksFor(metric, points) {
  if (isAvailability(metric)) return [0, 0.5, 1];
  const values = points.flatMap(({value}) => (value ? [value] : [])).sort((a, b) => a - b);
  const [min = 0.001, max = 1] = [values[0], values.at(-1)];
  if (!isLatency(metric)) {
    const [, top] = scaleOf([{value: max}]).domain;
    return [0, top / 2, top];
  }
  const from = Math.floor(Math.log10(min));
  const decades = Math.max(1, Math.ceil(Math.log10(max)) - from);
  const step = Math.ceil(decades / 4);
  return Array.from({length: Math.ceil(decades / step) + 1}, (_, i) => 10 ** (from + i * step));
}

/** @type {Record<string, string>} */
const dataOfMarks = {line: 'points', rect: 'faults', text: 'labels'};

/**
 * The report's chart with named data sets, and with signals for all that an update changes.
 * @param {Metric} metric
 * @returns {any}
 */
function template(metric) {
  /** @type {any} */
  const chart = overTime({
    title: '',
    subtitle: '',
    result: {duration: 1, faults: [{label: '', from: 0, to: 1}]},
    values: [],
    names: [],
    y: {
      title: null,
      scale: {
        type: isLatency(metric) ? 'log' : 'linear',
        domain: {expr: 'extent(ticks)'},
        nice: false,
        clamp: true,
      },
      axis: {values: {expr: 'ticks'}, labelExpr: labelOf(metric), labelOverlap: false},
    },
    // With round caps, a value between two gaps shows as a dot.
    mark: {interpolate: isAvailability(metric) ? 'step-after' : 'linear', strokeCap: 'round'},
  });
  for (const layer of chart.layer) {
    layer.data = {name: dataOfMarks[layer.mark.type]};
    delete layer.encoding.tooltip;
  }
  const {x, color, strokeDash} = chart.layer.at(-1).encoding;
  x.scale = {...x.scale, domain: {expr: '[0, duration]'}, clamp: true};
  color.scale = {domain: {expr: 'sequence(length(names))'}};
  color.legend = {values: {expr: 'listed'}, labelExpr: 'names[datum.value]', symbolType: 'stroke'};
  strokeDash.scale = color.scale;
  strokeDash.legend = color.legend;
  const signals = {duration: 1, ticks: [1, 10], names: [], listed: [], colors: [], dashes: []};
  return {
    ...chart,
    params: Object.entries(signals).map(([name, value]) => ({name, value})),
    config: {...chart.config, aria: false},
  };
}

/** The same without titles, in the colour of the text around it. @param {Metric} metric */
function smallTemplate(metric) {
  const {config, layer, params} = template(metric);
  const {x} = layer.at(-1).encoding;
  x.axis = {...x.axis, title: null, grid: false, labelExpr: `datum.label + ' s'`};
  const text = {labelColor: 'currentColor', labelOpacity: 0.7, labelFontSize: 11};
  return {
    params: [...params, {name: 'columns', value: 1}],
    layer: [layer[0], layer.at(-1)],
    autosize: 'none',
    config: {
      ...config,
      background: 'transparent',
      line: {strokeWidth: 1.5},
      axis: {...text, gridColor: '#88888833', domain: false, ticks: false, labelPadding: 5},
      legend: {
        ...config.legend,
        ...text,
        orient: 'none',
        legendY: {expr: `height + ${plotMargins.bottom}`},
        direction: 'horizontal',
        columns: {expr: 'columns'},
        columnPadding: 8,
        rowPadding: 1,
        labelLimit: {expr: 'width / columns - 22'},
      },
    },
  };
}

/** @param {any} spec */
function viewOf(spec) {
  const compiled = compile(spec).spec;
  // Vega-Lite takes no signal as the range of a scale.
  for (const [channel, signal] of Object.entries({color: 'colors', strokeDash: 'dashes'})) {
    Object.assign(compiled.scales?.find(({name}) => name === channel) ?? {}, {range: {signal}});
  }
  return new View(parse(compiled), {renderer: 'svg'});
}

/**
 * Gives a view its data. Returns the labels in its legend: a `small` one needs several curves.
 * @type {(view: View, metric: Metric, shown: Shown, small: boolean) => string[]}
 */
function fill(view, metric, shown, small) {
  const {curves, faults, split} = curvesOf(metric, shown);
  const hasLegend = split || shown.lines.some(({legend}) => legend?.['']);
  const points = curves.flatMap((curve, series) => curve.points.map((at) => ({...at, series})));
  const names = curves.map(({name}) => name);
  // A small legend cuts names short, so it leaves out a first word that all share.
  const [word = ''] = /^[^ ]+?[-_@](?=.)/.exec(names[0] ?? '') ?? [];
  const shared = small && names.every((name) => name.startsWith(word)) ? word.length : 0;
  const signals = {
    duration: shown.duration,
    ticks: ticksFor(metric, points),
    names: withSafeLabels(names.map((name) => name.slice(shared))),
    listed: curves.flatMap(({ghost}, i) => (!small || (hasLegend && !ghost) ? [i] : [])),
    colors: curves.map(({color}) => color),
    dashes: curves.map(({dash}) => dashes[dash]),
  };
  for (const [name, value] of Object.entries(signals)) view.signal(name, value);
  view.data('points', points);
  const [shades, labels] = faultLayers(faults, shown.duration).map(({data}) => data.values);
  view.data('faults', withSafeLabels(shades ?? []));
  if (!small) view.data('labels', withSafeLabels(labels ?? []));
  return signals.listed.map((i) => signals.names[i]);
}

/**
 * The chart under the title that `faultline plot` gives it, and with room for long names.
 * @type {(metric: Metric, shown: Shown, setup: string[]) => any}
 */
function largeTemplate(metric, shown, setup) {
  const chart = template(metric);
  chart.layer.at(-1).encoding.y.title = unitOf(shown.lines[0]?.run, metric) || null;
  const {curves, faults} = curvesOf(metric, shown);
  const notes = isLatency(metric) ? ['of successful operations', 'log scale'] : [];
  const title = `${titleOf(metric)} ${faultPhrase(faults.filter(({kind}) => kind)) || 'over time'}`;
  const longest = Math.max(...curves.map(({name}) => name.length), 20);
  const columns = Math.floor(100 / longest) || 1;
  return {
    ...chart,
    title: titled(title, [...setup, ...notes].join('; ')),
    config: {...chart.config, legend: {...chart.config.legend, columns, labelLimit: 700}},
  };
}

/**
 * A chart that fills `element` and follows its size.
 * @param {HTMLElement} element
 * @param {Metric} metric
 */
export function mountTimeChart(element, metric) {
  const place = element.appendChild(document.createElement('div'));
  place.style.cssText = 'width:100%;height:100%;contain:strict';
  const view = viewOf(smallTemplate(metric)).initialize(place);
  Object.assign(place, {role: 'img', ariaLabel: `${titleOf(metric)} over time`});
  place.style.cursor = '';
  /** @type {Shown} */
  let shown = {duration: 1, lines: []};
  let waiting = false;
  let drawn = Promise.resolve();

  async function draw() {
    await new Promise(requestAnimationFrame);
    waiting = false;
    if (!place.isConnected) return;
    const {left, right, top} = plotMargins;
    const listed = fill(view, metric, shown, true);
    const room = 26 + 6 * Math.min(24, Math.max(0, ...listed.map(({length}) => length)));
    const fitting = Math.max(2, Math.floor((place.clientWidth - left - right) / room));
    const columns = Math.min(listed.length || 1, fitting);
    const bottom = plotMargins.bottom + Math.ceil(listed.length / columns) * legendHeight;
    await view
      .signal('columns', columns)
      .padding({left, right, top, bottom})
      .width(Math.max(1, place.clientWidth - left - right))
      .height(Math.max(1, place.clientHeight - top - bottom))
      .runAsync();
  }

  /** Draws at most once an animation frame. */
  function schedule() {
    if (!waiting) drawn = drawn.then(draw, draw);
    waiting = true;
    return drawn;
  }

  const observer = new ResizeObserver(schedule);
  observer.observe(place);
  return {
    /** @param {Shown} next @returns {Promise<void>} resolved when it is drawn */
    update(next) {
      shown = next;
      return schedule();
    },
    /**
     * The chart as in a report: large, on white, with title and legend.
     * @param {'svg' | 'png'} format
     * @param {{lines?: Shown['lines'], setup?: string[]}} [caption]  The lines under other names,
     *   and the phrases of the subtitle.
     * @returns {Promise<Blob>}
     */
    async image(format, {lines = shown.lines, setup = []} = {}) {
      const saved = {...shown, lines, isSaved: true};
      const large = viewOf(largeTemplate(metric, saved, setup));
      try {
        fill(large, metric, saved, false);
        if (format === 'svg') return new Blob([await large.toSVG()], {type: 'image/svg+xml'});
        const canvas = await large.toCanvas(2);
        return await new Promise((resolve, reject) =>
          canvas.toBlob((blob) => (blob ? resolve(blob) : reject(new Error('PNG export failed')))),
        );
      } finally {
        large.finalize();
      }
    },
    destroy() {
      observer.disconnect();
      view.finalize();
      place.remove();
    },
  };
}
