// The scene in a page whose run changes: the lab's diagram. The page handles all events.
/* global CSSStyleSheet, document, ResizeObserver */
import {animation} from './animation.mjs';
import {diagram, sceneFile} from './diagram.mjs';
import {viewOfFrames} from './frames.mjs';
import {graphOf, without} from './graph.mjs';
import {LiveMarkup} from './markup.mjs';
import {styleSheet} from './style.mjs';
import {Viewport} from './viewport.mjs';
import {calleesIn, planOf, Views} from './views.mjs';

/**
 * @typedef {import('./views.mjs').Run} Run
 * @typedef {{kind: string, name?: string, from?: string, to?: string}} Selection
 * @typedef {{hidden: string[], labels: Record<string, string>, mayCompact?: boolean}} Excerpt  The
 *   workloads and services that a diagram leaves out, and what it calls workloads.
 */

const sheet = new CSSStyleSheet();
sheet.replaceSync(styleSheet());

class LiveDiagram {
  #room = document.createElement('div');
  viewport = new Viewport(this.#room);
  #observer = new ResizeObserver(() => {
    if (this.#size !== JSON.stringify(this.#frame())) this.#layOut();
  });
  #size = '';
  /** @type {Run | null} */
  #run = null;
  /** @type {Views | undefined} These show the last run that ended. */
  #views;
  /** @type {import('./graph.mjs').Graph} */
  #graph = {boxes: [], calls: []};
  /** What the layout depends on. While it stays the same, so do the elements and the focus. */
  #shape = '';
  /** @type {{markup: LiveMarkup, animated: ReturnType<typeof animation>} | undefined} */
  #drawn;
  /** @type {number[]} The times at which the view changes. */
  #moments = [];
  /** @type {{moment: number, view: import('./views.mjs').View} | undefined} */
  #shown;
  #time = 0;
  #played = 0;
  /** @type {Selection | null} */
  #selection = null;
  #excerpt;

