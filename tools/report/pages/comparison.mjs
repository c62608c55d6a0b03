// The page of several scenarios, side by side: a run of each, or many trials and what differs in
// them beyond chance.
import {cutShortInTrials, cutShortNote, extrapolationNote, largeRunNote, resamplesNote, withFootnote} from '../caveats.mjs';
import {namesIn, unitOf} from '../charts/differences.mjs';
import {spoken} from '../charts/promises.mjs';
import {page} from '../document.mjs';
import {aboutRepeats, escape, faults, figures, folded, notDrawn, table} from '../html.mjs';
import {estimateIn, metricOf, pathsOf, phasesCompared} from '../metrics.mjs';
import {comparisonOfFirstTimes, repeats, rowsOf, textOfRow} from '../phases.mjs';
import {hasPartition} from '../relevance.mjs';
import {
  counted,
  intervalName,
  kindName,
  listed,
  percent,
  plusMinus,
  shareOfTrials,
} from '../words.mjs';
import {classesOf, outcomeCell} from './checks.mjs';
import {hasFault, isNothing, metricText, phasesOf} from './clients.mjs';
import {expectationText, unmetList} from './expectations.mjs';
import {costsSideBySide} from './cost.mjs';
import {sideBySide} from './partition.mjs';
import {findingsList, mainChart, namedCharts, topicSections} from './sections.mjs';
import {servicesSideBySide} from './services.mjs';

const worstOff = 'in the worst region or side';

/** The rows of a phase, [title, text]; latency by kind of operation if there are several. */
const compared = (kinds) =>
  pathsOf('comparison_page').flatMap((path) => {
    const {heading} = metricOf(path);
    if (kinds.length > 1 && path.startsWith('latency.')) {
      return kinds.map((kind) => [
        `${kindName(kind)} ${heading}`,
        (p) => metricText(p.kinds?.[kind], path),
      ]);
    }
    const row = [heading, (p) => metricText(p, path)];
    return path === 'availability' ? [row, [worstOff, (p) => percent(p.least_served)]] : [row];
  });

/** A table for each workload of any run; a metric that is zero in all runs has no row. */
function singleFigures(runs) {
  const names = runs.map((run) => run.result.scenario);
  const workloads = new Set(runs.flatMap(({result}) => Object.keys(result.workloads)));
  return [...workloads]
    .map((workload) => {
      const having = runs.filter(({result}) => result.workloads[workload]);
      const same = having.map(({result}) => result.workloads[workload]);
      const phases = runs.map((run) => phasesOf(run, workload));
      const [{result}] = having;
      const rows = rowsOf(phasesCompared(same), result.faults);
      const kinds = new Set(same.flatMap((each) => Object.keys(each.phases.all.kinds ?? {})));
      const linesOf = (row) =>
        compared([...kinds])
          .map(([title, text]) => [
            title,
            ...phases.map((own) => textOfRow(row, own, (found) => (found ? text(found) : '–'))),
          ])
          .filter(([title, ...cells]) =>
            title === worstOff
              ? cells.some((cell) => !['–', percent(1)].includes(cell))
              : title === 'availability' || !cells.every(isNothing),
          );
      const bodyRows = rows.flatMap((row) => [
        {
          head: true,
          fault: hasFault(result, row.names[0]),
          cells: [row.text],
        },
        ...linesOf(row).map((cells) => ({cells})),
      ]);
      return `<h2>Results: ${escape(workload)}</h2>\n${table(['', ...names], bodyRows)}${aboutRepeats(rows)}`;
    })
    .join('\n');
}

/** A table of checks, folded if all scenarios have the same cells. */
function checksTable(heading, names, rows) {
  if (rows.length === 0) return '';
  const differing = rows.filter(
    ({cells: [, ...cells]}) => new Set(cells.map((cell) => cell.text ?? cell)).size > 1,
  ).length;
  const summary =
    differing === 0 ? 'the same in every scenario' : `${differing} of ${rows.length} differ`;
  return folded(`${heading}: ${summary}`, table(['guarantee', ...names], rows), differing > 0);
}

function singleChecks(runs) {
  const known = new Set(runs.flatMap(({result}) => Object.keys(result.checks)));
  const rows = [...known].map((name) => ({
    cells: [spoken(name), ...runs.map((run) => outcomeCell(run, name))],
  }));
  return checksTable(
    'Guarantees',
    runs.map((run) => run.result.scenario),
    rows,
  );
}

