// The table of the open lesson. The terminal's rule applies the user's edits to it, and the cells
// that no lane simulates are simulated here.
import {computed, effect, signal} from '@preact/signals';

import {assignmentsOf, edited, editedRun} from '../../../course/edit.mjs';
import {InputError} from '../../../course/errors.mjs';
import {keyOf, simulatedPart} from '../../../course/experiment.mjs';
import {fillTemplate} from '../../../course/metrics.mjs';
import {parse} from '../editor/text.mjs';
import {Lane} from '../lane.mjs';
import {withAssignments} from '../panels/edits.mjs';
import {appliedChange, assignments, comparison, lanes, lesson, variants} from '../state.mjs';
import {isOfDesign} from '../variants.mjs';

/**
 * @typedef {import('../../../course/experiment.mjs').Cell} Cell
 * @typedef {import('../../../course/words.mjs').Run} Run
 */

/** @type {(text: string, run: Run) => string} */
export const withOverrides = (text, run) => withAssignments(text, assignmentsOf(run));

/** It is an index into the section's experiments. */
export const chosenExperiment = signal(0);

/** The chosen rows, the latest last: each by its index, or by the name of a part of its system. */
export const chosenRows = signal(/** @type {(number | string)[]} */ ([]));

/** It is the label of the published row that the user chose last. */
const chosenLabel = computed(() => {
  const experiment = lesson.value?.section.experiments[chosenExperiment.value];
  const cases = experiment ? simulatedPart(experiment).cases : [];
  return chosenRows.value.flatMap((row) => cases[Number(row)]?.label ?? []).at(-1);
});

const edit = computed(() => {
  const {runs = [], texts = {}} = lesson.value ?? {};
  const entries = runs.map(([file], lane) => {
    const set = assignments.value.filter((each) => lane === 0 || !isOfDesign(each));
    return /** @type {const} */ ([file, {set, scenario: parse(texts[file])}]);
  });
  // If the lanes have one file, the first lane's edit counts.
  return Object.fromEntries(entries.reverse().filter(([, {set}]) => set.length > 0));
});

export const table = computed(() => {
  const {section, runs} = lesson.value ?? {};
  const experiment = section?.experiments[chosenExperiment.value];
  if (!experiment) return {corner: '', heading: '', metrics: [], cases: [], byColumn: false};
  const hidden = chosenExperiment.value === section.main ? section.hidden : [];
  const origin = appliedChange.value ?? {run: runs?.[0], from: chosenLabel.value};
  return simulatedPart(edited(experiment, edit.value, origin), hidden);
});

/** @type {(row: {cells: Cell[]}) => boolean} */
export const isEdited = ({cells}) => cells.some(({base}) => base);

/** An edit of a scenario that is in no row needs the general metrics, and so does CP beside AP. */
export const fitsTable = computed(() => {
  if ('store' in (comparison.value ?? {})) return false;
  return table.value.cases.some((row) => assignments.value.length === 0 || isEdited(row));
});

/** @type {(cell: Cell) => number} Its lane, or -1. An edited lane has no published cell. */
export function laneOf({run = [], base}) {
  const lane = (lesson.value?.runs ?? []).findIndex(
    (own) => keyOf(editedRun(own, edit.value)) === keyOf(run) && !base === !edit.value[own[0]],
  );
  const compared = comparison.value ?? {};
  return 'store' in compared || (lane === 1 && !('labels' in compared)) ? -1 : lane;
}

/** They are the finished lanes of edited cells that are not on the stage, by their runs. */
const others = signal(/** @type {Record<string, Lane>} */ ({}));
edit.subscribe(() => (others.value = {}));

/** This run of an edited cell is the next to be simulated. */
export const awaited = computed(
  () =>
    (fitsTable.value ? table.value.cases : [])
      .flatMap(({cells}) => cells)
      .find((cell) => cell.base && laneOf(cell) < 0 && !others.value[keyOf(cell.run ?? [])])?.run,
);

effect(() => {
  const run = awaited.value;
  // The stage comes first.
  if (!run || lanes.some(({running}) => running.value)) return undefined;
  const lane = new Lane(0);
  let isWanted = true;
  lane.start(run[0], withOverrides(lesson.peek()?.texts[run[0]] ?? '', run)).then(() => {
    if (isWanted) others.value = {...others.value, [keyOf(run)]: lane};
  });
  return () => {
    isWanted = false;
    if (others.peek()[keyOf(run)] !== lane) lane.clear();
  };
});

/** The table holds the lesson's recorded values, until the first run of each lane has ended. */
export const isRecorded = computed(
  () => assignments.value.length === 0 && variants.value.some((_, i) => !lanes[i].finished.value),
);

/** @type {(cell: Cell) => boolean} The lab runs only one of a cell's trials. */
export const hasTrials = ({run = []}) => run.some((word) => word.startsWith('--trials'));

/** It is as the lesson prints it, unless the cell is edited or on the stage. @param {Cell} cell */
export function valueOf(cell) {
  const {run, base, template = '', text} = cell;
  if (!run || (!base && (laneOf(cell) < 0 || isRecorded.value || hasTrials(cell)))) return text;
  const lane = lanes[laneOf(cell)] ?? others.value[keyOf(run)];
  if (lane?.failed) return 'no value';
  if (!lane?.finished.value || lane.running.value) return base ? '…' : text;
  try {
    return fillTemplate(lane.finished.value, template).text;
  } catch (error) {
    if (error instanceof InputError) return 'no value'; // An edit has removed its phase or service.
    throw error;
  }
}
