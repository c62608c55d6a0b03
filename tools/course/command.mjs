// Which section a command with --lesson prints.
import {existsSync} from 'node:fs';
import {dirname, resolve} from 'node:path';

import {at, InputError} from './errors.mjs';
import {join} from './portable.mjs';
import {readSections} from './sections.mjs';

/** @type {(run: string[], file: string) => boolean} */
export const isRunOf = (run, file) => resolve(run[0]) === resolve(file);

/** @type {(section: import('./sections.mjs').Section, files: string[]) => boolean} */
const runsAll = (section, files) =>
  files.every((file) => section.files.some((each) => isRunOf([each], file)));

/** @type {(file: string) => boolean} Does the page beside it have a table that runs it? */
export function hasTable(file) {
  const path = join(dirname(file), 'README.md');
  return existsSync(path) && readSections('', path).some((section) => runsAll(section, [file]));
}

/**
 * The first section with tables that run all the files, and the names of the other such sections.
 * @param {string[]} files
 * @param {string} name  "[FOLDER/]PART-OF-HEADING", or empty
 * @param {boolean} [isNamed]  A design that is run by its name shows how it improves or breaks.
 */
export function findLesson(files, name, isNamed = false) {
  const [part, folder] = name.toLowerCase().replaceAll(' ', '-').split('/').reverse();
  const path = join(dirname(files[0]), folder ? `../${folder}` : '', 'README.md');
  if (!existsSync(path)) throw new InputError(`there is no ${path} (name a file of the course)`);
  const all = readSections('', path)
    .filter((section) => runsAll(section, files))
    .map((section) => ({path, section, name: section.id.replace(/.*#/, '')}));
  if (all.length === 0) {
    throw new InputError(`${path} has no table of ${files.join(' and ')} (remove --lesson)`);
  }
  const wanted = isNamed && !part ? ['improvements', 'where-it-breaks'] : [part];
  const [exact] = wanted.flatMap((heading) => all.filter((each) => each.name === heading));
  const found = exact ?? all.find((each) => each.name.includes(part));
  const others = all.filter((each) => each !== found).map((each) => each.name);
  if (!found) throw new InputError(`unknown section "${name}" (choose from ${others.join(', ')})`);
  return {...found, others};
}

/** @type {(page: import('./page.mjs').Page) => string[]} A section's commands must print it. */
export const unprintedTables = (page) =>
  readSections('', page.file).flatMap(({id, from, to, experiments}) => {
    const text = page.lines.slice(from, to).join('\n').replaceAll('\\\n', '');
    const isPrinted = text.match(/^faultline (run|compare) .*/gm)?.some((command) => {
      const [, paths, name = ''] = /^\w+ \w+ (.+\.json) +--lesson(?:=(\S+))?(?: --out \S+)?$/.exec(command) ?? [];
      const files = paths?.split(/ +/).map((path) => join(page.file, '../..', ...path.split('/').slice(-2)));
      const found = files && at(id, () => findLesson(files, name));
      return found && resolve(found.path) === resolve(page.file) && found.section.from === from;
    });
    if (isPrinted !== false || experiments.length === 0) return [];
    return `${page.file}:${from + 1}: no command of this section prints its tables; use --lesson[=SECTION]`;
  });
