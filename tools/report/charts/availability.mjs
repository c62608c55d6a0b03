// Which regions' clients were answered well, over time.
import {rows} from '../read.mjs';
import {axisOfShares, overTime, pointOf, steps} from './common.mjs';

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
    title: 'Availability over time',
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
