// Services that have headline metrics or a monitor: their tables, guarantees and parts.
import {escape, folded, table} from '../html.mjs';
import {metricName, metricText} from '../services.mjs';
import {count} from '../words.mjs';
import {tableHtml, tablesOf} from './tables.mjs';

/** @typedef {Record<string, any>} Json */

/** @param {Json} run @returns {string} a table by phase for each service with headline metrics */
export const serviceTables = ({result, trials, page}) =>
  tablesOf(page, 'service')
    .map((own) => {
      const name = own.of ?? '';
      const {guarantees = {}} = (trials ? trials.monitors : result.services)?.[name] ?? {};
      const lines = Object.entries(guarantees).map(
        ([what, {measured, claimed}]) =>
          `<p>Measured ${escape(metricName(what))}: <strong>${escape(measured)}</strong>. Claimed: ${escape(claimed)}.</p>`,
      );
      return `<h2 id="results-${escape(name)}">Results: ${escape(name)} (${escape(result.services[name].model)})</h2>
${tableHtml({...own, title: 'phase'})}${lines.join('')}`;
    })
    .join('');

const maxParts = 100;
const maxOpenParts = 12;

/** @param {Json} result @returns {string} each service's parts as they are at the end of the run */
export function partsTables(result) {
  return Object.entries(result.services)
    .filter(([, service]) => service.parts?.length > 1)
    .map(([name, service]) => {
      /** @type {Json[]} */
      const parts = service.parts.slice(0, maxParts);
      const metrics = [...new Set(parts.flatMap((part) => Object.keys(part.at_end)))];
      const described = parts.some(({description}) => description);
      const peaks = (/** @type {string} */ metric) => service.metrics?.[metric]?.better === 'less';
      const valueOf = (/** @type {Json} */ {at_end: end, peak}, /** @type {string} */ metric) =>
        peaks(metric) && metric in end ? Math.max(end[metric], peak?.[metric] ?? 0) : end[metric];
      const rows = parts.map((part) => ({
        cells: [
          part.name,
          ...(described ? [part.description] : []),
          ...metrics.map((metric) => metricText(service, metric, valueOf(part, metric))),
        ],
      }));
      const headings = metrics.map((metric) => (peaks(metric) ? 'peak ' : '') + metricName(metric));
      const some = parts.length < service.parts.length ? `first ${maxParts} of the ` : '';
      return folded(
        `The ${some}${count(service.parts.length)} parts of ${name} at the end of the run`,
        table(['part', ...(described ? [''] : []), ...headings], rows),
        described && parts.length > 2 && parts.length <= maxOpenParts,
      );
    })
    .join('');
}
