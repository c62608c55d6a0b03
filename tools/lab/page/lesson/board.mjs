// The top of a lesson's screen: its question, and its table with the values of the current run.
import {computed} from '@preact/signals';
import {html} from 'htm/preact';

import {InputError} from '../../../course/errors.mjs';
import {fillTemplate, subjectOf} from '../../../course/metrics.mjs';
import {Metrics, showAnomaly} from '../screen/metrics.mjs';
import {comparison, isEdited, isFocused, lanes, lesson, variants} from '../state.mjs';
import {isApplied, laneOf, showCell} from './entry.mjs';
import {withCode} from './notes.mjs';
import {colorOf, panes} from './panes.mjs';

/**
 * @typedef {import('./entry.mjs').Section} Section
 * @typedef {import('./entry.mjs').Cell} Cell
 */

/** The table holds the lesson's recorded values, until the first run of each lane has ended. */
export const isRecorded = computed(
  () => !isEdited.value && variants.value.some((_, i) => !lanes[i].finished.value),
);

/** Of the run on the stage; of any other, as the lesson prints it. @param {Cell | null} cell */
function valueOf(cell) {
  if (!cell || laneOf(cell.run) < 0 || isRecorded.value) return cell?.text ?? '';
  // The lab runs only one of the trials.
  if (!isEdited.value && cell.run.some((word) => word.startsWith('--trials'))) return cell.text;
  const run = lanes[laneOf(cell.run)].finished.value;
  try {
    return run ? fillTemplate(run, cell.template).text : '…';
  } catch (error) {
    if (error instanceof InputError) return '–'; // an edit has removed its phase or service
    throw error;
  }
}

const editedLabel = 'with your change';
const numberIn = (/** @type {string} */ value) => parseFloat(value.replaceAll(',', '')) || 0;

/**
 * How charts name and colour the curves of a lane: by workload or service, and '' for the whole run.
 * @param {number} lane
 * @returns {Record<string, {label: string, color: string}>}
 */
export function legendOf(lane) {
  const {workloads = {}, services = {}} = lanes[lane].run.value?.architecture ?? {};
  /** A workload or service, with what it calls or who calls it. @param {string} name */
  const related = (name) => {
    const {target = name} = workloads[name] ?? {};
    const clients = Object.keys(workloads).filter((each) => workloads[each].target === name);
    const {upstream = []} = services[target] ?? {};
    return [name, target, ...upstream, ...(clients.length > 1 ? [] : clients)];
  };
  const uses = (lesson.value?.section.cases ?? []).flatMap(({label, cells}, row) =>
    cells
      .flatMap((cell) => (cell && laneOf(cell.run) === lane ? subjectOf(cell) : []))
      .flatMap((name) => ['', ...related(name)])
      .map((name) => ({name, label, color: colorOf(row)})),
  );
  const own = uses.filter((a) => uses.every((b) => a.name !== b.name || a.label === b.label));
  const whole = own.find(({name}) => name === '');
  if (whole && lane === 0 && isEdited.value) whole.label = editedLabel;
  return Object.fromEntries((whole ? [whole] : own).map((use) => [use.name, use]));
}

/**
 * @param {{section: Section, cell: Cell | null, value: string, max: number, isLive: boolean}} props
 */
function Value({section, cell, value, max, isLive}) {
  if (!cell) return html`<td />`;
  const [kind] = /stale(?=_)|lost(?=_writes)/.exec(cell.template) ?? [];
  const explain = (/** @type {Event} */ click) => {
    click.stopPropagation();
    showCell(section, cell, !isLive).then(() => showAnomaly(kind ?? ''));
  };
  const number = html`<b class=${{guaranteed: 'good', violated: 'bad'}[value]}>${value}</b>`;
  return html`<td><div style=${{'--share': `${max && (100 * numberIn(value)) / max}%`}}>
    ${kind && numberIn(value) > 0
      ? html`<button class="anomaly" title="Show how one happened" onClick=${explain}>${number}</button>`
      : number}
    ${isEdited.value && value !== cell.text && html`<small> was ${cell.text}</small>`}
  </div></td>`;
}

/**
 * A row for each case. An edit may contradict the label of the one case that it changes, so that
 * case keeps its values, and the edit gets a row of its own. Of several, it marks the changed.
 * @param {Section} section
 */
export function rowsOf({cases}) {
  const rows = cases.map(({label, cells}, i) => {
    const first = /** @type {Cell} */ (cells.find(Boolean));
    const values = cells.map(valueOf);
    return {label, cells, first, values, index: i, lane: laneOf(first.run)};
  });
  const [own, ...others] = rows.filter(({lane}) => lane === 0);
  if (!isEdited.value || !own) return rows;
  if (others.length > 0) {
    return rows.map((row) => {
      const isSame = row.cells.every((cell, i) => !cell || ['…', cell.text].includes(row.values[i]));
      return isSame ? row : {...row, label: `${row.label} (changed)`};
    });
  }
  const printed = {...own, lane: -1, values: own.cells.map((cell) => cell?.text ?? '')};
  return rows.flatMap((row) => (row === own ? [printed, {...own, label: editedLabel}] : row));
}

/** What the table calls the row that a diagram shows alone. @param {{rows: number[]}} props */
export function RowLabel({rows}) {
  const section = lesson.value?.section;
  if (!section || rows.length !== 1) return null;
  const {label} = rowsOf(section).findLast(({index}) => index === rows[0]) ?? {};
  return html`<b class="row-label" style=${{'--case': colorOf(rows[0])}}>${label}</b>`;
}

/** @param {{section: Section}} props */
function Cases({section}) {
  const rows = rowsOf(section);
  /** @param {number} i */
  const maxOf = (i) =>
    Math.max(...rows.flatMap(({values}) => [numberIn(values[i]), /%/.test(values[i]) ? 100 : 0]));
  const corner = isRecorded.value ? html`<b class="chip recorded">recorded</b>` : section.corner;
  return html`<div class="cases"><table>
    <thead><tr>${[corner, ...section.metrics].map((name) => html`<th>${name}</th>`)}</tr></thead>
    <tbody>${rows.map(
      ({label, cells, first, index, lane, values}) => html`<tr style=${{'--case': colorOf(index)}}
        onClick=${() => showCell(section, first, lane < 0)}>
        <th><button title=${lane >= 0 ? 'Show it below' : 'As in the lesson. Click to run it'}>${label}</button>
          ${panes.value[lane]?.rows.includes(index) &&
          html`<span class="chip">below</span>`}</th>
        ${cells.map(
          (cell, i) => html`<${Value} ...${{section, cell}} value=${values[i]} max=${maxOf(i)}
            isLive=${lane >= 0} />`,
        )}
      </tr>`,
    )}</tbody>
  </table></div>`;
}

/** An edited run that is none of the cases needs the general metrics. @param {Section} section */
const fitsTable = ({cases}) =>
  cases.some(({cells}) => !isEdited.value || cells.some((cell) => cell && laneOf(cell.run) === 0));

/** Without the Lesson tab, the note of a pressed button is shown here. @param {Section} section */
function answerOf({answer, changes}) {
  const note = isFocused.value && changes.find(isApplied)?.note;
  return note ? withCode(note.replace(/^./, (first) => first.toUpperCase())) : answer;
}

/** @param {{section: Section}} props */
export const Board = ({section}) => html`
  <section class="scoreboard board" aria-label="Question and results">
    <div class="question">
      <h2>${section.question || section.title}</h2><p>${answerOf(section)}</p>
    </div>
    <${fitsTable(section) && !('store' in (comparison.value ?? {})) ? Cases : Metrics}
      section=${section} />
  </section>`;
