// Reads what a run has left in its directory. Whatever cannot be used is a BadInput with its place.
import {existsSync, readFileSync, statSync} from 'node:fs';
import {basename, join, resolve} from 'node:path';

import {BadInput, isObject, requireMembers, withServed} from './json.mjs';
import {parseJson, readJson} from './json_file.mjs';
import {parseSeries, parseTimeSeries, withInterval} from './series_csv.mjs';
import {columnOf, seriesIndex} from './series_index.mjs';
import {readTrials} from './summaries.mjs';

const readTimeSeries = (path, scope) =>
  existsSync(path) ? parseTimeSeries(readFileSync(path, 'utf8'), path, scope) : [];

export function requireFolder(directory) {
  if (!existsSync(directory) || !statSync(directory).isDirectory()) {
    throw new BadInput(`${directory}: there is no such folder`);
  }
}

/** An architecture.json. */
export function readArchitecture(path) {
  const architecture = readJson(path);
  requireMembers(path, architecture, ['workloads', 'services']);
  for (const member of ['workloads', 'services']) {
    if (!isObject(architecture[member])) {
      throw new BadInput(`${path}: /${member}: not an object (run the scenario again)`);
    }
  }
  return architecture;
}

/** A folder's findings.json: what the program has decided. It is empty if there is no such file. */
export function readFindings(directory) {
  const path = join(directory, 'findings.json');
  if (!existsSync(path)) return {findings: [], settings: []};
  const {findings, settings = [], ...decided} = readJson(path) ?? {};
  const check = (name, list, isSound, items = name) => {
    if (Array.isArray(list) && list.every(isSound)) return;
    throw new BadInput(`${path}: /${name}: not a list of ${items} (run the scenario again)`);
  };
  check('findings', findings, (each) => typeof each?.text === 'string');
  check(
    'settings',
    settings,
    (each) => typeof each?.setting === 'string' && Array.isArray(each.values),
  );
  check(
    'lesson/blocks',
    decided.lesson ? decided.lesson.blocks : [],
    (each) => each?.text ?? each?.rows?.[0],
    'paragraphs and tables',
  );
  check('names', decided.names ?? [], (each) => typeof each === 'string');
  check('table', decided.table ?? [], (row) => Array.isArray(row?.cells) && !row.cells.includes(null), 'rows');
  return {...decided, findings, settings};
}

/** @type {Set<string>} The absolute paths of the user's files that have the name of a result. */
export const ignored = new Set();

/** @type {(folder: string, name: string) => boolean} */
export const isOffered = (folder, name) =>
  existsSync(join(folder, name)) && !ignored.has(resolve(folder, name));

/** Null if the file is the user's, also in a folder from before manifests. */
function readMechanisms(directory) {
  const path = join(directory, 'mechanisms.json');
  if (!isOffered(directory, 'mechanisms.json') || !statSync(path).isFile()) return null;
  const text = readFileSync(path, 'utf8');
  return text.startsWith('{"stores":[') ? parseJson(text, path) : null;
}

/**
 * A run: its result, its time series, if a check failed the messages around the violation, and if
 * it is the first of several trials, the summary and the time series of all.
 * @param {string} directory
 * @param {{restoredScope?: string}} [options] Faster: restores only the omitted rows of that scope.
 */
export function readRun(directory, {restoredScope} = {}) {
  requireFolder(directory);
  const path = join(directory, 'result.json');
  const result = withServed(readJson(path));
  requireMembers(path, result, [
    'scenario',
    'phases',
    'faults',
    'workloads',
    'services',
    'checks',
    'measured',
  ]);
  const repeated = join(directory, 'trials.json');
  const trials = existsSync(repeated) ? readTrials(repeated, result) : null;
  const overTrials = join(directory, 'trials_timeseries.csv');
  if (trials && !existsSync(overTrials)) {
    throw new BadInput(`${overTrials}: there is no such file (run the trials again)`);
  }
  const filmed = join(directory, 'spacetime.json');
  const spacetime = existsSync(filmed) ? readJson(filmed) : null;
  const layout = join(directory, 'architecture.json');
  const {findings, page, facts, lesson, ...ofTrials} = readFindings(directory);
  return {
    directory,
    result,
    findings,
    page,
    facts,
    factsOfTrials: ofTrials.facts_of_trials,
    pageOfFirstTrial: ofTrials.page_of_first_trial,
    lesson,
    architecture: existsSync(layout) ? readArchitecture(layout) : null,
    series: readTimeSeries(join(directory, 'timeseries.csv'), restoredScope),
    // A plug-in's sequence takes the place of the diagram that is stored with it.
    spacetime: spacetime?.sequence ? {sequence: spacetime.sequence} : spacetime,
    mechanisms: readMechanisms(directory),
    trials,
    seriesOfTrials: trials && parseSeries(readFileSync(overTrials, 'utf8'), overTrials, withInterval),
  };
}

/** Results or summaries of scenarios, under their typed names or told apart by their folders. */
export function toldApart(all, folders, typed = []) {
  if (new Set(typed).size === all.length) {
    return all.map((each, i) => ({...each, scenario: typed[i]}));
  }
  const names = all.map(({scenario}) => scenario);
  return all.map((each, i) =>
    names.indexOf(names[i]) === names.lastIndexOf(names[i])
      ? each
      : {...each, scenario: `${names[i]} (${basename(folders[i])})`},
  );
}

/** Rows of one scope and some metrics; of one name if given. */
export function rows(run, scope, metrics, name) {
  const {series} = run;
  const wanted = metrics.map((metric) => columnOf(series, metric));
  const found = [...(seriesIndex(series).get(scope) ?? [])]
    .filter(([metric]) => wanted.includes(metric))
    .flatMap(([, named]) => (name === undefined ? [...named.values()] : [named.get(name) ?? []]));
  const numbers = found.length === 1 ? found[0] : Uint32Array.from(found.flat()).sort();
  return Array.from(numbers, (i) => series[i]);
}
