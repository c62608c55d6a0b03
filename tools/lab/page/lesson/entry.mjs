// Opens a section of a lesson, one of its cases, or one of its changes.
import {batch, signal} from '@preact/signals';

import {subjectOf} from '../../../course/metrics.mjs';
import {open} from '../api.mjs';
import {parse} from '../editor/text.mjs';
import {anomalyKind, mechanismView} from '../mechanisms/index.mjs';
import {withAssignments} from '../panels/edits.mjs';
import * as state from '../state.mjs';
import {systemsOf} from './systems.mjs';

/**
 * @typedef {import('../../../course/sections.mjs').Section} Section
 * @typedef {import('../../../course/sections.mjs').Case} Case
 * @typedef {import('../../../course/sections.mjs').Cell} Cell
 * @typedef {import('../../../course/sections.mjs').Change} Change
 * @typedef {import('../../../course/words.mjs').Run} Run
 * @typedef {ReturnType<typeof import('../../server/course.mjs').readCourse>} Course
 */

export const course = signal(
  /** @type {Course} */ ({
    ...{start: [], lessons: [], glossary: []},
    ...{entries: [], declined: [], problems: []},
  }),
);

/** In the gallery's order. @returns {Section[]} */
export function allSections() {
  const all = course.value.lessons.flatMap(({sections}) => sections);
  const first = course.value.start.flatMap(({ids}) => ids);
  return [...new Set([...first.flatMap((id) => all.filter((each) => each.id === id)), ...all])];
}

/**
 * The section that teaches a shipped scenario, and the runs that show the scenario in it. As in
 * the terminal's findLesson(), the first section with a table of the scenario wins.
 * @param {string} file @param {string} [name]  "[FOLDER/]PART-OF-HEADING", as after --lesson=
 */
export function placeOf(file, name = '') {
  const [part, folder = file.split('/')[0]] = name.toLowerCase().split('/').reverse();
  const {sections = []} = course.value.lessons.find((each) => each.folder === folder) ?? {};
  const opening = sections.filter(({runs}) => runs.some(([path]) => path === file));
  const all = [...sections.filter(({files}) => files.includes(file)), ...opening];
  const found =
    all.find(({id}) => id.endsWith(`#${part}`)) ??
    all.find(({id}) => id.split('#')[1].includes(part));
  return found && {id: found.id, runs: opening.includes(found) ? found.runs : [[file]]};
}

const keyOf = (/** @type {Run} */ run) => run.join(' ');

/** @type {(run: Run) => string[]} */
const assignmentsOf = (run) =>
  run.map((word) => word.replace(/^--seed=/, '/seed=')).filter((word) => word.startsWith('/'));

/** The lane that simulates a run of the open section, or -1. @param {Run} run */
export function laneOf(run) {
  const lane = state.lesson.value?.runs.map(keyOf).indexOf(keyOf(run)) ?? -1;
  const compared = state.comparison.value ?? {};
  return 'store' in compared || (lane === 1 && !('labels' in compared)) ? -1 : lane;
}

/** The chosen rows, the latest last: each by its index, or by the name of a part of its system. */
export const chosenRows = signal(/** @type {(number | string)[]} */ ([]));
/** @param {number | string} row */
const chooseRow = (row) =>
  (chosenRows.value = [...chosenRows.peek().filter((each) => each !== row), row]);
state.selection.subscribe((part) => part && chooseRow(part.service ?? part.name ?? part.from ?? ''));

/** The rows that a lane simulates, each with its system. @param {number} lane */
export function rowsIn(lane) {
  const {section, runs} = state.lesson.value ?? {};
  if (!section || !runs?.[lane]) return [];
  const {run, finished} = state.lanes[lane];
  const architecture = (finished.value ?? run.value)?.architecture ?? {workloads: {}, services: {}};
  const {workloads, services} = parse(state.file.value?.text ?? '') ?? {};
  // What the user has added stays in view.
  const isOriginal = (/** @type {string} */ name) => workloads?.[name] ?? services?.[name];
  return systemsOf(section.cases, runs[lane][0], architecture).flatMap((system, index) => {
    const {label, cells} = section.cases[index];
    if (!cells.some((cell) => cell && laneOf(cell.run) === lane)) return [];
    return {...system, index, label, hidden: system.hidden.filter(isOriginal)};
  });
}

/** @type {(section: Section, runs?: Run[], prepare?: () => void) => Promise<unknown>} */
export const openSection = (section, runs = section.runs, prepare = undefined) =>
  state.attempt(async () => {
    const [own, other] = runs;
    const pinned = other && withAssignments((await open(other[0])).text, assignmentsOf(other));
    const labels = runs.map(
      (run) =>
        section.cases.find(({cells}) => cells.some((c) => c && keyOf(c.run) === keyOf(run)))
          ?.label ?? run[0],
    );
    const keepsControls = state.lesson.value?.section === section && !state.isFocused.value;
    await state.openFile(own[0], {
      rewrite: (text) => withAssignments(text, assignmentsOf(own)),
      prepare() {
        state.lesson.value = {section, runs};
        state.tab.value = 'Lesson';
        chosenRows.value = [];
        state.wantsControls.value = keepsControls;
        state.startTime.value = section.time ?? null;
        if (pinned) state.comparison.value = {pinned, labels};
        if (section.service) state.selection.value = {kind: 'service', name: section.service};
        anomalyKind.value = section.metrics.includes('lost writes') ? 'lost' : 'stale';
        mechanismView.value = section.view ?? null;
        prepare?.();
      },
    });
  });

/**
 * Brings a cell's run, row and service onto the stage; `afresh` without the edits.
 * @type {(section: Section, cell: Cell, afresh: boolean) => Promise<void>}
 */
export async function showCell(section, cell, afresh) {
  if (afresh || laneOf(cell.run) < 0) await openSection(section, [cell.run]);
  const [subject, lane] = [subjectOf(cell), laneOf(cell.run)];
  if (lane < 0) return; // the user kept their edits
  chooseRow(section.cases.findIndex(({cells}) => cells.includes(cell)));
  const {workloads, services} = state.scenario.value;
  const name = workloads?.[subject]?.target ?? subject;
  if (services?.[name]) state.selection.value = {kind: 'service', name, lane};
}

/** @param {Change} change */
const textWith = ({set}) => withAssignments(state.file.value?.text ?? '', set);

/** @param {Change} change */
export const isApplied = (change) =>
  laneOf(change.run) === 0 && state.text.value === textWith(change);

/**
 * Applies a change to the lesson's own scenario, or takes it back.
 * @type {(section: Section, change: Change) => Promise<void>}
 */
export async function toggleChange(section, change) {
  if (laneOf(change.run) !== 0) await openSection(section, [change.run]);
  if (laneOf(change.run) !== 0) return; // the user kept their edits
  batch(() => {
    for (const each of change.set) chooseRow(each.split(/[/=]/)[2]); // as in /services/NAME/...
    state.setText(isApplied(change) ? (state.file.value?.text ?? '') : textWith(change));
    state.suggestedText.value = state.text.value;
  });
}
