// The page of `faultline cap`: the stores side by side, then each one's timelines and table.
import {consistencyText, guaranteeText, worst} from '../cap.mjs';
import {capOverview, capTimeline} from '../charts/cap_timeline.mjs';
import {capTradeOff} from '../charts/cap_trade_off.mjs';
import {page} from '../document.mjs';
import {escape, figures, table} from '../html.mjs';
import {count, counted, listed, pacelcText, percent, roughAvailability, span, unbroken} from '../words.mjs';
import {findingsList} from './sections.mjs';

/**
 * @typedef {import('../cap.mjs').Store} Store
 * @typedef {import('../document.mjs').Chart} Chart
 */

/** The number tells stores of one name apart. @type {(store: Store, index: number) => string} */
const idOf = ({name}, index) =>
  `${index + 1}-${name.toLowerCase().replace(/\W+/g, '-').slice(0, 60)}`;

/** @type {(stores: Store[]) => Chart[]} The overview, the trade-off, then the timelines. */
export const chartsOfCap = (stores) => [
  {name: 'cap-timelines', spec: capOverview(stores), pageOnly: stores.length === 1},
  {name: 'cap-trade-off', spec: capTradeOff(stores)},
  ...stores.map((store, i) => ({name: `cap-timeline-${idOf(store, i)}`, spec: capTimeline(store)})),
];

/** @type {Record<string, (store: Store) => string>} The cells of a comparison, by heading. */
export const comparisonColumns = {
  'CAP, PACELC': ({cap, pacelc}) => `${cap}, ${pacelcText(pacelc)}`,
  'read latency': ({calm}) => span(calm.read_latency),
  'write latency': ({calm}) => span(calm.write_latency),
  availability: ({partitions}) => roughAvailability(partitions[0].availability),
  'stale reads': (store) => count(worst(store, 'stale_reads')),
  'lost writes': (store) => count(worst(store, 'lost_writes')),
  consistency: consistencyText,
};

/** @type {(stores: Store[], tradeOff: Chart) => string} */
function comparison(stores, tradeOff) {
  const rows = stores.map((store, i) => ({
    cells: [
      {text: store.name, href: `#store-${idOf(store, i)}`},
      ...Object.values(comparisonColumns).map((cell) => cell(store)),
    ],
  }));
  const during = ['no', 'no', 'first', 'worst', 'worst'].map((which) => `${which} partition`);
  const notes = ['', '', ...during, 'all runs'];
  return `${table(['store', ...Object.keys(comparisonColumns)], rows, 'stores', notes)}
<div class="wide">${figures([tradeOff])}</div>`;
}

/** @param {import('../cap.mjs').Partition} partition */
function partitionRows(partition) {
  const {name, file, sides, loss_cause: lossCause} = partition;
  const link = {text: name, href: file && encodeURIComponent(file)};
  const harm = (/** @type {number | null} */ n) => ({text: count(n), tone: n ? 'bad' : ''});
  const totals = [
    harm(partition.stale_reads),
    harm(partition.lost_writes),
    guaranteeText(partition),
    span(partition.converged_after),
  ];
  return sides.map((side, i) => ({
    cells: [
      i === 0 ? link : '',
      side.name,
      ...[side.reads, side.writes].map((access) => unbroken(access?.text ?? '–')),
      ...totals.map((cell) => (i === 0 ? cell : '')),
      [side.cause, i === 0 && lossCause && `Lost writes: ${lossCause}`].filter(Boolean).join('. '),
    ],
  }));
}

/** @type {(store: Store, charts: Chart[]) => string} */
function storeSection({findings, pacelc, evidence, partitions, setup, calm}, [main, ...others]) {
  const headings = [
    ...['partition', 'clients', 'can read', 'can write', 'stale', 'lost'],
    ...['not violated', 'converged', 'cause'],
  ];
  const href = calm.file ? ` href="${encodeURIComponent(calm.file)}"` : '';
  const stale = calm.reads ? ` had ${percent((calm.stale_reads ?? 0) / calm.reads)} stale reads` : '';
  return `${findingsList(findings)}
${figures([main])}
<p><strong>PACELC ${escape(pacelcText(pacelc))}</strong>: ${escape(evidence)}.</p>
${table(headings, partitions.flatMap(partitionRows), 'partitions')}
${figures(others)}
<p class="dim">Setup: ${escape(setup)}. <a${href}>The run without a partition</a>${stale}.</p>`;
}

// The trade-off's labels are placed for its width, so a narrower screen scrolls it.
const css = `#cap-trade-off { min-width: 790px; }
@media print { #cap-trade-off { min-width: 0; } }
table:not(.cards) :is(td, th) { padding-inline: .4rem; }
.stores td:not(:last-child) { white-space: nowrap; }
.stores .dim { font-weight: 400; }
.partitions:not(.cards) :is(td, th):not(:nth-child(5), :nth-child(6)) { text-align: left; }
.partitions:not(.cards) td:nth-child(n + 2):nth-child(-n + 4) { white-space: nowrap; }
.partitions:not(.cards) tr:has(+ tr > td:first-child:empty) td { border-bottom: 0; }`;

/** @type {(stores: Store[], charts: Chart[], runtime: string[]) => string} */
export function capPage(stores, charts, runtime) {
  const [overview, tradeOff, ...timelines] = charts;
  const several = stores.length > 1;
  const names = stores.map(({name}) => name);
  const title = `${names.length > 3 ? counted(names.length, 'store') : listed(names)} in network partitions`;
  const sections = stores.map((store, i) => {
    const heading = several ? `<h2 id="store-${idOf(store, i)}">${escape(store.name)}</h2>\n` : '';
    const opening = several || !overview.spec ? [] : [overview];
    return heading + storeSection(store, [...opening, timelines[i]]);
  });
  const body = `<h1>${escape(title)}</h1>
${several ? figures([overview]) + comparison(stores, tradeOff) : ''}
${sections.join('\n')}
<footer>“Not violated” describes these runs only; “guaranteed” follows from the settings.
Each partition links to its scenario, which <code>faultline run</code> and the lab open with the same numbers.</footer>`;
  return page(title, body, charts, runtime, {css});
}
