// What can be had together: latency against stale reads and availability. Marked are the points
// that no other beats; to have more of one there, something else has to be given up.
import {axisTitle, metricOf, pathsOf, scaled} from '../metrics.mjs';
import {
  donePoints,
  estimateOf,
  failuresAt,
  nameIn,
  paretoFront,
  same,
  spoken,
  valueAt,
  varies,
  wasCutShort,
  written,
} from '../sweep.mjs';
import {config, palette, schema, titled} from '../theme.mjs';
import {listed, plusMinus} from '../words.mjs';
import {onWhite, scaleOf, ticksOf, within} from './intervals.mjs';
import {withFailures} from './lines.mjs';
import {overTrials, spokenPhase} from './phases.mjs';
import {shades} from './sweep_map.mjs';

const paths = pathsOf('pareto');

/** Between the axes, in pixels; a page may draw it wider, which takes no room from labels. */
const height = 340;
const widths = {wide: 500, narrow: 280};

/** How much room labels need, and a diamond from its middle. */
const letter = 6.8;
const line = 12;
const diamond = 8;

/** The figures that are weighed: of the three those that differ between points. */
export function objectives(sweep, workload, phase) {
  return paths
    .map((path) => ({workload, phase, path, metric: metricOf(path)}))
    .filter((subject) => varies(sweep, subject));
}

/**
 * The points that have every one of the figures and were not cut short, each with whether it is on
 * the front. A percentile that hides failures is worse than any that does not.
 */
export function judged(sweep, weighed) {
  const [{workload, phase}] = weighed;
  const points = donePoints(sweep).filter((point) => !wasCutShort(point, workload, phase));
  const rows = points.map((point) =>
    weighed.map((subject) => {
      const estimate = estimateOf(point, subject);
      return estimate?.hides_failures ? Infinity : (estimate?.value ?? null);
    }),
  );
  const front = paretoFront(
    rows,
    weighed.map(({metric}) => metric.better),
  );
  return points
    .map((point, i) => ({point, front: front[i]}))
    .filter(({front: found}) => found !== null);
}

/** The values of a point; where one parameter is varied at a time, that one. */
function labelOf(sweep, point) {
  const values = (parameters) => parameters.map((each) => written(valueAt(sweep, point, each)));
  if (sweep.plan !== 'one_at_a_time') return values(sweep.parameters).join(', ');
  const changed = sweep.parameters.filter(
    (each) => !same(valueAt(sweep, point, each), sweep.base[each.pointer]),
  );
  return changed.length === 0 ? 'base scenario' : spoken(sweep, point, changed);
}

function valuesOf(sweep, weighed) {
  return judged(sweep, weighed).map(({point, front}) => {
    const [x, y, third] = weighed.map((subject) => estimateOf(point, subject));
    const [xOf, yOf] = weighed.map(({metric}, i) => scaled([x, y][i] ?? x, metric));
    const told = (estimate, i) => plusMinus(estimate, weighed[i].metric);
    return {
      front,
      point: spoken(sweep, point),
      label: withFailures(
        labelOf(sweep, point),
        weighed.at(-1).path === 'availability' ? {} : failuresAt(point, weighed[0]),
      ),
      x: xOf.value,
      xLow: xOf.low,
      xHigh: xOf.high,
      y: yOf.value,
      yLow: yOf.low,
      yHigh: yOf.high,
      value: third ? third.value * weighed[2].metric.factor : null,
      figures: [x, y, third].flatMap((each, i) => (each ? told(each, i) : [])).join('; '),
    };
  });
}

/** On a logarithmic axis what is 0 stands at its edge: it must not vanish from the picture. */
function placed(values, name, metric) {
  const estimates = values.map((each) => ({
    value: each[name],
    low: each[`${name}Low`],
    high: each[`${name}High`],
  }));
  const zero = estimates.some(({value}) => value <= 0);
  const scale = scaleOf(estimates, {...metric, logarithmic: metric.logarithmic && !zero});
  const drawn = within(
    values.map((each) => ({
      ...each,
      value: each[name],
      low: each[`${name}Low`],
      kept: each.value,
    })),
    scale,
  );
  return {
    scale,
    values: drawn.map(({low, kept, ...each}) => ({...each, [`${name}Low`]: low, value: kept})),
  };
}

/** Where on an axis a number is, from 0 to 1. */
function placeOn({type, domain}) {
  const at = type === 'log' ? Math.log : (number) => number;
  const [from, to] = domain.map(at);
  return (number) => (at(number) - from) / (to - from);
}

/** On which sides of its point a label may stand. */
const sides = [
  {align: 'left', dx: 10, dy: -8},
  {align: 'left', dx: 10, dy: 8},
  {align: 'right', dx: -10, dy: -8},
  {align: 'right', dx: -10, dy: 8},
  {align: 'center', dx: 0, dy: -16},
  {align: 'center', dx: 0, dy: 16},
];
/** Which share of a label is left of where it is aligned. */
const before = {left: 0, center: 0.5, right: 1};

