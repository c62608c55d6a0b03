// What all pages (pages/) share: tables, folds and figures.
import {groupBy} from './lists.mjs';

export function escape(text) {
  return String(text).replace(
    /[&<>"']/g,
    (c) => ({'&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;', "'": '&#39;'})[c],
  );
}

/** Figures keep their unit beside them; their interval may go below where columns are narrow. */
const inCell = (text) => escape(text).replaceAll('\u00a0±', ' ±');

const attribute = (name, value) => (value ? ` ${name}="${escape(value)}"` : '');

/** @type {(html: string, href?: string) => string} */
const linked = (html, href) => (href ? `<a${attribute('href', href)}>${html}</a>` : html);

/** A bar in a cell, `from` and `to` shares of its width. */
const barOf = ({from, to, read}) =>
  `<span class="span${read ? ' read' : ''}" style="margin-left:${(97 * from).toFixed(1)}%;width:${(97 * (to - from)).toFixed(1)}%"></span>`;

/**
 * `bodyRows` are {cells, head, fault}: `head` groups those below, `fault` is of a phase with one.
 * A cell is a text or {text, tone, bar, href}; it knows its heading, for screens on which rows
 * become cards. `kind` is the table's class; the headings in `texts` are aligned to the left.
 */
export function table(headings, bodyRows, kind = '', texts = []) {
  const head = headings
    .map((text) => `<th${attribute('class', texts.includes(text) && 'text')}>${escape(text)}</th>`)
    .join('');
  const textOf = (cell) =>
    kind === 'settings' // a long path breaks at its dots
      ? inCell(cell.text ?? cell).replace(/\.(?=[a-z])/g, '.<wbr>')
      : inCell(cell.text ?? cell);
  const cellOf = (cell, column) =>
    `<td${attribute('class', cell.bar ? 'bar' : cell.tone)}${attribute('data-of', headings[column])}>${cell.bar ? barOf(cell.bar) : linked(textOf(cell), cell.href)}</td>`;
  const body = bodyRows
    .map((row) => {
      const kinds = ['head', 'fault'].filter((kind) => row[kind]).join(' ');
      const cells = row.head
        ? `<td colspan="${headings.length}">${escape(row.cells[0].text ?? row.cells[0])}</td>`
        : row.cells.map(cellOf).join('');
      return `<tr${attribute('class', kinds)}>${cells}</tr>`;
    })
    .join('\n');
  return `<div class="wide"><table${attribute('class', kind)}><thead><tr>${head}</tr></thead><tbody>\n${body}\n</tbody></table></div>`;
}

/** HTML behind a line of text that opens it. */
export const folded = (summary, html, open = false) =>
  `<details${open ? ' open' : ''}><summary>${escape(summary)}</summary>\n${html}</details>\n`;

/** So many faults are listed each. */
const mostFaults = 12;

export function faults(result, heading = 'Faults') {
  if (result.faults.length === 0) return `<p><strong>${escape(heading)}:</strong> none.</p>`;
  const many = result.faults.length > mostFaults;
  // Of many, one that strikes again and again is one.
  const groups = groupBy(result.faults, (fault) => (many ? fault.label : fault));
  const shown = [...groups.values()]
    .slice(0, mostFaults)
    .map(({0: {label, what, from, to}, length: times}) => {
      const often = times > 1 ? ` ${times} times, first` : '';
      const [start, end] = [from, to].map((time) => Number(time?.toFixed(3)));
      if (start === end) return `${escape(label)}: ${escape(what)},${often} at ${start} s`;
      return `${escape(label)}: ${escape(what)},${often} from ${start} s ${to === null ? 'to the end' : `to ${end} s`}`;
    });
  if (shown.length === 1) return `<p><strong>${escape(heading)}:</strong> ${shown[0]}</p>`;
  if (groups.size > mostFaults) shown.push(`and ${groups.size - mostFaults} more`);
  const list = `<ul>${shown.map((text) => `<li>${text}</li>`).join('\n')}</ul>`;
  return folded(`${heading}: ${result.faults.length}`, list, shown.length <= 4);
}

/** Every chart that is drawn; a folded one behind its title. */
export function figures(charts) {
  return charts
    .filter((chart) => chart.spec !== null)
    .map(({name, svg, spec, folded: isFolded}) => {
      const html = `<figure id="${escape(name)}"><div class="chart">${svg}</div></figure>\n`;
      return isFolded ? folded(spec.title.text.join(' '), html) : html;
    })
    .join('');
}

/** The charts that were not drawn, and why. */
export function notDrawn(charts) {
  const missing = charts.filter(({spec, absent}) => spec === null && absent !== null);
  const reasons = [...groupBy(missing, ({absent}) => absent)].map(
    ([reason, own]) => `<li>${escape(own.map(({name}) => name).join(', '))}: ${escape(reason)}</li>`,
  );
  return reasons.length > 0 ? folded('Charts not drawn', `<ul>${reasons.join('\n')}</ul>`) : '';
}
