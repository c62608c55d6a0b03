// Makes an SVG small and repeatable. It is written for what Vega and the architecture diagram
// produce, and is meant for <img>, where tooltips, roles and pointer events have no effect.

/** @type {(text: string) => string} Rounds to a tenth of a pixel. */
const rounded = (text) =>
  text.replace(/\d*\.\d+(e-\d+)?/g, (number) => `${Math.round(Number(number) * 10 + 1e-6) / 10}`);

/**
 * Drops the points of a polyline that lie between their neighbours on a horizontal or vertical line.
 * @param {string} path  "Mx,yLx,y..."
 * @returns {string}
 */
function straightened(path) {
  /** @type {number[][]} */
  const kept = [];
  for (const point of path.slice(1).split('L').map((pair) => pair.split(',').map(Number))) {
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

const geometry = /^(d|points|[cdr]?[xy][12]?|r|width|height|viewBox)$/;
const inert = /^(aria-.*|role|data-.*|tabindex|pointer-events|version|stroke-miterlimit)$/;

/**
 * @param {string} name
 * @param {string} value
 * @returns {string | null} null if the attribute has no effect
 */
function attribute(name, value) {
  if (inert.test(name) || (name === 'opacity' && value === '1')) return null;
  if (name === 'transform') {
    return value === 'translate(0,0)' ? null : value.replace(/translate\([^)]*\)/g, rounded);
  }
  if (name === 'd') return rounded(value).replace(/M[-\d.,]+(L[-\d.,]+)+/g, straightened);
  if (geometry.test(name)) return rounded(value);
  return value.replace(/\d\.\d{6,}/g, (number) => `${Number(Number(number).toFixed(3))}`);
}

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

/** @type {(svg: string) => string} */
export function minified(svg) {
  const styled = svg.includes('<style');
  const fonts = new Set(svg.match(/ font-family="[^"]*"/g));
  const font = fonts.size === 1 ? [...fonts][0] : '';
  // Vega numbers its clip paths through all the charts that a process draws.
  const ids = [...new Set(svg.match(/(?<= id=")(clip|gradient_)\d+/g))];
  const text = svg
    .replace(/<path class="(back|fore)ground"(?![^>]* (fill|stroke)=)[^>]*\/>/g, '')
    .replace(/(?<= id="|url\(#)(clip|gradient_)\d+/g, (id) => `def${ids.indexOf(id)}`)
    .replaceAll(font, '')
    .replace(/<\w[^>]*>/g, (tag) =>
      tag.replace(/\s+([\w:-]+)="([^"]*)"/g, (_, name, value) => {
        const kept = name === 'class' && !styled ? null : attribute(name, value);
        return kept === null ? '' : ` ${name}="${kept}"`;
      }),
    )
    .replace('<svg', `<svg${font}`)
    .replace(/>\s*\n\s*</g, '><');
  return `${ungrouped(text).trim()}\n`;
}