/** The labels that have room, each on a side where it covers neither another nor a point. */
function labelled(front, values, scales, width) {
  const [x, y] = [placeOn(scales.x), placeOn(scales.y)];
  const spot = (each) => ({left: x(each.x) * width, top: (1 - y(each.y)) * height});
  const boxed = (each, {align, dx, dy}) => {
    const {left, top} = spot(each);
    const long = each.label.length * letter;
    const from = left + dx - before[align] * long;
    return {from, to: from + long, top: top + dy - line / 2, bottom: top + dy + line / 2};
  };
  const apart = (a, b) =>
    a.to < b.from || b.to < a.from || a.bottom <= b.top || b.bottom <= a.top;
  const taken = values.map((each) => {
    const {left, top} = spot(each);
    const [from, to] = [left - diamond, left + diamond];
    return {from, to, top: top - diamond, bottom: top + diamond};
  });
  const seen = new Map();
  for (const each of front) {
    const at = JSON.stringify([each.x, each.y]);
    seen.set(at, {...(seen.get(at) ?? each), more: (seen.get(at)?.more ?? -1) + 1});
  }
  return [...seen.values()]
    .sort((a, b) => a.x - b.x || a.y - b.y)
    .flatMap((each) => {
      const label = each.more > 0 ? `${each.label} and ${each.more} more` : each.label;
      const named = {...each, label};
      const side = sides.find((candidate) => {
        const box = boxed(named, candidate);
        const inside = box.from >= 0 && box.to <= width + config.padding && box.bottom <= height;
        return inside && taken.every((other) => apart(box, other));
      });
      if (side === undefined) return [];
      taken.push(boxed(named, side));
      return {...named, side: sides.indexOf(side)};
    });
}

export function pareto(sweep, workload, phase) {
  const weighed = objectives(sweep, workload, phase);
  if (weighed.length < 2) return null;
  const found = valuesOf(sweep, weighed);
  if (found.length < 2) return null;
  const [xMetric, yMetric, third] = weighed.map(({metric}) => metric);
  const x = placed(found, 'x', xMetric);
  const y = placed(x.values, 'y', yMetric);
  const {values} = y;
  const front = values.filter((each) => each.front);
  const cut = donePoints(sweep).filter((point) => wasCutShort(point, workload, phase)).length;
  const missing = sweep.points.length - values.length - cut;
  const order =
    sweep.plan === 'one_at_a_time'
      ? 'the changed parameter'
      : sweep.parameters.map((each) => nameIn(sweep, each)).join(', ');
  const position = (name, axis, metric) => (suffix) => ({
    field: `${name}${suffix}`,
    type: 'quantitative',
    title: axisTitle(metric),
    scale: axis.scale,
    axis: {...ticksOf(axis.scale), labelOverlap: true},
  });
  const xAt = position('x', x, xMetric);
  const yAt = position('y', y, yMetric);
  const tooltip = [
    {field: 'point', title: 'at'},
    {field: 'figures', title: listed(weighed.map(({metric}) => metric.name))},
  ];
  const fill = third
    ? {fill: shades(values, third, axisTitle(third)).color}
    : {fill: {value: palette[0]}};
  const told = (low, high) => values.filter((each) => each[low] !== null && each[high] !== null);
  const bar = {type: 'rule', color: '#8a8a8a', strokeWidth: 1, clip: true};
  const layers = [
    {
      data: {values: told('xLow', 'xHigh')},
      mark: bar,
      encoding: {x: xAt('Low'), x2: {field: 'xHigh'}, y: yAt('')},
    },
    {
      data: {values: told('yLow', 'yHigh')},
      mark: bar,
      encoding: {x: xAt(''), y: yAt('Low'), y2: {field: 'yHigh'}},
    },
    {
      data: {values: values.filter((each) => !each.front)},
      mark: {type: 'point', size: 55, strokeWidth: 1.2, stroke: '#8a8a8a', opacity: 1},
      encoding: {x: xAt(''), y: yAt(''), ...(third ? fill : {fill: {value: '#ffffff'}}), tooltip},
    },
    ...(third ? [] : [staircase(front, yMetric, xAt, yAt)]),
    {
      data: {values: front},
      mark: {
        type: 'point',
        shape: 'diamond',
        size: 170,
        strokeWidth: 1.8,
        stroke: '#000000',
        opacity: 1,
      },
      encoding: {x: xAt(''), y: yAt(''), ...fill, tooltip},
    },
  ];
  const words = (width) => {
    const labels = labelled(front, values, {x: x.scale, y: y.scale}, width);
    return sides.flatMap((mark, i) =>
      onWhite({
        data: {values: labels.filter((each) => each.side === i)},
        mark,
        encoding: {x: xAt(''), y: yAt(''), text: {field: 'label'}},
      }),
    );
  };
  const drawn = (width) => ({
    $schema: schema,
    config,
    title: titled(
      `${yMetric.subject} against ${xMetric.subject.toLowerCase()}`,
      `${listed(weighed.map(({metric}) => metric.name))} ${spokenPhase(phase)}; diamonds are the Pareto frontier, labelled with ${order}; ` +
        (sweep.trials > 1
          ? `${overTrials(sweep)}; where they overlap, the order may be noise`
          : 'one trial per point') +
        (missing > 0 ? `; ${missing} with missing metrics left out` : '') +
        (cut > 0 ? `; ${cut} cut short and left out` : ''),
    ),
    width: 720,
    height,
    layer: [...layers, ...words(width)].filter(({data}) => data.values.length > 0),
  });
  return {...drawn(widths.wide), usermeta: {narrow: drawn(widths.narrow)}};
}

/** Between neighbours of the front nothing better was found than the worse of both. */
function staircase(front, yMetric, xAt, yAt) {
  const better = yMetric.better === 'less' ? 'step-after' : 'step-before';
  return {
    data: {values: [...front].sort((a, b) => a.x - b.x || a.y - b.y)},
    mark: {type: 'line', interpolate: better, strokeWidth: 1.5, color: palette[0]},
    encoding: {x: xAt(''), y: yAt('')},
  };
}
