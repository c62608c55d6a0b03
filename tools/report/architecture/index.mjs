// The architecture diagram: as a file of its own, and as the report's section with the replay.
import {readFileSync} from 'node:fs';

import {escape} from '../html.mjs';
import {checkArchitecture} from './check.mjs';
import {diagram, sceneFile, svgElement} from './diagram.mjs';
import {graphOf} from './graph.mjs';
import {fit} from './layout.mjs';
import {Markup} from './markup.mjs';
import {styleSheet} from './style.mjs';
import {faultText, spanText} from './text.mjs';
import {calleesIn, planOf, Views} from './views.mjs';

/**
 * @typedef {import('./graph.mjs').Architecture} Architecture
 * @typedef {import('./graph.mjs').Graph} Graph
 */

/** The room that the diagram aims to fit, in pixels. */
const frames = {
  desktop: {width: 1100, height: 460},
  file: {width: 1000, height: 420},
  phone: {width: 366, height: 2000},
  paper: {width: 700, height: 900},
};
const maxZoom = 1.35;
/** Below this scale text is no longer legible. */
const minZoom = 0.7;

/** @param {string} name */
const beside = (name) => readFileSync(new URL(name, import.meta.url), 'utf8');

/** The replay's modules as one script. */
const replayScript = () =>
  ['player.mjs', 'animation.mjs', 'replay.js']
    .map((name) => beside(name).replace(/^(import .*\n|export )/gm, ''))
    .join('');

/** @type {(run: import('./views.mjs').Run, architecture: Architecture) => Views} */
function viewsOf(run, architecture) {
  checkArchitecture(architecture, run);
  return new Views(run, architecture, graphOf(architecture, calleesIn(run.result), {}, run.result));
}

/** @type {(name: string, graph: Graph, view: import('./views.mjs').View) => string} */
function standalone(name, graph, view) {
  const drawn = diagram(new Markup([view]), graph, {name, caption: true})(frames.file);
  const zoom = Math.max(1, Math.min(maxZoom, fit(drawn, frames.file)));
  const style = `\n<style>${styleSheet(drawn.svg)}</style>`;
  return `${svgElement(drawn, zoom, 'xmlns="http://www.w3.org/2000/svg" class="arch"', style)}\n`;
}

/**
 * The diagram of a scenario that has not run, as the text of an SVG file.
 * @param {Architecture} architecture
 * @param {Partial<import('./views.mjs').View>} [marks]  What it shows beside the plan.
 */
export function drawArchitecture(architecture, marks = {}) {
  checkArchitecture(architecture);
  return standalone(architecture.name, graphOf(architecture), {...planOf(architecture), ...marks});
}

/** @param {Views} views */
function controls({faults, duration}) {
  const percent = (/** @type {number} */ time) => Number(((100 * time) / duration).toFixed(1));
  // Spans that fall on the same place are drawn once.
  const spans = new Map(
    faults.map((fault) => {
      const [left, right] = [fault.from, Math.min(fault.to, duration)].map(percent);
      const title = escape(`${faultText(fault)}, ${spanText(fault)}`);
      const style = `left:${left}%;right:${Number((100 - right).toFixed(1))}%`;
      return [style, `<i style="${style}" title="${title}"></i>`];
    }),
  );
  return `<div class="replay" role="group" aria-label="Replay" hidden>
<button type="button" class="play">Play</button>
<div class="timeline"><div class="spans" aria-hidden="true">${[...spans.values()].join('')}</div>
<input type="range" min="0" max="${duration}" step="any" value="0" aria-label="Time"></div>
<span class="clock"></span>
<button type="button" class="overview">Overview</button>
</div>`;
}

/**
 * The report's section and architecture.svg; null for a result folder without architecture.json.
 * @param {import('./views.mjs').Run} run
 * @returns {{html: string, svg: string, script: string, css: string} | null}
 */
export function architectureSection(run) {
  const {architecture} = run;
  if (!architecture) return null;
  const views = viewsOf(run, architecture);
  const {graph} = views;
  const {name, duration} = architecture;
  const overview = views.overview();
  const times = views.moments();
  const markup = new Markup([overview, ...times.map((time) => views.at(time))], true);
  const draw = diagram(markup, graph, {name, caption: false});

  const wide = draw(frames.desktop);
  const zoom = Math.max(1.1, wide.zoom);
  const narrow = draw(frames.phone);
  const least = Math.round(minZoom * narrow.width);
  const swap =
    '{#architecture svg.landscape{display:none}#architecture svg.portrait{display:block}}';
  const onPaper = fit(wide, frames.paper) < Math.min(minZoom, fit(narrow, frames.paper));
  const breakpoint = Math.max(480, Math.round(minZoom * wide.width) + 40);
  const caption = markup.element('figcaption', {
    text: ({text}) => text.replaceAll('\n', ' ') || 'Means over the whole run.',
  });
  const html = `<figure id="architecture"><div class="picture">
${svgElement(wide, zoom, 'class="scene landscape"')}
${svgElement(narrow, 1, `class="scene portrait" style="--least:${least}px"`)}
</div>
${controls(views)}
${caption}
</figure>`;

  const tracks = markup.tracks().replaceAll('<', '\\u003c');
  const data = `{duration: ${duration}, times: ${JSON.stringify(times)}, tracks: ${tracks}}`;
  return {
    html,
    svg: standalone(name, graph, views.overview(views.recorded)),
    script: `(() => {\nconst replayData = ${data};\n${replayScript()}})();`,
    css: [
      styleSheet(),
      beside('replay.css'),
      `@media screen and (max-width:${breakpoint}px)${swap}`,
      onPaper ? `@media print${swap}` : '',
    ].join('\n'),
  };
}

/**
 * A run at a time (null: its overview) as SVG text, at most `width` pixels wide. Empty for a result
 * folder without architecture.json.
 * @type {(run: import('./views.mjs').Run, time: number | null, width: number) => string}
 */
export function diagramAt(run, time, width) {
  if (!run.architecture) return '';
  const views = viewsOf(run, run.architecture);
  const view = time === null ? views.overview() : views.at(time);
  return sceneFile(run.architecture.name, views.graph, view, {width, height: 360});
}
