// Draws reports from result directories:
//   node report.mjs DIR...                      report.html and charts in each directory;
//                                               sweep.html where there is a sweep.json, and
//                                               likewise capacity.html, explain.html,
//                                               resilience.html, cap.html and study.html
//   node report.mjs --sweep DIR                 the sweep alone
//   node report.mjs --compare OUT DIR DIR...    a comparison of several runs in OUT; of trials if
//                                               there is a comparison.json
//   node report.mjs --verdict DIR               the witness of DIR/verdict.json as a picture
//   node report.mjs --draw ARCHITECTURE OUT     the diagram of an architecture.json, as SVG
//   node report.mjs --import-check CHECK OUT    traced beside simulated latencies, as SVG
// The first four can be combined, in that order. --format png|pdf after them writes images instead;
// each --chart NAME picks one. faultline puts --stage DIR before them, without which any file of
// the same name is overwritten, and --ignore FILE for each file of the user with a result's name.
// Exit status: 0 drawn, 2 bad input, 3 internal fault.
import {existsSync} from 'node:fs';
import {join, relative, resolve, sep} from 'node:path';
import {setFlagsFromString} from 'node:v8';

import {architectureSection, drawArchitecture} from './architecture/index.mjs';
import {drawImportCheck, readImportCheck} from './charts/import_check.mjs';
import {
  chartsOfComparison,
  chartsOfRun,
  chartsOfSweep,
  chartsOfVerdict,
  spacetimeChart,
} from './charts/index.mjs';
import {drawImages, drawPages} from './drawing.mjs';
import {BadInput} from './json.mjs';
import {readJson} from './json_file.mjs';
import * as cap from './pages/cap.mjs';
import * as capacity from './pages/capacity.mjs';
import {comparisonPage} from './pages/comparison.mjs';
import {experimentReport} from './pages/experiment.mjs';
import * as explain from './pages/explain.mjs';
import {withLesson} from './pages/lesson.mjs';
import * as resilience from './pages/resilience.mjs';
import {runPage} from './pages/run.mjs';
import * as study from './pages/study.mjs';
import {sweepPage} from './pages/sweep.mjs';
import {
  ignored,
  isOffered,
  readArchitecture,
  readFindings,
  readRun,
  requireFolder,
  toldApart,
} from './read.mjs';
import {readComparison, readSweep} from './summaries.mjs';
import {runtimeSources} from './vega.mjs';
import {printError, stageGroups, writeAll, writeInto} from './write.mjs';

// The process ends before optimised code has paid for its compilation, or a small heap for its
// many collections.
setFlagsFromString('--no-opt');
setFlagsFromString('--no-maglev');
setFlagsFromString('--semi-space-growth-factor=16');

/** @typedef {import('./drawing.mjs').Report} Report */

/** @type {Map<string, ReturnType<typeof readRun>>} */
const runsRead = new Map();

/** A compared run is read once for its own report and the comparison. @param {string} folder */
function runIn(folder) {
  // Only the charts of services go on after the clients stop.
  if (!runsRead.has(folder)) runsRead.set(folder, readRun(folder, {restoredScope: 'service'}));
  return runsRead.get(folder);
}

/** Each distinct architecture among the runs, with the scenarios that have it. */
function diagramsOf(runs) {
  const diagrams = new Map();
  for (const {architecture, result} of runs.filter((run) => run.architecture)) {
    const key = JSON.stringify([architecture.workloads, architecture.services]);
    if (!diagrams.has(key)) {
      const name = diagrams.size === 0 ? 'architecture' : `architecture-${diagrams.size + 1}`;
      diagrams.set(key, {name, svg: drawArchitecture(architecture), scenarios: []});
    }
    diagrams.get(key).scenarios.push(result.scenario);
  }
  return [...diagrams.values()];
}

/** @type {(out: string, folders: string[]) => Report} */
function comparisonReport(out, folders) {
  const read = folders.map(runIn);
  const path = join(out, 'comparison.json');
  const ofTrials = existsSync(path) && 'differences' in Object(readJson(path));
  const summary = ofTrials ? readComparison(path, read) : null;
  const decided = readFindings(out);
  const results = toldApart(read.map(({result}) => result), folders, decided.names);
  const runs = read.map((run, i) => ({...run, result: results[i]}));
  const comparison =
    summary && {...summary, scenarios: toldApart(summary.scenarios, folders, decided.names)};
  const charts = chartsOfComparison(runs, comparison);
  const links = folders.map(
    (folder) => `${relative(out, folder).replaceAll(sep, '/') || '.'}/report.html`,
  );
  const diagrams = diagramsOf(runs);
  const opening = {...decided, diagrams};
  const page = () => comparisonPage(runs, comparison, charts, runtimeSources(), links, opening);
  return withLesson({folder: out, name: 'report.html', charts, diagrams, page}, decided.lesson);
}

