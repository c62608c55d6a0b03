// Tables of the monthly bill.
import {escape, table} from '../html.mjs';
import {distinct} from '../lists.mjs';
import {notesOf, tableHtml} from './tables.mjs';

/** @typedef {import('./tables.mjs').Page} Page */

/** @param {Page} [page] @returns {string} It is empty without a bill. */
export function costTable(page) {
  if (!page?.bill) return '';
  const notes = [...notesOf(page, 'cost'), ...notesOf(page, 'bill')];
  return `${tableHtml({...page.bill, title: 'service'})}\n<p class="dim">${escape(notes.join('; '))}.</p>`;
}

/** @param {Record<string, any>[]} runs @returns {string} the last row of each run's bill */
export function costsSideBySide(runs) {
  const billed = runs.filter(({page}) => page?.bill);
  if (billed.length === 0) return '';
  // The first column has the hosts, and the last two are sums.
  const items = distinct(billed.flatMap(({page}) => page.bill.columns.slice(1, -2)));
  const headings = [...items, ...billed[0].page.bill.columns.slice(-2)];
  const rows = billed.map(({result, page: {bill}}) => {
    const amounts = headings.map((each) => bill.rows.at(-1).cells[bill.columns.indexOf(each)]?.text ?? '-');
    return {cells: [result.scenario, `${result.cost.currency} a month`, ...amounts]};
  });
  return table(['scenario', 'in', ...headings], rows);
}
