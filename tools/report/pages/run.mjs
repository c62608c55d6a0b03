// The page of a run; of a run that is the first of several trials, all trials' figures.
import {aboutRepeats, escape, faults, figures, page, table} from '../html.mjs';
import {estimateIn, metricOf, withoutInterval} from '../metrics.mjs';
import {faultPhases, rowsOf, textOfRow} from '../phases.mjs';
import {count, counted, listed, percent, plusMinus, range, span} from '../words.mjs';
import {expectationsTable, promisesTable, seedsOf, workloadTables} from './trials.mjs';

export const verdictClass = {valid: 'good', invalid: 'bad'};

/** With its interval where this one run tells it. */
function sure(sureFigures, path, alone) {
  const estimate = estimateIn(sureFigures, path);
  return estimate === null ? alone : plusMinus(estimate, metricOf(path));
}

/** First what a partition makes a store choose between: to answer, or to be right. */
const phaseColumns = [
  ['answered well', (p, s) => sure(s, 'availability', percent(p.availability))],
  ['stale reads', (p) => percent(p.stale_fraction)],
  ['lost updates', (p) => count(p.lost_updates)],
  ['latency p50', (p, s) => sure(s, 'latency.p50', span(p.latency.p50))],
  ['latency p99', (p, s) => sure(s, 'latency.p99', span(p.latency.p99))],
  ['longest', (p) => span(p.latency.max)],
  ['goodput', (p, s) => sure(s, 'goodput', `${count(p.goodput)}\u00a0/s`)],
  ['failed', (p) => count(p.failed)],
  ['in doubt', (p) => count(p.unknown)],
  ['operations', (p) => count(p.operations)],
];

/** Where some answers had less than was asked for, these are told apart. */
const columnsOf = (workload) =>
  workload.phases.all?.degraded > 0
    ? [
        ['answered', phaseColumns[0][1]],
        ['degraded', (p) => percent(p.degraded_fraction)],
        ...phaseColumns.slice(1),
      ]
    : phaseColumns;

export function phasesOf(result) {
  const names = result.phases.map((phase) => phase.name);
  return names.length === 1 ? names : [...names, 'all'];
}

/** Whether a phase is one of those in which something was wrong. */
export const hasFault = (result, name) =>
  faultPhases(result).some((phase) => phase.name === name);

const endedEarly =
  'It ended early, after as many operations as its most_operations allows: rates are of the time until then.';

function workloadTable(name, workload, result) {
  const phases = phasesOf(result).filter((phase) => workload.phases[phase]);
  const rows = rowsOf(phases, result.faults);
  const textOf = (figure, row) =>
    textOfRow(row, workload.phases, (found, phase) =>
      figure(found, workload.intervals?.[phase] ?? {}),
    );
  const columns = columnsOf(workload).filter(([, figure]) =>
    rows.some((row) => textOf(figure, row) !== '–'),
  );
  const bodyRows = rows.map((row) => ({
    fault: hasFault(result, row.names[0]),
    cells: [row.text, ...columns.map(([, figure]) => textOf(figure, row))],
  }));
  const connections = factsOfConnections(workload.phases.all);
  return (
    `<h2>What ${escape(name)} saw of ${escape(workload.target)}</h2>\n` +
    table(['', ...columns.map(([heading]) => heading)], bodyRows) +
    aboutRepeats(rows) +
    (workload.ended_early ? `<p>${endedEarly}</p>` : '') +
    (connections.length === 0 ? '' : `<p>${escape(connections.join('; '))}.</p>`) +
    aboutIntervals(workload)
  );
}

/** Of whoever keeps connections to those whom he asks. */
function factsOfConnections({connections}) {
  if (connections === undefined) return [];
  const {used, requests_per_connection: each, retransmissions} = connections;
  return [
    `${counted(used, 'connection')} used, ${count(each)} requests on each`,
    ...(retransmissions > 0 ? [`${counted(retransmissions, 'packet')} sent again`] : []),
  ];
}

