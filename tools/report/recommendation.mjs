// Which point of a sweep to choose, why, and what that choice gives up.
import {metricOf} from './metrics.mjs';
import {donePoints, estimateOf, same, settingsOf, valueAt, wasCutShort, workloadsIn} from './sweep.mjs';
import {counted, listed, plusMinus} from './words.mjs';

/**
 * @typedef {Record<string, any>} Json
 * @typedef {import('./pages/sections.mjs').Finding} Finding
 * @typedef {object} Criterion
 * @property {string} kind of each kind, one reason and one drawback are told
 * @property {string} name
 * @property {(point: Json) => number[]} loss its interval; less is better
 * @property {(point: Json) => string} text
 */

/** A smaller relative difference decides nothing. */
const margin = 0.05;
/** Parameters that describe what a design faces. */
const conditions =
  /^\/(seed|duration|warmup|faults|workloads\/[^/]+\/(arrivals|sessions|mix|keys))(\/|$)/;

const method =
  'Points are ranked by expectations met, availability, guarantees, latency, stale reads and ' +
  'goodput over the whole run, in that order. Differences under 5\u00a0% (for availability, of ' +
  'the failures) or within the confidence intervals are ties. Cost and lost writes count only ' +
  'through expectations; faultline frontier finds the cheapest point.';

/** @type {(sweep: Json, path: string) => Criterion[]} */
function ofMetric(sweep, path) {
  const metric = metricOf(path);
  return Object.keys(workloadsIn(sweep)).map((workload, _, {length}) => {
    const at = (/** @type {Json} */ point) => estimateOf(point, {workload, phase: 'all', path});
    return {
      kind: path.split('.')[0],
      name: length > 1 ? `${metric.name} of ${workload}` : metric.name,
      text: (point) => plusMinus(at(point), metric),
      loss(point) {
        const found = at(point);
        if (found === null) return [-Infinity, Infinity];
        const [low, high] = [found.low ?? found.value, found.high ?? found.value];
        if (metric.better === 'less') return [low, found.hides_failures ? Infinity : high];
        return metric.full ? [1 - high, 1 - low] : [-high, -low];
      },
    };
  });
}

/** In the order of their weight. @type {(sweep: Json, first: Json) => Criterion[]} */
function criteriaOf(sweep, first) {
  /** @type {(point: Json) => Json[]} */
  const expected = ({summary}) => summary.expectations ?? [];
  /** @type {(point: Json) => number} */
  const unmet = (point) => expected(point).filter(({met}) => met.value !== 1).length;
  /** @type {(name: string) => Criterion} */
  const guarantee = (name) => {
    const held = (/** @type {Json} */ {summary}) => summary.checks[name]?.held ?? {};
    return {
      kind: 'guarantee',
      name: `${name.replaceAll('_', ' ')} guarantee`,
      loss: (point) => [Number(held(point).value === 0), Number(held(point).value !== 1)],
      text: (point) =>
        held(point).value ? `holds${held(point).sampled ? ' in a sample' : ''}` : 'violated',
    };
  };
  return [
    {
      kind: 'expectations',
      name: 'expectations met',
      loss: (point) => [unmet(point), unmet(point)],
      text: (point) => `${expected(point).length - unmet(point)} of ${expected(point).length}`,
    },
    ...ofMetric(sweep, 'availability'),
    ...Object.keys(first.summary.checks).map(guarantee),
    ...['latency.p99', 'latency.p50', 'stale_fraction', 'goodput'].flatMap((path) =>
      ofMetric(sweep, path),
    ),
  ];
}

/** @type {(criterion: Criterion, a: Json, b: Json) => boolean} */
function beats({loss}, a, b) {
  const [[, high], [low]] = [loss(a), loss(b)];
  return low - high > margin * Math.abs(low);
}

/** @type {(criterion: Criterion, points: Json[]) => Json} */
const bestBy = ({loss}, points) => points.reduce((a, b) => (loss(b)[1] < loss(a)[1] ? b : a));
/** @type {(criterion: Criterion, points: Json[]) => Json} */
const worstBy = ({loss}, points) => points.reduce((a, b) => (loss(b)[0] > loss(a)[0] ? b : a));

/** @type {(criteria: Criterion[]) => Criterion[]} */
const oneOfEachKind = (criteria) => criteria.filter(({kind}, i) => criteria[i - 1]?.kind !== kind);

/**
 * The findings that open a sweep's page and a note on how they were reached; null with fewer than
 * two complete points.
 * @param {Json} sweep
 * @returns {{findings: Finding[], method: string} | null}
 */
export function recommendation(sweep) {
  const workloads = Object.keys(workloadsIn(sweep));
  /** @type {Json[]} */
  const points = donePoints(sweep).filter((/** @type {Json} */ point) =>
    workloads.every((workload) => !wasCutShort(point, workload, 'all')),
  );
  if (points.length < 2) return null;
  const criteria = criteriaOf(sweep, points[0]);
  let tied = points;
  /** @type {Map<Criterion, Json[]>} */
  const eliminated = new Map();
  for (const criterion of criteria) {
    const best = bestBy(criterion, tied);
    const loses = (/** @type {Json} */ point) => beats(criterion, best, point);
    if (tied.some(loses)) eliminated.set(criterion, tied.filter(loses));
    tied = tied.filter((point) => !loses(point));
  }
  if (eliminated.size === 0) {
    const text = 'No recommendation: over the whole run, no point is clearly better than another.';
    return {findings: [{text}], method};
  }

  /** @type {{name: string, pointer: string}[]} */
  const parameters = sweep.parameters;
  const base = tied.find((point) =>
    parameters.every((each) => same(valueAt(sweep, point, each), sweep.base[each.pointer])),
  );
  const chosen = base ?? bestBy([...eliminated.keys()][eliminated.size - 1], tied);
  const name = settingsOf(sweep, chosen) + (base ? ', as in the scenario' : '');
  const given = parameters.filter(({pointer}) => conditions.test(pointer)).map((each) => each.name);
  const headline =
    given.length > 0
      ? `No recommendation: the points face different conditions (${listed(given)}). Best: ${name}.`
      : `Recommended: ${name}.`;

  /** @type {(word: string, criterion: Criterion, other: Json) => string} */
  const against = (word, {name: subject, text}, other) =>
    `${word}: ${subject} ${text(chosen)} (with ${settingsOf(sweep, other)}: ${text(other)}).`;
  const rival = (/** @type {Criterion} */ each) => worstBy(each, eliminated.get(each) ?? points);
  const reasons = [...eliminated.keys()].filter((each) => beats(each, chosen, rival(each)));
  const drawbacks = criteria.filter((each) => beats(each, bestBy(each, points), chosen));
  /** @type {Finding[]} */
  const findings = [
    {text: headline},
    ...oneOfEachKind(reasons).map((by) => ({tone: 'good', text: against('Reason', by, rival(by))})),
    ...oneOfEachKind(drawbacks).map((by) => ({
      tone: 'bad',
      text: against('Trade-off', by, bestBy(by, points)),
    })),
  ];
  if (criteria[0].loss(chosen)[0] > 0) {
    findings.push({tone: 'bad', text: 'No point meets all expectations in every trial.'});
  }
  if (tied.length > 1) findings.push({text: `Tied with ${counted(tied.length - 1, 'other point')}.`});
  return {findings, method};
}
