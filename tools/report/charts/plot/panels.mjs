// The layers of a panel that shows one metric.
import {setTo} from '../../edits.mjs';
import {BadInput} from '../../json.mjs';
import {distinct, groupBy} from '../../lists.mjs';
import {scaled} from '../../metrics.mjs';
import {parameterTitle} from '../../parameters.mjs';
import {numberOf, written} from '../../sweep.mjs';
import {bySeries, palette} from '../../theme.mjs';
import {roughPercent} from '../../words.mjs';
import {bands, steps, withGaps} from '../common.mjs';
import {byShape, onWhite, scaleOf} from '../intervals.mjs';
import {failureLabel, isFailing, lineLayers} from '../lines.mjs';
import {parameterAxis} from '../sweep_lines.mjs';
import {isGeometric, spansDecades, timeAxis, timeMarks, titledAxis} from './axes.mjs';
import {valueText} from './phrases.mjs';
import {quantityOf, remarkOn} from './words.mjs';

/**
 * @typedef {import('./chart.mjs').Chart} Chart
 * @typedef {import('./chart.mjs').Part} Part
 * @typedef {import('./chart.mjs').Panel} Panel
 * @typedef {(chart: Chart, panel: Panel, rows: any[]) => any[]} Layers
 */

/** Up to so many bars have room for their values. */
const maxBars = 25;

/** @param {Part} part of a latency */
const failedShare = ({served}) => 1 - (served?.[0]?.value ?? 1);

/** In the unit of the axis. @param {Part[]} parts @param {Part[]} peers @returns {any[]} */
function rowsOf(parts, peers) {
  const quantity = quantityOf(peers);
  return parts.flatMap((part) =>
    part.rows.map((row) => ({
      ...row,
      ...scaled(row, quantity),
      series: part.line,
      text: row.value === null ? 'none' : quantity.label(row.value),
      failed: failedShare(part),
      overloaded: part.overloaded,
      load: part.limits?.[0]?.load,
      remark: remarkOn(part),
    })),
  );
}

/** @param {Part[]} parts */
const areSuccessRates = (parts) =>
  parts.every(({metric}) => /(availability|fresh_reads)$/.test(metric));

/**
 * The rows of each panel that has this one's unit. Success rates hang from 100 %, and so share a
 * scale only with each other. Counts have no unit in common.
 * @param {Panel} panel
 */
function rowsOnScale({peers, all}) {
  const unitOf = (/** @type {Part[]} */ parts) => {
    const {unit} = quantityOf(parts);
    return parts[0].unit === 'none' ? parts[0].panel : `${unit} ${areSuccessRates(parts)}`;
  };
  return [...groupBy(all, ({panel}) => panel).values()]
    .filter((parts) => unitOf(parts) === unitOf(peers))
    .map((parts) => rowsOf(parts, parts));
}

/** @param {Chart} chart @param {Panel} panel @param {boolean} mayBeLog without --log */
function valueAxis(chart, panel, mayBeLog) {
  const {peers} = panel;
  const panels = rowsOnScale(panel);
  const measured = panels.flat().map(({value, high, failed}) => ({value, high, failed}));
  const least = Math.min(...measured.flatMap(({value}) => value ?? []));
  // A backlog that builds up over time is easier to read on a linear scale.
  const isWide =
    (chart.kind !== 'time' || /latency/.test(peers[0].metric)) &&
    panels.some((rows) => spansDecades(rows.flatMap(({value}) => value ?? [])));
  const isCdf = chart.kind === 'cdf';
  /** @type {any} */
  const kind = {
    logarithmic: mayBeLog && chart.log === '' && least > 0 && isWide,
    full: mayBeLog && areSuccessRates(peers) ? 100 : undefined,
  };
  let scale = scaleOf(measured, kind);
  if (chart.log.includes(isCdf ? 'x' : 'y')) {
    const positive = measured.filter(({value}) => value > 0);
    if (positive.length === 0)
      throw new BadInput(`--log ${chart.log}: all values are 0 (remove it)`);
    const low = Math.min(...positive.map(({value}) => value)) / (least > 0 ? 1 : 3);
    scale = scaleOf([...positive, {value: low, high: 9 * low}], {logarithmic: true});
  }
  const given = isCdf ? chart.x_title : chart.y_titles[Number(peers[0].panel)];
  const title =
    (given || quantityOf(peers).title) + (scale.type === 'log' && least <= 0 ? ', 0 at the edge' : '');
  return titledAxis(
    'value',
    isCdf || panel.left ? title : '',
    scale,
    isCdf ? panel.width : panel.height,
  );
}

