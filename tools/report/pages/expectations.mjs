// Expectations of a single run, with values in the unit of their metric.
import {escape, folded} from '../html.mjs';
import {legacyMetric} from '../legacy.mjs';
import {amount, counted, failuresMark, percent, span, verdictNames} from '../words.mjs';

/** @typedef {Record<string, any>} Json */

/** @type {[RegExp, string][]} units of the metrics that declare none */
const unitsByName = [
  [/(availability|_fraction|_ratio|_utilisation|_share)$/, 'fraction'],
  [
    /(^|\.)(latency|outage)\.|_time$|(^|\.)time_|^(replication_lag|divergence|detection)_/,
    'duration',
  ],
  [/(goodput|throughput|^request_rate(_max)?)$/, 'rate'],
  [/^bytes/, 'size'],
];

/**
 * A value of a metric with its unit.
 * @param {number} value
 * @param {string} metric
 * @param {Json[]} services those that may declare it
 * @returns {string}
 */
function withUnit(value, metric, services) {
  const unit =
    services.find(({metrics}) => metrics?.[metric])?.metrics[metric].unit ??
    unitsByName.find(([names]) => names.test(metric))?.[1];
  if (unit === 'fraction') return percent(value);
  if (unit === 'duration') return span(value);
  /** @type {Record<string, string>} */
  const symbols = {rate: '/s', size: '\u00a0bytes', bandwidth: '\u00a0bytes/s'};
  return amount(value) + (symbols[unit] ?? '');
}

/** @param {string} text "linearizable of shoppers: valid" @returns {string} "...: holds" */
export const withVerdictName = (text) =>
  text.replace(/: valid$/, ': holds').replace(/: invalid$/, ': violated');

/**
 * "availability of shoppers: above 95 % (found 59.9 %)"
 * @param {Json} expectation
 * @param {Json} result
 */
export function expectationText(
  {text, metric = legacyMetric(text), value, why, understated},
  result,
) {
  const shown = (/** @type {number} */ number) =>
    withUnit(number, metric, Object.values(result.services));
  // A bound that is a bare number gets its unit too, but keeps all its digits.
  const bound = (/** @type {string} */ number) => {
    const [, unit] = /(\u00a0%|\u00a0s|\/s)$/.exec(shown(1)) ?? ['', ''];
    return Number((Number(number) * (unit.endsWith('%') ? 100 : 1)).toPrecision(12)) + unit;
  };
  const wanted = withVerdictName(text).replace(/(?<= )\d[\d.e+-]*(?=(,| and )[^:]*$|$)/g, bound);
  const verdicts = /** @type {Json} */ (verdictNames);
  const found = typeof value === 'number' ? shown(value) : (verdicts[value] ?? 'nothing');
  const mark = understated ? `${failuresMark}, of successful requests only` : '';
  return `${wanted} (${why ?? `found ${found}${mark}`})`;
}

/** @param {string[]} texts of the expectations that were not met */
export const unmetList = (texts) =>
  texts.length === 0
    ? ''
    : `<ul class="unmet">${texts.map((text) => `<li><span class="bad">Expectation not met:</span> ${escape(text)}</li>`).join('\n')}</ul>`;

/** @param {Json} result @returns {string} all expectations; folded if all are met */
export function expectationsList(result) {
  /** @type {Json[]} */
  const all = result.expectations;
  if (all.length === 0) return '';
  const items = all.map(
    (each) =>
      `<li><span class="${each.met ? 'good' : 'bad'}">${each.met ? 'met' : 'not met'}</span> ${escape(expectationText(each, result))}</li>`,
  );
  const list = `<ul>${items.join('\n')}</ul>`;
  return all.every(({met}) => met)
    ? folded(`${counted(all.length, 'expectation')}, all met`, list)
    : list;
}