/** The first scenario's figures, and by how much those of the others differ. */
function differences(all, {result}) {
  const comparison = comparisonOfFirstTimes(all, result.faults);
  const note = repeats(result)
    ? '<p class="dim">A repeated fault is shown at its first occurrence.</p>'
    : '';
  const names = namesIn(comparison);
  const [first] = comparison.scenarios;
  const paths = [...new Set(comparison.differences.map(({metric}) => metric))];
  const cell = (position, workload, phase, path) => {
    const found = comparison.differences.find(
      (each) =>
        each.position === position &&
        each.workload === workload &&
        each.phase === phase &&
        each.metric === path,
    );
    if (found === undefined) return '–';
    if (found.value === 0 && found.high === 0) return 'same';
    const text = plusMinus(found, unitOf(path), {signs: true});
    return found.differs ? {text: `${text}\u00a0★`, tone: 'strong'} : text;
  };
  return Object.entries(first.workloads)
    .map(([workload, figuresOf]) => {
      const same = comparison.scenarios.map(({workloads}) => workloads[workload]);
      const bodyRows = phasesCompared(same).flatMap((phase) => [
        {head: true, cells: [phase]},
        ...paths
          .map((path) => ({
            cells: [
              metricOf(path).name,
              plusMinus(estimateIn(figuresOf.phases[phase], path), metricOf(path)),
              ...names.slice(1).map((_, i) => cell(i + 1, workload, phase, path)),
            ],
          }))
          .filter(
            ({cells: [, own, ...others]}) =>
              !/^(–|0\b[^.]*)$/.test(own) || others.some((text) => !['same', '–'].includes(text)),
          ),
      ]);
      return `<h2>${escape(workload)}: differences from ${escape(names[0])}</h2>\n${table(['', ...names], bodyRows)}${note}`;
    })
    .join('\n');
}

function checksHeld(comparison) {
  const known = [...new Set(comparison.scenarios.flatMap(({checks}) => Object.keys(checks)))];
  const rows = known.map((name) => ({
    cells: [
      spoken(name),
      ...comparison.scenarios.map(({checks}) =>
        checks[name] ? shareOfTrials(checks[name].held).times.replaceAll(' ', '\u00a0') : '–',
      ),
    ],
  }));
  return checksTable('Trials in which each check was not violated', namesIn(comparison), rows);
}

/** [{scenario, text}]: of single runs their results say it, of trials their summary. */
function unmetIn(runs, comparison) {
  if (comparison !== null) return comparison.unmet ?? [];
  return runs.flatMap(({result}) =>
    result.expectations
      .filter(({met}) => !met)
      .map((each) => ({
        scenario: result.scenario,
        text: expectationText(each, result),
      })),
  );
}

/** @param {object[]} runs @param {object | null} comparison */
function cutShort(runs, comparison) {
  if (comparison !== null) {
    const {scenarios} = comparison;
    return scenarios.map(cutShortInTrials).join('') + resamplesNote(scenarios);
  }
  return runs
    .flatMap(({result}) =>
      Object.entries(result.workloads)
        .filter(([, workload]) => workload.ended_early)
        .map(([name]) => cutShortNote(name, `in "${result.scenario}"`)),
    )
    .join('');
}

/** What may be said of each scenario, and of which nothing. */
function conclusions(comparison) {
  const items = namesIn(comparison)
    .slice(1)
    .map((name, i) => {
      const own = comparison.differences.filter(({position}) => position === i + 1);
      const proven = own.filter(({differs}) => differs).length;
      return proven === 0
        ? `${name}: none of ${own.length} metrics differs significantly`
        : `${name}: ${proven} of ${own.length} metrics differ significantly (★)${proven < own.length ? '; the others are inconclusive' : ''}`;
    });
  return `<ul>${items.map((item) => `<li>${escape(item)}</li>`).join('\n')}</ul>`;
}

function origin(runs, comparison) {
  const {seed} = runs[0].result;
  if (comparison === null) {
    return `One trial each, with the same seed (${seed}). Differences of a few percent may be noise; use --trials to tell.`;
  }
  const sure = intervalName(comparison.confidence);
  return (
    `Paired differences of ${comparison.trials} trials with the same seeds; ± is the ${sure}. ` +
    `★ marks significant differences, jointly at ${sure.replace(' interval', '')} by ${escape(comparison.correction)}'s correction for ${comparison.differences.length + (comparison.service_differences?.length ?? 0)} comparisons.`
  );
}

