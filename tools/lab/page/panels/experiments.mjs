// The answers of explain, capacity, resilience and hunt, with buttons that apply them.
import {html} from 'htm/preact';

import {chartsOfCapacity} from '../../../report/charts/capacity.mjs';
import {amount, count, counted, listed, lostWritesText, percent, span, unbroken} from '../../../report/words.mjs';
import {addFault} from '../screen/faults.mjs';
import {editAll, scenario, seek, toast} from '../state.mjs';
import {Chart} from './chart.mjs';
import {editOfAssignment, faultOfMode} from './edits.mjs';
import {changedKeys} from './grading.mjs';
import {closeDialog} from './task.mjs';

/** @typedef {Record<string, any>} Json */

/** @param {[(string | number)[], any][]} edits @param {string} message */
function apply(edits, message) {
  closeDialog();
  if (!editAll(edits)) return;
  const {overlay} = scenario.value;
  toast(overlay ? `${message} Values in ${overlay} take precedence.` : message);
}

/** @param {string[]} sentences */
const findings = ([first = '', ...rest]) =>
  html`<p class="answer">${unbroken(first)}</p>
    ${rest.map((text) => html`<p>${unbroken(text)}</p>`)}`;

/** @param {string} title @param {string[]} items */
export const folded = (title, items) =>
  items.length > 0 &&
  html`<details>
    <summary>${title}</summary>
    <ul>${items.map((text) => html`<li>${text}</li>`)}</ul>
  </details>`;

/** @param {string[]} headings @param {unknown} rows */
export const table = (headings, rows) =>
  html`<table>
    <thead><tr>${headings.map((text) => html`<th>${text}</th>`)}</tr></thead>
    <tbody>${rows}</tbody>
  </table>`;

/** @param {number} share @param {string} label @param {string} tone */
const bar = (share, label, tone) =>
  html`<span class="share-bar ${tone}"><i style=${{width: `${100 * share}%`}} /></span>${label}`;

/** @param {{json: Json}} props */
export function Explanation({json}) {
  const {symptom, cost} = json;
  if (!symptom) return findings(json.findings);
  /** @type {Record<string, Json[]>} */
  const {remedies, no_help: noHelp, triggers, not_tried: notTried} = json;
  const format = symptom.unit === 'fraction' ? percent : symptom.unit === 'none' ? String : span;
  const label = symptom.label ?? symptom.metric;
  const largest = Math.max(symptom.value, ...remedies.map(({value}) => value)) || 1;
  /** @type {(rerun: Json) => string} */
  const inWords = ({change, value, outcome, why}) =>
    `${change}: ${why ?? `${label} ${format(value)} (${outcome})`}`;
  const rows = remedies.map(({change, value, outcome, harms, set, cost_change: extra}, i) => {
    const edits = () =>
      set.map((/** @type {string} */ each) => editOfAssignment(each, scenario.value ?? {}));
    return html`<tr>
      <td>${change}<small class="behind">${harms.join('; ')}</small></td>
      <td>${bar(value / largest, format(value), 'met')}</td>
      <td>${outcome}</td>
      <td>${cost && extra !== null && `${extra <= -0.5 ? '−' : '+'}${count(Math.abs(extra))}`}</td>
      <td>
        <button class=${i === 0 ? 'primary' : ''} aria-label=${`Apply ${change}`}
          onClick=${() => apply(edits(), `Applied: ${change}`)}>Apply</button>
      </td>
    </tr>`;
  });
  const asItIs = html`<tr>
    <td>as it is</td>
    <td>${bar(symptom.value / largest, format(symptom.value), 'unmet')}</td>
    <td /><td>${cost && count(cost.monthly)}</td><td />
  </tr>`;
  const headings = ['remedy', label, 'effect', cost ? `${cost.currency} a month` : '', ''];
  return html`${findings(json.findings)}
    ${rows.length > 0 && table(headings, [asItIs, ...rows])}
    ${folded('Did not help', noHelp.map(inWords))}
    ${folded('Tests of the trigger', triggers.map(inWords))}
    ${folded('Not tested', notTried.map(inWords))}
    <p class="dim">${[counted(json.runs, 'run'), ...json.notes].join('; ')}.</p>`;
}

/** @param {{json: import('../../../report/charts/capacity.mjs').Capacity}} props */
export function Capacity({json}) {
  const [{spec}] = chartsOfCapacity(json);
  const notes = [counted(json.runs, 'run'), ...(spec ? ['a cross misses an objective'] : [])];
  return html`${findings(json.findings)}
    ${spec && html`<${Chart} spec=${spec} />`}
    ${folded('Objectives', json.objectives.map(({text, source}) => `${text} (${source})`))}
    ${folded('Expectations set aside', json.set_aside.map(({text, why}) => `${text} (${why})`))}
    <p class="dim">${[...notes, ...json.notes].join('; ')}.</p>`;
}

