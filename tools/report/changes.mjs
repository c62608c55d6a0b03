// What the changes of a run did, and how long each was in force.
import {legacyChange} from './legacy.mjs';

/** @param {string} pointer */
export const setsLoad = (pointer) => /^\/workloads\/[^/]+\/(arrivals|sessions)(\/|$)/.test(pointer);

/**
 * Changes of the same settings have the same `subject`.
 * @param {Record<string, any>} change an entry of `faults`, of the kind "change"
 * @returns {{subject: string, ofLoad: boolean, restores: boolean}}
 */
export function effectOfChange(change) {
  const {settings, restores} = change;
  if (!settings) return legacyChange(change);
  return {subject: [...settings].sort().join(), ofLoad: settings.every(setsLoad), restores};
}

/**
 * A change lasts until its setting changes again. The return to the usual load only ends a burst.
 * @param {Record<string, any>[]} faults
 */
export function withChangesAsSpans(faults) {
  const changes = faults.filter(({kind}) => kind === 'change');
  return faults.flatMap((fault) => {
    if (fault.kind !== 'change') return fault;
    const {subject, ofLoad, restores} = effectOfChange(fault);
    if (ofLoad && restores) return [];
    const later = changes.filter(
      (each) => each.from > fault.from && effectOfChange(each).subject === subject,
    );
    return {...fault, to: later.length > 0 ? Math.min(...later.map(({from}) => from)) : fault.to};
  });
}
