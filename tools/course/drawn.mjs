// Remembers what each picture was drawn from, so that it is drawn again only if that has changed.
import {existsSync, globSync, readFileSync, writeFileSync} from 'node:fs';
import {join, relative} from 'node:path';

import {portableDigest} from './simulate.mjs';

const root = join(import.meta.dirname, '../..');
const record = process.env.FAULTLINE_DRAWN ?? join(root, '.ci/drawn.json');
const tree = join(record, '../..');
const stored = readFileSync(record, 'utf8');
/** @type {Record<string, string>} */
const digests = JSON.parse(stored);
const sources = 'tools/{course,report}/**/*.{mjs,js,json,css}';
let code = '';

/**
 * @param {import('./page.mjs').Page} page
 * @param {import('./page.mjs').Picture} picture
 * @param {import('./simulate.mjs').Outcomes} outcomes
 * @returns {{isCurrent: () => boolean, remember: (svg: string) => void}}
 */
export function drawingOf(page, picture, outcomes) {
  code ||= globSync(sources, {cwd: root, exclude: ['**/node_modules']})
    .sort()
    .reduce((sum, name) => portableDigest(sum + readFileSync(join(root, name), 'utf8')), '');
  const {kind, file} = picture;
  const runs = kind === 'plot' ? picture.plot.table.cells.map(({run}) => run) : picture.runs;
  const results = runs.map(outcomes).map((outcome) => {
    // The directory is temporary, so its name differs in every run.
    outcome.folderDigest ??= portableDigest(JSON.stringify({...outcome.folder, directory: ''}));
    return [outcome.digest, outcome.folderDigest];
  });
  /** @type {(svg: string) => string} */
  const digest = (svg) => portableDigest([code, page.lines, results, svg].join()).slice(0, 12);
  const name = relative(tree, file);
  return {
    isCurrent: () => existsSync(file) && digests[name] === digest(readFileSync(file, 'utf8')),
    remember(svg) {
      // The results of a command that draws by itself are not known beforehand.
      if (runs.length > 0 && !name.startsWith('..')) digests[name] = digest(svg);
    },
  };
}

export function saveDrawings() {
  const kept = Object.entries(digests).filter(([name]) => existsSync(join(tree, name)));
  const text = `${JSON.stringify(Object.fromEntries(kept.sort()), null, 1)}\n`;
  if (text !== stored) writeFileSync(record, text);
}
