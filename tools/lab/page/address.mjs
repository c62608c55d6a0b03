// The address and the history. Each place that is opened gets an entry, whose address names the
// place or holds the design, and whose state names its snapshot in the tab's storage.
import {effect, signal, untracked} from '@preact/signals';

import {placeOf} from './lesson/entry.mjs';
import {gallery, goTo, place} from './place.mjs';
import {decodeLink, encodeLink, isLink} from './share/link.mjs';
import {currentDesign, openDesign} from './share/opening.mjs';
import {recall, remember, restore} from './snapshot.mjs';
import * as state from './state.mjs';

const placeIn = (/** @type {string} */ hash) => new URLSearchParams(hash.slice(1)).get('open');
const address = () => `#${new URLSearchParams({open: place.value})}`;
const newEntry = () => `${Date.now()}-${Math.random()}`;
/** The entry that the screen shows, with what was last seen in it. */
let shown = {entry: newEntry(), place: gallery, openings: 0};
const enter = (/** @type {string} */ entry) =>
  (shown = {entry, place: place.value, openings: state.openings.value});
/** Browsers limit how often a page may change its address. */
const addressMilliseconds = 300;
let addressTimer = 0;
/** The opening of an address that is in progress. */
const following = signal(/** @type {Promise<unknown> | null} */ (null));

/** An edited design that has no file of its own goes into the address as a link. */
function correctAddress() {
  const {entry} = shown;
  const write = (/** @type {string} */ fragment) => {
    if (fragment === location.hash) return;
    history.replaceState({entry}, '', fragment);
    remember(entry);
  };
  clearTimeout(addressTimer);
  addressTimer = 0;
  if (!state.isEdited.value || state.file.value?.writable) return write(address());
  const timer = (addressTimer = window.setTimeout(async () => {
    // A text that is no JSON has no link, and the address keeps the last one.
    const link = await currentDesign().then(encodeLink).catch(() => location.hash);
    // Back changes the entry before the page hears of it.
    if (timer === addressTimer && history.state?.entry === entry) write(link);
  }, isLink(location.hash) ? addressMilliseconds : 0));
}

/** Opens the entry's snapshot, or else the place or the shared design that the address names. */
async function followAddress() {
  const [{hash}, wanted] = [location, history.state?.entry];
  const open = async () => {
    if (wanted === shown.entry) return true;
    const [before, saved] = [state.openings.value, wanted && recall(wanted)];
    if (saved) await restore(saved);
    else if (isLink(hash)) await state.attempt(() => decodeLink(hash).then(openDesign));
    else await goTo(placeIn(hash) ?? gallery);
    if (state.openings.value === before) return false;
    enter(wanted ?? newEntry());
    return true;
  };
  addressTimer = 0;
  // Addresses open in their order, however quickly Back is pressed.
  const own = (following.value = Promise.resolve(following.value).then(open));
  const hasOpened = await own;
  if (own !== following.value) return;
  // An entry of the history may hold the only copy of a design, so a refusal leaves it alone.
  if (hasOpened || !history.state) {
    history.replaceState({entry: shown.entry}, '', hasOpened && hash ? hash : address());
  } else {
    history.pushState({entry: shown.entry}, '', address());
  }
  following.value = null;
}

/** Makes the history and the tab's storage follow the lab. */
function track() {
  effect(() => {
    void [state.text.value, state.comparison.value, state.file.value];
    if (following.value) return;
    // Save changes the place without opening another, and so stays in its entry.
    const hasMoved = place.value !== shown.place && state.openings.value !== shown.openings;
    enter(hasMoved ? newEntry() : shown.entry);
    if (hasMoved) history.pushState({entry: shown.entry}, '', address());
    untracked(correctAddress);
    remember(shown.entry); // A tab that crashes, or that a phone discards, gets no pagehide.
  });
  addEventListener('popstate', followAddress);
  addEventListener('pagehide', () => following.value || remember(shown.entry));
}

/** Opens the page's first place. @param {string | null} initial  The file on the command line. */
export async function openAddress(initial) {
  const [{hash}, latest] = [location, recall()];
  const taught = initial && !placeIn(hash) ? placeOf(initial) : undefined;
  const wanted = placeIn(hash) ?? taught?.id ?? initial ?? gallery;
  const namesAny = isLink(hash) || placeIn(hash) !== null;
  const namesLatest = isLink(hash) ? hash === latest?.address : wanted === latest?.place;
  const isReload = history.state?.entry ? history.state.entry === latest?.entry : namesLatest;
  // Unsaved work comes back first, so that another address has to ask before it replaces the work.
  const isRestored = latest && (isReload || latest.hasOwnEdits || latest.displaced.length > 0);
  if (isRestored) await restore(latest, true);
  else if (!namesAny) await goTo(wanted, taught?.runs);
  enter(isRestored ? latest.entry : newEntry());
  if (namesAny && !(isRestored && isReload)) await followAddress();
  else history.replaceState({entry: shown.entry}, '');
  track();
}
