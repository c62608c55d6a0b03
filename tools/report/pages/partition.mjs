// CP beside AP: for each scenario its diagram in the network partition, below what its clients saw.
import {diagramAt} from '../architecture/index.mjs';
import {escape, figures} from '../html.mjs';

/** @typedef {Record<string, any>} Json */

const columnWidth = 518;
/** @type {Record<string, string>} */
const headings = {C: 'CP stays consistent', A: 'AP stays available'};

/** @param {any} run */
function diagramOf(run) {
  const {faults, duration} = run.result;
  const fault = faults.find((/** @type {Json} */ {kind}) => kind === 'partition');
  if (!run.architecture || !fault) return {when: '', svg: ''};
  const time = (fault.from + Math.min(fault.to ?? duration, duration)) / 2;
  return {
    when: ` at ${Number(time.toPrecision(4))}\u00a0s${run.trials ? ' of the first trial' : ''}`,
    svg: `<div class="diagram">${diagramAt(run, time, columnWidth)}</div>`,
  };
}

/** @param {Json[]} runs @param {Json[]} sides the charts of partitionSides() */
export function sideBySide(runs, sides, id = 'sides') {
  if (sides.length === 0) return '';
  const columns = sides.map((chart) => {
    const run = runs[chart.position];
    const {when, svg} = diagramOf(run);
    const name = `<span class="dim">${escape(run.result.scenario)}${when}</span>`;
    return `<section><h2>${headings[chart.letter]} ${name}</h2>${figures([chart])}${svg}</section>`;
  });
  return `<div class="named sides" id="${id}">\n${columns.join('\n')}</div>`;
}
