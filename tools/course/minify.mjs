// Makes an SVG of tools/report smaller still. Rounding also hides the last digits of Math's
// functions, which differ between versions of Node.
import {rounded} from '../report/rounding.mjs';

/**
 * Drops the inner points of a polyline's horizontal and vertical stretches.
 * @param {string} path  "Mx,yLx,y..."
 * @returns {string}
 */
function straightened(path) {
  /** @type {number[][]} */
  const kept = [];
  for (const point of path
    .slice(1)
    .split('L')
    .map((pair) => pair.split(',').map(Number))) {
    const [a, b] = kept.slice(-2);
    /** @type {(axis: number) => boolean} */
    const between = (axis) => (b[axis] - a[axis]) * (point[axis] - b[axis]) >= 0;
    /** @type {(axis: number) => boolean} */
    const level = (axis) => a[axis] === b[axis] && b[axis] === point[axis];
    if (b && ((level(0) && between(1)) || (level(1) && between(0)))) kept.pop();
    kept.push(point);
  }
  return `M${kept.join('L')}`;
}

const geometry = / (d|points|[cdr]?[xy][12]?|r|width|height|viewBox)="[^"]*"/g;

/** @type {(svg: string) => string} Removes the <g> elements that have no attributes. */
function ungrouped(svg) {
  /** @type {boolean[]} */
  const bare = [];
  return svg.replace(/<g\b[^>]*>|<\/g>/g, (tag) => {
    if (tag === '</g>') return bare.pop() ? '' : tag;
    if (!tag.endsWith('/>')) bare.push(tag === '<g>');
    return tag === '<g>' ? '' : tag;
  });
}

/** A hundred or more equal dots in a row, as in a scatter plot. */
const dots =
  /<path transform="translate\([\d.,]+\)"( d="M([\d.]+),0A[^"]*" fill="([^"]*)"[^>]*>)(?:<path transform="translate\([\d.,]+\)"\1){99,}/g;

/** @type {(run: string, shape: string, radius: string, colour: string) => string} */
function joinedDots(run, _, radius, colour) {
  const points = [...run.matchAll(/translate\((.*?),(.*?)\)/g)].map((found) =>
    found.slice(1).map((each) => Math.round(Number(each))),
  );
  const moves = points.map(
    ([x, y], i) => `m${x - (points[i - 1]?.[0] ?? 0)} ${y - (points[i - 1]?.[1] ?? 0)}h0`,
  );
  return `<path d="${moves.join('')}" stroke="${colour}" stroke-width="${2 * Number(radius)}" stroke-linecap="round"/>`;
}

/** @type {(svg: string) => string} */
export function minified(svg) {
  const text = svg
    .replace(dots, joinedDots)
    .replace(/<\w[^>]*>/g, (tag) =>
      tag
        .replace(geometry, rounded)
        .replace(/\d\.\d{4,}/g, (number) => `${Number(Number(number).toFixed(3))}`)
        .replace(/M[-\d.,]+(L[-\d.,]+)+/g, straightened),
    )
    .replace(/>\s*\n\s*</g, '><');
  return `${ungrouped(text).trim()}\n`;
}
