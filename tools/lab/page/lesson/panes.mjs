// Which rows of a lesson's table are on the stage, and how much room they leave for its chart.
import {computed, effect, signal} from '@preact/signals';

import {fitsIn} from '../../../report/architecture/live.mjs';
import {palette} from '../../../report/theme.mjs';
import {same} from '../editor/text.mjs';
import {mechanismView} from '../mechanisms/index.mjs';
import {lanes, openings, variants} from '../state.mjs';
import {rowsIn} from './entry.mjs';
import {chosenRows, isEdited, table} from './table.mjs';

/**
 * @typedef {import('../../../report/architecture/live.mjs').Excerpt & {rows: number[]}} Pane
 *   One diagram, and the rows whose system it shows.
 */

export const colorOf = (/** @type {number} */ row) => palette[row % palette.length];

/** @type {(lane: import('../lane.mjs').Lane) => Pane} */
function paneOf({slot}) {
  const rows = rowsIn(slot);
  const labels = Object.fromEntries(
    rows
      .filter((a) => a.workload && rows.every((b) => a === b || a.workload !== b.workload))
      .map(({workload, label}) => [workload, label]),
  );
  const ranked = [...rows];
  for (const choice of chosenRows.value) {
    const matches = (/** @type {typeof rows[0]} */ {index, hidden}) =>
      Number(typeof choice === 'string' ? !hidden.includes(choice) : index === choice);
    ranked.sort((a, b) => matches(b) - matches(a));
  }
  if (ranked.length === 0) return {hidden: [], labels, rows: []};
  const [{hidden}] = ranked;
  const alike = rows.filter((row) => same(row.hidden, hidden));
  return {hidden, labels, rows: alike.map(({index}) => index)};
}

/** By lane. */
export const panes = computed(() => lanes.map(paneOf));

/** The system of "Your run" has no stale read or lost write for a space-time diagram to show. */
const lacksAnomaly = computed(() => {
  const {services, workloads} = lanes[0].finished.value?.result ?? {};
  if (!services || !table.value.cases.some(isEdited)) return false;
  return Object.entries({...services, ...workloads})
    .filter(([name]) => !panes.value[0].hidden.includes(name))
    .every(([, {phases}]) => !phases.all.lost_writes && !phases.all.stale_reads);
});
// The view would fall back on another row's anomaly, so it gives way to the architecture.
effect(() => {
  if (!lacksAnomaly.value || mechanismView.peek() !== 'spacetime') return undefined;
  const opening = openings.peek();
  mechanismView.value = null;
  return () => opening === openings.peek() && (mechanismView.value ??= 'spacetime');
});

/** The student has asked for the chart, although the system is too wide to stand beside it. */
export const wantsFigure = signal(false);

/** It changes only when the diagrams need another layout, and not with each frame of a run. */
const shape = computed(() =>
  JSON.stringify(
    variants.value.map((_, i) => {
      const {architecture, result} = lanes[i].finished.value ?? lanes[i].run.value ?? {};
      return [architecture?.services, Boolean(result), panes.value[i]];
    }),
  ),
);

/** The largest share of the width that the chart can take, so that each diagram still fits. */
export const roomForFigure = computed(() => {
  if (mechanismView.value && !lanes[0].failed) return 0.3;
  void shape.value;
  const shown = variants.peek().map((_, i) => {
    const run = lanes[i].finished.peek() ?? lanes[i].run.peek();
    return {run, pane: panes.peek()[i]};
  });
  if (!shown[0].run?.architecture) return 0.44; // The recorded chart needs no simulator.
  /** @type {(share: number, height: number) => boolean} */
  const fit = (share, height) => {
    const width = (1256 * (1 - share)) / shown.length - 30;
    return shown.every(({run, pane}) => fitsIn(run, pane, {width, height}));
  };
  // The chart must not make a diagram need a higher window.
  const least = [320, 360, 400, 440, 480].find((height) => fit(0, height));
  return [0.44, 0.3].find((share) => least && fit(share, least)) ?? 0;
});
