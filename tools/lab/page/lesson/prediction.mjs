// Predict, then run: a lesson hides its result until the student has guessed it, or skipped that.
import {effect, signal, useSignal} from '@preact/signals';
import {html} from 'htm/preact';

import {predictionOf} from '../../../course/experiment.mjs';
import {tryStorage} from '../storage.mjs';
import {openSection} from './entry.mjs';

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

/** This lesson waits for a prediction. */
export const asked = signal(/** @type {Section | null} */ (null));

/** Opens a lesson, and asks for a prediction before the first time. @param {Section} section */
export function study(section) {
  const {asksFirst, done} = progress.value;
  const [first] = section.experiments;
  if (asksFirst && !done?.[section.id] && first && predictionOf(first)) asked.value = section;
  else openSection(section);
}

const toggleAsking = () =>
  (progress.value = {...progress.value, asksFirst: !progress.value.asksFirst});

const showModal = (/** @type {HTMLDialogElement | null} */ dialog) =>
  dialog && !dialog.open && dialog.showModal();

export const PredictionSwitch = () => html`<label class="asks-first">
  <input type="checkbox" checked=${progress.value.asksFirst}
    onChange=${toggleAsking} />
  Predict first</label>`;

/** @param {{section: Section}} props */
export function Prediction({section}) {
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
    openSection(section);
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
    <button class="quiet" onClick=${() => (asked.value = null)}>Back</button>
    <button class="proceed ${guess.value ? 'primary' : 'quiet'}" onClick=${proceed}>
      ${guess.value ? 'Run it, and see why' : 'Skip'}</button>
  </dialog>`;
}
