// Opens a section of a lesson, one of its cases, or one of its changes.
import {batch, signal} from '@preact/signals';

import {subjectOf} from '../../../course/metrics.mjs';
import {open} from '../api.mjs';
import {anomalyKind, mechanismView} from '../mechanisms/index.mjs';
import {withAssignments} from '../panels/edits.mjs';
import * as state from '../state.mjs';

/**
 * @typedef {import('../../../course/sections.mjs').Section} Section
 * @typedef {import('../../../course/sections.mjs').Case} Case
 * @typedef {import('../../../course/sections.mjs').Cell} Cell
 * @typedef {import('../../../course/sections.mjs').Change} Change
 * @typedef {import('../../../course/words.mjs').Run} Run
 * @typedef {ReturnType<typeof import('../../server/course.mjs').readCourse>} Course
 */

export const course = signal(
  /** @type {Course} */ ({start: [], lessons: [], glossary: [], problems: []}),
);

/** In the gallery's order. @returns {Section[]} */
export function allSections() {
  const all = course.value.lessons.flatMap(({sections}) => sections);
  const first = course.value.start.flatMap(({ids}) => ids);
  return [...new Set([...first.flatMap((id) => all.filter((each) => each.id === id)), ...all])];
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

/** @type {(section: Section, runs?: Run[]) => Promise<unknown>} */
export const openSection = (section, runs = section.runs) =>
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
        state.wantsControls.value = keepsControls;
        state.startTime.value = section.time ?? null;
        if (pinned) state.comparison.value = {pinned, labels};
        if (section.service) state.selection.value = {kind: 'service', name: section.service};
        anomalyKind.value = section.metrics.includes('lost writes') ? 'lost' : 'stale';
        mechanismView.value = section.view ?? null;
      },
    });
  });

/**
 * Brings a cell's run and service onto the stage; `afresh` without the edits.
 * @type {(section: Section, cell: Cell, afresh: boolean) => Promise<void>}
 */
export async function showCell(section, cell, afresh) {
  if (afresh || laneOf(cell.run) < 0) await openSection(section, [cell.run]);
  const [subject, lane] = [subjectOf(cell), laneOf(cell.run)];
  const {workloads, services} = state.scenario.value;
  const name = workloads?.[subject]?.target ?? subject;
  if (lane >= 0 && services?.[name]) state.selection.value = {kind: 'service', name, lane};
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
    state.setText(isApplied(change) ? (state.file.value?.text ?? '') : textWith(change));
    state.suggestedText.value = state.text.value;
  });
}
