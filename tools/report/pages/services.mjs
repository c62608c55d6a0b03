// Tables of services that have headline metrics or a monitor: metrics by phase, guarantees as
// measured and claimed, and parts; and the same side by side in a comparison.
import {aboutRepeats, escape, folded, table} from '../html.mjs';
import {phasesIn} from '../metrics.mjs';
import {rowsOf, textOfRow} from '../phases.mjs';
import {headlineMetrics, metricName, metricText, scaleFor} from '../services.mjs';
import {count, plusMinus} from '../words.mjs';
import {hasFault} from './clients.mjs';

/** @typedef {Record<string, any>} Json */

/** @param {any} value a number, or an estimate of trials @returns {number} */
const numberOf = (value) => value?.value ?? (typeof value === 'number' ? value : 0);

/** @type {(service: Json, metric: string, value: any) => string} */
function cellOf(service, metric, value) {
  if (typeof value !== 'object' || value === null) return metricText(service, metric, value);
  return plusMinus(value, scaleFor(service.metrics[metric].unit, value.value));
}

/** @type {(run: Json, name: string) => Json} of one trial, or the estimates of all */
const phasesOf = ({result, trials}, name) => (trials ?? result).services[name]?.phases ?? {};

/** @type {(run: Json, name: string) => Json} */
const guaranteesOf = ({result, trials}, name) =>
  (trials ? trials.monitors : result.services)?.[name]?.guarantees ?? {};

/** @param {Json} run @returns {string} a table by phase for each service with headline metrics */
export function serviceTables(run) {
  return Object.entries(run.result.services)
    .map(([name, service]) => {
      const phases = phasesOf(run, name);
      const metrics = headlineMetrics(service).filter((metric) =>
        Object.values(phases).some((phase) => numberOf(phase[metric]) > 0),
      );
      if (metrics.length === 0) return '';
      const rows = rowsOf(phasesIn({phases}), run.result.faults);
      const cellsOf = (/** @type {any} */ row) =>
        metrics.map((metric) => {
          const {type, better} = service.metrics[metric];
          const text = textOfRow(row, phases, (/** @type {Json} */ phase) =>
            cellOf(service, metric, phase[metric]),
          );
          const happened = numberOf(phases[row.names[0]][metric]) > 0;
          return {text, tone: happened && type === 'counter' && better === 'less' ? 'bad' : ''};
        });
      const body = rows.map((/** @type {any} */ row) => ({
        fault: hasFault(run.result, row.names[0]),
        cells: [row.text, ...cellsOf(row)],
      }));
      const guarantees = Object.entries(guaranteesOf(run, name)).map(
        ([what, {measured, claimed}]) =>
          `<p>Measured ${escape(metricName(what))}: <strong>${escape(measured)}</strong>. Claimed: ${escape(claimed)}.</p>`,
      );
      return `<h2 id="results-${escape(name)}">Results: ${escape(name)} (${escape(service.model)})</h2>
${table(['phase', ...metrics.map(metricName)], body)}${aboutRepeats(rows)}${guarantees.join('')}`;
    })
    .join('');
}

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

/**
 * The headline metrics and guarantees of each service over the whole run, a column for each run.
 * With trials, a star marks a significant difference from the first.
 * @param {Json[]} runs
 * @param {Json | null} comparison
 */
export function servicesSideBySide(runs, comparison) {
  const names = new Set(runs.flatMap(({result}) => Object.keys(result.services)));
  const rows = [...names].flatMap((name) => {
    const metrics = Object.assign({}, ...runs.map(({result}) => result.services[name]?.metrics));
    const differs = (/** @type {string} */ metric, /** @type {number} */ position) =>
      comparison?.service_differences?.some(
        (/** @type {Json} */ each) =>
          each.differs &&
          each.service === name &&
          each.metric === metric &&
          each.position === position,
      );
    const numbers = headlineMetrics({metrics}).flatMap((metric) => {
      const values = runs.map((run) => phasesOf(run, name).all?.[metric]);
      if (!values.some((value) => numberOf(value) > 0)) return [];
      const cells = values.map((value, i) => {
        const text = cellOf({metrics}, metric, value);
        return differs(metric, i) ? {text: `${text}\u00a0★`, tone: 'strong'} : text;
      });
      return {cells: [metricName(metric), ...cells]};
    });
    const guarantees = runs.map((run) => guaranteesOf(run, name));
    const words = [...new Set(guarantees.flatMap(Object.keys))].flatMap((what) =>
      ['measured', 'claimed'].map((side) => ({
        cells: [`${metricName(what)}, ${side}`, ...guarantees.map((own) => own[what]?.[side] ?? '–')],
      })),
    );
    const own = [...numbers, ...words];
    return own.length === 0 ? [] : [{head: true, cells: [name]}, ...own];
  });
  if (rows.length === 0) return '';
  const headings = ['', ...runs.map(({result}) => result.scenario)];
  return `<h2 id="results-services">Results: services, whole run</h2>\n${table(headings, rows)}`;
}
