// The Messages view: what the nodes of one service send each other from the playhead on.
import {computed} from '@preact/signals';
import {html} from 'htm/preact';
import {useMemo, useRef} from 'preact/hooks';

import {faultsOf} from '../../../report/architecture/faults.mjs';
import {trace} from '../api.mjs';
import {jobOf, truncationNote, useTask} from '../panels/task.mjs';
import * as state from '../state.mjs';
import {exchangeScene, messagesAmong, oneTransaction} from './exchange.mjs';
import {Choice, hasPeers, laneNumber} from './index.mjs';
import {Picture} from './picture.mjs';

/** @typedef {Record<string, any>} Json */

/** In seconds. It includes the recovery that follows a timeout of 1 s. */
const windowLength = 1.75;
const maxMessages = 28;

/** Each window takes a run, so play moves it only every two seconds. */
const windowStart = computed(() => {
  const step = state.playing.value ? 2 * state.player.speed : 0;
  const time = state.time.value;
  return Math.min(time - (step && time % step), 0.99 * state.duration.value);
});

/** @type {(traced: Json, service: string) => import('./exchange.mjs').Exchange | undefined} */
function exchangeOf({run: {architecture, result}, messages: traced, otlp}, service) {
  const {nodes: all, groups} = architecture.services[service];
  const nodes = all.slice(0, all.length / groups).map((/** @type {Json} */ {name}) => name);
  const messages = messagesAmong(traced, nodes);
  if (messages.length === 0) return undefined;
  const faults = faultsOf(result, all);
  const transaction = oneTransaction(messages, otlp);
  if (transaction) {
    const title = `The messages of one transaction in ${service}`;
    return {title, nodes, faults, messages: transaction, coordinator: transaction[0].from};
  }
  // The picture does not end in the middle of a broadcast.
  const end = messages[maxMessages - 1]?.sent ?? Infinity;
  const title = `Messages between the nodes of ${service}`;
  return {title, nodes, faults, events: result.events, messages: messages.filter(({sent}) => sent <= end)};
}

export function Messages() {
  const {finished, running, slot} = state.lanes[laneNumber.value];
  const [run, from] = [finished.value, windowStart.value];
  const {value, error} = useTask(
    async (options) =>
      run && {run, ...(await trace(jobOf(run.text), from, from + windowLength, options))},
    [run, from],
  );
  const latest = useRef(value);
  if (value || error || !run) latest.current = value;
  const traced = latest.current;
  const services = Object.keys(traced?.run.architecture.services ?? {});
  const names = services.filter((each) => hasPeers(traced.run, each));
  const {service, name} = state.selection.value ?? {};
  const chosen = names.find((each) => each === (service ?? name)) ?? names[0];
  const exchange = useMemo(() => chosen && exchangeOf(traced, chosen), [traced, chosen]);
  const isBusy = (!value && !error) || running.value;
  const variants = state.variants.value.map(({label}) => label);
  const select = (/** @type {object} */ part) =>
    (state.selection.value = {kind: 'service', name: chosen, lane: slot, ...part});
  const silence = `The nodes send each other nothing in the ${windowLength} s after the playhead.`;
  return html`<div class="mechanism" aria-busy=${isBusy}>
    <header>
      <${Choice} names=${variants} chosen=${variants[slot]} choose=${(/** @type {number} */ lane) => select({lane})} />
      ${!state.isFocused.value &&
      html`<${Choice} ...${{names, chosen}} choose=${(/** @type {number} */ i) => select({name: names[i]})} />`}
    </header>
    ${exchange
      ? html`<${Picture} draw=${exchangeScene.bind(null, exchange)} />`
      : html`<p class="mechanism-note dim">${error?.message ?? (isBusy ? 'Replaying the run…' : silence)}</p>`}
    ${traced && (!exchange || exchange.messages.length < maxMessages) && truncationNote(traced.messages)}
  </div>`;
}
