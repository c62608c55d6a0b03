// A lesson's table as data, with its chart. The terminal, the report, `plot`, the lab and the site
// all render these. It runs in a browser too.

/**
 * @typedef {object} Cell  One without a run is written by hand.
 * @property {string} text
 * @property {import('./words.mjs').Run} [run]
 * @property {import('./words.mjs').Run} [base]  It was the run before an edit.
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
 * @property {string} [heading]  It says what an edit has done to the table.
 * @typedef {import('../report/charts/lesson.mjs').Chart} Chart
 */

const maxPanels = 3;

/** @type {(experiments: Experiment[]) => string[][]} */
export const runsIn = (experiments) =>
  experiments.flatMap(({cases}) =>
    cases.flatMap(({cells}) => cells.flatMap(({run}) => (run ? [run] : []))),
  );

/** @type {(experiments: Experiment[]) => string[][]} Runs with fewer overrides come first. */
export const plainestRuns = (experiments) =>
  runsIn(experiments).sort((a, b) => a.length - b.length);

/**
 * The simulated part of an experiment, which the lab shows as a table.
 * @param {Experiment} experiment @param {number[]} [hidden]  These metrics are left out.
 * @returns {Experiment}
 */
export function simulatedPart({corner, heading, metrics, cases}, hidden = []) {
  const isShown = (/** @type {unknown} */ _, /** @type {number} */ m) =>
    !hidden.includes(m) && cases.some(({cells}) => cells[m].run);
  const rows = cases.map(({label, cells}) => ({label, cells: cells.filter(isShown)}));
  return {
    corner,
    heading,
    metrics: metrics.filter(isShown),
    cases: rows.filter(({cells}) => cells.some(({run}) => run)),
    byColumn: false,
  };
}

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

/** @type {(run: import('./words.mjs').Run) => string} */
export const keyOf = (run) => run.join(' ');
