// The tab's storage. It has a snapshot of the lab for each entry of the history, from which a
// reload, Back and Forward restore the work.
import {batch} from '@preact/signals';

import {isStatic} from './api.mjs';
import {parse} from './editor/text.mjs';
import {chosenExperiment, chosenRows} from './lesson/table.mjs';
import {anomalyKind, mechanismView} from './mechanisms/index.mjs';
import {solvedIds} from './panels/challenge.mjs';
import {goTo, place} from './place.mjs';
import {chosenCharts} from './screen/charts.mjs';
import * as state from './state.mjs';
import {tryStorage} from './storage.mjs';

/** @typedef {Record<string, any>} Snapshot  It is what remember() writes. */

const {tab, selection, comparison, suggestedText, wantsControls, past, future} = state;
const ofEntry = {
  ...{tab, selection, comparison, suggestedText, wantsControls, past, future},
  ...{mechanismView, anomalyKind, chosenCharts, chosenRows, chosenExperiment},
  original: state.original,
};
/** Back does not take these back, so only the latest snapshot restores them. */
const ofTab = {query: state.query, solvedIds, displaced: state.displaced};

/** The server's path is its token, which changes with a restart. */
const latestKey = isStatic ? location.pathname : '/';
const keyOf = (/** @type {string} */ entry) => `${latestKey}#${entry}`;
/** Every edit writes a snapshot, so Undo and Redo each get about this many characters of it. */
const undoCharacters = 200_000;

/** @param {string} [entry]  Without it, the tab's latest snapshot. @returns {Snapshot | null} */
export const recall = (entry) =>
  tryStorage(() => JSON.parse(sessionStorage.getItem(entry ? keyOf(entry) : latestKey) ?? 'null'));

/** @param {string} entry  The ids of entries sort by age. */
export function remember(entry) {
  const {file, lesson, text, time, hasOwnEdits} = state;
  const {id, version, name, writable, text: savedText, pin = ''} = file.value ?? {};
  const snapshot = {
    ...{entry, place, runs: lesson.value?.runs, file: id, version, address: location.hash},
    ...{text, hasOwnEdits, time: time.peek(), ...ofEntry, ...ofTab},
    ...(writable && {original: {name, text: savedText + pin}}),
  };
  const write = (/** @type {number} */ steps) => {
    const last = (/** @type {string[]} */ all) => all.slice(Math.max(all.length - steps, 0));
    const json = JSON.stringify({...snapshot, past: last(past.value), future: last(future.value)});
    return tryStorage(() => {
      for (const key of [latestKey, keyOf(entry)]) sessionStorage.setItem(key, json);
      return true;
    });
  };
  // A full storage loses the oldest entries first, and then Undo.
  while (!write(Math.ceil(undoCharacters / text.value.length))) {
    /** @type {string[]} */
    const keys = tryStorage(() => Object.keys(sessionStorage).sort()) ?? [];
    const oldest = keys.find((key) => key.startsWith(keyOf('')));
    if (!oldest) return void write(0);
    sessionStorage.removeItem(oldest);
  }
}

/** @param {Snapshot} saved @param {boolean} isLatest */
function apply(saved, isLatest) {
  for (const [name, each] of Object.entries({...ofEntry, ...(isLatest && ofTab)})) {
    each.value = saved[name];
  }
  if (isLatest) state.startTime.value = saved.time;
  // While the text is no JSON, the screen shows the last text that was.
  state.show([...past.value, saved.text].reverse().find((each) => parse(each)) ?? saved.text);
  state.show(saved.text);
  const file = state.file.value;
  if (!file || file.id !== saved.file) return;
  const hasChanged = file.version !== saved.version;
  const isCopy = saved.hasOwnEdits || saved.text === saved.suggestedText;
  // The user has agreed to discard the edits of any earlier entry, so Undo alone has them.
  if (file.writable ? hasChanged || !isLatest : hasChanged && !isCopy) {
    state.takeFileText(isLatest && saved.hasOwnEdits);
  }
}

/**
 * Opens a snapshot in place of the present work, unless the user keeps that.
 * @param {Snapshot} saved @param {boolean} [isLatest]
 */
export async function restore(saved, isLatest = false) {
  if (!state.mayLeave()) return;
  const before = state.openings.value;
  const hasOpened = () => state.openings.value > before;
  await goTo(saved.place, saved.runs, true);
  const isGone = !hasOpened();
  // The scenario comes first, since the work may read files in its folder.
  for (const id of [saved.file, 'new']) {
    if (!hasOpened()) await state.openFile(id, {discards: true});
  }
  if (!hasOpened()) return;
  batch(() => apply(saved, isLatest));
  if (!isGone) return;
  tab.value = 'Settings';
  const work = saved.hasOwnEdits ? 'unsaved work' : 'design';
  const name = saved.original?.name ?? saved.place;
  state.toast(`Your ${work} is back, but ${name} could not be opened.`);
}
