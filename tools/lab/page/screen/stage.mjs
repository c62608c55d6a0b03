// The diagram of each variant, under the sentence that says what happened and why.
import {effect, signal, useSignal} from '@preact/signals';
import {html} from 'htm/preact';
import {useLayoutEffect, useRef} from 'preact/hooks';

import {mountDiagram} from '../../../report/architecture/live.mjs';
import {pathsHtml} from '../../../report/pages/paths.mjs';
import {unbroken} from '../../../report/words.mjs';
import {RowLabel} from '../lesson/board.mjs';
import {panes} from '../lesson/panes.mjs';
import {findingsFor} from '../lesson/systems.mjs';
import {isRecorded} from '../lesson/table.mjs';
import {Mechanism, mechanismView, mechanismViews} from '../mechanisms/index.mjs';
import {Messages} from '../mechanisms/messages.mjs';
import {PageTable} from '../panels/experiments.mjs';
import * as state from '../state.mjs';
import {gestures, line} from './gestures.mjs';

/** @typedef {import('../lane.mjs').Lane} Lane */

/** @type {ReturnType<typeof mountDiagram>[]} From left to right. */
export const diagrams = [];

/** @param {{lane: Lane, pane: import('../lesson/panes.mjs').Pane}} props */
function Diagram({lane, pane}) {
  const element = useRef(/** @type {any} */ (null));
  const moment = useSignal('');
  useLayoutEffect(() => {
    let shown = /** @type {any} */ (lane.run.peek());
    const diagram = (diagrams[lane.slot] = mountDiagram(element.current, shown, pane));
    const stopShowing = effect(() => {
      const [run, time] = [lane.run.value, state.time.value];
      // A rerun takes over when it has reached the playhead, so that a fault seems to strike live.
      const isReady = run && (run.result || !shown.result || run.frames.at(-1)?.to > time);
      if (isReady && run !== shown) diagram.update((shown = run));
      const happening = diagram.show(time, state.playing.value && !state.dialog.value);
      moment.value = `At ${time.toFixed(1)} s${happening && ' · '}${happening}`;
    });
    const stopSelecting = effect(() => void diagram.select(state.selection.value));
    return () => {
      stopShowing();
      stopSelecting();
      diagram.destroy();
    };
  }, [lane, JSON.stringify(pane)]);
  return html`<figure>
    <div class="canvas" ref=${element} ...${gestures} />
    <p class="moment" title=${moment}>
      ${state.variants.value.length === 1 && html`<${RowLabel} indexes=${pane.rows} />`}${moment}</p>
  </figure>`;
}

/** @param {{lane: Lane}} props */
function Cause({lane}) {
  if (lane.failed) {
    const [{pointer, message}, ...others] = lane.problems.value;
    return html`<div class="cause bad-tone failure" role="alert">
      <p>${pointer && html`<code>${pointer}</code> `}${message}
        ${others.length > 0 && ` (and ${others.length} more)`}</p>
      <button onClick=${() => (state.tab.value = 'JSON')}>Show</button>
    </div>`;
  }
  const {findings = [], omitted = '', page} = lane.finished.value ?? {};
  const {hidden, labels} = panes.value[lane.slot];
  const [first, ...others] = findingsFor(findings, labels, (name) => hidden.includes(name));
  if (!first) {
    const isTold = state.lesson.value && isRecorded.value && lane.slot === 0;
    const meanwhile = isTold && 'Until it ends, the lesson shows the values of a recorded run.';
    return html`<div class="cause"><p class="dim">Simulating… ${meanwhile}</p></div>`;
  }
  const more = [omitted, ...others.map(({text}) => unbroken(text))].filter(Boolean);
  const second = omitted || (others[0]?.detail ? '' : more[0]);
  return html`<details class="cause ${first.tone}-tone">
    <summary title="All findings"><p aria-live="polite">
      <strong>${unbroken(first.text)}</strong> <span class="dim">${second}</span>
    </p></summary>
    <ul>${[first.text, ...more].map((text) => html`<li>${text}</li>`)}
      ${page?.tables?.map((each) => each.id !== 'paths' && html`<${PageTable} ...${each} />`)}
      ${!lane.running.value && html`<div dangerouslySetInnerHTML=${{__html: pathsHtml(page)}} />`}</ul>
  </details>`;
}