/** Measured and claimed PACELC classes; folded without a partition. */
function classes(runs) {
  if (runs.every(({result}) => Object.keys(result.measured).length === 0)) return '';
  const rows = runs.map((run) => {
    const all = Object.keys(run.result.measured).map((name) => classesOf(run, name));
    const [measured, claim] = [0, 1].map((i) => all.map((each) => each[i]).join('; '));
    return {cells: [run.result.scenario, measured, claim === measured ? 'the same' : claim]};
  });
  const partitioned = runs.some(({result}) => hasPartition(result));
  return folded(
    partitioned ? 'PACELC' : 'PACELC: no network partition in these runs',
    table(['scenario', 'measured', 'claimed'], rows),
    partitioned,
  );
}

/** What befalls the scenarios: said once, if it is the same. */
function faultsOf(runs) {
  const lists = runs.map(({result}) => faults(result));
  if (lists.every((list) => list === lists[0])) return lists[0];
  return runs.map(({result}) => faults(result, `Faults in ${result.scenario}`)).join('\n');
}

/** The settings in which the scenarios differ. */
function settingsTable(settings, names, folders) {
  if (settings.length === 0) return '';
  const rows = settings.map(({setting, values}) => ({
    cells: [setting, ...values.map((value) => String(value ?? '–'))],
  }));
  return folded(
    `Settings that differ: ${settings.length}`,
    table(['setting', ...names], rows, 'settings', ['', ...folders]),
  );
}

/** So many letters fit one line of the heading. */
const maxTitle = 64;

function titleOf(names, hasSides) {
  const all = names.join(' vs ');
  if (all.length <= maxTitle) return all;
  return hasSides ? 'CP vs AP in a network partition' : `${counted(names.length, 'scenario')} compared`;
}

/** Each diagram once; if there are several, each says whose it is. */
const diagramsOf = (diagrams) =>
  diagrams
    .map(({name, svg, scenarios}) => {
      const caption =
        diagrams.length > 1 ? `<figcaption>${escape(listed(scenarios))}</figcaption>` : '';
      return `<figure id="${name}" class="diagram">${caption}${svg}</figure>`;
    })
    .join('\n');

/**
 * `comparison` is of the trials of which `runs` are the first, or null. `opening` has the findings,
 * table and settings of findings.json, the names of the runs' folders, and diagrams: {name, svg, scenarios}.
 */
export function comparisonPage(runs, comparison, charts, runtime, links, opening = {}) {
  const {findings = [], settings = [], folders = [], diagrams = []} = opening;
  const names = runs.map((run) => run.result.scenario);
  const sides = charts.filter(({kind}) => kind === 'side');
  const title = titleOf(names, sides.length > 0);
  const inDetail = (summary, html) => (sides.length > 0 && html ? folded(summary, html) : html);
  const rows = (opening.table ?? []).map((row) => ({cells: [row.title, ...row.cells]}));
  const reports = names.map(
    (name, i) => `<a href="${escape(encodeURI(links[i]))}">${escape(name)}</a>`,
  );
  const unmet = unmetIn(runs, comparison).map(({scenario, text}) => `${scenario}: ${text}`);
  const checks = comparison ? checksHeld(comparison) : singleChecks(runs);
  const large = (comparison?.scenarios ?? runs.map(({result}) => result)).map(largeRunNote).join('');
  let named = namedCharts(findings, charts.filter((chart) => !sides.includes(chart)));
  if (sides.length === 0 && !named.html) named = mainChart(findings, charts);
  const texts = {
    cost: {below: costsSideBySide(runs)},
    consistency: {below: classes(runs) + checks},
  };
  const rest = `${comparison && findings.length === 0 ? conclusions(comparison) : ''}
${unmetList(unmet)}${cutShort(runs, comparison)}
${sideBySide(runs, sides.slice(0, 2)) || named.html}
${rows.length > 0 ? table(['', ...names], rows, 'answer') : ''}${large}
${sideBySide(runs, sides.slice(2), 'more-sides')}
${settingsTable(settings, names, folders)}
${inDetail('All scenarios in one chart', figures(named.others.filter(({kind}) => kind === 'partition')))}${sides.length > 0 ? named.html : ''}
${inDetail('Architecture', diagramsOf(diagrams))}
${faultsOf(runs)}
<p class="dim">${origin(runs, comparison)} Reports of the single runs: ${reports.join(' · ')}.</p>${servicesSideBySide(runs, comparison)}
${topicSections(named.others, findings, texts)}
${withFootnote(comparison ? differences(comparison, runs[0]) : singleFigures(runs))}
<footer>${notDrawn(charts)}</footer>`;
  const scaled = runs.map(({result}, i) => extrapolationNote(result, names[i])).join('');
  const body = `<h1>${escape(title)}</h1>${scaled}\n${findingsList(findings, charts, rest)}\n${rest}`;
  return page(title, body, charts, runtime);
}
