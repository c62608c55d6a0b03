// How much was done, and how much was refused or left in doubt, over time.
import {rows} from '../read.mjs';
import {amount, inPhase} from '../words.mjs';
import {extremesOf, intervalOf, overTime, placed, pointOf} from './common.mjs';

const shown = {
  goodput: 'goodput',
  failed: 'failed',
  unknown: 'timed out',
};

/** Names only an outage, or a change above four standard deviations of Poisson arrivals. */
function titleOf(run, workload, goodput) {
  const {phases} = run.result.workloads[workload];
  const [{name: first}] = run.result.phases;
  const [low, high] = extremesOf(goodput, run.result);
  const noise = (rate) => 4 * Math.sqrt(rate / intervalOf(run));
  const [usual, mean] = [phases[first]?.goodput ?? 0, phases.all.goodput ?? 0];
  const stops = usual > 0 && low?.value === 0 && phases[low.phase]?.outage?.longest > 0;
  if (low && low.phase !== first && (stops || usual - low.value > noise(usual))) {
    return `Goodput falls from ${amount(usual)} to ${amount(low.value)} operations/s${inPhase(low.phase)}`;
  }
  return low && high.value - low.value > 2 * noise(mean)
    ? `Goodput ranges from ${amount(low.value)} to ${amount(high.value)} operations/s`
    : `Goodput averages ${amount(mean)} operations/s`;
}

export function throughput(run, workload) {
  const found = placed(rows(run, 'workload', Object.keys(shown), workload), run, 0.5);
  if (found.length === 0) return null;
  const order = Object.keys(shown)
    .filter((name) => name === 'goodput' || found.some((row) => row.metric === name && row.value > 0))
    .map((name) => shown[name]);
  const values = found
    .filter((row) => order.includes(shown[row.metric]))
    .map((row) => pointOf(row, shown[row.metric]))
    .sort((a, b) => order.indexOf(a.series) - order.indexOf(b.series) || a.time - b.time);
  return overTime({
    title: titleOf(run, workload, values.filter(({series}) => series === shown.goodput)),
    subtitle: 'operations per second, by start time and outcome; goodput counts those that succeeded',
    result: run.result,
    of: workload,
    values,
    names: order,
    y: {title: 'throughput (operations/s)', axis: {tickCount: 5}},
  });
}
