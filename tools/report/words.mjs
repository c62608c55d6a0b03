// Figures as a person reads them. A number and its unit stay on one line.
const space = '\u00a0';

/** Follows a percentile that hides failed requests. */
export const failuresMark = `${space}†`;

export function percent(share) {
  if (share === null || share === undefined) return '–';
  const value = share * 100;
  if (value === 0 || value === 100) return `${value}${space}%`;
  if (value < 0.1) return `${value.toPrecision(2)}${space}%`;
  let digits = value > 99.9 ? 3 : 1;
  // 99.87 % has missed three nines, and must not be rounded up to them.
  const gainsANine = (text) => /^(90\.|99\.9*|100\.)0*$/.test(text) && Number(text) > value + 1e-9;
  while (digits < 8 && gainsANine(value.toFixed(digits))) digits++;
  return `${value.toFixed(digits)}${space}%`;
}

/** A share of which the last digits do not matter: whole per cent. */
export function roughPercent(share) {
  if (share === null || share === undefined) return '–';
  return `${share > 0 && share < 0.01 ? '<1' : Math.round(100 * share)}${space}%`;
}

/** An availability where room is scarce; never rounded up to 100 %. */
export const roughAvailability = (share) =>
  share >= 0.9
    ? `${Math.min(Number((share * 100).toFixed(1)), share < 1 ? 99.9 : 100)}${space}%`
    : roughPercent(share);

export function span(seconds) {
  if (seconds === null || seconds === undefined) return '–';
  const ms = seconds * 1e3;
  if (ms >= 1e4) return `${seconds.toFixed(1)}${space}s`;
  if (ms >= 1e3) return `${seconds.toFixed(2)}${space}s`;
  if (ms === 0) return `0${space}ms`;
  if (ms < 0.01) return `${Number((ms * 1e3).toPrecision(2))}${space}µs`;
  if (ms >= 100) return `${ms.toFixed(0)}${space}ms`;
  if (ms >= 10) return `${ms.toFixed(1)}${space}ms`;
  return `${ms.toFixed(2)}${space}ms`;
}

/** Commas between thousands. toLocaleString would load the locale data, which takes 20 ms. */
export const grouped = (value, digits) =>
  value.toFixed(digits).replace(/\d+/, (whole) => whole.replace(/\B(?=(\d{3})+$)/g, ','));

export function count(number) {
  return number === null || number === undefined ? '–' : grouped(Math.round(number), 0);
}

/** Any quantity: whole from 100 on, else with three digits. */
export const amount = (number) =>
  Math.abs(number) >= 100 ? count(number) : String(Number(number.toPrecision(3)));

/** " before the fault", " during partition"; nothing for the whole run. */
export function inPhase(name) {
  if (name === 'steady' || name === 'all') return '';
  if (name === 'before') return ' before the fault';
  return name === 'rest of the run' ? ' in the rest of the run' : ` ${name}`;
}

const kindNames = {
  get: 'read',
  put: 'write',
  read_modify_write: 'read-modify-write',
  compare_and_set: 'compare and set',
};

/** A kind of operation, or an endpoint. Only those of key-value stores are reads and writes. */
export const kindName = (kind) => (Object.hasOwn(kindNames, kind) ? kindNames[kind] : kind);

/** The verdicts of checks and the outcomes of operations, by their values in files. */
export const verdictNames = {
  valid: 'not violated',
  valid_in_sample: 'not violated in a sample',
  invalid: 'violated',
  unknown: 'unknown',
};
export const outcomeName = (outcome) =>
  outcome === 'unknown' ? 'timed out' : outcome;

/** What an operation of a witness did: "read 7", "write 8", or the name of another kind. */
export function operationText({kind, written, observed}) {
  const seen = observed.map((value) => value ?? 'nothing').join(', ');
  if (kind === 'get') return `read ${seen}`.trim();
  if (['put', 'insert', 'add', 'remove'].includes(kind)) return `${kindName(kind)} ${written ?? 'nothing'}`;
  if (kind !== 'read_modify_write' || written === null) return kindName(kind);
  return `${seen && `read ${seen}, `}write ${written}`;
}

/** "1 election", "2 elections". */
export function counted(number, thing) {
  return `${count(number)} ${thing}${number === 1 ? '' : 's'}`;
}

