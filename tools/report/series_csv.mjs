// Parses time series, in Node and in the lab's page.
import {csvParseRows} from './dsv.mjs';
import {BadInput} from './json.mjs';

/**
 * @typedef {{time: number, scope: string, name: string, metric: string, value: number,
 *   low?: number | null, high?: number | null}} Row
 */

const columns = ['time', 'scope', 'name', 'metric', 'value'];
export const withInterval = [...columns, 'low', 'high', 'trials'];

/** A missing bound is an empty cell. @param {string} cell */
const numberIn = (cell) => (cell === '' ? null : Number(cell));

/**
 * The rows of a time series as objects with these columns.
 * @param {string} text @param {string} path for messages @param {string[]} columns
 * @returns {Row[]}
 */
export function parseSeries(text, path, columns) {
  if (text.split('\n', 1)[0].trim() !== columns.join(',')) {
    throw new BadInput(`${path}:1: the heading is not "${columns.join(',')}"`);
  }
  /** @type {Map<string, string>} Labels repeat in every interval, so rows share one string. */
  const labels = new Map();
  const labelIn = (/** @type {string} */ cell) => {
    // csv_field() of sim/core adds this apostrophe for spreadsheets.
    if (!labels.has(cell)) labels.set(cell, cell.replace(/^'(?=[' ]*[-=+@\t\r\n])/, ''));
    return labels.get(cell) ?? cell;
  };
  return csvParseRows(text, (/** @type {string[]} */ cells, /** @type {number} */ index) => {
    if (index === 0 || (cells.length === 1 && cells[0] === '')) return null;
    const [time, scope = '', name = '', metric = '', value, low, high] = cells;
    /** @type {Row} */
    const row = {
      time: Number(time),
      scope: labelIn(scope),
      name: labelIn(name),
      metric: labelIn(metric),
      value: Number(value),
    };
    if (columns === withInterval) Object.assign(row, {low: numberIn(low), high: numberIn(high)});
    const sum = row.time + row.value + (row.low ?? 0) + (row.high ?? 0);
    if (cells.length === columns.length && Number.isFinite(sum)) return row;
    throw new BadInput(
      `${path}:${index + 1}: not a row of ${columns.length} columns with numbers first and last`,
    );
  });
}

/** More would not fit into Node's heap. */
const maxRestoredRows = 20e6;

/**
 * A timeseries.csv, with the unchanged rows that it leaves out after the clients have stopped.
 * @param {string} text @param {string} path for messages
 * @param {string} [scope] the only one whose rows are restored
 */
export function parseTimeSeries(text, path, scope) {
  const written = parseSeries(text, path, columns);
  const marker = written.findIndex((row) => row.scope === 'run' && row.metric === 'changes_only');
  if (marker < 0) return written;
  const nanoseconds = (/** @type {number} */ time) => Math.round(time * 1e9);
  const step = nanoseconds(written[marker].value);
  const end = written[written.length - 1].time;
  const nextChange = new Map(); // It has only the series that have a closing row.
  const settling = [];
  for (const row of written.slice(marker + 1).reverse()) {
    const key = `${row.scope} ${row.metric} ${row.name}`;
    const [from, to] = [nanoseconds(row.time), nextChange.get(key)];
    if (row.time === end || to !== undefined) nextChange.set(key, from);
    if (row.time !== end) settling.push(row);
    if (to === undefined || (scope && row.scope !== scope)) continue;
    const count = Math.round((to - from) / step);
    if (step <= 0 || settling.length + count > maxRestoredRows) {
      throw new BadInput(`${path}:${marker + 2}: the interval is too short (raise /interval)`);
    }
    for (let i = 1; i < count; i++) settling.push({...row, time: (from + i * step) / 1e9});
  }
  return written.slice(0, marker).concat(settling.reverse().sort((a, b) => a.time - b.time));
}
