// What a student is asked before a lesson shows its result. It runs in a browser too.
import {quantityOf} from './experiment.mjs';

/** Another seed may well change a value by this share of it. */
const noise = 0.1;

/** @type {(a: number, b: number, unit: string) => boolean} */
function areAlike(a, b, unit) {
  const size = Math.max(Math.abs(a), Math.abs(b));
  // A percentage is steadier near 100, and a count varies by its square root.
  const scale = unit === '%' ? Math.min(size, Math.max(10, 100 - size)) : size;
  const isCount = unit === '' && Number.isInteger(a) && Number.isInteger(b);
  return Math.abs(a - b) <= Math.max(noise * scale, isCount ? Math.sqrt(size) : 0);
}

/**
 * The lesson's question, with the cases of its main table as the choices. It is null without one.
 * @param {Pick<import('./sections.mjs').Section, 'experiments' | 'main' | 'prediction'>} section
 */
export function predictionOf({experiments, main, prediction}) {
  if (!prediction) return null;
  const {question, metric, wanted} = prediction;
  const all = experiments[main].cases.flatMap(({label, cells: {[metric - 1]: cell}}) =>
    cell?.run ? {label, text: cell.text, ...quantityOf(cell)} : [],
  );
  const best = Math[wanted === 'highest' ? 'max' : 'min'](...all.flatMap((c) => c.number ?? []));
  const right = all.filter(({text, number, unit}) =>
    wanted[0] === '"' ? wanted === `"${text}"` : number !== null && areAlike(number, best, unit),
  );
  return {
    question,
    choices: all.map(({label}) => label),
    right: right.map(({label}) => label),
    result: all.map(({label, text}) => `${label}: ${text}`).join('; '),
  };
}