function DrawnLine() {
  if (!line.value) return null;
  const {from, to, cuts} = line.value;
  return html`<svg class="drawn-line ${cuts ? 'bad' : ''}">
    <path d="M${from.x} ${from.y}L${to.x} ${to.y}" />
  </svg>`;
}

effect(() => {
  void state.openings.value;
  if (!state.lesson.peek()) mechanismView.value = null;
});

/** @param {{views: {id: string | null, label: string}[], shown: string | null}} props */
const ViewTabs = ({views, shown}) => html`<div role="tablist" aria-label="View">
  ${[{id: null, label: 'Architecture'}, ...views].map(
    ({id, label}) => html`<button role="tab" aria-selected=${id === shown}
      onClick=${() => (mechanismView.value = id)}>${label}</button>`,
  )}
</div>`;

const zoomBy = (/** @type {number} */ factor) => () =>
  diagrams.forEach(({viewport}) => viewport.zoomBy(factor));

const Zoom = () => html`<div class="segments" title="Ctrl+wheel zooms; the wheel or Shift+drag pans">
  <button aria-label="Zoom out" onClick=${zoomBy(0.8)}>−</button>
  <button onClick=${zoomBy(0)}>Fit</button>
  <button aria-label="Zoom in" onClick=${zoomBy(1.25)}>+</button>
</div>`;

/** It has no room for the charts beside a lesson's table or a mechanism. */
const lowWindow = matchMedia('(max-height: 740px)');
const isLowWindow = signal(lowWindow.matches);
lowWindow.addEventListener('change', ({matches}) => (isLowWindow.value = matches));

export function Stage() {
  const wantsLarge = useSignal(/** @type {boolean | null} */ (null));
  if (state.isEmpty.value && !state.lanes[0].failed) {
    return html`<main class="stage"><section class="view blank">
      <h2>An empty design</h2>
      <p class="dim">Add an application at the right. It gets clients, and runs at once.</p>
    </section></main>`;
  }
  const variants = state.variants.value;
  const views = mechanismViews();
  const isOffered = views.some(({id}) => id === mechanismView.value) && !state.lanes[0].failed;
  const shown = isOffered ? mechanismView.value : null;
  const isLarge = wantsLarge.value ?? (isLowWindow.value && Boolean(shown || state.lesson.value));
  // The tabs lead back from a view that a number of the table has opened.
  const hasTabs =
    !state.isFocused.value || mechanismView.value !== (state.lesson.value?.section.view ?? null);
  // The diagrams stay under a mechanism, for Export.
  return html`<main class="stage">
    ${hasTabs && html`<nav>
      <${ViewTabs} views=${views} shown=${shown} />
      ${!shown && html`<${Zoom} />`}
      ${!state.isFocused.value && html`<button class="enlarge" aria-pressed=${isLarge}
        onClick=${() => (wantsLarge.value = !isLarge)}>${isLarge ? 'Show charts' : 'Larger'}</button>`}
    </nav>`}
    ${shown && html`<section class="view cover">
      <${shown === 'messages' ? Messages : Mechanism} view=${shown} />
    </section>`}
    ${variants.map(({label, detail}, i) => {
      const lane = state.lanes[i];
      return html`<section class="view" aria-label=${label} data-lane=${i}>
        ${variants.length > 1 && html`<h2><i class="variant v${i}">${label}</i> ${detail}</h2>`}
        <${Cause} lane=${lane} />
        <div class="panes">${lane.run.value?.architecture &&
        html`<${Diagram} lane=${lane} pane=${{...panes.value[i], mayCompact: variants.length > 1}} />`}</div>
      </section>`;
    })}
    <${DrawnLine} />
  </main>`;
}
