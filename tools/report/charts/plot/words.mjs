// The names, the title and the subtitle of the chart of `faultline plot`.
import {setTo, withoutKeys} from '../../edits.mjs';
import {distinct} from '../../lists.mjs';
import {metricOf, units} from '../../metrics.mjs';
import {parameterName} from '../../parameters.mjs';
import {stageOf} from '../../phases.mjs';
import {amount, counted, listed} from '../../words.mjs';
import {faultPhrase} from './phrases.mjs';

/** @typedef {import('./chart.mjs').Chart} Chart */
/** @typedef {import('./chart.mjs').Part} Part */
/** @typedef {import('./chart.mjs').Row} Row */

/** @type {Record<string, string>} Where the heading of a table is too short for an axis. */
const metricNames = {
  capacity: 'projected capacity',
  request_rate: 'load',
  served_fraction: 'availability',
  failed: 'errors',
  staleness: 'age of stale reads',
  request_rate_max: 'load on the busiest node',
  imbalance: 'imbalance (busiest / mean)',
  'cost.monthly': 'monthly cost in USD',
};

/** "p99 write latency" @param {string} path @returns {string} */
function metricName(path) {
  const [, kind, rest = path] = /^kinds\.([^.]+)\.(.*)/.exec(path) ?? [];
  const name = (metricNames[rest] ?? metricOf(rest).name)
    .replace(/^(.*) (mean|max|p\d+)$/, '$2 $1')
    .replace('p50', 'median')
    .replace('p999', 'p99.9')
    .concat(rest.endsWith('_utilisation') ? ' utilisation' : '');
  const word = {get: 'read', put: 'write'}[kind] ?? kind;
  return kind ? name.replace(/\w+$/, (last) => `${word} ${last}`) : name;
}

/**
 * Splits the names of a panel's metrics into their common end and the rest of each: "latency", and
 * "median" and "p99".
 * @param {Part[]} parts
 */
export function namesInPanel(parts) {
  const names = distinct(parts.map(({metric}) => metricName(metric)));
  const shared = names[0]
    .split(' ')
    .map((_, i, words) => words.slice(i).join(' '))
    .find((end) => names.every((name) => name.endsWith(` ${end}`)));
  const isSplit = names.length > 1 && shared !== undefined;
  return {
    common: isSplit ? shared : listed(names),
    own: (/** @type {Part} */ {metric}) =>
      names.length > 1 ? metricName(metric).slice(0, isSplit ? -shared.length - 1 : undefined) : '',
  };
}

/**
 * What the axis of one panel shows. `factor` turns a value into its unit.
 * @param {Part[]} parts
 */
export function quantityOf(parts) {
  const name = namesInPanel(parts).common;
  const reaches = (/** @type {number} */ least) =>
    parts.some(({rows}) => rows.some(({value}) => value >= least));
  /** @type {Record<string, {unit: string, factor: number, text?: (value: number) => string}>} */
  const fitting = {
    duration: reaches(5) && !name.includes('latency') ? units.seconds : units.duration,
    fraction: units.fraction,
    rate: {unit: 'requests/s', factor: 1},
    size: reaches(1e7) ? {unit: 'MB', factor: 1e-6} : {unit: 'bytes', factor: 1},
  };
  const {unit: base = '', factor = 1, text: format} = fitting[parts[0].unit] ?? {};
  const unit = parts[0].per_second ? `${base} per s`.trim() : base;
  const digits = parts[0].metric === 'capacity' ? 2 : 15;
  const number = (/** @type {number} */ value) =>
    amount(Number((value * factor).toPrecision(digits)));
  const label = (/** @type {number} */ value) =>
    unit === '%' && format ? format(value).replace(/\s%/, '') : number(value);
  return {title: unit ? `${name} (${unit})` : name, unit, factor, label};
}

/** "minority side" @param {string} [group] */
export const groupName = (group = '') => group.replace(/^the (m..ority)$/, '$1 side');

/** The line of each part, named by what sets it apart. @param {Part[]} parts */
export function lineNames(parts) {
  const hasRivals = (/** @type {Part} */ part) =>
    parts.some(
      ({scenario, metric, of}) =>
        scenario === part.scenario && metric === part.metric && of !== part.of,
    );
  const traits = parts.map((part) => [
    part.scenario,
    part.series.replace(/(\S+) = ([^,]+)/g, (_, name, value) => setTo(name, value)),
    hasRivals(part) ? part.of : '',
    groupName(part.group),
  ]);
  return traits.map(
    (own) =>
      own.filter((word, i) => word && traits.some((other) => other[i] !== word)).join(', ') ||
      own[0],
  );
}

/** Marks quorums that allow stale reads, whether or not the run had one. @param {Part} part */
export function remarkOn({metric, setup}) {
  const {N, R, W} = Object.fromEntries(setup.map((phrase) => phrase.split('=')));
  return metric.startsWith('stale') && Number(R) + Number(W) <= Number(N) ? 'R+W≤N' : '';
}

