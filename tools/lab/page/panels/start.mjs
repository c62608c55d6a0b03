// The opening page's one field, which takes plain words, the terminal's line or a link, and the
// other ways to start a design.
import {useSignal} from '@preact/signals';
import {html} from 'htm/preact';

import {getGallery} from '../api.mjs';
import {openEntry, search} from '../lesson/contents.mjs';
import {asked, runnersUp} from '../lesson/prediction.mjs';
import {goTo} from '../place.mjs';
import {decodeLink, isLink, maxBytes} from '../share/link.mjs';
import {openDesign} from '../share/opening.mjs';
import {dialog, openFile, query, toast} from '../state.mjs';
import {Dialogs} from './dialogs.mjs';
import {comparedIn, designOfLine, isLine, isName, readLine, tidied} from './line.mjs';

const examples = [
  'What happens in a network partition?',
  'postgres --crash leader',
  'lb+app+redis+postgres --load 2x --crash redis',
  'compare postgres cassandra',
];

/** @param {string} line */
async function openLine(line) {
  if (isLink(line)) return openDesign(await decodeLink(line));
  const {file, place, options, lacksTables} = readLine(line, await getGallery());
  if (file && !options) {
    await goTo(place?.id ?? file, place?.runs);
  } else {
    await openDesign(await designOfLine(line));
  }
  if (lacksTables) toast('This is the design itself: only the terminal prints its tables.');
}

/** @param {File} file */
async function openCopy(file) {
  if (file.size > maxBytes) throw new Error(`${file.name} is over 1 MB. Use faultline run.`);
  await openDesign({text: await file.text()}, file.name);
}

/** @type {(question: string) => Promise<void>} It opens the nearest lesson on the subject. */
async function answer(question) {
  const {found, isAnswer, refusal} = search(question, false);
  if (!isAnswer) {
    /** @type {HTMLElement | null} */ (document.querySelector('.gallery-card'))?.focus();
    throw new Error(refusal || 'The search found no lesson on this, so nothing was opened.');
  }
  const others = found.slice(1, 3).map((entry) => ({
    title: entry.label.split('. ')[0],
    open() {
      asked.value = null;
      openEntry(entry);
    },
  }));
  runnersUp.value = {id: others.length > 0 ? found[0].id : '', others};
  openEntry(found[0]);
}

export function Start() {
  const problem = useSignal('');
  const report = (/** @type {Error} */ error) => (problem.value = error.message);
  const onSubmit = (/** @type {Event} */ event) => {
    event.preventDefault();
    const typed = tidied(query.value);
    const line = isLine(typed) && comparedIn(typed);
    if (line) dialog.value = {kind: 'compare', line};
    else if (isLine(typed) || isName(typed)) openLine(typed).then(() => (query.value = ''), report);
    else if (typed) answer(typed).catch(report);
  };
  const onInput = (/** @type {any} */ {target}) => {
    query.value = target.value;
    problem.value = '';
  };
  const chooseFile = (/** @type {any} */ {target}) => target.form.elements.file.click();
  const onFile = (/** @type {any} */ {target}) => {
    openCopy(target.files[0]).catch(report);
    target.value = '';
  };
  return html`<form class="gallery-start" onSubmit=${onSubmit}>
    <input type="search" aria-label="A question, a design or a link" value=${query.value}
      placeholder="Ask a question, or name a system" onInput=${onInput}
      spellcheck=${false} autocomplete="off" autocapitalize="off" />
    <button class="primary">Go</button>
    <button type="button" onClick=${() => openFile('new')}>New design</button>
    <button type="button" onClick=${chooseFile}>Open a file</button>
    <input type="file" name="file" accept=".json" hidden onChange=${onFile} />
    ${problem.value && html`<p class="task-error" role="alert">${problem}</p>`}
    <p class="examples">Try ${examples.map(
      (each) => html`<button class="quiet" onClick=${() => (query.value = each)}>${each}</button>`,
    )}</p>
  </form><${Dialogs} />`;
}