/** @type {Layers} */
function settingLayers(chart, panel, rows) {
  const {parameter, log} = chart;
  const y = valueAxis(chart, panel, true);
  const values = rows.map((row) => ({
    ...row,
    x: numberOf(parameter, row.x),
    value: row.value === 0 ? y.scale.domain[0] : row.value,
  }));
  const points = rows.map((row) => ({status: 'done', values: {[parameter.pointer]: row.x}}));
  const numbers = values.map(({x}) => x);
  const isLog = log === '' ? isGeometric(numbers) || spansDecades(numbers) : log.includes('x');
  /** @type {any} */
  const x = {field: 'x', ...parameterAxis({points, parameters: [parameter]}, parameter, isLog)};
  x.title =
    (chart.x_title || parameterTitle(parameter)) + (x.scale.type === 'log' ? ', log scale' : '');
  return lineLayers(
    values.sort((a, b) => a.x - b.x),
    {x, y, names: panel.names},
  );
}

/** Each point is labelled with its setting. Scenarios are in the legend. @type {Layers} */
function againstLayers(chart, panel, rows) {
  const others = panel.parts.flatMap(({against}) => against ?? []);
  const peers = panel.all.flatMap(({against}) => against ?? []);
  const places = rowsOf(others, peers);
  const values = rows
    .map((row, i) => ({
      ...row,
      x: places[i].value,
      setting: row.x === null ? '' : setTo(chart.parameter, written(row.x)),
    }))
    .filter(({x}) => x !== null);
  const numbers = rowsOf(peers, peers).flatMap(({value}) => value ?? []);
  const logarithmic =
    Math.min(...numbers) > 0 && (chart.log ? chart.log.includes('x') : spansDecades(numbers));
  // A logarithmic scale needs about a decade, and the last label needs room.
  const least = logarithmic ? 9 * Math.min(...numbers) : 0;
  const scale = scaleOf(
    numbers.map((value) => ({value, high: Math.max(least, 1.05 * value)})),
    {logarithmic},
  );
  const x = titledAxis('x', chart.x_title || quantityOf(peers).title, scale, panel.width);
  const y = valueAxis(chart, panel, true);
  const labels = onWhite({
    data: {values: values.length > maxBars ? [] : values.filter(({value}) => value !== null)},
    mark: {dy: -12},
    encoding: {x, y, text: {field: 'setting'}},
  });
  const connected = rows.every((row) => numberOf(chart.parameter, row.x) !== null);
  return [...lineLayers(values, {x, y, names: panel.names, connected}), ...labels];
}

/** @type {Layers} */
function throughputLayers(chart, panel, rows) {
  const scale = scaleOf(
    rows.map(({x}) => ({value: x, high: 1.03 * x})),
    {logarithmic: chart.log.includes('x')},
  );
  const title = chart.x_title || 'throughput (answered requests/s)';
  const x = titledAxis('x', title, scale, panel.width);
  return lineLayers(
    rows.sort((a, b) => a.load - b.load),
    {x, y: valueAxis(chart, panel, true), names: panel.names},
  );
}

