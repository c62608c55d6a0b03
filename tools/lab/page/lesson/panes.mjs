// Which rows of a lesson's table are on the stage: the chosen one, and another if both fit.
import {computed} from '@preact/signals';

import {fitsIn} from '../../../report/architecture/live.mjs';
import {palette} from '../../../report/theme.mjs';
import {same} from '../editor/text.mjs';
import {mechanismView} from '../mechanisms/index.mjs';
import {isFocused, lanes, variants} from '../state.mjs';
import {chosenRows, rowsIn} from './entry.mjs';

/**
 * @typedef {import('../../../report/architecture/live.mjs').Excerpt & {rows: number[]}} Pane
 *   One diagram, and the rows whose system it shows.
 */

/** The room of each of two diagrams beside the chart, in a window of 1280 x 720. */
const halfStage = {width: 335, height: 360};

export const colorOf = (/** @type {number} */ row) => palette[row % palette.length];

/** @type {(lane: import('../lane.mjs').Lane) => Pane[]} */
function panesOf({slot, run, finished}) {
  const rows = rowsIn(slot);
  const labels = Object.fromEntries(
    rows
      .filter((a) => a.workload && rows.every((b) => a === b || a.workload !== b.workload))
      .map(({workload, label}) => [workload, label]),
  );
  // The first and the last row of a table tend to differ most.
  const ranked = [...rows.slice(0, 1), ...rows.slice(1).reverse()];
  for (const choice of chosenRows.value) {
    const matches = (/** @type {typeof rows[0]} */ {index, hidden}) =>
      Number(typeof choice === 'string' ? !hidden.includes(choice) : index === choice);
    ranked.sort((a, b) => matches(b) - matches(a));
  }
  const [first, ...others] = ranked.map(({hidden}) => ({
    hidden,
    labels,
    rows: rows.filter((row) => same(row.hidden, hidden)).map(({index}) => index),
  }));
  if (!first) return [{hidden: [], labels, rows: []}];
  const second = others.find(({hidden}) => !same(hidden, first.hidden));
  const hasRoom = isFocused.value && !mechanismView.value && variants.value.length === 1;
  const fits = (/** @type {Pane} */ pane) => fitsIn(finished.value ?? run.value, pane, halfStage);
  if (!second || !hasRoom || !fits(first) || !fits(second)) return [first];
  return [first, second].sort((a, b) => a.rows[0] - b.rows[0]);
}

/** By lane. */
export const panes = computed(() => lanes.map(panesOf));
