// The figures of a study: a row of small charts for each condition, and the command of each cell.
import {conditionChart} from '../charts/study.mjs';
import {escape, figures, folded} from '../html.mjs';
import {counted} from '../words.mjs';
import {setupHtml} from './tables.mjs';

/**
 * @typedef {{designs: string[], conditions: string[], pages: import('./tables.mjs').Page[],
 *   cells: import('../charts/study.mjs').Cell[]}} Study
 */

const timeline = {
  from: 'number',
  to: 'number',
  'lines?': [{label: 'string'}],
  'faults?': [{from: 'number', start: 'string'}],
};
const cell = {design: 'string', condition: 'string', command: 'string', timeline, 'trends?': {}};

export const shape = {designs: ['string', 1], conditions: ['string', 1], cells: [cell, 1]};
export const command = 'compare';

/** @type {(study: Study) => import('./experiment.mjs').Illustrated} */
export function illustrate({designs, conditions, cells, pages}) {
  const charts = conditions.map((condition, i) => ({
    name: `condition-${i + 1}`,
    spec: conditionChart(
      condition, designs, cells.filter((each) => each.condition === condition), cells,
    ),
    absent: 'no design was run under this condition',
  }));
  const commands = cells.map(({design, condition, command: line}) => {
    const name = escape(`${design} under "${condition}"`);
    return `<li>${name}: <code>${escape(line)}</code></li>`;
  });
  const rest = folded('The command of each cell', `<ul>${commands.join('\n')}</ul>`);
  return {
    charts,
    title: `${counted(designs.length, 'design')} under ${counted(conditions.length, 'condition')}`,
    opensWithTable: true,
    figuresOf: () => ['', figures(charts) + setupHtml(pages[0]) + rest],
  };
}
