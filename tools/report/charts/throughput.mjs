// How much was done, and how much was refused or left in doubt, over time.
import {rows} from '../read.mjs';
import {columnOf} from '../series_index.mjs';
import {overTime, placed, pointOf} from './common.mjs';

/** How the goodput of all these runs is counted. @param {{series: any[]}[]} runs */
export function goodputCounted(runs) {
  const ways = runs.map(({series}) => (columnOf(series, 'goodput') === 'goodput' ? 'start' : 'answer'));
  return `by ${[...new Set(ways)].join(' or ')} time`;
}

export function throughput(run, workload) {
  const goodput = columnOf(run.series, 'goodput');
  const shown = {[goodput]: 'goodput', failed: 'failed', unknown: 'timed out'};
  const found = placed(rows(run, 'workload', Object.keys(shown), workload), run, 0.5);
  if (found.length === 0) return null;
  const order = Object.keys(shown)
    .filter((name) => name === goodput || found.some((row) => row.metric === name && row.value > 0))
    .map((name) => shown[name]);
  const values = found
    .filter((row) => order.includes(shown[row.metric]))
    .map((row) => pointOf(row, shown[row.metric]))
    .sort((a, b) => order.indexOf(a.series) - order.indexOf(b.series) || a.time - b.time);
  return overTime({
    title: 'Throughput over time',
    subtitle: `operations per second: successes (goodput) ${goodputCounted([run])}, failures by start time`,
    result: run.result,
    of: workload,
    values,
    names: order,
    y: {title: 'throughput (operations/s)', axis: {tickCount: 5}},
  });
}
