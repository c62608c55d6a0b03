// The Share dialog. It copies the link, and shows it too, since a browser may refuse to copy.
import {html} from 'htm/preact';

import {isStatic} from '../api.mjs';
import {Pending, useTask} from '../panels/task.mjs';
import {readsFiles} from '../state.mjs';
import {encodeLink} from './link.mjs';
import {currentDesign} from './opening.mjs';

/** A token or a file's path is of no use to others, so such a lab's links are only the fragment. */
const isPrivate = !isStatic || location.protocol === 'file:';

async function copyLink() {
  const design = await currentDesign();
  const link = (isPrivate ? '' : location.origin + location.pathname) + (await encodeLink(design));
  const isCopied = await navigator.clipboard?.writeText(link).then(() => true, () => false);
  return {link, isCopied, lacksFiles: !design.file && readsFiles.value};
}

export function Share() {
  const task = useTask(copyLink, []);
  if (!task.value) return html`<${Pending} task=${task} label="Making the link" />`;
  const {link, isCopied, lacksFiles} = task.value;
  return html`<p class="answer">${isCopied ? 'The link is copied.' : 'Copy this link.'}</p>
    <textarea aria-label="Link" readonly rows="4" value=${link}
      onFocus=${(/** @type {any} */ event) => event.target.select()} />
    ${
      isPrivate &&
      html`<p>The link has no address, because this lab is private to your computer.</p>
      <p>To open it, paste it into the field on the opening page of any lab.</p>`
    }
    ${lacksFiles && html`<p class="behind">A link holds no files that the scenario reads.</p>`}`;
}
