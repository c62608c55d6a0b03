// Guards the browser's storage, which may be forbidden or full.

/** Returns null if `use` fails. @param {() => any} use */
export function tryStorage(use) {
  try {
    return use();
  } catch {
    return null;
  }
}