/** @param {number} seconds */
function downtimeText(seconds) {
  const units = Object.entries({days: 86_400, h: 3600, min: 60});
  const [unit, size] = units.find(([, each]) => seconds >= 2 * each) ?? ['s', 1];
  return seconds > 0 && seconds < 1 ? span(seconds) : `${amount(seconds / size)} ${unit}`;
}

/** @param {{json: Json}} props */
export function Resilience({json}) {
  // The middle third leaves time to see both the baseline and the recovery.
  const third = Number((json.architecture.duration / 3).toPrecision(2));
  const row = (/** @type {Json} */ mode) => {
    const fault = faultOfMode(mode, json.architecture, scenario.value?.resilience?.slow?.factor);
    const inject = () => {
      closeDialog();
      addFault(fault ?? {}, third / json.architecture.duration, third);
    };
    const fatal = mode.single_point_of_failure;
    const remarks = [
      mode.cause,
      mode.lost_writes > 0 && lostWritesText(mode),
      mode.violated.length > 0 && `violates ${mode.violated[0]}`,
      ...mode.harms,
    ];
    return html`<tr>
      <td>
        ${mode.name} ${fatal && html`<em class="tag unmet">single point of failure</em>`}
        <small class="dim">${remarks.filter(Boolean).join('; ')}</small>
      </td>
      <td>${mode.per_year !== undefined && amount(Number(mode.per_year.toPrecision(2)))}</td>
      <td>${bar(mode.share, downtimeText(mode.downtime), fatal ? 'unmet' : '')}</td>
      <td>
        ${fault &&
        html`<button aria-label=${`Add to timeline: ${mode.name}`} onClick=${inject}>
          Add to timeline
        </button>`}
      </td>
    </tr>`;
  };
  const expectations = Object.values(json.expectations).map(
    ({text, found, met}) => `Expectation ${met ? 'met' : 'not met'}: ${text} (found ${found}).`,
  );
  return html`${findings([...json.findings, ...expectations])}
    ${table(['failure', 'times a year', 'downtime a year', ''], json.modes.map(row))}
    ${folded('Assumptions', json.notes)}`;
}

/** "crash db/0", "partition db/0 | db/1, db/2" @param {any} value @returns {string} */
function faultText(value) {
  if (Array.isArray(value)) {
    return value.map(faultText).join(Array.isArray(value[0]) ? ' | ' : ', ');
  }
  if (typeof value !== 'object') return String(value);
  return Object.entries(value)
    .map(([key, each]) => (each === true ? key.replace('_', ' ') : `${key} ${faultText(each)}`))
    .join('; ');
}

/** @param {{json: Json}} props */
export function Hunt({json: {scenario: smallest, check, headline, notes: clauses}}) {
  const verdict = `${headline}.`;
  const services = Object.keys(smallest?.services ?? {});
  const notes = clauses.map((/** @type {string} */ note) => {
    const keepsCase = services.some((name) => note.startsWith(`${name} `));
    return (keepsCase ? note[0] : note[0].toUpperCase()) + note.slice(1) + (note.endsWith('.') ? '' : '.');
  });
  if (!smallest) return findings([verdict, 'This is no proof.', ...notes]);
  /** @type {Json[]} */
  const faults = smallest.faults ?? [];
  const take = (/** @type {string[]} */ keys, /** @type {string} */ message) => {
    apply(keys.map((key) => [[key], smallest[key]]), message);
    seek(0);
  };
  const differing = changedKeys(scenario.value ?? {}, smallest).filter(
    (key) => !['name', 'description', 'folder'].includes(key),
  );
  const rows = faults.map(
    ({at, for: length, ...fault}) =>
      html`<tr><td>${faultText(fault)}</td><td>${at}</td><td>${length}</td><td /></tr>`,
  );
  const applied = 'Replaced faults, seed and expect. At this load the violation may not occur.';
  // A failure to recover is expected of clients that only the smallest scenario has.
  const fitsOwnLoad = faults.length > 0 && check !== 'recovery';
  const size = faults.length > 0 ? counted(faults.length, 'fault') : 'no fault at all';
  return html`${findings([verdict, `The smallest failing scenario needs ${size}.`, ...notes])}
    ${faults.length > 0 && table(['fault', 'at', 'for', ''], rows)}
    <div class="sheet-controls">
      <button class="primary" onClick=${() => take(differing, 'Applied the smallest failing case')}>
        Replay the violation
      </button>
      ${fitsOwnLoad &&
      html`<button onClick=${() => take(['faults', 'seed', 'expect'], applied)}>
        Apply the faults at my load
      </button>`}
    </div>
    <p class="dim">Replaying replaces ${listed(differing)}. Undo brings them back.</p>`;
}