/** @type {Layers} */
function barLayers(chart, panel, rows) {
  const y = valueAxis(chart, panel, false);
  Object.assign(y.axis, {grid: rows.length > maxBars});
  const groupOf = (/** @type {string[]} */ [x, ...rest]) => ({x, series: rest.join(', ') || x});
  const values = rows.map((row) => ({
    ...row,
    ...(chart.kind === 'scenario'
      ? groupOf(row.series.split(', '))
      : {x: valueText(written(row.x))}),
    ...(isFailing(row) && {remark: failureLabel(row)}),
    base: y.scale.domain[0],
    top: row.high ?? row.value ?? 0,
  }));
  const byMember = chart.kind === 'shard' || chart.kind === 'node';
  const title =
    chart.x_title ||
    (chart.kind === 'setting' ? parameterTitle(chart.parameter) : byMember ? chart.kind : null);
  const labels = distinct(values.map(({x}) => x));
  const fits = byMember || labels.every(({length}) => 7 * length < panel.width / labels.length);
  const axis = {labelAngle: fits ? 0 : -25, labelOverlap: byMember};
  const isGrouped = values.some(({x, series}) => x !== series);
  const place = {
    x: {field: 'x', type: 'nominal', sort: null, title, axis, scale: {paddingInner: 0.2}},
    ...(isGrouped && {xOffset: {field: 'series', sort: null, scale: {paddingInner: 0.08}}}),
  };
  // All panels have one legend, even if only some of them hold several metrics.
  const bars = panel.names.map((name) => groupOf(name.split(', ')));
  const {color} =
    chart.kind === 'scenario'
      ? byShape(distinct(bars.map(({series}) => series)), {
          explained: bars.some(({x, series}) => x !== series),
        })
      : byShape(panel.names, {explained: isGrouped});
  const label = (/** @type {string} */ field, /** @type {number} */ dy) => ({
    transform: [{filter: `datum.${field}`}],
    mark: {type: 'text', dy, fontSize: Math.min(13, panel.width / 4 / rows.length)},
    encoding: {...place, y: {...y, field: 'top'}, text: {field}},
  });
  return [
    // The outline shows the colour of a bar at 0.
    {
      mark: {type: 'bar', strokeWidth: 2},
      encoding: {...place, y, y2: {field: 'base'}, color, stroke: color},
    },
    {mark: 'rule', encoding: {...place, y: {...y, field: 'low'}, y2: {field: 'high'}}},
    ...(rows.length > maxBars ? [] : [label('text', -9), label('remark', -23)]),
  ].map((layer) => ({data: {values}, ...layer}));
}

/** @param {any[]} values @param {{x: any, y: any}} axes @param {string[]} names */
function curves(values, axes, names, interpolate = 'linear') {
  const encoding = {...axes, ...bySeries(names)};
  return [
    ...bands(values, encoding, interpolate),
    {data: {values}, mark: {type: 'line', interpolate, strokeJoin: 'round'}, encoding},
  ];
}

/** @type {Layers} */
function timeLayers(chart, panel) {
  // These are sampled at the end of each interval, and the others are counted within it.
  const isSampled = /lag|diverged/.test(panel.peers[0].metric);
  const values = panel.parts.flatMap((part) => {
    const points = rowsOf([part], panel.peers).map(({x, series, value, low, high}) => ({
      time: x + (isSampled ? part.interval : 0),
      series,
      value,
      low,
      high,
    }));
    return isSampled
      ? withGaps(points, part.interval)
      : steps(points, {result: part, series: [{time: 0}, {time: part.interval}]});
  });
  const axes = {x: timeAxis(panel, 'time', chart.x_title), y: valueAxis(chart, panel, true)};
  return [
    ...timeMarks(panel),
    ...curves(values, axes, panel.names, isSampled ? 'linear' : 'step-after'),
  ];
}

