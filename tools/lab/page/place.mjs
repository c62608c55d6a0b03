// Keeps the place: the address names what is open, and the tab's storage has the rest for a reload.
import {batch, computed, effect} from '@preact/signals';

import {allSections, chosenRows, openSection, placeOf} from './lesson/entry.mjs';
import {anomalyKind, mechanismView} from './mechanisms/index.mjs';
import {solvedIds} from './panels/challenge.mjs';
import {openScenario, query} from './panels/gallery.mjs';
import {chosenCharts} from './screen/charts.mjs';
import {decodeLink, isLink} from './share/link.mjs';
import {openDesign} from './share/opening.mjs';
import * as state from './state.mjs';
import {tryStorage} from './storage.mjs';

const {tab, selection, comparison, suggestedText, wantsControls} = state;
const kept = {
  ...{tab, selection, comparison, suggestedText, wantsControls},
  ...{mechanismView, anomalyKind, chosenCharts, chosenRows, query, solvedIds},
};
const gallery = 'gallery';
const place = computed(() => state.lesson.value?.section.id ?? state.file.value?.id ?? gallery);
const placeInAddress = () => new URLSearchParams(location.hash.slice(1)).get('open');
const address = () => `#${new URLSearchParams({open: place.value})}`;
const correctAddress = () => history.replaceState(null, '', address());

/** @param {string} id @param {string[][]} [runs] of a section */
export function goTo(id, runs) {
  const section = allSections().find((each) => each.id === id);
  if (section) return openSection(section, runs);
  return id === gallery ? state.openFile(null) : openScenario(id);
}

/** Opens the place or the shared design that the address names. */
async function followAddress() {
  if (isLink(location.hash)) await state.attempt(() => decodeLink(location.hash).then(openDesign));
  else await goTo(placeInAddress() ?? gallery);
  correctAddress();
}

function remember() {
  const {file, lesson, text, time, hasOwnEdits} = state;
  const {id, version} = file.value ?? {};
  const opened = {place, runs: lesson.value?.runs, file: id, version};
  const json = JSON.stringify({...opened, text, hasOwnEdits, time: time.peek(), ...kept});
  tryStorage(() => sessionStorage.setItem(location.pathname, json));
}

/** @param {string | null} initial  the file on the command line */
export async function restorePlace(initial) {
  const taught = initial && !placeInAddress() ? placeOf(initial) : undefined;
  const wanted = placeInAddress() ?? taught?.id ?? initial ?? gallery;
  const saved = JSON.parse(tryStorage(() => sessionStorage.getItem(location.pathname)) ?? '{}');
  // Unsaved work comes back first, so that another address has to ask before it replaces the work.
  const id = saved.hasOwnEdits ? saved.place : wanted;
  await goTo(id, saved.place === id ? saved.runs : taught?.runs);
  const {version, writable} = state.file.value ?? {};
  const isCurrent = saved.version === version || (saved.hasOwnEdits && !writable);
  if (saved.place === place.value && isCurrent) {
    batch(() => {
      for (const [name, each] of Object.entries(kept)) each.value = saved[name];
      state.setText(saved.text);
      state.startTime.value = saved.time;
    });
  } else if (saved.place === place.value && saved.hasOwnEdits) {
    for (const each of [saved.text, state.text.value]) state.setText(each);
    state.offerUndo();
  } else if (saved.hasOwnEdits) {
    // The scenario comes first, since the work may read files in its folder.
    for (const each of [saved.file, 'new']) if (!state.file.value) await state.openFile(each);
    state.setText(saved.text);
    tab.value = 'Settings';
    state.toast(`Your unsaved work is back, but ${saved.place} could not be opened.`);
  }
  if (isLink(location.hash) || (placeInAddress() ?? id) !== id) await followAddress();
  else correctAddress();
  effect(() => {
    if (place.value === placeInAddress() || isLink(location.hash)) return;
    history.pushState(null, '', address());
  });
  addEventListener('popstate', followAddress);
  effect(remember); // A tab that crashes, or that a phone discards, gets no pagehide.
  addEventListener('pagehide', remember);
}
