// Finds the generated parts of a Markdown page. docs/internals/lessons.md describes their comments.
import {readFileSync} from 'node:fs';
import {dirname, join} from 'node:path';

import {readAtlasTable, readSurvey} from './atlas.mjs';
import {blockReaders} from './blocks.mjs';
import {at, InputError} from './errors.mjs';
import {readTable} from './table.mjs';
import {describesRun, runsOf, words} from './words.mjs';

/**
 * @typedef {import('./table.mjs').Table} Table
 * @typedef {import('./words.mjs').Run} Run
 * @typedef {import('./experiment.mjs').Plot & {table: Table}} Plot
 * @typedef {{kind: 'diagram', runs: Run[]} | {kind: 'chart', runs: Run[], name: string} |
 *     {kind: 'plot', runs: Run[], plot: Plot} |
 *     {kind: 'picture', runs: Run[], command: string[], folder: string} |
 *     {kind: 'atlas', runs: Run[], survey: import('./atlas.mjs').Survey}} Subject
 * @typedef {Subject & {place: string, file: string}} Picture
 * @typedef {object} Output
 * @property {string} place
 * @property {import('./blocks.mjs').Content} content
 * @property {number} from  the index of the block's first line
 * @property {number} to  the index of the line after its last
 * @typedef {{file: string, lines: string[], tables: Table[], pictures: Picture[],
 *     outputs: Output[]}} Page
 */

/**
 * @param {string} text
 * @param {Table | undefined} table
 * @returns {Plot}
 */
export function readPlot(text, table) {
  const match = /^(bar|line) (\d+(?:[,+]\d+)*) "(.+)"( log)?$/.exec(text);
  if (!match) throw new InputError('write: plot bar|line METRIC[,METRIC...] "TITLE" [log]');
  if (!table) throw new InputError('a plot needs a generated table above it');
  const panels = match[2].split(',').map((panel) => panel.split('+').map(Number));
  const missing = panels.flat().find((n) => !table.cells.some((cell) => cell.metric === n));
  if (missing !== undefined) {
    throw new InputError(`the table at ${table.place} has no generated metric ${missing}`);
  }
  return {mark: match[1], panels, title: match[3], log: Boolean(match[4]), table};
}

/**
 * @param {Page} page
 * @param {string} kind
 * @param {string} text  the rest of the comment
 * @returns {Subject}
 */
function readSubject(page, kind, text) {
  if (kind === 'plot') return {kind, runs: [], plot: readPlot(text, page.tables.at(-1))};
  if (kind === 'atlas') return {kind, runs: [], survey: readSurvey(dirname(page.file), text)};
  if (kind === 'picture') {
    if (!/^(plot|draw) /.test(text)) throw new InputError('write: picture plot|draw ARGUMENT...');
    return {kind, runs: [], command: words(text), folder: dirname(page.file)};
  }
  const runs = runsOf(dirname(page.file), words(text));
  const names = words(text).filter((word) => !describesRun(word));
  if (kind === 'chart' && names.length === 1) return {kind, runs, name: names[0]};
  if (kind === 'diagram' && names.length === 0 && runs.length === 1) return {kind, runs};
  const subject = kind === 'chart' ? 'NAME SCENARIO...' : 'SCENARIO';
  throw new InputError(`write: ${kind} ${subject} [/POINTER=VALUE...]`);
}

/**
 * @param {string[]} lines
 * @param {number} fence  the index of the line after the comment
 * @returns {{from: number, to: number}}
 */
function findBlock(lines, fence) {
  const to = lines.indexOf('```', fence + 1);
  if (!lines[fence]?.startsWith('```') || to < 0) {
    throw new InputError('a fenced block must follow');
  }
  return {from: fence + 1, to};
}

/**
 * Adds to `page` what the comment at line `index` describes.
 * @param {Page} page
 * @param {number} index
 * @param {string} place
 */
function readComment(page, index, place) {
  const {file, lines} = page;
  const [, kind, text] = /^<!-- lessons (\w+) (.*?) *-->\s*$/.exec(lines[index]) ?? [];
  const next = lines[index + 1] === '' ? index + 2 : index + 1;
  if (!lines[index].includes('-->')) {
    page.tables.push({place, ...readTable(dirname(file), lines, index)});
  } else if (Object.hasOwn(blockReaders, kind)) {
    const content = blockReaders[kind](dirname(file), text);
    page.outputs.push({place, content, ...findBlock(lines, next)});
  } else if (['diagram', 'chart', 'plot', 'picture', 'atlas'].includes(kind)) {
    const image = /^!\[.+\]\(([^()\s]+\.svg)\)/.exec(lines[next] ?? '');
    if (!image) throw new InputError('an image must follow: ![Alt text](NAME.svg)');
    const subject = readSubject(page, kind, text);
    page.pictures.push({place, file: join(dirname(file), image[1]), ...subject});
    if (subject.kind === 'atlas') {
      page.outputs.push({place, ...readAtlasTable(subject.survey, lines, next + 2)});
    }
  } else {
    throw new InputError(
      'a one-line comment is a diagram, chart, plot, picture, atlas, output, file or diff, ' +
        'with arguments',
    );
  }
}

/** @type {(file: string) => Page} */
export function readPage(file) {
  const lines = readFileSync(file, 'utf8').split('\n');
  /** @type {Page} */
  const page = {file, lines, tables: [], pictures: [], outputs: []};
  let fence = '';
  lines.forEach((line, index) => {
    const place = `${file}:${index + 1}`;
    if (fence) fence = line.startsWith(fence) ? '' : fence;
    else if (/^<!-- lessons\b/.test(line)) at(place, () => readComment(page, index, place));
    else fence = /^`{3,}/.exec(line)?.[0] ?? '';
  });
  return page;
}
