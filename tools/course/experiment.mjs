// A lesson's table as data, with its chart and its question for the student. The terminal, the
// report, `plot`, the lab and the site all render these. It runs in a browser too.

/**
 * @typedef {object} Cell  One without a run is written by hand.
 * @property {string} text
 * @property {import('./words.mjs').Run} [run]
 * @property {string} [template]
 * @property {number | null} [number]  Without it, the text gives the number.
 * @property {string} [was]  The lesson's text, if this run's differs.
 * @typedef {{mark: string, panels: number[][], title: string, log: boolean}} Plot
 *   Its panels list metrics, which are counted from 1.
 * @typedef {object} Experiment
 * @property {string} corner  It says what the cases differ in.
 * @property {string[]} metrics
 * @property {{label: string, cells: Cell[]}[]} cases
 * @property {boolean} byColumn  The page has a column for each case.
 * @property {Plot} [plot]
 * @typedef {import('../report/charts/lesson.mjs').Chart} Chart
 */

const maxPanels = 3;

/** @type {(experiments: Experiment[]) => string[][]} */
export const runsIn = (experiments) =>
  experiments.flatMap(({cases}) =>
    cases.flatMap(({cells}) => cells.flatMap(({run}) => (run ? [run] : []))),
  );

/** @type {(cell: Cell) => {number: number | null, unit: string}} */
export function quantityOf({text, number}) {
  const [, digits, unit = ''] =
    /(?<![\w.])(-?\d[\d,]*(?:\.\d+)?)(?: ± [\d.,]+)?(?: (ms|µs|s|%|[kMG]B)(?!\w))?/.exec(text) ??
    [];
  const written = digits ? Number(digits.replaceAll(',', '')) : null;
  return {number: number === undefined ? written : number, unit};
}

/** @type {(experiment: Experiment, metric: number) => (Cell & {label: string})[]} */
const columnOf = ({cases}, metric) =>
  cases.flatMap(({label, cells}) => (cells[metric - 1].run ? {...cells[metric - 1], label} : []));

/**
 * A table without a plot gets bars of the first metrics in which its cases differ clearly.
 * @type {(experiment: Experiment) => number[][]}
 */
function panelsOf(experiment) {
  const contrast = (/** @type {number} */ metric) => {
    const cells = columnOf(experiment, metric);
    const numbers = cells.flatMap((cell) => quantityOf(cell).number ?? []);
    if (new Set(cells.map(({text}) => text)).size < 2) return 0;
    const isAlike = Math.min(...numbers) > 0.95 * Math.max(...numbers);
    return numbers.length === cells.length && isAlike && !/%$/.test(cells[0].text) ? 1 : 2;
  };
  const all = experiment.metrics.map((_, i) => i + 1);
  const measured = all.filter((metric) => columnOf(experiment, metric).length > 0);
  const best = Math.max(...measured.map(contrast));
  return measured
    .filter((metric) => contrast(metric) === best)
    .slice(0, maxPanels)
    .map((metric) => [metric]);
}

/**
 * Without a plot, the lesson's question and answer are the title.
 * @type {(experiment: Experiment, lesson?: import('./sections.mjs').Section) => Chart}
 */
export function chartOf(experiment, lesson) {
  // With several experiments, the answer may be about another one.
  const answer = lesson?.experiments.length === 1 ? lesson.answer : '';
  const title = lesson ? `${lesson.question} ${answer}`.trim() || lesson.title : '';
  const {corner, metrics, plot} = experiment;
  const panels = (plot?.panels ?? panelsOf(experiment)).map((panel) =>
    panel.flatMap((metric) =>
      columnOf(experiment, metric).map((cell) => ({
        label: cell.label,
        series: metrics[metric - 1],
        text: cell.text,
        ...quantityOf(cell),
      })),
    ),
  );
  return {mark: 'bar', log: false, title, ...plot, corner, panels};
}

/**
 * The rows of a table as the page lays it out, with the header first.
 * @type {(experiment: Experiment) => string[][]}
 */
export function rowsOf({corner, metrics, cases, byColumn}) {
  const textOf = (/** @type {Cell} */ {text, was}) =>
    was === undefined ? text : `${was} -> ${text}`;
  const rows = [
    [corner, ...metrics],
    ...cases.map(({label, cells}) => [label, ...cells.map(textOf)]),
  ];
  return byColumn ? rows[0].map((_, c) => rows.map((row) => row[c])) : rows;
}

/**
 * What to ask before the result is shown: which case leads in the chart's first metric, or about
 * how large a value is. Null if the table has neither a difference nor a number.
 * @type {(experiment: Experiment) => {question: string, choices: string[], right: string[],
 *   result: string} | null}
 */
export function predictionOf(experiment) {
  const points = chartOf(experiment).panels.flat();
  for (const metric of new Set(points.map(({series}) => series))) {
    const all = points.filter(({series}) => series === metric);
    const numbers = all.flatMap(({number}) => number ?? []);
    const range = Math.max(...numbers) - Math.min(...numbers);
    /** Values within 3 % of the range, or of their size, are a tie. @param {typeof all[0]} point */
    const sharing = ({text, number, unit}) => {
      const margin = 0.03 * Math.max(range, unit === '%' ? 0 : Number(number));
      const isClose = (/** @type {number | null} */ other) =>
        number !== null && other !== null && Math.abs(other - number) < margin;
      return all.filter((each) => each.text === text || isClose(each.number));
    };
    if (all.some((point) => sharing(point).length === all.length)) continue;
    const sorted = [...all].sort((a, b) => Number(a.number) - Number(b.number));
    const [least, most] = [sorted[0], sorted[sorted.length - 1]];
    const word = all.find(({number}) => number === null);
    const asked = word ?? (sharing(least).length < sharing(most).length ? least : most);
    const wanted = word ? `“${word.text}”` : asked === most ? 'highest' : 'lowest';
    return {
      question: `${metric}: where will it be ${wanted}?`,
      choices: all.map(({label}) => label),
      right: sharing(asked).map(({label}) => label),
      result: all.map(({label, text}) => `${label}: ${text}`).join('; '),
    };
  }
  const point = points.find(({number}) => Number(number) > 0);
  if (!point) return null;
  const value = Number(point.number);
  const text = (/** @type {number} */ number) =>
    `${Number(number.toPrecision(2)).toLocaleString('en', {maximumSignificantDigits: 2})} ${point.unit}`.trim();
  // The right choice must not always have the same place, and no share exceeds 100 %.
  const first = point.unit === '%' && value > 1 ? -2 : -(point.series.length % 3);
  return {
    question: `${point.series} (${point.label}): about how much?`,
    choices: [0, 1, 2].map((step) => text(value * 10 ** (first + step))),
    right: [text(value)],
    result: point.text,
  };
}