/**
 * "3 writes rolled back, 1 discarded in a conflict"; "4 lost writes" if the kinds are not known.
 * @param {{lost_writes?: number, rolled_back_writes?: number, discarded_writes?: number}} metrics
 */
export function lostWritesText(metrics) {
  const {rolled_back_writes: rolledBack, discarded_writes: discarded} = metrics;
  if (!rolledBack && !discarded) return counted(metrics.lost_writes ?? 0, 'lost write');
  if (!rolledBack) return `${counted(discarded, 'write')} discarded in a conflict`;
  const more = discarded ? `, ${count(discarded)} discarded in a conflict` : '';
  return `${counted(rolledBack, 'write')} rolled back${more}`;
}

/**
 * Digits behind the point that are worth writing: one digit of half the interval, two if it begins
 * with 1 or 2; without an interval three or four of the value. The same as on the terminal.
 */
function decimals(half, value) {
  if (half === 0 && Math.abs(value) === 100) return 0;
  const worth = half === 0 ? Math.abs(value) / 100 : half;
  if (worth === 0) return 0;
  const magnitude = Math.floor(Math.log10(worth));
  const digits = worth / 10 ** magnitude < 3 ? 1 - magnitude : -magnitude;
  return Math.min(Math.max(digits, 0), 6);
}

/**
 * "12.3 ms ± 0.4": an estimate in the unit of its metric; ± is half of its interval. Without an
 * interval the value alone. `signs` writes + before what is above nothing; without `units` the
 * unit is left to an axis or a heading.
 */
export function plusMinus(estimate, metric, {signs = false, units = true} = {}) {
  if (!estimate || estimate.value === null) return '–';
  if (units && metric.unit === 'ms' && Math.abs(estimate.value) >= 10) {
    return plusMinus(estimate, {...metric, unit: 's', factor: 1}, {signs});
  }
  const value = estimate.value * metric.factor;
  const told = estimate.low !== null && estimate.high !== null;
  const half = told
    ? Math.max(estimate.high - estimate.value, estimate.value - estimate.low) * metric.factor
    : 0;
  const sign = value < 0 ? '−' : signs && value > 0 ? '+' : '';
  const number = `${sign}${grouped(Math.abs(value), decimals(half, value))}`;
  const unit = metric.unit === '' || !units ? '' : `${space}${metric.unit}`;
  const mark = estimate.hides_failures ? failuresMark : '';
  if (!told) return `${number}${unit}${mark}`;
  const interval = half === 0 ? '0' : grouped(half, decimals(half, value));
  return `${number}${unit}${space}±${space}${interval}${mark}`;
}

/** "95 % confidence interval" */
export const intervalName = (confidence) =>
  `${Number((confidence * 100).toPrecision(6))}${space}% confidence interval`;

/** "18 of 20" and "70 to 99 %": in how many of the trials that can tell it was so. */
export function shareOfTrials({value, low, high, trials, sampled = false}) {
  if (value === null) return {times: 'unknown', interval: ''};
  return {
    times: `${Math.round(value * trials)} of ${trials}${sampled ? ', in a sample' : ''}`,
    interval:
      low === null || high === null
        ? ''
        : `${(low * 100).toFixed(0)} to ${(high * 100).toFixed(0)}${space}%`,
  };
}

/** A sentence in which numbers stay on one line with their units. */
export const unbroken = (text) => text.replace(/(?<=\d) (?=(%|[mµ]?s)(\W|$))/g, space);

/** A name of somebody's choice, which may have any words in it, inside a sentence. */
export const quoted = (name) => `"${name}"`;

/** "a", "a and b", "a, b and c". */
export function listed(words) {
  if (words.length < 2) return words.join('');
  return `${words.slice(0, -1).join(', ')} and ${words.at(-1)}`;
}

/** A PACELC class as result files hold it ("P-/E?"), in words. @param {string} code */
export const pacelcText = (code) =>
  code
    .split('/')
    .filter((half) => !half.includes('?'))
    .map((half) => half.replace('P-', 'neither PA nor PC').replace('E-', 'neither EL nor EC'))
    .join(code.includes('-') ? ', ' : '/') || 'unknown';
