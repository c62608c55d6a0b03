// Several runs in one picture.
import {rows} from '../read.mjs';
import {configOf, inLines, palette, schema, shapes, titled} from '../theme.mjs';
import {count, inPhase, listed, percent, quoted, span} from '../words.mjs';
import {
  axisOfLatencies,
  intervalOf,
  overTime,
  placed,
  pointOf,
  steps,
  withGaps,
} from './common.mjs';

/** The metric of a workload over time. */
const ofWorkload = (workload, metric) => (run) => rows(run, 'workload', [metric], workload);

/** In each interval, the availability of the workload's region that is worst off. */
const ofWorstRegion = (workload) => (run) => {
  const least = new Map();
  for (const row of rows(run, 'region', ['availability'])) {
    if (!row.name.startsWith(`${workload}@`)) continue;
    if (row.value <= (least.get(row.time)?.value ?? 1)) least.set(row.time, row);
  }
  return [...least.values()].sort((a, b) => a.time - b.time);
};

/** A curve through the middle of each interval. */
const curve = (values, run) => withGaps(placed(values, run, 0.5), intervalOf(run));

/** A line for each run; `find` gives a run's rows, `line` makes a line of them. */
const linesOf = (runs, find, {line = curve, factor = 1} = {}) =>
  runs.flatMap((run) => {
    const series = run.result.scenario;
    const found = find(run).map((row) => pointOf(row, series, factor));
    return line(found, run);
  });

/** One figure of one workload over time, from linesOf. */
function overlaid(runs, values, options) {
  if (values.length === 0) return null;
  const troubled = runs.find(({result}) => result.faults.length > 0) ?? runs[0];
  return overTime({
    ...options,
    result: {...runs[0].result, faults: troubled.result.faults},
    values,
    names: runs.map((run) => run.result.scenario),
  });
}

/** The class of the service whose data a workload sees, whatever stands in front of it. */
function classBehind({workloads, services, measured}, workload) {
  const unseen = [workloads[workload]?.target];
  for (const name of unseen) {
    if (name in measured) return measured[name];
    unseen.push(...(services[name]?.upstream ?? []));
  }
  return undefined;
}

/** The runs by a figure that `find` finds in a result, the highest first. */
const rankedBy = (runs, find) =>
  runs
    .map(({result}) => ({name: quoted(result.scenario), value: find(result)}))
    .filter((entry) => typeof entry.value === 'number')
    .sort((a, b) => b.value - a.value);

/** By a figure of such a class. */
const ranked = (runs, workload, figure) =>
  rankedBy(runs, (result) => classBehind(result, workload)?.[figure]);

export function compareAvailability(runs, workload) {
  const entries = ranked(runs, workload, 'worst_region_availability');
  const title =
    entries.length > 1
      ? `During the partition ${entries[0].name} answers ${percent(entries[0].value)} in the worst region, ${entries.at(-1).name} ${percent(entries.at(-1).value)}`
      : `Operations of ${workload} that went well`;
  return overlaid(runs, linesOf(runs, ofWorstRegion(workload), {line: steps}), {
    title,
    subtitle:
      'share of the operations begun in each interval that were answered well, in the region that is worst off',
    mark: {interpolate: 'step-after'},
    y: {title: 'answered well', axis: {format: '.0%'}, scale: {domain: [0, 1]}},
    tooltipFormat: '.1%',
  });
}

export function compareLatency(runs, workload) {
  const entries = ranked(runs, workload, 'median_latency_otherwise');
  const title =
    entries.length > 1
      ? `Without a partition ${entries[0].name} takes ${span(entries[0].value)} in the median, ${entries.at(-1).name} ${span(entries.at(-1).value)}`
      : `Median latency of ${workload}`;
  const values = linesOf(runs, ofWorkload(workload, 'latency_p50'), {factor: 1e3});
  const {axis, about} = axisOfLatencies(values, 'median latency (ms)');
  return overlaid(runs, values, {
    title,
    subtitle: `median latency of operations that went well${about}`,
    y: axis,
  });
}