/** What intervals of one run are, and why some figures have none. */
function aboutIntervals(workload) {
  const paths = ['availability', 'goodput', 'latency.p50', 'latency.p99'];
  return Object.values(workload.intervals ?? {})
    .map((figures) => {
      const without = withoutInterval(figures, paths);
      const known =
        without.flatMap((each) => each.paths).length < paths.length
          ? ['± is half of a 95 % interval, from stretches of this run; what chance decides once, at its beginning, only trials show.']
          : [];
      const whys = without.map(
        (each) =>
          `No interval for ${listed(each.paths.map((path) => metricOf(path).name))}: ${each.why}.`,
      );
      return `<p class="dim">${escape([...known, ...whys].join(' '))}</p>`;
    })
    .join('');
}

/** "PC/EL" of what was claimed or measured. */
export function pacelcWord({partition, else: otherwise}) {
  return `P${partition ?? '?'}/E${otherwise ?? '?'}`;
}

/** What services were measured to be, by `wordOf`, beside what they claim; and why, if that is known. */
function pacelc({services: all}, measured, wordOf) {
  const services = Object.entries(measured);
  if (services.length === 0) return ''; // nobody keeps data
  const classes = services.map(([name, each]) => {
    const whose = services.length > 1 ? `${name}: ` : '';
    const claimed = pacelcWord(all[name].claims);
    const whys = (each.why ?? []).map(
      (why) => `<p>${escape(why[0].toUpperCase() + why.slice(1))}.</p>`,
    );
    return `<p class="class">${escape(`${whose}measured ${wordOf(each)}, claimed ${claimed}`)}</p>
${whys.join('\n')}`;
  });
  return `<h2>PACELC</h2>\n${classes.join('\n')}`;
}

/** What broke a promise. One witness may break several: the last of them tells it. */
function witnessOf(name, checks) {
  const told = ({witness}) => witness[0]?.explanation;
  const explanation = told(checks[name]);
  if (explanation === undefined) return '';
  const last = Object.keys(checks).findLast((each) => told(checks[each]) === explanation);
  return `<dd>${escape(last === name ? explanation : `See ${last.replaceAll('_', ' ')}.`)}</dd>`;
}

function checks(result) {
  if (Object.keys(result.checks).length === 0) return ''; // nobody keeps data
  const entries = Object.entries(result.checks).map(([name, check]) => {
    const more =
      check.violations > 0
        ? ` – ${counted(check.violations, 'violation')}, ${count(check.checked)} judged`
        : ` – ${count(check.checked)} judged`;
    return `<dt>${escape(name.replaceAll('_', ' '))}: <span class="${verdictClass[check.verdict] ?? ''}">${escape(check.verdict)}</span><span class="dim">${escape(more)}</span></dt>${witnessOf(name, result.checks)}`;
  });
  return `<h2>Checks</h2>\n<dl>${entries.join('\n')}</dl>`;
}

/** What the service's model counts: whatever has happened at all. */
function factsOfModel({figures, metrics}, all) {
  const shown = (name) => {
    const unit = metrics?.[name]?.unit;
    if (unit ? unit === 'fraction' : name.endsWith('_ratio')) return percent(all[name]);
    const isSpan = unit ? unit === 'duration' : name.endsWith('_time');
    return isSpan ? span(all[name]) : count(all[name]);
  };
  return figures
    .filter((name) => all[name] > 0)
    .map((name) => `${name.replaceAll('_', ' ')}: ${shown(name)}`);
}

function factsOfReplicas(all) {
  return [
    all.leader_changes === null
      ? null
      : `${counted(all.leader_changes, 'election')}, ${span(all.time_without_leader)} without a leader`,
    all.conflicts + all.lost_writes > 0
      ? `${counted(all.conflicts, 'conflict')}, ${counted(all.lost_writes, 'acknowledged write')} lost`
      : null,
  ];
}

/** How far replicas were apart when faults ended, in a sentence for each fault. */
function factsOfConvergence({after}) {
  const apart = after.filter((each) => each.diverged_keys > 0);
  if (after.length > 0 && apart.length === 0) return ['no key had diverged when a fault ended'];
  return [...new Set(apart.map(({fault}) => fault))].map((fault) => {
    const own = apart.filter((each) => each.fault === fault);
    const fromTo = (name, text) => {
      const figures = own.map((each) => each[name]);
      return range(text(Math.min(...figures)), text(Math.max(...figures)));
    };
    const keys = fromTo('diverged_keys', count);
    const times = own.length > 1 ? `, ${own.length} times` : '';
    const end = own.some((each) => each.converged_after === null)
      ? 'some never converged'
      : `all had converged after ${fromTo('converged_after', span)}`;
    return `${keys} ${keys === '1' ? 'key' : 'keys'} had diverged when "${fault}" ended${times}; ${end}`;
  });
}

