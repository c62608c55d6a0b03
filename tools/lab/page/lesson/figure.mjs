// A lesson's own chart, which stands beside its system.
import {useSignal} from '@preact/signals';
import {html} from 'htm/preact';

import {chartOf} from '../../../course/experiment.mjs';
import {lessonSpec} from '../../../report/charts/lesson.mjs';
import {Chart} from '../panels/chart.mjs';
import {isEdited} from '../state.mjs';
import {rowsOf} from './board.mjs';
import {roomForFigure} from './panes.mjs';

/** @typedef {import('./entry.mjs').Section} Section */

/** The table as the board shows it after an edit. @param {Section} section */
function editedExperiment(section) {
  const cases = rowsOf(section).map(({label, cells, values}) => ({
    label,
    cells: cells.map((cell, i) => ({run: cell?.run, text: values[i]})),
  }));
  return {corner: section.corner, metrics: section.metrics, cases, byColumn: false};
}

/** @param {{section: Section}} props */
export function Figure({section}) {
  const chosen = useSignal(0);
  const {experiments, answer} = section;
  const isChanged = isEdited.value && chosen.value === 0;
  const chart = chartOf(isChanged ? editedExperiment(section) : experiments[chosen.value]);
  if (chart.title === answer) chart.title = '';
  const specIn = (/** @type {number} */ width, /** @type {number} */ height) =>
    lessonSpec(chart, {
      width: Math.max(460, width - 50),
      height: Math.max(120, height - (chart.title ? 130 : 90)),
    });
  return html`<section class="lesson-figure" aria-label="The lesson's chart">
    ${
      experiments.length > 1 &&
      html`<div class="segments">${experiments.map(
        (_, i) => html`<button aria-pressed=${i === chosen.value}
        onClick=${() => (chosen.value = i)}>Experiment ${i + 1}</button>`,
      )}</div>`
    }
    <${Chart} key=${JSON.stringify([chart, roomForFigure.value])} specIn=${specIn} />
  </section>`;
}
