// The tables, guarantees, parts and notes of services.
import {escape, folded} from '../html.mjs';
import {count} from '../words.mjs';
import {listHtml, notesOf, tableHtml, tablesOf} from './tables.mjs';

/** @typedef {Record<string, any>} Json */

/** @param {Json} run @returns {string} a table by phase for each service with headline metrics */
export const serviceTables = ({result, page}) =>
  tablesOf(page, 'service')
    .map((own) => {
      const name = own.of ?? '';
      return `<h2 id="results-${escape(name)}">Results: ${escape(name)} (${escape(result.services[name].model)})</h2>
${tableHtml({...own, title: 'phase'})}${listHtml(notesOf(page, 'guarantees', name))}`;
    })
    .join('');

const maxOpenParts = 12;

/** @param {Json} run @returns {string} the parts of all services, and then the notes on each */
export function serviceDetails({result, page, pageOfFirstTrial = page}) {
  const parts = tablesOf(pageOfFirstTrial, 'parts').map((table) => {
    const {of = '', rows = [], columns = []} = table;
    const all = result.services[of].parts.length;
    const some = rows.length < all ? `worst ${rows.length} of the ` : '';
    const isDescribed = columns.includes('');
    const isOpen = isDescribed && all > 2 && all <= maxOpenParts;
    return folded(`The ${some}${count(all)} parts of ${of} at the end of the run`, tableHtml(table), isOpen);
  });
  const notes = Object.entries(result.services).map(([name, {model}]) => {
    const [deployment = model] = notesOf(pageOfFirstTrial, 'deployment', name);
    return folded(`${name}: ${deployment}`, listHtml(notesOf(pageOfFirstTrial, 'service', name)));
  });
  return parts.join('') + notes.join('\n');
}