/** "3 nodes", or "8 copies of 3 nodes (the busiest took 1.2 times its share of requests)". */
function deployed({nodes, copies, phases}) {
  if ((copies ?? 1) === 1) return `${nodes.length} nodes`;
  const busiest = phases.all.imbalance;
  const uneven =
    busiest === null ? '' : ` (the busiest took ${busiest.toFixed(1)} times its share of requests)`;
  return `${copies} copies of ${nodes.length / copies} nodes${uneven}`;
}

function services(result) {
  return Object.entries(result.services)
    .map(([name, service]) => {
      const {all} = service.phases;
      const facts = [
        `${deployed(service)} of the model ${service.model}`,
        ...service.notes,
        all.messages_per_operation === null
          ? null
          : `${all.messages_per_operation.toFixed(1)} messages and ${count(all.bytes_per_operation)} bytes per operation`,
        ...(service.claims === null ? [] : factsOfReplicas(all)),
        ...factsOfConnections(all),
        ...factsOfModel(service, all),
        ...factsOfConvergence(service.convergence),
      ].filter((fact) => fact !== null);
      return `<h2>${escape(name)}</h2>\n<ul>${facts.map((fact) => `<li>${escape(fact)}</li>`).join('')}</ul>`;
    })
    .join('\n');
}

function expectations(result) {
  if (result.expectations.length === 0) return '';
  const items = result.expectations.map(
    (expectation) =>
      `<li><span class="${expectation.met ? 'good' : 'bad'}">${expectation.met ? 'met' : 'not met'}</span> ${escape(expectation.text)} ` +
      `<span class="dim">(${escape(expectation.why ?? `found ${JSON.stringify(expectation.value)}`)})</span></li>`,
  );
  return `<h2>Expectations</h2>\n<ul>${items.join('\n')}</ul>`;
}

/** How the warm-up was found, if nobody gave it. */
function foundWarmup(result) {
  const found = result.warmup_detection;
  return found ? ` (found by ${escape(found.method)} in ${found.pilots} pilots)` : '';
}

/** How a run was made: how long, with which seed, how often. */
function origin(result, trials) {
  const how = trials ? seedsOf(trials) : `seed ${result.seed}, one trial`;
  return `faultline ${escape(result.faultline)}, ${escape(how)}; ${result.duration} s simulated, the first ${result.warmup} s are not counted${foundWarmup(result)}.`;
}

function ofOneTrial(run, charts) {
  const {result} = run;
  return `${Object.entries(result.workloads)
    .map(([name, workload]) => workloadTable(name, workload, result))
    .join('\n')}
${pacelc(result, result.measured, pacelcWord)}
${figures(charts)}
${checks(result)}
${services(result)}
${expectations(result)}`;
}

/** "PA/EL in 19, PA/EC in 1": what a service was measured to be, and in how many trials. */
export const classesFound = ({classes}) =>
  Object.entries(classes)
    .map(([word, times]) => `${word} in ${times}`)
    .join(', ');

/** All trials together, then what there is of the first one only. */
function ofTrials({result, trials}, charts) {
  return `${workloadTables(trials, result)}
${pacelc(result, trials.measured, (each) => `${classesFound(each)} of ${trials.trials} trials`)}
${promisesTable(trials)}
${expectationsTable(trials)}
${figures(charts)}
<h2>The first trial</h2>
<p class="dim">What follows is of the first of the ${trials.trials} trials, seed ${result.seed}; so are the charts that say it.</p>
${pacelc(result, result.measured, pacelcWord)}
${checks(result)}
${services(result)}`;
}

export function runPage(run, charts, runtime) {
  const {result} = run;
  const body = `<h1>${escape(result.scenario)}</h1>
<p>${escape(result.description)}</p>
<p class="dim">${origin(result, run.trials)}</p>
${faults(result)}
${run.trials ? ofTrials(run, charts) : ofOneTrial(run, charts)}`;
  return page(result.scenario, body, charts, runtime);
}
