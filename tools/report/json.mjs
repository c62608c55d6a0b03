// Checks of JSON that others have written. Whatever cannot be used is a BadInput: one message
// that says where, what, and what to do.

export class BadInput extends Error {}

/** Object.fromEntries for names of the user's choice, such as `constructor`. */
export const byName = (entries) => Object.setPrototypeOf(Object.fromEntries(entries), null);

export const isObject = (value) =>
  value !== null && typeof value === 'object' && !Array.isArray(value);

export function requireMembers(path, value, members) {
  for (const member of members) {
    if (!isObject(value) || !(member in value)) {
      throw new BadInput(`${path}: has no "${member}" (is it a result of another version?)`);
    }
  }
}

/**
 * Makes `availability` the share that was served, as in the terminal, wherever a result has that.
 * The share that succeeded, however late, stays as `ok_fraction`.
 * @template T
 * @param {T} result
 * @returns {T}
 */
export function withServed(result) {
  if (typeof result !== 'object' || result === null) return result;
  const own = /** @type {Record<string, any>} */ (result);
  if ('served_fraction' in own && 'availability' in own) {
    Object.assign(own, {ok_fraction: own.availability, availability: own.served_fraction});
  }
  Object.values(own).forEach(withServed);
  return result;
}