  /** @param {HTMLElement} element @param {Excerpt} excerpt */
  constructor(element, excerpt) {
    this.#excerpt = excerpt;
    if (!document.adoptedStyleSheets.includes(sheet)) document.adoptedStyleSheets.push(sheet);
    this.#room.style.cssText = 'width:100%;height:100%;display:flex;overflow:auto;contain:strict';
    element.append(this.#room);
    this.#observer.observe(this.#room, {box: 'border-box'});
  }

  /** @param {Run | null} run  Until it has an architecture, the last picture stays. */
  update(run) {
    if (!run?.architecture || run === this.#run) return;
    const {architecture, result, frames = []} = run;
    const before = this.#graph;
    if (result || architecture !== this.#run?.architecture) this.#reshape(architecture, result);
    this.#run = run;
    if (result) this.#views = new Views(run, architecture, this.#graph);
    this.#moments =
      result && this.#views ? this.#views.moments(Infinity) : frames.map((f) => f.from);
    this.#shown = undefined;
    if (this.#graph === before) this.show(this.#time);
    else this.#layOut();
  }

  /**
   * @param {number} time
   * @param {boolean} [playing]  Requests move only during play.
   * @returns {string} What is happening.
   */
  show(time, playing = false) {
    this.#time = time;
    if (playing) this.#played = time;
    const {architecture, result, frames = []} = this.#run ?? {};
    if (!architecture) return '';
    const moment = this.#moments.findLastIndex((start) => start <= time);
    if (this.#shown?.moment !== moment) {
      const {hidden} = this.#excerpt;
      const known = this.#views?.faults ?? [];
      const view =
        result && this.#views
          ? this.#views.at(this.#moments[moment] ?? 0, hidden)
          : viewOfFrames(architecture, this.#graph, frames.slice(0, moment + 1), known, hidden);
      const drawn = this.#drawn;
      drawn?.animated.draw((track) => drawn.markup.values[track](view));
      this.#shown = {moment, view};
    }
    this.#drawn?.animated.move(this.#played / architecture.duration);
    return this.#shown.view.text;
  }

  /** @param {Selection | null} selection */
  select(selection) {
    this.#selection = selection;
    /** @type {(keyof Selection)[]} */
    const keys = selection?.kind === 'call' ? ['kind', 'from', 'to'] : ['kind', 'name'];
    for (const target of this.#room.querySelectorAll('[data-kind]')) {
      const chosen = keys.every((key) => target.getAttribute(`data-${key}`) === selection?.[key]);
      if (chosen) target.setAttribute('aria-current', 'true');
      else target.removeAttribute('aria-current');
    }
  }

  /** The moment that is shown, as the text of an SVG file. */
  svg() {
    const name = this.#run?.architecture?.name ?? '';
    return this.#shown ? sceneFile(name, this.#visible(), this.#shown.view, this.#frame()) : '';
  }

  destroy() {
    this.#observer.disconnect();
    this.#room.remove();
  }

  /**
   * Calls that only a result reveals stay during the next run of the same services.
   * @param {import('./graph.mjs').Architecture} architecture
   * @param {Run['result']} result
   */
  #reshape(architecture, result) {
    const shapeOf = (/** @type {import('./graph.mjs').Architecture} */ {services, workloads}) =>
      JSON.stringify([
        services,
        Object.entries(workloads).map(([k, w]) => [k, w.target, w.regions]),
      ]);
    const design = shapeOf(architecture);
    if (!result && this.#shape.startsWith(design)) return;
    const {labels} = this.#excerpt;
    const graph = graphOf(architecture, result ? calleesIn(result) : undefined, labels, result);
    const shape = design + graph.calls.map(({from, to}) => `${from.name}>${to.name}${to.nodes.map(({name}) => name)}`);
    if (shape !== this.#shape) [this.#graph, this.#shape] = [graph, shape];
  }

  /** Rates are worked out on the whole graph, since hidden callers add to them. */
  #visible() {
    return without(this.#graph, this.#excerpt.hidden);
  }

  #frame() {
    return {width: this.#room.offsetWidth || 1000, height: this.#room.offsetHeight || 390};
  }

  #layOut() {
    const architecture = this.#run?.architecture;
    if (!architecture || this.#visible().boxes.length === 0) return this.#room.replaceChildren();
    this.#size = JSON.stringify(this.#frame());
    const draw = (isCompact = false) => {
      const markup = new LiveMarkup(planOf(architecture));
      return {markup, ...diagram(markup, this.#visible(), {name: '', caption: false, isCompact})(this.#frame())};
    };
    const usual = draw();
    const compact = usual.zoom < 1 && this.#excerpt.mayCompact ? draw(true) : usual;
    const {markup, width, height, zoom, svg} = compact.zoom >= 1 ? compact : usual;
    const focused = this.#room.querySelector(':focus')?.getAttribute('aria-label');
    this.#room.innerHTML =
      `<svg class="scene" role="group" aria-label="Architecture" ` +
      `viewBox="0 0 ${width} ${height}">${svg}</svg>`;
    this.viewport.show({width, height, zoom});
    this.#drawn = {markup, animated: animation(this.#room)};
    this.#shown = undefined;
    this.show(this.#time);
    this.select(this.#selection);
    [...this.#room.querySelectorAll('g')]
      .find((target) => target.getAttribute('aria-label') === focused)
      ?.focus();
  }
}

/** @type {(run: Run | null, excerpt: Excerpt, frame: import('./layout.mjs').Size) => boolean} */
export function fitsIn(run, {hidden, labels}, frame) {
  if (!run?.architecture) return false;
  const callees = run.result ? calleesIn(run.result) : undefined;
  const graph = graphOf(run.architecture, callees, labels, run.result);
  const markup = new LiveMarkup(planOf(run.architecture));
  return diagram(markup, without(graph, hidden), {name: '', caption: false})(frame).zoom >= 1;
}

/**
 * The element needs a height.
 * @type {(element: HTMLElement, run: Run | null, excerpt?: Excerpt) => LiveDiagram}
 */
export function mountDiagram(element, run, excerpt = {hidden: [], labels: {}}) {
  const live = new LiveDiagram(element, excerpt);
  live.update(run);
  return live;
}