/** @type {(folder: string) => Report} */
function runReport(folder) {
  const run = runIn(folder);
  const charts = chartsOfRun(run);
  const diagram = architectureSection(run);
  const diagrams = [{name: 'architecture', svg: diagram?.svg}];
  const page = () => runPage(run, charts, runtimeSources(), diagram);
  return withLesson({folder, name: 'report.html', charts, diagrams, page}, run.lesson);
}

/** @type {(folder: string) => Report} */
function sweepReport(folder) {
  requireFolder(folder);
  const sweep = readSweep(join(folder, 'sweep.json'));
  const charts = chartsOfSweep(sweep);
  const page = () => sweepPage(sweep, charts, runtimeSources(), readFindings(folder).sweep);
  return {folder, name: 'sweep.html', charts, page};
}

/** @type {(folder: string) => Report} */
function verdictReport(folder) {
  const charts = chartsOfVerdict(readJson(join(folder, 'verdict.json')));
  return {folder, name: 'witness.svg', charts};
}

/** @type {(folder: string) => Report} of a run in which a model failed */
function failureReport(folder) {
  const spec = spacetimeChart({spacetime: readJson(join(folder, 'spacetime.json'))});
  return {folder, name: 'report.html', charts: [{name: 'spacetime', spec}]};
}

const reportsByFile = Object.entries({
  'sweep.json': sweepReport,
  'capacity.json': (folder) => experimentReport('capacity', capacity, folder),
  'explain.json': (folder) => experimentReport('explain', explain, folder),
  'resilience.json': (folder) => experimentReport('resilience', resilience, folder),
  'cap.json': (folder) => experimentReport('cap', cap, folder),
  'study.json': (folder) => experimentReport('study', study, folder),
  'result.json': runReport,
});

/** A folder without results is refused as a run's. @param {string} folder */
function reportsIn(folder) {
  const found = reportsByFile.filter(([file]) => isOffered(folder, file));
  if (found.length === 0 && isOffered(folder, 'spacetime.json')) return [failureReport(folder)];
  return found.length > 0 ? found.map(([, report]) => report(folder)) : [runReport(folder)];
}

const usage =
  'usage: report.mjs DIR... | --sweep DIR | --compare OUT DIR DIR... | --verdict DIR, ' +
  'each with [--format png|pdf [--chart NAME]...] | --draw ARCHITECTURE OUT | --import-check CHECK OUT';

/** @param {string[]} words */
async function drawReports(words) {
  const operands = () => {
    const end = words.findIndex((word) => /^--(sweep|compare|verdict|format|chart)$/.test(word));
    return words.splice(0, end < 0 ? words.length : end);
  };
  const given = [...words];
  const stage = words[0] === '--stage' ? words.splice(0, 2)[1] : '';
  while (words[0] === '--ignore') ignored.add(resolve(words.splice(0, 2)[1]));
  const reports = operands().flatMap(reportsIn);
  const names = [];
  let format = '';
  while (words.length > 0) {
    const [option, value] = words.splice(0, 2);
    const more = operands();
    if (value === undefined || (option === '--compare') !== more.length > 0) {
      throw new BadInput(usage);
    }
    if (option === '--compare') reports.push(comparisonReport(value, more));
    else if (option === '--sweep') reports.push(sweepReport(value));
    else if (option === '--verdict') reports.push(verdictReport(value));
    else if (option === '--chart') names.push(value);
    else if (['png', 'pdf'].includes(value)) format = value;
    else throw new BadInput(`--format: there is no format "${value}" (known: png, pdf)`);
  }
  if (reports.length === 0 || (format === '' && names.length > 0)) throw new BadInput(usage);
  const groups = await (format === '' ? drawPages(reports) : drawImages(reports, format, names));
  if (stage) return stageGroups(groups, stage, given);
  for (const {folder, files} of groups) writeInto(folder, files);
}

async function main(words) {
  if (words[0] === '--draw') {
    if (words.length !== 3) throw new BadInput(usage);
    writeAll([{path: words[2], text: drawArchitecture(readArchitecture(words[1]))}]);
  } else if (words[0] === '--import-check') {
    if (words.length !== 3) throw new BadInput(usage);
    writeAll([{path: words[2], text: await drawImportCheck(readImportCheck(words[1]))}]);
  } else {
    await drawReports(words);
  }
}

try {
  await main(process.argv.slice(2));
} catch (error) {
  printError(error instanceof BadInput ? error.message : `report: internal error: ${error.stack}`);
  process.exitCode = error instanceof BadInput ? 2 : 3;
}
