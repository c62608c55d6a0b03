// Inside a replicated service: its elections, each node's log, and the writes that it lost.
import {html} from 'htm/preact';
import {useState} from 'preact/hooks';

import {palette} from '../../../report/theme.mjs';
import {counted, lostWritesText, span} from '../../../report/words.mjs';
import {trace} from '../api.mjs';
import {exchangeScene, messagesAmong} from '../mechanisms/exchange.mjs';
import {Picture} from '../mechanisms/picture.mjs';
import {seek, time} from '../state.mjs';
import {jobOf, Pending, truncationNote, useTask} from './task.mjs';

/** @typedef {Record<string, any>} Json */

const windowLengths = [0.02, 0.2, 2, 10];
const stepsInWindow = 40;
const logColumns = 12;
const maxElections = 12;
const maxVotes = 40;
const voteNames = ['request vote', 'vote request', 'prepare', 'vote', 'promise'];
const termColours = [2, 0, 3, 4].map((i) => palette[i]);

/** The higher bits of a key number its table. @param {number} key */
const rowOf = (key) => key % 2 ** 40;

/** "shard.3" of "shard.3/0" @param {string} node */
const groupOf = (node) => node.slice(0, node.lastIndexOf('/'));

/** Finds the first item from `at` on, or else the last. @param {Json[]} items @param {number} at */
function positionAt(items, at) {
  const position = items.findIndex((each) => each.at >= at - 1e-9);
  return position < 0 ? items.length - 1 : position;
}

/** @param {Json} state of a node @param {number} index @param {Json[]} lost */
function logCell({entries = [], commit, last}, index, lost) {
  const entry = entries.find((/** @type {Json} */ each) => each.index === index);
  if (!entry) return html`<td class="dim">${index <= last && '…'}</td>`;
  const isLost = lost.some(({key, value}) => key === entry.key && value === entry.value);
  const status = `${index <= commit ? 'committed' : 'uncommitted'}${isLost ? ' lost' : ''}`;
  const colour = isLost ? 'var(--bad)' : termColours[entry.term % termColours.length];
  const what = entry.kind === 'write' ? `key ${rowOf(entry.key)} = ${entry.value}` : entry.kind;
  return html`<td>
    <div class="log-entry ${status}" style=${{'--term': colour}} title=${`${what}, ${status}`}>
      ${entry.kind === 'write' ? `k${rowOf(entry.key)}` : entry.kind}
      <small>${isLost ? 'lost' : `term ${entry.term}`}</small>
    </div>
  </td>`;
}

/** @param {{states: Json[], lost: Json[]}} props */
function Logs({states, lost}) {
  const hasLog = states.some(({entries}) => entries);
  // The newest entries of every node get a column, however far the logs are apart.
  const columns = new Set();
  for (let age = 1; age <= logColumns; age++) {
    for (const {entries} of states) {
      if (entries?.at(-age) && columns.size < logColumns) columns.add(entries.at(-age).index);
    }
  }
  const indices = [...columns].sort((a, b) => a - b);
  /** @type {Json} */
  const tones = {leader: 'met', down: 'unmet', candidate: 'behind', paused: 'behind'};
  return html`<table class="logs">
      <thead>
        <tr><th>node</th>${indices.map((index) => html`<th>${index}</th>`)}<td /></tr>
      </thead>
      <tbody>
        ${states.map(
          (state) => html`<tr>
            <td>
              <b>${state.node}</b> <em class="tag ${tones[state.role] ?? 'dim'}">${state.role}</em>
              <small class="dim">
                ${state.term !== undefined && `term ${state.term}`}
                ${state.voted_for && `, voted for ${state.voted_for}`}
              </small>
            </td>
            ${indices.map((index) => logCell(state, index, lost))}<td />
          </tr>`,
        )}
      </tbody>
    </table>
    <p class="dim">
      ${hasLog
        ? 'Log entries by index. Filled: committed. Dashed: not yet. k7 writes key 7.'
        : 'No running node has a log to show.'}
    </p>`;
}

/** @param {{messages: import('../mechanisms/exchange.mjs').Message[], nodes: string[]}} props */
function Votes({messages, nodes}) {
  const all = messagesAmong(messages, nodes).filter(({name}) => voteNames.includes(name));
  if (all.length === 0) return null;
  const cut = all.length > maxVotes ? ` (the last ${maxVotes} messages)` : '';
  const title = `Votes, with any pre-votes and refusals${cut}`;
  return html`<div class="votes" style=${{height: `${110 + 32 * nodes.length}px`}}>
    <${Picture} draw=${exchangeScene.bind(null, {title, nodes, messages: all.slice(-maxVotes)})} />
  </div>`;
}

