// An episode and its cause: the symptom, and below it the limit's use, waiting and refusals.
import {rows} from '../read.mjs';
import {episodesOf, isSameResource, resourceName, resourceOfSeries} from '../resources.mjs';
import {titled} from '../theme.mjs';
import {roughPercent} from '../words.mjs';
import {availability} from './availability.mjs';
import {axisOfShares, intervalOf, overTime, pointOf, stacked, steps} from './common.mjs';
import {staleReads} from './consistency.mjs';
import {declaredChart} from './declared.mjs';
import {latencyOverTime} from './latency.mjs';

/** @typedef {Record<string, any>} Json */

/** @type {Record<string, (run: Json, of: string, metric: string) => Json | null>} */
const symptomCharts = {
  errors: availability,
  latency: latencyOverTime,
  staleness: staleReads,
  lag: declaredChart,
};

/** @type {Record<string, string>} */
const symptomTitles = {
  errors: 'Availability',
  latency: 'Latency',
  staleness: 'Stale reads',
  lag: 'Lag',
};

const sum = (/** @type {number} */ a, /** @type {number} */ b) => a + b;

/** `combine` makes one value of those of all nodes. */
const panels = [
  {
    metric: 'utilisation',
    title: 'Utilisation, at the busiest node',
    combine: Math.max,
    y: axisOfShares('utilisation', {domain: [0, 1], clamp: true}),
  },
  {metric: 'waiting', title: 'Waiting for it, at all nodes', combine: sum, y: {title: 'requests'}},
  {
    metric: 'refused',
    title: 'Refused by it, at all nodes',
    combine: sum,
    y: {title: 'requests/s'},
  },
];

/**
 * @param {Json} run
 * @param {Json} episode
 * @param {(typeof panels)[number]} panel
 * @returns {Json | null} null if the metric is zero throughout
 */
function limitPanel(run, {of, limit}, {metric, title, combine, y}) {
  const interval = intervalOf(run);
  // An interval without a row had none of it.
  const totals = Array(Math.ceil(run.result.duration / interval - 1e-6)).fill(0);
  for (const {name, time, value} of rows(run, 'resource', [metric])) {
    const i = Math.round(time / interval);
    if (i < totals.length && isSameResource(resourceOfSeries(name), limit)) {
      totals[i] = combine(totals[i], value);
    }
  }
  if (totals.every((value) => value === 0)) return null;
  const series = resourceName(limit);
  const points = totals.map((value, i) => pointOf({time: i * interval, value}, series));
  return overTime({
    title,
    subtitle: '',
    result: run.result,
    of,
    values: steps(points, run),
    names: [series],
    y,
    mark: {interpolate: 'step-after'},
  });
}

/** @param {Json} result @returns {Json | undefined} the one that the chart `episode` shows */
export const chartedEpisode = (result) => episodesOf(result).find(({limit}) => limit);

/** @param {Json} run @returns {Json | null} null if no episode has a limit with a time series */
export function episodeChart(run) {
  const episode = chartedEpisode(run.result);
  if (!episode) return null;
  const {of, symptom, limit, from, to} = episode;
  const causes = panels.flatMap((panel) => limitPanel(run, episode, panel) ?? []);
  if (causes.length === 0) return null;
  const effect = symptomCharts[symptom.kind]?.(run, of, symptom.metric);
  const title = titled(`${symptomTitles[symptom.kind]} of ${of}`, '');
  const use = limit.utilisation > 0 ? `${roughPercent(limit.utilisation)} in use ` : '';
  return {
    ...stacked([...(effect?.layer ? [{...effect, title}] : []), ...causes], {height: 80}),
    title: titled(
      `The limit is ${resourceName(limit)}`,
      `${use}from ${Number(from.toFixed(1))} to ${Number(to.toFixed(1))} s, the episode of ${symptom.kind} for ${of}`,
    ),
  };
}
