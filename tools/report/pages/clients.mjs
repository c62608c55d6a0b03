// What clients saw in a run: metrics by phase, and outages.
import {resamplesNote} from '../caveats.mjs';
import {escape, folded} from '../html.mjs';
import {isIdle} from '../relevance.mjs';
import {intervalName} from '../words.mjs';
import {listHtml, notesOf, tablesHtml} from './tables.mjs';

/** @typedef {Record<string, any>} Json */

/** @type {(run: Json, id: string) => string[]} Notes name their workload among several. */
function workloadNotes({result, page, pageOfFirstTrial = page}, id) {
  const names = Object.keys(result.workloads);
  return names
    .filter((name) => !isIdle(result, name))
    .flatMap((name) =>
      notesOf(pageOfFirstTrial, id, name).map((text) => (names.length > 1 ? `${name}: ${text}` : text)),
    );
}

/** @param {Json} run @returns {string} the main metrics of all workloads */
export function workloadTables(run) {
  const {trials, page} = run;
  const intervals = listHtml(workloadNotes(run, 'intervals'));
  const notes = trials
    ? `<p class="dim">± is the ${intervalName(trials.confidence)} over ${trials.trials} trials.</p>${resamplesNote([trials])}`
    : workloadNotes(run, 'requests').map((text) => `<p>${escape(text)}.</p>`).join('') +
      (intervals && folded('Confidence intervals', intervals));
  return `<h2>What clients saw</h2>\n${tablesHtml(page, 'phases')}${notes}`;
}

/** More outages than this are folded. */
const maxOutages = 8;

/** @param {Json} run @returns {string} outages and times to recover */
export function outagesList(run) {
  const notes = workloadNotes(run, 'outages');
  return notes.length > maxOutages ? folded('Outages and recoveries', listHtml(notes)) : listHtml(notes);
}
