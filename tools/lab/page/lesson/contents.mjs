// The course in the gallery: its first entries, all lessons, and what a search finds in them.
import {html} from 'htm/preact';

import {runsIn} from '../../../course/experiment.mjs';
import {firstOfEach, refusalOf, search as rank, stemsOf} from '../../../course/search.mjs';
import {openScenario} from '../setups.mjs';
import {openFile} from '../state.mjs';
import {allSections, course} from './entry.mjs';
import {withCode} from './notes.mjs';
import {asked, progress, study} from './prediction.mjs';

/** @typedef {import('./entry.mjs').Section} Section */

const maxMatches = 8;

const marks = {right: '✓', wrong: '✗', skipped: '–'};

/** @param {Section} section */
function titleOf({id, title}) {
  const outcome = progress.value.done?.[id];
  return outcome ? `${marks[outcome]} ${title}` : title;
}

/** @param {Section} section */
const card = (section) => html`<button key=${section.id} class="gallery-card" data-id=${section.id}
  onClick=${() => study(section)}>
  <strong>${titleOf(section)}</strong><span>${section.question || section.answer}</span>
</button>`;

export const CoreEntries = () => html`<div class="gallery-core">
  ${course.value.start.map(
    ({topic, ids}, i) => html`<section aria-label=${topic}>
      <h2>${i + 1}. ${topic}</h2>
      ${allSections().filter(({id}) => ids.includes(id)).map(card)}
    </section>`,
  )}
</div>`;

/** A design has no section, and so no prediction. @param {Entry} entry */
function step(entry) {
  const section = allSections().find(({id}) => id === entry.id);
  const outcome = progress.value.done?.[entry.id];
  return html`<li class=${outcome}>
    <button onClick=${() => openEntry(entry)}>${section ? titleOf(section) : entry.label}</button>
    ${outcome && section?.prediction &&
    html`<button aria-label="Predict ${section.title} again"
      onClick=${() => (asked.value = section)}>↻</button>`}
  </li>`;
}

export function Weeks() {
  const {weeks, entries} = course.value;
  const entryOf = (/** @type {string} */ id) => entries.find((each) => each.id === id) ?? [];
  return html`<section aria-label="Study path">
    <h2>Study path <span>✓ predicted right, ✗ predicted wrong, ↻ try again</span></h2>
    <div class="gallery-topics gallery-weeks">${weeks.map(
      ({title, ids}) => html`<div><h3>${title}</h3><ol>${ids.flatMap(entryOf).map(step)}</ol></div>`,
    )}</div>
  </section>`;
}

/**
 * Each lesson's sections, then those of its scenarios that no section opens.
 * @param {{entries: import('../panels/gallery.mjs').Entry[]}} props
 */
export const Lessons = ({entries}) => html`<div class="gallery-topics">
  ${course.value.lessons.map(({folder, title, sections}) => {
    const opened = sections
      .flatMap(({runs, experiments}) => [runs[0], ...runsIn(experiments)])
      .map(([file]) => file);
    const others = entries.filter(({id, topic}) => topic === folder && !opened.includes(id));
    return html`<div>
      <h3>${title}</h3>
      ${sections.map(
        (section) => html`<button data-id=${section.id} title=${section.question}
          onClick=${() => study(section)}>${titleOf(section)}</button>`,
      )}
      ${others.map(
        ({id, name, description}) => html`<button data-id=${id} title=${description}
          onClick=${() => openFile(id)}>${name}</button>`,
      )}
    </div>`;
  })}
</div>`;

/**
 * What `faultline lessons` finds, and the terms of the glossary that it names. Scenarios that have
 * all words win over lessons that lack one.
 * @param {string} query @param {boolean} hasScenarios
 */
export function search(query, hasScenarios) {
  const {glossary, entries, declined} = course.value;
  const stems = stemsOf(query);
  const refusal = refusalOf(declined, query);
  const {found: ranked, unknown, isAnswer} = rank(stems.length > 0 ? entries : [], query);
  const found = refusal || (hasScenarios && unknown.length > 0) ? [] : ranked;
  const terms = glossary.filter(
    ({term}) => stems.length > 0 && stems.every((each) => stemsOf(term).includes(each)),
  );
  const best = firstOfEach(found, 'id').slice(0, maxMatches);
  return {refusal, terms, found: best, isAnswer: isAnswer && best.length > 0};
}

/** @typedef {import('../../../course/entries.mjs').Entry} Entry */

/** A design has no section in the lab, so its scenario opens. @param {Entry} entry */
export function openEntry({id, name}) {
  const section = allSections().find((each) => each.id === id);
  const [path] = name.split(' ');
  if (section) study(section);
  else openScenario(`${/^designs\/[^/]+$/.test(path) ? `${path}/${path.split('/')[1]}` : path}.json`);
}

/** @param {Entry} entry */
function entryCard(entry) {
  const section = allSections().find(({id}) => id === entry.id);
  return section ? card(section) : html`<button key=${entry.id} class="gallery-card"
    data-id=${entry.id} onClick=${() => openEntry(entry)}><strong>${entry.label}</strong></button>`;
}

/** @param {ReturnType<typeof search>} props */
export const FoundEntries = ({refusal, terms, found}) => html`
  <section class="gallery-terms" aria-label="Glossary">
    ${refusal && html`<p>${refusal}</p>`}
    ${terms.map(({term, meaning}) => html`<p><b>${term}</b>: ${withCode(meaning)}</p>`)}
  </section>
  ${found.length > 0 &&
  html`<h2>In the course</h2><div class="gallery-grid">${found.map(entryCard)}</div>`}`;
