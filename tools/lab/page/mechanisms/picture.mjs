// Draws a scene of the report at the size of its container.
import {html} from 'htm/preact';
import {useLayoutEffect, useRef, useState} from 'preact/hooks';

/** @typedef {import('../../../report/mechanisms/scene.mjs').Scene} Scene */

/** @type {Record<string, string>} */
const anchors = {left: 'start', center: 'middle', right: 'end'};
const minWidth = 720;
/** A container that is larger than this magnifies the scene. */
const ample = {width: 900, height: 290};

/** @param {Scene} scene @param {number} zoom */
const svgOf = ({title, width, height, shapes: {boxes, lines, dots, texts}}, zoom) =>
  html`<svg width=${width * zoom} height=${height * zoom} viewBox="0 0 ${width} ${height}"
    role="img" aria-label=${title}>
    <g>${boxes.map(({x, y, x2, y2, fill}) => html`<rect ...${{x, y, fill}} width=${x2 - x} height=${y2 - y} />`)}</g>
    <g>${lines.map(
      ({x, y, x2, y2, stroke, weight, dashed}) => html`<line x1=${x} y1=${y}
      ...${{x2, y2, stroke}} stroke-width=${weight} stroke-dasharray=${dashed ? '5 4' : null} />`,
    )}</g>
    <g>${dots.map(
      ({x, y, radius, fill, stroke}) => html`<circle cx=${x} cy=${y} r=${radius}
      ...${{fill, stroke}} stroke-width="1.5" />`,
    )}</g>
    <g>${texts.map(
      ({x, y, text, align, fill, bold, size}) => html`<text ...${{x, y, fill}} dy=".35em"
      text-anchor=${anchors[align]} font-size=${size} font-weight=${bold ? 600 : 400}>${text}</text>`,
    )}</g>
  </svg>`;

/** @param {{draw: (size: {width: number, height: number}) => Scene}} props */
export function Picture({draw}) {
  const element = useRef(/** @type {any} */ (null));
  const [size, setSize] = useState({width: minWidth, height: 0});
  useLayoutEffect(() => {
    const measure = () => {
      const {offsetWidth, offsetHeight} = element.current;
      setSize({width: Math.max(minWidth, offsetWidth - 14), height: offsetHeight - 2});
    };
    const observer = new ResizeObserver(measure);
    observer.observe(element.current);
    measure();
    return () => observer.disconnect();
  }, []);
  const wanted = Math.max(1, Math.min(size.width / ample.width, size.height / ample.height));
  const scene = draw({width: size.width / wanted, height: size.height / wanted});
  const zoom = Math.max(1, Math.min(wanted, size.height / scene.height));
  // The dark theme inverts the picture's brightness.
  const inDark = scene.subtitle.replace('black is', 'white is').replace('deeper blue', 'brighter blue');
  return html`<h2>${scene.title}</h2>
    <p class="dim">${matchMedia('(prefers-color-scheme: dark)').matches ? inDark : scene.subtitle}</p>
    <div class="mechanism-picture" ref=${element}>${svgOf(scene, zoom)}</div>`;
}
