// The right panel: what can be done to the selection, and its settings, the palette or the JSON.
import {html} from 'htm/preact';

import {Settings} from '../editor/form.mjs';
import {JsonEditor} from '../editor/json.mjs';
import {Palette} from '../editor/palette.mjs';
import {Notes} from '../lesson/notes.mjs';
import {Challenge} from '../panels/challenge.mjs';
import {
  challenge,
  comparison,
  dialog,
  lastResult,
  lesson,
  player,
  selection,
  stringAt,
  tab,
} from '../state.mjs';
import {faultActions} from './faults.mjs';
import {Incidents} from './incidents.mjs';
import {Operations} from './operations.mjs';
import {bars} from './timeline.mjs';

/** @type {Record<string, any>} */
const tabs = {Lesson: Notes, Settings, Add: Palette, JSON: JsonEditor};

const Introduction = () => html`<div class="introduction">
  ${stringAt('description') && html`<p>${stringAt('description')}</p>`}
  <ul>
    <li><b>Drag the load</b> until something saturates.</li>
    <li><b>Click a node</b>, a zone or a call to break it.</li>
    <li><b>Draw a line</b> between zones to partition them.</li>
    <li><b>Click a moving request</b> for its waterfall.</li>
  </ul>
</div>`;

/** @param {{chosen: import('../state.mjs').Selection}} props */
function Selected({chosen}) {
  const {kind, name, from, to, index = 0} = chosen;
  const bar = bars().find((each) => each.kind === kind && each.index === index);
  const service = kind === 'service' ? name : kind === 'node' ? chosen.service : undefined;
  const isCompared =
    comparison.value && 'store' in comparison.value && comparison.value.store === service;
  const {claims, nodes = []} = lastResult.value?.result.services[service ?? ''] ?? {};
  /** @type {(label: string, content: object) => any} */
  const opener = (label, content) => {
    const open = () => {
      player.pause();
      dialog.value = {...content, lane: comparison.value ? chosen.lane : 0};
    };
    return html`<button onClick=${open}>${label}</button>`;
  };
  return html`<div class="selected">
    <div class="row">
      <span class="chip">${kind}</span>
      <h2>${kind === 'call' ? `${from} → ${to}` : (name ?? bar?.label)}</h2>
      <button class="quiet" aria-label="Deselect" onClick=${() => (selection.value = null)}>×</button>
    </div>
    <div class="actions">
      ${Object.entries(faultActions(chosen)).map(
        ([label, {title, run}]) =>
          html`<button class="danger" title=${title} onClick=${run}>${label}</button>`,
      )}
      ${service && html`<${Operations} service=${service} node=${kind === 'node' && name} />`}
      ${
        (kind === 'call' || kind === 'workload') &&
        opener('Trace a request', {kind: 'request', from: from ?? name, to})
      }
      ${claims && nodes.length > 1 && opener('Open replicas', {kind: 'replicas', service})}
    </div>
    ${
      isCompared &&
      html`<p class="dim">CP beside AP overrides its quorums, replication mode and CAP choice.</p>`
    }
  </div>`;
}

/** A double click would add a fault or a part twice. Icons move steps, and may be repeated. */
function ignoreRepeatedClick(/** @type {any} */ event) {
  if (event.detail > 1 && event.target.closest('button:not(.ed-icon)')) event.stopPropagation();
}

export const Sidebar = () => html`<aside class="sidebar" onClickCapture=${ignoreRepeatedClick}>
  <${Challenge} />
  <div role="tablist">
    ${Object.keys(tabs).slice(lesson.value ? 0 : 1).map(
      (name) => html`<button role="tab" aria-selected=${tab.value === name}
        onClick=${() => (tab.value = name)}>${name}</button>`,
    )}
  </div>
  ${selection.value && !['Add', 'Lesson'].includes(tab.value) &&
  html`<${Selected} chosen=${selection.value} />`}
  <div role="tabpanel" aria-label=${tab.value}>
    ${tab.value === 'Settings' && !selection.value && !challenge.value && html`<${Introduction} />`}
    <${tabs[tab.value]} />
  </div>
  ${!challenge.value && html`<${Incidents} />`}
</aside>`;
