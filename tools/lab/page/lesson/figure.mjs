// A lesson's own chart, which stands beside its system.
import {html} from 'htm/preact';

import {chartOf} from '../../../course/experiment.mjs';
import {lessonSpec} from '../../../report/charts/lesson.mjs';
import {Chart} from '../panels/chart.mjs';
import {assignments} from '../state.mjs';
import {rows} from './board.mjs';
import {roomForFigure} from './panes.mjs';
import {chosenExperiment, table, valueOf} from './table.mjs';

/** The table as the board shows it after an edit. */
const editedExperiment = () => ({
  ...table.value,
  cases: rows().map(({label, cells}) => ({
    label,
    cells: cells.map((cell) => ({run: cell.run, text: valueOf(cell)})),
  })),
});

/** @param {{section: import('./entry.mjs').Section}} props */
export function Figure({section: {experiments, answer}}) {
  const isEdited = assignments.value.length > 0;
  const chart = chartOf(isEdited ? editedExperiment() : experiments[chosenExperiment.value]);
  if (chart.title === answer) chart.title = '';
  const specIn = (/** @type {number} */ width, /** @type {number} */ height) => {
    return lessonSpec(chart, {
      width: Math.max(innerWidth < 500 ? 260 : 460, width - 50),
      height: Math.max(120, height - (chart.title ? 130 : 90)),
    });
  };
  return html`<section class="lesson-figure" aria-label="The lesson's chart">
    <${Chart} key=${JSON.stringify([chart, roomForFigure.value])} specIn=${specIn} />
  </section>`;
}
