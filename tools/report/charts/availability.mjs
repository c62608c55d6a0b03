// Which regions' clients were answered well, over time.
import {rows} from '../read.mjs';
import {inPhase, percent, span} from '../words.mjs';
import {axisOfShares, extremesOf, overTime, placed, pointOf, steps} from './common.mjs';

function title(workload, run, values) {
  const figures = run.result.workloads[workload].phases;
  if (figures.all.availability === null) return `No operations of ${workload} after the warm-up`;
  const outage = figures.all.outage?.longest ?? 0;
  if (figures.all.availability === 1 && outage > 0) {
    return `No request of ${workload} failed, but requests were held during an outage of ${span(outage)}`;
  }
  if (figures.all.availability === 1) return `Availability for ${workload} is 100\u00a0% throughout`;
  const regions = Object.entries(figures.all.regions ?? {})
    .filter(([, each]) => each.availability !== null)
    .sort(([, a], [, b]) => a.availability - b.availability);
  const lowestIn = ([name]) =>
    extremesOf(placed(values.filter(({series}) => series === name), run, 0.5), run.result)[0];
  const lowest = regions.length > 0 && lowestIn(regions[0]);
  if (!lowest) return `Availability averages ${percent(figures.all.availability)}`;
  const down = regions.filter((each) => each[1].outage?.longest > 0 && lowestIn(each)?.value === 0);
  const subject = (where) => (regions.length > 1 ? `Availability in ${where}` : 'Availability');
  if (down.length > 0) {
    const longest = span(Math.max(...down.map(([, each]) => each.outage.longest)));
    return down.length > 1
      ? `${subject(`${down.length} of ${regions.length} regions`)} falls to 0\u00a0% in outages of up to ${longest}`
      : `${subject(down[0][0])} falls to 0\u00a0% in an outage of ${longest}`;
  }
  const [name, {availability: mean}] = regions[0];
  // Requests that a fault kills in flight started before it, so the first phase is not named.
  return lowest.phase !== run.result.phases[0].name
    ? `${subject(name)} falls as low as ${percent(lowest.value)}${inPhase(lowest.phase)}`
    : `${subject(name)} averages ${percent(mean)}, with a low of ${percent(lowest.value)}`;
}

export function availability(run, workload) {
  const prefix = `${workload}@`;
  const found = rows(run, 'region', ['availability']).filter((row) =>
    row.name.startsWith(prefix),
  );
  if (found.length === 0) return null;
  const values = found
    .map((row) => pointOf(row, row.name.slice(prefix.length)))
    .sort((a, b) => (a.series < b.series ? -1 : a.series > b.series ? 1 : a.time - b.time));
  const names = [...new Set(values.map((value) => value.series))];
  return overTime({
    title: title(workload, run, values),
    subtitle:
      'share of operations that were served, by start time and client region',
    result: run.result,
    of: workload,
    values: steps(values, run),
    names,
    y: axisOfShares('availability'),
    tooltipFormat: '.1%',
    mark: {interpolate: 'step-after'},
  });
}