/** In which phase the runs differ most in what they get done. */
function titleOfThroughput(runs, workload) {
  const [widest] = runs[0].result.phases
    .map(({name}) => {
      const found = rankedBy(runs, ({workloads}) => workloads[workload]?.phases[name]?.goodput);
      return {phase: name, most: found[0], least: found.at(-1)};
    })
    .filter(({most}) => most !== undefined)
    .sort((a, b) => b.most.value - b.least.value - (a.most.value - a.least.value));
  if (widest === undefined) return `Operations of ${workload} that went well`;
  const {phase, most, least} = widest;
  const other = most === least ? '' : `, ${least.name} ${count(least.value)}`;
  return `${most.name} answers ${count(most.value)} operations a second well${inPhase(phase)}${other}`;
}

export function compareThroughput(runs, workload) {
  return overlaid(runs, linesOf(runs, ofWorkload(workload, 'goodput')), {
    title: titleOfThroughput(runs, workload),
    subtitle: 'operations begun in each interval that were answered well, per second',
    y: {title: 'operations per second', axis: {format: '~s'}, scale: {domainMin: 0}},
  });
}

export function compareStaleness(runs, workload) {
  const entries = ranked(runs, workload, 'stale_fraction_during');
  const title =
    entries.length > 1
      ? `During the partition ${percent(entries[0].value)} of the reads of ${entries[0].name} are stale, ${percent(entries.at(-1).value)} of those of ${entries.at(-1).name}`
      : `Stale reads of ${workload}`;
  return overlaid(runs, linesOf(runs, ofWorkload(workload, 'stale_fraction')), {
    title,
    subtitle:
      'share of reads that returned something older than what was certainly there when they began',
    y: {title: 'stale reads', axis: {format: '~%'}, scale: {domainMin: 0}},
    tooltipFormat: '.2%',
  });
}

const isNumber = (value) => typeof value === 'number';
const fresh = (stale) => (isNumber(stale) ? 1 - stale : null);
const milliseconds = (seconds) => (isNumber(seconds) ? seconds * 1e3 : null);

/** The class of every service, under the run's name and, if there are several, its own. */
const classesOf = (runs) =>
  runs.flatMap(({result: {scenario, measured}}) =>
    Object.entries(measured).map(([service, each], _, {length}) => ({
      series: length > 1 ? `${scenario}: ${service}` : scenario,
      ...each,
    })),
  );

/** Of a class that several trials measured, the ends of the bars across its point. */
function intervalsOf({low, high, ...measured}, point) {
  if (low === undefined) return {};
  const [from, to] = [low, high].map((bounds) => point({...measured, ...bounds}));
  return {left: from.x, right: to.x, bottom: from.y, top: to.y};
}

/** Where the services of the runs stand in PACELC: a picture for P and one for E. */
function map(runs, {title, subtitle, x, y, point, corners = []}) {
  const values = classesOf(runs)
    .map((measured) => ({
      series: measured.series,
      ...point(measured),
      ...intervalsOf(measured, point),
    }))
    .filter((value) => isNumber(value.x) && isNumber(value.y));
  if (values.length === 0) return null;
  const names = values.map((value) => value.series);
  const byRun = (range) => ({
    field: 'series',
    type: 'nominal',
    sort: null,
    legend: inLines(names),
    scale: {domain: names, range: names.map((_, i) => range[i % range.length])},
  });
  const bar = (from, to, encoding) => ({
    data: {values: values.filter((each) => isNumber(each[from]) && isNumber(each[to]))},
    mark: {type: 'rule', strokeWidth: 2},
    encoding: {...encoding, color: byRun(palette)},
  });
  const [xOf, yOf] = [x, y].map((axis) => (field) => ({field, type: 'quantitative', ...axis}));
  return {
    $schema: schema,
    config: configOf(names),
    title: titled(title, subtitle),
    width: 720,
    height: 280,
    layer: [
      ...(values.some((each) => 'left' in each)
        ? [
            bar('left', 'right', {x: xOf('left'), x2: {field: 'right'}, y: yOf('y')}),
            bar('bottom', 'top', {x: xOf('x'), y: yOf('bottom'), y2: {field: 'top'}}),
          ]
        : []),
      {
        data: {values},
        // Outlines of different shapes show each other where runs stand on one spot.
        mark: {type: 'point', filled: false, size: 200, strokeWidth: 2.5, opacity: 1},
        encoding: {
          x: xOf('x'),
          y: yOf('y'),
          color: byRun(palette),
          shape: byRun(shapes),
          tooltip: [
            {field: 'series'},
            {field: 'x', title: x.title, format: '.4~g'},
            {field: 'y', title: y.title, format: '.4~g'},
          ],
        },
      },
      ...corners.map(({text, ...mark}) => ({
        data: {values: [{text}]},
        mark: {type: 'text', fontSize: 11, fontStyle: 'italic', color: '#555555', ...mark},
        encoding: {text: {field: 'text'}},
      })),
    ],
  };
}