/** @param {{nodes: Json[], messages: Json[], focus: Json, lost: Json[]}} props */
function Stepper({nodes, messages, focus, lost}) {
  const groups = [...new Set(nodes.map(({node}) => groupOf(node)))];
  const [group, setGroup] = useState(groups.includes(focus.group) ? focus.group : groups[0]);
  const {samples} = nodes[0];
  const [step, setStep] = useState(positionAt(samples, focus.at));
  const go = (/** @type {number} */ position) => {
    if (!samples[position]) return;
    setStep(position);
    seek(samples[position].at);
  };
  const states = nodes
    .filter(({node}) => groupOf(node) === group)
    .map((each) => ({node: each.node, ...each.samples[step]}))
    .filter(({role}) => role !== 'absent');
  return html`<div class="sheet-controls">
      ${groups.length > 1 &&
      html`<select aria-label="Replica group" value=${group}
        onChange=${(/** @type {any} */ event) => setGroup(event.target.value)}>
        ${groups.map((name) => html`<option>${name}</option>`)}
      </select>`}
      <button aria-label="Step back" onClick=${() => go(step - 1)}>‹</button>
      <button aria-label="Step forward" onClick=${() => go(step + 1)}>›</button>
      <input type="range" aria-label="Instant" max=${samples.length - 1} value=${step}
        onInput=${(/** @type {any} */ event) => go(Number(event.target.value))} />
      <output>${samples[step].at.toFixed(4)} s</output>
    </div>
    <${Logs} states=${states} lost=${lost} />
    <${Votes} messages=${messages} nodes=${states.map(({node}) => node)} />`;
}

/** @param {{run: Json, service: string}} props */
export function Replicas({run, service}) {
  const {architecture, frames, result} = run;
  const [focus, setFocus] = useState({at: time.peek(), length: 2, group: ''});
  // Rounded up, and whole steps after `from`, so that one sample is just after the event.
  const middle = Math.ceil(focus.at * 1e6) / 1e6;
  const earliest = middle % (focus.length / stepsInWindow);
  const from = Number(Math.max(earliest, middle - focus.length / 2).toFixed(6));
  const task = useTask(
    (options) => trace(jobOf(run.text), from, Number((from + focus.length).toFixed(6)), options),
    [focus, run.text],
  );
  /** @type {(at: number, length: number, label: string, group?: string) => unknown} */
  const jump = (at, length, label, group = '') => {
    const go = () => {
      setFocus({at, length, group});
      seek(at);
    };
    return html`<button aria-pressed=${focus.at === at} onClick=${go}>
      <b>${label}</b> at ${at.toFixed(2)} s
    </button>`;
  };
  const elections = /** @type {Json[]} */ (frames)
    .flatMap(({events}) => events ?? [])
    .filter((each) => each.service === service && each.event === 'leader elected');
  const around = positionAt(elections, focus.at) - maxElections / 2;
  const first = Math.max(0, Math.min(around, elections.length - maxElections));
  /** @type {Json[]} */
  const places = architecture.services[service]?.nodes ?? [];
  const electionLength = places.some(({region}) => region !== places[0].region) ? 2 : 0.02;
  /** @type {Json[]} */
  const lost = result?.lost_writes?.[service] ?? [];
  const metrics = result?.services[service]?.phases.all ?? {};
  const lostCount = metrics.lost_writes ?? 0;
  const nodes = task.value?.replicas[service] ?? [];
  const zoom = (/** @type {any} */ event) =>
    setFocus({...focus, at: time.peek(), length: Number(event.target.value)});
  return html`<div class="replicas">
    <div class="sheet-controls" role="group" aria-label="Elections">
      <h3>${counted(elections.length, 'election')}</h3>
      ${elections
        .slice(first, first + maxElections)
        .map(({at, node}) => jump(at, electionLength, node, groupOf(node)))}
      <label>
        Window
        <select value=${focus.length} onChange=${zoom}>
          ${windowLengths.map((length) => html`<option value=${length}>${span(length)}</option>`)}
        </select>
      </label>
    </div>
    ${result &&
    html`<div class="sheet-controls" role="group" aria-label="Lost writes">
      <h3 class=${lostCount > 0 ? 'unmet' : ''}>${lostWritesText(metrics)}</h3>
      ${lost.map(({key, acknowledged}) => jump(acknowledged, 2, `k${rowOf(key)}`))}
      ${lostCount > lost.length && html`<span class="dim">${lost.length} are marked</span>`}
    </div>`}
    ${lost
      .filter(({acknowledged}) => acknowledged === focus.at)
      .map(
        (write) => html`<p class="sheet-controls">
          A write of k${rowOf(write.key)} was acknowledged${' '}
          at ${write.acknowledged.toFixed(3)} s, and
          ${jump(write.lost, 0.2, 'lost')}
        </p>`,
      )}
    ${!task.value
      ? html`<${Pending} task=${task} label="Reading the logs" />`
      : nodes[0]?.samples.length > 0
        ? html`<${Stepper} ...${{nodes, focus, lost}} messages=${task.value.messages} />`
        : html`<p class="task-empty">No node of ${service} runs at this time.</p>`}
    ${task.value && truncationNote(task.value.messages)}
  </div>`;
}
