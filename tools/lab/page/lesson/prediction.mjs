// Predict, then run: a lesson hides its result until the student has guessed it, or skipped that.
import {effect, signal, useSignal} from '@preact/signals';
import {html} from 'htm/preact';

import {predictionOf} from '../../../course/experiment.mjs';
import {tryStorage} from '../storage.mjs';

/** @typedef {import('./entry.mjs').Section} Section */

const storageKey = 'faultline.predictions';

/** It says how each lesson's prediction ended, and whether lessons ask at all. */
export const progress = signal({
  asksFirst: true,
  /** @type {Record<string, 'right' | 'wrong' | 'skipped'>} */
  done: {},
  .../** @type {object} */ (tryStorage(() => JSON.parse(localStorage.getItem(storageKey) ?? '{}'))),
});
effect(() => {
  const json = JSON.stringify(progress.value);
  tryStorage(() => localStorage.setItem(storageKey, json));
});

/** The lesson that waits for a prediction, and what opens it afterwards. */
export const asked = signal(/** @type {{section: Section, open: () => unknown} | null} */ (null));

/** @type {(section: Section, open: () => unknown) => unknown} Asks once for each lesson. */
export function predictThen(section, open) {
  const {asksFirst, done} = progress.value;
  const [first] = section.experiments;
  if (!asksFirst || done?.[section.id] || !first || !predictionOf(first)) return open();
  return (asked.value = {section, open});
}

const toggleAsking = () =>
  (progress.value = {...progress.value, asksFirst: !progress.value.asksFirst});

const showModal = (/** @type {HTMLDialogElement | null} */ dialog) =>
  dialog && !dialog.open && dialog.showModal();

export const PredictionSwitch = () => html`<label class="asks-first">
  <input type="checkbox" checked=${progress.value.asksFirst}
    onChange=${toggleAsking} />
  Predict first</label>`;

/** @param {{section: Section, open: () => unknown}} props */
export function Prediction({section, open}) {
  const guess = useSignal('');
  const {
    question = '',
    choices = [],
    right = [],
    result,
  } = predictionOf(section.experiments[0]) ?? {};
  const record = (/** @type {'right' | 'wrong' | 'skipped'} */ outcome) =>
    (progress.value = {...progress.value, done: {...progress.value.done, [section.id]: outcome}});
  const choose = (/** @type {string} */ choice) => {
    guess.value = choice;
    record(right.includes(choice) ? 'right' : 'wrong');
  };
  const proceed = () => {
    if (!guess.value) record('skipped');
    asked.value = null;
    open();
  };
  const toneOf = (/** @type {string} */ choice) =>
    guess.value && (right.includes(choice) ? 'good' : choice === guess.value ? 'bad' : '');
  return html`<dialog class="prediction" aria-label="Predict the result"
    ref=${showModal} onClose=${() => (asked.value = null)}>
    <p class="dim">${section.title}</p>
    <h2>${section.question || section.title}</h2>
    <p>Predict first. <b>${question}</b></p>
    <div class="choices"><i class="dim">${section.corner}</i>${choices.map(
      (choice) => html`<button class=${toneOf(choice)} disabled=${guess.value !== ''}
        onClick=${() => choose(choice)}>${choice}</button>`,
    )}</div>
    <p role="status">${guess.value && `${right.includes(guess.value) ? 'Right' : 'Not quite'}. ${result}.`}</p>
    <button class="proceed ${guess.value ? 'primary' : 'quiet'}" onClick=${proceed}>
      ${guess.value ? 'Run it, and see why' : 'Skip'}</button>
  </dialog>`;
}