/** A curve ends below 100 % by the share that failed, and says so. @type {Layers} */
function distributionLayers(chart, panel, rows) {
  const [{population, metric}] = panel.peers;
  const values = rows.map((row) => ({
    ...row,
    share: 100 * row.x * (population === 'requests' ? 1 - row.failed : 1),
  }));
  const ends = panel.parts.flatMap((part) => {
    const share = values.findLast(({series}) => series === part.line)?.share ?? 0;
    const point = {failed: failedShare(part), overloaded: part.overloaded};
    if (isFailing(point)) return {series: part.line, share, label: failureLabel(point)};
    if (part.rows.length === 0) return {series: part.line, share, label: `${part.line}: none`};
    return metric === 'election_time' && share < 99.9
      ? {series: part.line, share, label: `${roughPercent(1 - share / 100)} without a new leader`}
      : [];
  });
  const x = valueAxis(chart, panel, true);
  const whose = {election_time: 'elections', staleness: 'stale reads'}[metric] ?? population;
  const y = titledAxis(
    'share',
    panel.left
      ? chart.y_titles[Number(panel.peers[0].panel)] || `cumulative share of ${whose} (%)`
      : '',
    {domain: [0, 100]},
    panel.height,
  );
  const line = (/** @type {any[]} */ own) =>
    own.length > 0
      ? [{...own[0], share: 0}, ...own, {...own.at(-1), value: x.scale.domain[1]}]
      : [];
  const labels = ends.flatMap((end, i) => {
    const near = ends.slice(0, i).filter(({share}) => Math.abs(share - end.share) < 8).length;
    const color = palette[panel.names.indexOf(end.series) % palette.length];
    return onWhite({
      data: {values: [{...end, value: x.scale.domain[1]}]},
      mark: {
        align: 'right',
        dx: -4,
        dy: (end.share > 50 ? 1 : -1) * (11 + 15 * near),
        fontSize: 13,
        color,
      },
      encoding: {x, y, text: {field: 'label'}},
    });
  });
  const lines = panel.names.flatMap((name) => line(values.filter(({series}) => series === name)));
  return [
    ...curves(lines, {x, y}, panel.names, population === 'trials' ? 'step-after' : 'linear'),
    ...labels,
  ];
}

/** The axis ends soon after the last stale read. @type {Layers} */
function freshnessLayers(chart, panel, rows) {
  const all = panel.peers.flatMap((part) => part.rows);
  const stale = all.filter(({value}) => value < 1);
  const end = Math.max(
    ...stale.map(({x}) => 1.3 * x),
    ...panel.peers.map((part) => part.rows[stale.length > 0 ? 3 : part.rows.length >> 1]?.x ?? 0),
  );
  const times = [...all.map(({x}) => x).filter((x) => x < end), end];
  const scale = scaleOf(
    times.map((x) => ({value: 1e3 * x})),
    {logarithmic: chart.log.includes('x')},
  );
  // Each line runs to the edge. A band below 100 % would only show how few reads there were.
  const values = rows
    .filter((row, i) => rows[i - 1]?.series !== row.series || 1e3 * rows[i - 1].x < scale.domain[1])
    .map((row) => ({...row, x: 1e3 * row.x, low: row.value === 100 ? 100 : row.low}));
  const title = chart.x_title || 'time since the write was acknowledged (ms)';
  const x = titledAxis('x', title, scale, panel.width);
  return curves(values, {x, y: valueAxis(chart, panel, true)}, panel.names);
}

/**
 * Whether lines would hide each other, or have no axis of numbers.
 * @param {Chart} chart @param {Panel} panel
 */
function needsBars({kind, parameter, log}, {all}) {
  const rows = all.flatMap(({panel, group, rows: own}) =>
    own.map((row) => ({...row, at: `${panel} ${group} ${row.x}`})),
  );
  if (kind !== 'setting' || rows.some(({x}) => numberOf(parameter, x) === null)) return true;
  // Curves over a continuous setting often start together, and stay lines.
  const hidden = rows.filter(
    (a) =>
      (Number.isInteger(a.x) || a.value === 0) &&
      rows.some((b) => a !== b && a.at === b.at && Math.abs(a.value - b.value) <= 0.02 * a.value),
  );
  return 3 * hidden.length >= rows.length && rows.length <= maxBars && !log.includes('x');
}

/** @param {Chart} chart @param {Panel} panel */
export function metricLayers(chart, panel) {
  /** @type {Record<string, Layers>} */
  const byKind = {
    time: timeLayers,
    cdf: distributionLayers,
    since_write: freshnessLayers,
    throughput: throughputLayers,
  };
  const layers =
    chart.against !== null
      ? againstLayers
      : (byKind[chart.kind] ?? (needsBars(chart, panel) ? barLayers : settingLayers));
  return layers(chart, panel, rowsOf(panel.parts, panel.peers));
}
