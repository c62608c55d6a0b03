// The page of a run; of a run that is the first of several trials, all trials' figures.
import {cutShortInTrials, cutShortNote, estimateNotes, extrapolationNote, largeRunNote} from '../caveats.mjs';
import {page} from '../document.mjs';
import {escape, faults, folded, notDrawn} from '../html.mjs';
import {limitsOf, loadPhase} from '../resources.mjs';
import {inPhase, shareOfTrials, span} from '../words.mjs';
import {checksTable, pacelc, sampleNote, witnesses} from './checks.mjs';
import {outagesList, workloadTables} from './clients.mjs';
import {costTable} from './cost.mjs';
import {expectationText, expectationsList, unmetList, withVerdictName} from './expectations.mjs';
import {pathsHtml} from './paths.mjs';
import {findingsList, namedCharts, topicSections} from './sections.mjs';
import {serviceDetails, serviceTables} from './services.mjs';
import {setupHtml, tablesHtml} from './tables.mjs';
import {expectationsTable, promisesTable, seedsOf} from './trials.mjs';

/** The load of each service and resource; folded unless one of them is a limit. */
function loadTable(run) {
  if (run.result.bottlenecks === undefined) return '';
  const phase = loadPhase(run);
  const isLimited = limitsOf(run.result, phase).length > 0;
  return folded(`Load by service${inPhase(phase)}`, tablesHtml(run.page, 'load'), isLimited);
}

/** How the warm-up was found, if nobody gave it. */
function foundWarmup(result) {
  const found = result.warmup_detection;
  return found ? ` (found by ${escape(found.method)} in ${found.pilots} pilot runs)` : '';
}

/** How a run was made: how long, with which seed, how often. */
function origin(result, trials) {
  const how = trials ? seedsOf(trials) : `seed ${result.seed}, one trial`;
  const warmup =
    result.warmup > 0 ? `; the first ${result.warmup} s are warm-up and not counted` : '';
  return `faultline ${escape(result.faultline)}, ${escape(how)}; ${Number(result.duration.toPrecision(6))} s simulated${warmup}${foundWarmup(result)}.`;
}

/** What a reader must know before any number: unmet expectations, and workloads cut short. */
function warnings({result, trials}) {
  if (trials) {
    const unmet = trials.expectations
      .filter(({met}) => met.value !== 1)
      .map(({text, met}) => `${withVerdictName(text)} (met in ${shareOfTrials(met).times} trials)`);
    return unmetList(unmet) + cutShortInTrials(trials);
  }
  const unmet = result.expectations.filter(({met}) => !met);
  const cut = Object.entries(result.workloads)
    .filter(([, workload]) => workload.ended_early)
    .map(([name, {ended_at: at}]) => cutShortNote(name, at ? `at ${span(at)}` : 'early'));
  return unmetList(unmet.map((each) => expectationText(each, result))) + cut.join('');
}

/** The words and tables of each section; of trials, what only single runs have is the first one's. */
function textsOf(run) {
  const {result, trials} = run;
  const first = (html) =>
    trials && html ? `<p class="dim">In the first of ${trials.trials} trials:</p>${html}` : html;
  return {
    availability: {above: first(outagesList(run))},
    latency: {below: tablesHtml(run.page, 'kinds')},
    load: {below: loadTable(run)},
    cost: {below: costTable(run.page)},
    metrics: {below: first(serviceDetails(run))},
    consistency: {
      below:
        pacelc(run) +
        (trials ? promisesTable(run) : '') +
        first(checksTable(run)),
    },
    violations: {below: first(witnesses(result))},
    expectations: {above: trials ? expectationsTable(trials) : expectationsList(result)},
  };
}

/** `diagram` is that of architectureSection(), or null. */
export function runPage(run, charts, runtime, diagram = null) {
  const {result, trials, findings = []} = run;
  const named = namedCharts(findings, charts);
  const notes = estimateNotes(result) + largeRunNote(trials ?? result) + sampleNote(result);
  const description = `<p class="dim">${escape(result.description)}</p>`;
  const fitsOneLine = description.length <= 140;
  const rest = `${warnings(run)}${named.html}
${diagram?.html ?? faults(result)}
${pathsHtml(run.page)}${setupHtml(run.page)}${fitsOneLine ? '' : description}${notes}
${workloadTables(run)}${serviceTables(run)}
${topicSections(named.others, findings, textsOf(run))}
<footer>
${diagram ? faults(result) : ''}
<p class="dim">${origin(result, trials)}</p>
${notDrawn(charts)}
</footer>`;
  const body = `<h1>${escape(result.scenario)}</h1>
${fitsOneLine ? description : ''}${extrapolationNote(result)}
${findingsList(findings, charts, rest)}
${rest}`;
  return page(result.scenario, body, charts, runtime, diagram ?? {});
}
