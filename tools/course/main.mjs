// The command line of tools/lessons.
import {existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import os from 'node:os';
import {basename, dirname, join, relative, resolve} from 'node:path';
import {parseArgs} from 'node:util';

import {runOf, unmetByButtons} from './buttons.mjs';
import {unprintedTables} from './command.mjs';
import {undeclaredDifferences} from './differences.mjs';
import {drawingOf, saveDrawings} from './drawn.mjs';
import {InputError} from './errors.mjs';
import {needsSeries} from './metrics.mjs';
import {readPage} from './page.mjs';
import {draw} from './pictures.mjs';
import {outdatedReference} from './reference.mjs';
import {readSections} from './sections.mjs';
import {inParallel, simulateAll} from './simulate.mjs';
import {fillTable} from './table.mjs';
import {slowMark} from './words.mjs';

const usage = `usage: tools/lessons [OPTION...] [FOLDER | PAGE.md]...

Regenerates the tables, pictures and command output of lessons and other pages (default: the lessons
in scenarios/, README.md and all of docs/). docs/internals/lessons.md describes the comments that
ask for them. A folder named reference gets the pages of the reference.
  --check         changes nothing; exits with status 1 if anything is out of date, or if a lesson
                  lacks a diagram or a chart, has an SVG file that no comment generates or a
                  command that does not print its table, or fails a check of --expectations other
                  than those of buttons
  --expectations  only checks the expectations of the lessons' scenarios and buttons, and that
                  the cases of each table differ only as its comment says
  --sample        only checks the expectations of one scenario of each lesson
  --seeds A,B     only checks the expectations of scenarios and buttons, with each of these seeds
                  in place of the scenarios' own; with --sample, those of the sample
  --record FILE   with --check, writes a digest of each scenario's result for other builds to match
  --slow          includes the runs that are marked --slow
  --program PATH  the faultline program (default: build/tools/faultline/faultline)
  --jobs N        simulations at the same time (default: one per core)`;

/**
 * @typedef {import('./page.mjs').Page} Page
 * @typedef {import('./simulate.mjs').Outcomes} Outcomes
 * @typedef {import('./sections.mjs').Section} Section
 * @typedef {{run: string[], withFolder: boolean}} Request
 * @typedef {{files: Map<string, string>, stale: string[], failures: string[], unmet: string[],
 *     digests: object[]}} Update  The files to write, what was out of date in them, the pictures
 *     that could not be drawn, the lessons' unmet expectations, and the digests for --record.
 */

const root = join(import.meta.dirname, '../..');

/** @returns {string[]} the folders of all lessons, and all other pages */
function everything() {
  /** @type {(folder: string, wanted: (entry: import('node:fs').Dirent) => boolean) => string[]} */
  const list = (folder, wanted) =>
    readdirSync(join(root, folder), {withFileTypes: true})
      .filter(wanted)
      .map(({name}) => relative('.', join(root, folder, name)) || '.');
  /** @type {(folder: string) => string[]} */
  const tree = (folder) => [
    folder,
    ...list(folder, (entry) => entry.isDirectory()).flatMap((path) => tree(relative(root, path))),
  ];
  return [
    ...list('docs', (entry) => entry.name === 'reference'),
    ...list('scenarios', (entry) => entry.isDirectory() && entry.name !== 'designs'),
    ...list('scenarios/designs', (entry) => entry.isDirectory()),
    ...['.', ...tree('docs'), 'scenarios', 'scenarios/designs'].flatMap((folder) =>
      list(folder, (entry) => entry.name.endsWith('.md')),
    ),
  ];
}

/**
 * What a lesson lacks, and the SVG files in its folder that nothing generates.
 * @param {Page} lesson
 * @returns {string[]}
 */
function omissions({file, pictures}) {
  const kinds = new Set(pictures.map(({kind}) => kind));
  const strays = readdirSync(dirname(file))
    .map((name) => join(dirname(file), name))
    .filter((path) => path.endsWith('.svg') && !pictures.some((each) => each.file === path));
  return [
    ...(kinds.has('diagram') ? [] : [`${file}: the lesson has no diagram`]),
    ...(kinds.has('chart') || kinds.has('plot') ? [] : [`${file}: the lesson has no chart`]),
    ...strays.map((path) => `${path}: no comment generates this picture; delete it`),
  ];
}

/** @type {(page: Page) => Page} Leaves out the cells and pictures that need a slow run. */
function withoutSlowRuns(page) {
  /** @type {(part: {run: string[]}) => boolean} */
  const quick = ({run}) => !run.includes(slowMark);
  return {
    ...page,
    tables: page.tables.map((table) => ({...table, cells: table.cells.filter(quick)})),
    pictures: page.pictures.filter((picture) =>
      picture.kind === 'plot'
        ? picture.plot.table.cells.every(quick)
        : picture.runs.every((run) => quick({run})),
    ),
  };
}

/** @type {(page: Page, outcomes: Outcomes, printed: string[][], update: Update) => void} */
function fillText({file, lines, tables, outputs}, outcomes, printed, update) {
  const before = lines.join('\n');
  for (const table of tables) {
    const change = fillTable(table, lines, outcomes);
    if (change) update.stale.push(`${table.place}: ${change}`);
  }
  // Last block first, because a block may change its length.
  for (const [i, {place, from, to}] of [...outputs.entries()].reverse()) {
    const kept = printed[i].map((line) => line.trimEnd());
    if (kept.join('') === '') throw new InputError(`${place}: the command prints no such line`);
    if (lines.splice(from, to - from, ...kept).join('\n') !== kept.join('\n')) {
      update.stale.push(`${place}: the output has changed`);
    }
  }
  if (lines.join('\n') !== before) update.files.set(file, lines.join('\n'));
}

/** @type {(page: Page, outcomes: Outcomes, program: string, update: Update) => Promise<void>} */
async function drawPictures(page, outcomes, program, update) {
  for (const picture of page.pictures) {
    const {file, place} = picture;
    const drawing = drawingOf(page, picture, outcomes);
    if (drawing.isCurrent()) continue;
    try {
      const svg = await draw(picture, outcomes, program);
      drawing.remember(svg);
      if (existsSync(file) && readFileSync(file, 'utf8') === svg) continue;
      update.stale.push(`${place}: ${file} ${existsSync(file) ? 'has changed' : 'is new'}`);
      update.files.set(file, svg);
    } catch (error) {
      const {message, stack} = /** @type {Error} */ (error);
      update.failures.push(`${place}: ${error instanceof InputError ? message : stack}`);
    }
  }
}

/** @type {(lesson: Page) => string[]} Its folder's scenarios, but for those with slow runs. */
function quickScenarios({file, tables}) {
  const slow = tables.flatMap(({cells}) => cells).filter(({run}) => run.includes(slowMark));
  return readdirSync(dirname(file))
    .map((name) => join(dirname(file), name))
    .filter((path) => path.endsWith('.json') && !slow.some(({run}) => run[0] === path));
}

/** @type {(scenario: string, outcomes: Outcomes) => string[]} */
function unmetExpectations(scenario, outcomes) {
  /** @type {{text: string, met: boolean}[]} */
  const expectations = outcomes([scenario]).result.expectations ?? [];
  return expectations.filter(({met}) => !met).map(({text}) => `${scenario}: unmet: ${text}`);
}

/** @type {(lesson: Page) => string[]} One of its scenarios, with expectations if possible. */
function sampledScenario(lesson) {
  const files = quickScenarios(lesson);
  const expecting = files.filter((file) => readFileSync(file, 'utf8').includes('"expect"'));
  return [...expecting, ...files].slice(0, 1);
}

/** @type {(scenarios: string[], sections: Section[]) => Request[]} The runs that claims need. */
const requestsOfClaims = (scenarios, sections) => [
  ...scenarios.map((scenario) => ({run: [scenario], withFolder: false})),
  ...sections
    .flatMap(({changes}) => changes)
    .flatMap((each) =>
      each.expected.map(({template}) => ({run: runOf(each), withFolder: needsSeries(template)})),
    ),
];

/** @type {(scenarios: string[], sections: Section[], outcomes: Outcomes) => string[]} */
const unmetClaims = (scenarios, sections, outcomes) => [
  ...scenarios.flatMap((scenario) => unmetExpectations(scenario, outcomes)),
  ...sections.flatMap((section) => unmetByButtons(section, outcomes)),
];

/** @type {(pages: Page[]) => string[]} */
const undeclaredIn = (pages) => pages.flatMap(({tables}) => tables.flatMap(undeclaredDifferences));

/**
 * Prints the unmet expectations of scenarios and buttons, and the undeclared differences of tables.
 * @param {Page[]} lessons
 * @param {{sample?: boolean, seeds?: string}} options  without seeds, each scenario has its own
 * @param {string} program
 * @param {number} jobs
 * @returns {Promise<number>} the exit status
 */
async function checkClaims(lessons, {sample, seeds}, program, jobs) {
  const scenarios = lessons.flatMap(sample ? sampledScenario : quickScenarios);
  const sections = sample ? [] : lessons.flatMap(({file}) => readSections('', file));
  const undeclared = sample || seeds ? [] : undeclaredIn(lessons);
  for (const line of undeclared) console.log(line);
  let count = undeclared.length;
  for (const words of seeds?.split(',').map((seed) => ['--seed', seed]) ?? [[]]) {
    const requests = requestsOfClaims(scenarios, sections).map((request) => ({
      ...request,
      run: [...request.run, ...words],
    }));
    const outcomes = await simulateAll(program, requests, jobs);
    const unmet = unmetClaims(scenarios, sections, (run) => outcomes([...run, ...words]));
    for (const line of unmet) console.log(seeds ? `${line} (${words.join(' ')})` : line);
    count += unmet.length;
  }
  console.log(`lessons: ${scenarios.length} scenarios, ${count} unmet expectations`);
  return count > 0 ? 1 : 0;
}

/** @type {(pages: Page[], checked: Page[], program: string, jobs: number) => Promise<Update>} */
async function regenerate(pages, checked, program, jobs) {
  const scenarios = checked.flatMap(quickScenarios);
  const pictures = pages.flatMap((page) => page.pictures);
  for (const picture of pictures) {
    const first = pictures.find(({file}) => file === picture.file) ?? picture;
    if (first !== picture) {
      throw new InputError(`${picture.place}: ${first.place} also generates ${picture.file}`);
    }
  }
  const cells = pages.flatMap((page) => page.tables).flatMap((table) => table.cells);
  const requests = [
    ...cells.map(({run, template}) => ({run, withFolder: needsSeries(template)})),
    ...pictures.flatMap(({runs}) => runs.map((run) => ({run, withFolder: true}))),
    ...requestsOfClaims(scenarios, []),
  ];
  const outcomes = await simulateAll(program, requests, jobs);
  const unmet = [...unmetClaims(scenarios, [], outcomes), ...undeclaredIn(checked)];
  const digests = scenarios.map((scenario) => {
    const {result, digest} = outcomes([scenario]);
    return {
      arguments: [relative(root, scenario)],
      events: result.engine.events,
      files: {'stdout.json': digest},
    };
  });
  /** @type {Update} */
  const update = {files: new Map(), stale: [], failures: [], unmet, digests};
  for (const page of pages) {
    const printed = await inParallel(page.outputs, jobs, ({content}) => content(program));
    fillText(page, outcomes, printed, update);
    await drawPictures(page, outcomes, program, update);
  }
  return update;
}

/** @type {(folder: string, program: string, check?: boolean) => Promise<string[]>} */
async function updateReference(folder, program, check) {
  const pages = await outdatedReference(program, folder);
  for (const [file, text] of check ? [] : pages) {
    mkdirSync(dirname(file), {recursive: true});
    if (text === null) rmSync(file);
    else writeFileSync(file, text);
  }
  return pages.map(([file, text]) => `${file}: the page is ${text ? 'out of date' : 'obsolete'}`);
}

/** @returns {Promise<number>} the exit status */
async function main() {
  const {values, positionals} = parseArgs({
    allowPositionals: true,
    options: {
      check: {type: 'boolean'},
      expectations: {type: 'boolean'},
      sample: {type: 'boolean'},
      seeds: {type: 'string'},
      record: {type: 'string'},
      slow: {type: 'boolean'},
      program: {type: 'string'},
      jobs: {type: 'string'},
      help: {type: 'boolean', short: 'h'},
    },
  });
  if (values.help) {
    console.log(usage);
    return 0;
  }
  const program = resolve(values.program ?? join(root, 'build/tools/faultline/faultline'));
  if (!existsSync(program)) throw new InputError(`no ${program}; build it or use --program`);
  const jobs = Number(values.jobs ?? os.availableParallelism());
  if (!Number.isInteger(jobs) || jobs < 1) throw new InputError('--jobs must be 1 or more');
  if (!/^\d+(,\d+)*$/.test(values.seeds ?? '1')) {
    throw new InputError('--seeds takes whole numbers with commas, such as 3,4');
  }
  if (values.record && !values.check) throw new InputError('--record needs --check');

  const named = positionals.length > 0 ? positionals : everything();
  const pages = named.map((name) => {
    const file = name.endsWith('.md') ? name : join(name, 'README.md');
    if (!existsSync(file)) throw new InputError(`${file} does not exist; name a lesson's folder`);
    return readPage(file);
  });
  const chosen = values.slow ? pages : pages.map(withoutSlowRuns);
  const references = named.filter((name) => basename(resolve(name)) === 'reference');
  const lessons = pages.filter(
    (_, i) => !named[i].endsWith('.md') && !references.includes(named[i]),
  );
  const unprinted = lessons.flatMap(unprintedTables); // also checks lab comments
  if (values.expectations || values.sample || values.seeds)
    return checkClaims(lessons, values, program, jobs);
  const checked = values.check ? lessons : [];
  const {files, stale, failures, unmet, digests} = await regenerate(chosen, checked, program, jobs);
  // Nothing is written before this point, so an error in a comment or a run changes nothing.
  if (!values.check) {
    files.forEach((text, file) => writeFileSync(file, text));
    saveDrawings();
  }
  if (values.record) writeFileSync(values.record, JSON.stringify(digests, null, 1));
  for (const folder of references) {
    const changes = await updateReference(folder, program, values.check);
    if (changes.length > 0) stale.push(changes.join('\n'));
  }

  const lacking = [...lessons.flatMap(omissions), ...unprinted, ...unmet];
  for (const line of [...stale, ...lacking]) console.log(line);
  for (const failure of failures) console.error(`lessons: ${failure}`);
  const parts = pages.flatMap((page) => [page.tables, page.pictures, page.outputs]).flat();
  const total = parts.length + references.length;
  const outcome = values.check ? 'out of date' : 'rewritten';
  const remedy = values.check && stale.length > 0 ? '; run tools/lessons and check the prose' : '';
  console.log(`lessons: ${stale.length} of ${total} generated parts ${outcome}${remedy}`);
  if (failures.length > 0) return 2;
  return values.check && stale.length + lacking.length > 0 ? 1 : 0;
}

process.exitCode = await main().catch((error) => {
  const expected = error instanceof InputError || error.code?.startsWith('ERR_PARSE_ARGS');
  console.error(`lessons: ${expected ? error.message : error.stack}`);
  return 2;
});
