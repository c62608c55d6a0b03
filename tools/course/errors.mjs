/** A mistake in the arguments or in a page, as opposed to a bug in this tool. */
export class InputError extends Error {}

/**
 * Calls `action`, and puts `place` in front of the message of an InputError.
 * @template T
 * @param {string} place
 * @param {() => T} action
 * @returns {T}
 */
export function at(place, action) {
  try {
    return action();
  } catch (error) {
    throw error instanceof InputError ? new InputError(`${place}: ${error.message}`) : error;
  }
}