/** "Else: A and B answer fast; C waits to be consistent", by one letter of the classes. */
function titleByClass(runs, when, question, letter, words) {
  const found = Object.entries(words).flatMap(([each, [one, several]]) => {
    const names = classesOf(runs)
      .filter((measured) => measured[letter] === each)
      .map(({series}) => quoted(series));
    return names.length === 0 ? [] : [`${listed(names)} ${names.length === 1 ? one : several}`];
  });
  return `${when}: ${found.length === 0 ? question : found.join('; ')}`;
}

export function pacelcPartition(runs) {
  return map(runs, {
    title: titleByClass(
      runs,
      'If there is a partition',
      'available, or consistent?',
      'partition',
      {A: ['stays available', 'stay available'], C: ['stays consistent', 'stay consistent']},
    ),
    subtitle:
      'up: the worst-served region goes on being answered (A); right: no read is stale (C). The upper right corner is what the theorem forbids',
    x: {
      title: 'reads that were not stale during the partition',
      axis: {format: '.0%', tickCount: 6},
      scale: {domain: [0, 1.02], nice: false, clamp: true},
    },
    y: {
      title: 'answered well in the worst region',
      axis: {format: '.0%', tickCount: 6},
      scale: {domain: [-0.05, 1.05], nice: false},
    },
    point: (measured) => ({
      x: measured.partition === null ? null : fresh(measured.stale_fraction_during),
      y: measured.worst_region_availability,
    }),
    corners: [
      {text: 'available (A)', x: 8, y: 40, align: 'left'},
      {text: 'consistent (C)', x: 'width', dx: -8, y: 240, align: 'right'},
    ],
  });
}

export function pacelcElse(runs) {
  const least = Math.min(...classesOf(runs).map((each) => fresh(each.stale_fraction_otherwise)));
  const room = Math.max(0.002, (1 - least) * 0.15);
  const medians = classesOf(runs).map((measured) => ({
    value: milliseconds(measured.median_latency_otherwise),
    high: milliseconds(measured.high?.median_latency_otherwise),
  }));
  const {axis, about} = axisOfLatencies(medians, 'median latency without a partition (ms)');
  return map(runs, {
    title: titleByClass(runs, 'Else', 'low latency, or consistent?', 'else', {
      L: ['answers fast', 'answer fast'],
      C: ['waits to be consistent', 'wait to be consistent'],
    }),
    subtitle: `down: the median operation is fast (L); right: no read is stale (C)${about}`,
    x: {
      title: 'reads that were not stale without a partition',
      axis: {format: '.1%', tickCount: 6},
      scale: {domain: [least - room, 1], nice: false}, // there is no more than 100 %
    },
    y: axis,
    point: (measured) => ({
      x: fresh(measured.stale_fraction_otherwise),
      y: milliseconds(measured.median_latency_otherwise),
    }),
  });
}
