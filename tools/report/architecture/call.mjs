// Draws one call: its arrow and rate, and in a scene the requests on it.
import {dotsOn, routeStep} from './animation.mjs';
import {between} from './faults.mjs';
import {when} from './markup.mjs';
import {marks} from './style.mjs';
import {rateText} from './text.mjs';

/**
 * @typedef {import('./graph.mjs').Call} Call
 * @typedef {import('./layout.mjs').Point} Point
 * @typedef {import('./markup.mjs').Markup} Markup
 * @typedef {import('./views.mjs').View} View
 * @typedef {number[][]} Curve  The two ends of a line, or the four points of a Bézier curve.
 */

/** @type {(from: Point, to: Point, downwards: boolean) => Curve} */
function curveBetween(from, {x, y, turn}, downwards) {
  const through = (/** @type {Curve} */ ...controls) => [[from.x, from.y], ...controls, [x, y]];
  if (turn) return through([x + turn, from.y], [x + turn, y]);
  if (downwards ? x === from.x : y === from.y) return through();
  const half = Math.round(downwards ? (from.y + y) / 2 : (from.x + x) / 2);
  return downwards ? through([from.x, half], [x, half]) : through([half, from.y], [half, y]);
}

/** @type {(curve: Curve, t: number) => number[]} De Casteljau's algorithm. */
function pointOn(curve, t) {
  return [0, 1].map((axis) => {
    const values = curve.map((point) => point[axis]);
    for (let count = values.length - 1; count > 0; count--) {
      for (let i = 0; i < count; i++) values[i] += (values[i + 1] - values[i]) * t;
    }
    return values[0];
  });
}

/** @param {Curve[]} curves */
function evenlySpaced(curves) {
  const points = [curves[0][0]];
  for (const curve of curves) {
    for (let i = 1; i <= 200; ++i) {
      const [[x, y], [lastX, lastY]] = [pointOn(curve, i / 200), points[points.length - 1]];
      if (Math.hypot(x - lastX, y - lastY) >= routeStep) points.push([x, y]);
    }
  }
  return points.map((point) => point.map((value) => Number(value.toFixed(1))));
}

/** @type {(view: View, call: Call) => string} */
const faultOn = (view, {from, to}) => between(view.splits, from.hosts, to.hosts);

/**
 * Failures are measured at clients. Between services only certain failure is known.
 * @type {(view: View, call: Call) => number}
 */
function failingShare(view, {from, to}) {
  if (from.kind === 'service') {
    return Number(to.nodes.every(({name}) => /down|absent|removed/.test(`${view.conditions.get(name)}`)));
  }
  const known = from.workloads.flatMap((name) => view.availability(name, null) ?? []);
  return known.reduce((sum, share) => sum + (1 - share) / known.length, 0);
}

/** @type {(view: View, call: Call) => string} As dotsOn() takes it. */
function flowOn(view, call) {
  const failing = failingShare(view, call);
  // Rates count what arrives, but requests that do not arrive were still sent.
  if (faultOn(view, call) === 'cut') return '1 1 0.5';
  const rate = view.rate(call) || (failing > 0 && !call.consumed ? 100 : 0);
  const density = rate > 0 ? Math.min(1, 0.1 + Math.log10(1 + rate) / 5) : 0;
  return `${density.toFixed(1)} ${failing.toFixed(2)} 1`;
}

/** @type {(markup: Markup, call: Call, kind: string, focusable: boolean) => {}} */
function callTarget(markup, call, kind, focusable) {
  const ends = [
    call.from.kind === 'clients' ? call.from.workloads[0] : call.from.name,
    call.to.name,
  ];
  const [from, to] = call.consumed ? ends.reverse() : ends;
  return markup.target({kind, from, to}, focusable ? `${kind} from ${from} to ${to}` : '');
}

/** @type {(markup: Markup, call: Call, route: number[][]) => string} */
function requests(markup, call, route) {
  const dots = dotsOn(route, flowOn(markup.views[0], call), 0).map((dot, i) =>
    markup.element('circle', {...dot, r: 3.4, ...callTarget(markup, call, 'request', i === 0)}),
  );
  const [x, y] = route[Math.floor(route.length / 2)];
  return (
    markup.element(
      'g',
      {'data-route': JSON.stringify(route), 'data-flow': (view) => flowOn(view, call)},
      dots.join(''),
    ) +
    markup.element('path', {
      class: 'barrier',
      display: when((view) => faultOn(view, call) === 'cut'),
      d: `M${x} ${y}${marks.down}`,
    })
  );
}

/** @type {(markup: Markup, route: import('./layout.mjs').Route, downwards: boolean) => string} */
export function drawCall(markup, {call, points, label, leftwards}, downwards) {
  const tip = points[points.length - 1];
  const end = downwards ? {x: tip.x, y: tip.y - 7} : {x: tip.x + (leftwards ? 7 : -7), y: tip.y};
  const stops = [...points.slice(0, -1), end];
  const curves = stops.slice(1).map((to, i) => curveBetween(stops[i], to, downwards));
  const steps = curves.map(([, ...rest]) => (rest.length > 1 ? 'C' : 'L') + rest.flat().join(' '));
  const d = `M${stops[0].x} ${stops[0].y}${steps.join('')}`;
  const isQuiet = (/** @type {View} */ view) => view.loads.size > 0 && view.rate(call) === 0;
  const arrow =
    markup.element('path', {
      class: (view) => `call ${faultOn(view, call) || (isQuiet(view) ? 'quiet' : '')}`.trim(),
      'stroke-width': (view) => Math.max(2, Math.round(Math.log10(view.rate(call) || 1) * 1.3)) / 2,
      d,
    }) +
    markup.element('path', {
      class: 'tip',
      d: `M${tip.x} ${tip.y}${downwards ? 'l-4-8h8z' : leftwards ? 'l8-4v8z' : 'l-8-4v8z'}`,
    });
  if (!markup.isScene) {
    const rate = markup.element('text', {
      class: downwards ? 'rate' : 'rate mid',
      x: label.x + (downwards ? 6 : 0),
      y: label.y + (downwards ? 2 : -5),
      text: (view) => rateText(view.rate(call) || null),
    });
    return arrow + rate;
  }
  const [x, y] = downwards ? [label.x + 29, label.y] : [label.x, label.y - 14];
  const rate = markup.element(
    'g',
    callTarget(markup, call, 'call', true),
    markup.element('rect', {class: 'pill', x: x - 21, y: y - 8, width: 42, height: 15, rx: 7.5}) +
      markup.element('text', {
        class: 'mid',
        x,
        y: y + 3.5,
        text: (view) => rateText(view.rate(call)) || '–',
      }),
  );
  const lane = markup.element('path', {
    class: 'lane',
    d,
    ...callTarget(markup, call, 'call', false),
  });
  const dots = requests(markup, call, evenlySpaced(curves));
  return markup.element('g', {class: 'link'}, arrow + rate + lane + dots);
}
