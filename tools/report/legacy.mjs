// Facts that results of earlier releases have only in sentences. No other module parses those.

/** @param {string} what A fault's description. @returns {string[][]} a partition's `targets` */
export const legacySides = (what) => what.split(/ [|>] /).map((side) => side.split(', '));

/** @param {string} what A partition's description. */
export const legacyOneWay = (what) => what.includes(' > ');

/** @param {string} text An expectation. An endpoint's name may have spaces, and even " of ". */
export const legacyMetric = (text) => /^.*[._]\w+(?= of )/.exec(text)?.[0] ?? text.split(' ')[0];

/** @param {Record<string, {notes?: unknown}>} services */
export const legacyEstimateNotes = (services) =>
  Object.values(services)
    .flatMap(({notes}) => notes)
    .filter((note) => String(note).startsWith('latency estimated'));

/**
 * @param {Record<string, any>} change
 * @returns {{subject: string, ofLoad: boolean, restores: boolean}} as effectOfChange() does
 */
export const legacyChange = ({label, what = label}) => ({
  subject: what.replace(/=[^,]*/g, ''),
  ofLoad: label.startsWith('change load'),
  restores: /^change load to 1x\b/.test(label),
});
