// Words the caveats that several pages share, such as workloads that were cut short.
import {escape, folded} from './html.mjs';
import {legacyEstimateNotes} from './legacy.mjs';
import {isCutShort} from './metrics.mjs';

/**
 * @param {string} workload
 * @param {string} where as "in 2 of 3 trials"
 */
export const cutShortNote = (workload, where) =>
  `<p><span class="bad">Cut short:</span> ${escape(workload)} reached max_operations ${escape(where)}; nothing was measured after that.</p>`;

/**
 * Notes on trials.json: that it was interrupted, and each workload that was cut short.
 * @param {{scenario: string, trials: number, workloads: object,
 *   partial?: {planned_trials: number}}} summary
 */
export const cutShortInTrials = ({scenario, trials, workloads, partial}) =>
  (partial
    ? `<p><span class="bad">Partial result:</span> ${escape(`interrupted after ${trials} of ${partial.planned_trials} trials of "${scenario}"`)}.</p>`
    : '') +
  Object.entries(workloads)
    .filter(([, {phases}]) => isCutShort(phases.all))
    .map(([name, {phases}]) => {
      const many = Math.round(phases.all.ended_early.value * trials);
      return cutShortNote(name, `in ${many} of ${trials} trials of "${scenario}"`);
    })
    .join('\n');

/**
 * What the intervals are, of trials that resample a recording.
 * @param {{resamples?: {text: string}}[]} summaries trials.json of each scenario
 */
export const resamplesNote = (summaries) =>
  [...new Set(summaries.flatMap(({resamples}) => resamples?.text ?? []))]
    .map((text) => `<p class="dim">${escape(text)}</p>`)
    .join('');

/**
 * The note of a result on latencies that are estimates, if it has one.
 * @param {{services?: Record<string, {notes?: unknown}>,
 *   estimated_latency?: {explanation: string}}} result
 */
export const estimateNotes = ({services = {}, estimated_latency: estimated}) =>
  (estimated ? [estimated.explanation] : legacyEstimateNotes(services))
    .map((note) => `<p class="dim">${escape(String(note).replace(/^./, (first) => first.toUpperCase()))}.</p>`)
    .join('');

/**
 * The note of a large run, or of its trials, that percentiles are approximate.
 * @param {{scenario: string, sampling?: {operations: number, quantile_error: number}}} result
 */
export const largeRunNote = ({scenario, sampling}) =>
  sampling
    ? `<p class="dim">"${escape(scenario)}" is a large run (${sampling.operations.toLocaleString('en-US')} operations): latency percentiles are within ${(100 * sampling.quantile_error).toFixed(1)} % of their exact values.</p>`
    : '';

/**
 * Marks what is extrapolated from a smaller run, and lists what does not scale.
 * @param {{extrapolation?: {text: string, caveats: string[], overloaded?: Record<string, string>}}} result
 * @param {string} [name] of the run, among several
 */
export function extrapolationNote({extrapolation}, name) {
  if (!extrapolation) return '';
  const {text, caveats, overloaded} = extrapolation;
  const overload =
    name && overloaded?.all
      ? ` <span class="bad">${escape(overloaded.all)} would be overloaded at full size.</span>`
      : '';
  const list = caveats.map((caveat) => `<li>${escape(caveat)}.</li>`).join('');
  return `<p><strong>${escape(name ? `${name}: ${text}` : text)}</strong>${overload}</p>${
    list && folded(`What does not scale (${caveats.length})`, `<ul>${list}</ul>`)
  }`;
}
