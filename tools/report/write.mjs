// Writes the files of a report, and its messages.
import {lstatSync, mkdirSync, renameSync, rmSync, writeFileSync} from 'node:fs';
import {dirname} from 'node:path';

import {BadInput} from './json.mjs';

/** @typedef {{path: string, text: string}} File */

/** @param {File} file */
const partial = ({path}) => `${path}.partial`;

/** A rename would replace a link, a pipe or a device. @param {string} path */
function isReplaceable(path) {
  return lstatSync(path, {throwIfNoEntry: false})?.isFile() ?? true;
}

/**
 * Writes regular files beside their places and then renames them: all of them or none. Links, pipes
 * and devices are written into, after the others are known to fit.
 * @param {File[]} files
 */
export function writeAll(files) {
  /** @type {Set<File>} */
  const staged = new Set();
  /** @type {(some: File[], step: (file: File) => void) => void} */
  const forEach = (some, step) => {
    for (const file of some) {
      try {
        step(file);
      } catch (error) {
        staged.forEach((each) => rmSync(partial(each), {force: true}));
        const {code} = /** @type {NodeJS.ErrnoException} */ (error);
        throw new BadInput(`${file.path}: cannot be written: ${code}`);
      }
    }
  };
  forEach(files, (file) => {
    mkdirSync(dirname(file.path), {recursive: true});
    if (!isReplaceable(file.path)) return;
    staged.add(file);
    writeFileSync(partial(file), file.text);
  });
  const direct = files.filter((file) => !staged.has(file));
  forEach(direct, ({path, text}) => writeFileSync(path, text));
  forEach([...staged], (file) => renameSync(partial(file), file.path));
}

/**
 * Prints to standard error, with control characters other than line feeds and tabs as in JSON.
 * @param {string} message
 */
export function printError(message) {
  const escaped = (/** @type {string} */ c) => `\\u${c.charCodeAt(0).toString(16).padStart(4, '0')}`;
  console.error(message.replace(/(?![\n\t])\p{Cc}/gu, escaped));
}
