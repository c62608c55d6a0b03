// Renders the set-up and the tables of the page in findings.json.
import {escape, table} from '../html.mjs';
import {unbroken} from '../words.mjs';

/**
 * @typedef {{text?: string, tone: string}} Cell
 * @typedef {{title?: string, cells?: Cell[], in_fault: boolean}} Row
 * @typedef {{id: string, of?: string, title?: string, columns?: string[], rows?: Row[],
 *   notes?: string[]}} Table
 * @typedef {{setup?: {phrases?: string[], command?: string}, tables?: Table[],
 *   details?: Table[]}} Page
 */

/** @type {(cell: Cell) => {text: string, tone: string}} */
const cellOf = ({text = '–', tone}) => ({
  text: unbroken(text).replace(/(?<=±) | (?=[†*])/g, '\u00a0'),
  tone: tone === 'plain' ? '' : tone,
});

/** @type {(drawn: Table, kind?: string) => string} `kind` is its CSS class. */
export function tableHtml({title = '', columns = [], rows = [], notes = []}, kind = '') {
  const body = rows.map(({title: name = '', cells, in_fault: fault}) => ({
    head: !cells,
    fault,
    cells: [name.replace(/^ +/, '\u2003'), ...(cells ?? []).map(cellOf)],
  }));
  return (
    (rows.length > 0 ? table([title.replace(' -> ', ' → '), ...columns], body, kind) : '') +
    notes.map((note) => `<p class="dim">${escape(note)}</p>`).join('')
  );
}

/** @type {(page: Page | undefined, id: string) => Table[]} */
export const tablesOf = (page, id) =>
  [...(page?.tables ?? []), ...(page?.details ?? [])].filter((each) => each.id === id);

/** @type {(page: Page | undefined, id: string, kind?: string) => string} */
export const tablesHtml = (page, id, kind) =>
  tablesOf(page, id).map((each) => tableHtml(each, kind)).join('\n');

/** @type {(page?: Page) => string} */
export function setupHtml({setup: {phrases, command} = {}} = {}) {
  return (
    (phrases ? `<p><strong>Set-up:</strong> ${escape(phrases.join(', '))}.</p>` : '') +
    (command ? `<p><strong>Command:</strong> <code>${escape(command)}</code></p>` : '')
  );
}
