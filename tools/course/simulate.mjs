// Runs the faultline program.
import {execFile, spawnSync} from 'node:child_process';
import {hash} from 'node:crypto';
import {mkdtempSync, readFileSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';

import {InputError} from './errors.mjs';
import {keyOf} from './experiment.mjs';
import {commandLine} from './portable.mjs';
import {slowMark} from './words.mjs';

/**
 * @typedef {import('./words.mjs').Run} Run
 * @typedef {object} Outcome
 * @property {Record<string, any>} result  what `faultline run --json` prints
 * @property {string} [digest]  of that output, as tests/project/course.py computes it
 * @property {string} [folderDigest]  of `folder`, once drawingOf() has needed it
 * @property {any} [folder]  the result folder as tools/report reads it, if it was asked for
 * @property {{time: number, name: string, metric: string, value: number}[]} series
 * @typedef {(run: Run) => Outcome} Outcomes
 */

/**
 * Exit status 1 is accepted: an override may well break the scenario's expectations.
 * @param {string} program
 * @param {string[]} command
 * @param {string} [cwd]
 * @returns {Promise<string>} its standard output
 */
export function execute(program, command, cwd) {
  const env = {...process.env, COLUMNS: '100', NO_COLOR: '1', LC_ALL: 'C.UTF-8'};
  const options = {cwd, env, maxBuffer: 2 ** 28};
  return new Promise((done, fail) => {
    execFile(...commandLine(program, command), options, (error, output, messages) => {
      const cause = messages.trim() || error?.message;
      if (!error || (error.code === 1 && output)) done(output);
      else fail(new InputError(`${command.join(' ')}: ${cause}`, {cause}));
    });
  });
}

/**
 * Runs the program, and returns its exit status.
 * @type {(program: string, words: string[], output?: 'ignore' | 'inherit') => number}
 */
export function call(program, words, output = 'ignore') {
  const {status, signal} = spawnSync(...commandLine(program, words), {
    stdio: ['ignore', output, 'inherit'],
  });
  return status ?? (signal === 'SIGINT' ? 130 : 3);
}

/**
 * @template T
 * @param {(folder: string) => Promise<T>} action
 * @returns {Promise<T>}
 */
export async function inTemporaryFolder(action) {
  const folder = mkdtempSync(join(tmpdir(), 'lessons-'));
  try {
    return await action(folder);
  } finally {
    rmSync(folder, {recursive: true, force: true});
  }
}

/** @type {(text: string) => string} It leaves out what depends on the machine. */
export const portableDigest = (text) =>
  hash('sha1', text.replaceAll(/"wall_seconds": *[-+.0-9eE]+|"compiler": *"[^"]*"/g, ''));

/** @type {(printed: string) => Outcome} */
const outcomeOf = (printed) => ({
  result: JSON.parse(printed),
  digest: portableDigest(printed),
  series: [],
});

/**
 * @param {string} program
 * @param {Run} run
 * @param {boolean} withFolder  whether more than result.json is needed; writing it takes time
 * @returns {Promise<Outcome>}
 */
async function simulate(program, run, withFolder) {
  const command = ['run', ...run.filter((word) => word !== slowMark), '--json', '--no-report'];
  if (!withFolder) return outcomeOf(await execute(program, command));
  const {readRun} = await import('../report/read.mjs');
  return inTemporaryFolder(async (out) => {
    const outcome = outcomeOf(await execute(program, [...command, '--out', out]));
    const folder = {...readRun(out), facts: outcome.result.facts, page: outcome.result.page};
    return {...outcome, folder, series: folder.series};
  });
}

/**
 * What a command prints when it is run in `cwd`. $OUT is a temporary folder, printed as "out".
 * @param {string} program
 * @param {string[]} command
 * @param {string} cwd
 * @returns {Promise<string>}
 */
export const printedBy = (program, command, cwd) =>
  inTemporaryFolder(async (folder) => {
    const filled = command.map((word) => word.replace('$OUT', folder));
    return (await execute(program, filled, cwd)).replaceAll(folder, 'out');
  });

/** @type {typeof printedBy} The SVG that `faultline plot` or `faultline draw` writes. */
export const drawnBy = (program, command, cwd) =>
  inTemporaryFolder(async (folder) => {
    const file = join(folder, 'picture.svg');
    await execute(program, [...command, '--out', file], cwd);
    return readFileSync(file, 'utf8');
  });

/**
 * Calls `action` for each item, `jobs` at a time, and starts no more after a failure.
 * @template T, R
 * @param {T[]} items
 * @param {number} jobs
 * @param {(item: T) => Promise<R>} action
 * @returns {Promise<R[]>}
 */
export async function inParallel(items, jobs, action) {
  /** @type {R[]} */
  const results = [];
  let next = 0;
  const work = async () => {
    for (let i; (i = next++) < items.length; ) results[i] = await action(items[i]);
  };
  try {
    await Promise.all(Array.from({length: jobs}, work));
  } finally {
    next = items.length;
  }
  return results;
}

/**
 * Simulates each distinct run once.
 * @param {string} program
 * @param {{run: Run, withFolder: boolean}[]} requests
 * @param {number} jobs
 * @returns {Promise<Outcomes>}
 */
export async function simulateAll(program, requests, jobs) {
  const runs = new Map(requests.map(({run}) => [keyOf(run), run]));
  const withFolder = new Set(requests.filter((r) => r.withFolder).map(({run}) => keyOf(run)));
  const outcomes = await inParallel([...runs], jobs, ([key, run]) =>
    simulate(program, run, withFolder.has(key)),
  );
  const keys = [...runs.keys()];
  return (run) => outcomes[keys.indexOf(keyOf(run))];
}
