// How a chart names a value and a fault. The lab's saved charts use it too, in the browser.
import {effectOfChange} from '../../changes.mjs';
import {distinct} from '../../lists.mjs';

/** @param {string} value of a setting */
export const valueText = (value) =>
  value.replace(/^([\d.]+)([a-z%]+)$/i, '$1\u00a0$2').replaceAll('_', ' ');

/** @type {Record<string, string>} by the kind of fault */
const faultPhrases = {
  partition: 'in a network partition',
  crash: 'after a crash',
  pause: 'during a pause',
  clock: 'with clock skew',
  change: 'during a change',
};

/** @type {(fault: Record<string, any>) => string[]} */
const targetsOf = ({targets, what}) => targets?.flat() ?? [what];

/** Empty unless all faults are of one kind. @param {Record<string, any>[]} faults */
export function faultPhrase(faults) {
  if (distinct(faults.map(({kind}) => kind)).length !== 1) return '';
  const [{kind, label, extra_latency: delay, loss}] = faults;
  if (kind === 'crash' && faults.every((each) => `${targetsOf(each)}`.endsWith('/leader')))
    return 'when the leader crashes';
  if (kind === 'change' && faults.every((each) => effectOfChange(each).ofLoad))
    return 'when the load changes';
  const targets = targetsOf(faults[0]);
  if (kind === 'slow' || (delay > 0 && !loss && targets.includes('rest'))) {
    const slow = targets.filter((name) => name !== 'rest').join(', ');
    return `with a slow ${slow.replace(/^\w+\/(?=\D)/, '')}`; // a role needs no service
  }
  return faultPhrases[kind] ?? `with ${label}`;
}
