// `faultline run --lesson`: simulates the tables of a lesson's section, and prints them.
import {spawnSync} from 'node:child_process';
import {existsSync} from 'node:fs';
import {basename, join} from 'node:path';

import {findLesson, isRunOf} from './command.mjs';
import {InputError} from './errors.mjs';
import {needsSeries} from './metrics.mjs';
import {hasOwners, plain} from './sections.mjs';
import {simulateAll} from './simulate.mjs';
import {splitRow, valueOf} from './table.mjs';
import {slowMark} from './words.mjs';

const screenWidth = 100;
/** A page may come from anyone, so it must not load plug-ins or write files. */
const forbiddenOption = /^-(?!-(set|seed|trials|scale|no-history)(=|$))/;

/** @type {(text: string, width?: number) => string[]} Also drops control characters. */
const wrap = (text, width = screenWidth) =>
  text.replace(/\p{Cc}/gu, ' ').match(new RegExp(`\\S.{0,${width - 1}}(?= |$)|\\S+`, 'g')) ?? [''];

/** @type {(rows: string[][]) => string[]} Wraps the header first, and then the widest cells. */
function layOut(rows) {
  /** @type {(texts: string[]) => number} */
  const longest = (texts) => Math.max(1, ...texts.map((text) => text.length));
  const columns = rows[0].map((_, c) => rows.map((row) => row[c]));
  const widths = columns.map(longest);
  for (const wrapped of [1, rows.length]) {
    const least = columns.map((texts) =>
      longest(texts.flatMap((text, r) => (r < wrapped ? text.split(' ') : text))),
    );
    let excess = widths.reduce((sum, width) => sum + width + 2, -screenWidth);
    while (excess-- > 0) {
      const slack = widths.map((width, c) => width - least[c]);
      if (Math.max(...slack) > 0) widths[slack.indexOf(Math.max(...slack))]--;
    }
  }
  return rows.flatMap((row) => {
    const cells = row.map((text, c) => wrap(text, widths[c]));
    return Array.from({length: Math.max(...cells.map((cell) => cell.length))}, (_, i) =>
      cells.map((cell, c) => `  ${(cell[i] ?? '')[c ? 'padStart' : 'padEnd'](widths[c])}`).join('').trimEnd(),
    );
  });
}

/**
 * @param {{program: string, files: string[], name: string, set: string[], jobs: number,
 *     out: string}} request  from the program's command line
 * @returns {Promise<number>} the exit status
 */
async function printLesson({program, files, name, set, jobs, out}) {
  const {page, section, tables, others} = findLesson(files, name);
  const cells = tables.flatMap((table) => table.cells).filter(({run}) => !run.includes(slowMark));
  const runs = cells.map(({run}) => run);
  const option = runs.flat().find((word) => forbiddenOption.test(word));
  if (option) throw new InputError(`${page.file}: a table cannot use ${option} (remove it)`);
  const fitting = [files, runs.map(([file]) => file)]
    .map((each) => each.filter((file) => hasOwners(file, set)))
    .find((each) => each.length > 0);
  const changed = set.length > 0 ? [...new Set(fitting ?? files)] : [];
  /** @type {(run: string[]) => string[]} */
  const withSet = (run) =>
    changed.some((file) => isRunOf(run, file)) ? [...run, ...set.flatMap((each) => ['--set', each])] : run;

  const requests = cells.map(({run, template}) => ({
    run: withSet(run),
    withFolder: needsSeries(template),
  }));
  const outcomes = await simulateAll(program, requests, jobs);
  const rows = page.lines.map((line) => splitRow(line).map(plain));
  let isAsStored = set.length === 0;
  for (const cell of tables.flatMap((table) => table.cells)) {
    const stored = rows[cell.row][cell.column];
    const isRun = cells.includes(cell);
    let text = `${stored} (not rerun)`;
    try {
      if (isRun) text = plain(valueOf({...cell, run: withSet(cell.run)}, outcomes).text);
    } catch (error) {
      if (set.length === 0 || !(error instanceof InputError)) throw error;
      text = 'no value';
    }
    const differs = isRun && text !== stored;
    isAsStored &&= !differs;
    rows[cell.row][cell.column] = differs ? `${stored} -> ${text}` : text;
  }

  const lines = wrap(section.question || section.title);
  const change = set.length > 0 ? `, with ${set.join(' ')} in ${changed.map((file) => basename(file)).join(', ')}` : '';
  if (!isAsStored) lines.push(...wrap(`The lesson's value -> this run's value${change}`));
  else if (section.statedAnswer) lines.push(...wrap(section.statedAnswer));
  for (const {from, to} of tables) lines.push('', ...layOut([rows[from], ...rows.slice(from + 2, to)]));
  lines.push('', ...wrap(`Lesson: ${section.id.replace('#', '/README.md#')}`));
  if (!name && others.length > 0) lines.push(...wrap(`More: --lesson=${others.join(', --lesson=')}`));
  console.log(lines.join('\n'));
  if (!out) return 0;

  const reported = files.length === 1 && changed.length > 0 ? changed.slice(0, 1) : files;
  const own = runs.filter((run) => isRunOf(run, reported[0]));
  const [, ...options] = withSet(own.find((run) => run.length === 1) ?? own[0] ?? [reported[0]]);
  const command = [files.length > 1 ? 'compare' : 'run', ...reported, ...options, `--out=${out}`];
  const {status} = spawnSync(program, command, {stdio: ['ignore', 'ignore', 'inherit']});
  if (status === null || status > 1) return status ?? 3;
  if (existsSync(join(out, 'report.html'))) console.log(`report ${join(out, 'report.html')}`);
  return 0;
}

// Ctrl-C also stops the simulations. Waiting for them lets their temporary folders be removed.
let interrupted = false;
process.once('SIGINT', () => (interrupted = true));

process.exitCode = await printLesson(JSON.parse(process.argv[2])).catch((error) => {
  if (interrupted) return 130;
  const expected = error instanceof InputError || error.syscall;
  console.error(wrap(`--lesson: ${expected ? (error.cause ?? error.message) : error.stack}`, screenWidth - 2).join('\n  '));
  return expected ? 2 : 3;
});