/** Says what is drawn. @param {Chart} chart */
export function titleOf({kind, parts, parameter, against}) {
  const namesOf = (/** @type {Part[]} */ some) =>
    listed(distinct(some.map(({metric}) => metricName(metric ?? kind))));
  const metrics = namesOf(parts.filter(({panel}) => panel !== against));
  const fault = faultPhrase(parts.flatMap((part) => part.faults ?? []));
  const overTime = fault || 'over time';
  const when = parts.every(({phase}) => ['all', 'during'].includes(stageOf(phase))) ? fault : '';
  /** @type {Record<string, string>} */
  const titles = {
    time: `${metrics} ${overTime}`,
    operations: `the latency and outcome of each operation ${overTime}`,
    roles: `the role ${parts.some(({rows}) => rows?.some(({term}) => term)) ? 'and term ' : ''}of each node ${overTime}`,
    cdf: `distribution of ${metrics} ${when}`,
    since_write: `the chance of a fresh read after a write ${when}`,
    throughput: `${metrics} against throughput ${when}`,
    setting: `${metrics} by ${parameterName(parameter).replace(/^(shards|regions|keys|consumers|(\w+ )?nodes)(?=$| of )/, parts[0].rows?.[0]?.x >= 0 ? 'the number of $&' : '$&')}`,
    scenario: `${metrics} ${when}`,
  };
  const onX = namesOf(parts.filter(({panel}) => panel === against));
  const title = (
    onX ? `${metrics} against ${onX} ${when}` : (titles[kind] ?? `${metrics} by ${kind}`)
  ).trim();
  return /^p\d/.test(title) ? title : title[0].toUpperCase() + title.slice(1);
}

/** Which phase the metrics are of, if there is a choice. @param {Chart} chart */
function phaseNote({parts, kind}) {
  if (!parts[0].metric || kind === 'time' || !parts.some(({faults}) => faults?.length)) return '';
  const own = parts.filter(({phase}) => phase !== 'all');
  if (own.length === 0)
    return parts[0].metric === 'election_time'
      ? 'from the fault to the next leader'
      : 'measured over the whole run';
  const [some, all] = [own, parts].map((those) =>
    distinct(those.map(({metric}) => metricName(metric))),
  );
  const event = own[0].faults?.every((fault) => fault.kind === 'change') ? 'change' : 'fault';
  const when =
    own[0].faults?.length === 1 ? `${stageOf(own[0].phase)} the ${event}` : own[0].phase;
  return `${some.length < all.length ? `${listed(some)} ` : ''}measured ${when}`;
}

/** Stores differ in their hardware, which decides where their lines end. @param {Part[]} parts */
function limitNotes(parts) {
  const names = lineNames(parts.map((part) => ({...part, group: '', of: ''})));
  const limits = new Map(
    parts.flatMap(({overloaded, bottleneck}, i) =>
      overloaded && bottleneck ? [[names[i], bottleneck]] : [],
    ),
  );
  return [...limits].map(
    ([name, {resource, noun, capacity, on, out_of: nodes}]) =>
      `${name} is limited by ${resource === 'cpu' ? counted(capacity, 'core') : `the ${noun}`} on ${on} of ${counted(nodes, 'node')}`,
  );
}

/** What was simulated, and then how to read the marks. @param {Chart} chart */
export function captionOf(chart) {
  const {parts, assumptions, kind} = chart;
  const scenarios = distinct(parts.map(({scenario}) => scenario));
  const trials = distinct(parts.map((part) => part.trials)).filter((number) => number > 1);
  const limits = parts.flatMap((part) => (part.metric === 'capacity' && part.limits?.[0]) || []);
  const hasBands = parts.some(({rows}) => rows?.some(({low}) => typeof low === 'number'));
  const notes = [
    limits.length > 0 &&
      `projected as load / utilisation of the busiest resource${distinct(parts.map((part) => part.capacity_caveat)).join('')}`,
    limits.some(({utilisation}) => utilisation < 0.05) &&
      'rough, since some runs were under 5 % busy',
    ...(kind === 'throughput' ? limitNotes(parts) : []),
    kind === 'node' && 'requests from clients, without the traffic between replicas',
    kind === 'time' &&
      parts.some(({metric, served}) => served || metric.endsWith('availability')) &&
      'a request counts when it was sent',
    kind === 'operations' && 'overlapping dots are thinned',
    phaseNote(chart),
    trials.length > 0 && `${trials.join(' or ')} trials`,
    hasBands && '95 % confidence intervals',
    ['setting', 'scenario'].includes(kind) &&
      parts.some(({metric, rows}) => /stale|lost/.test(metric) && rows[0]?.value === 0) &&
      '0 means none in these runs, and is no guarantee',
    kind === 'since_write' && '100 % in these runs is no guarantee',
    parts.some((part) => part.cut_short) && 'some runs were cut short',
    parts.some((part) => part.scaled) && 'extrapolated from a smaller scale',
  ];
  const setup = assumptions.filter(
    (each) =>
      !/^("expect"|the file's)/.test(each) &&
      (kind === 'throughput' || !each.startsWith('a run of')),
  );
  const named = scenarios.length === 1 ? scenarios : [];
  const all = [...named, ...setup.map(withoutKeys), ...notes.filter(Boolean)];
  return all
    .join('; ')
    .replace('; timeout', '; client timeout')
    .replace(/(?<=\d) /g, '\u00a0');
}
