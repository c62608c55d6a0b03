// The page of `faultline resilience`: single points of failure on the diagram, the downtime of a
// year by failure mode, and the ranked table.
import {drawArchitecture} from '../architecture/index.mjs';
import {page} from '../document.mjs';
import {escape, figures, table} from '../html.mjs';
import {BadInput, requireMembers} from '../json.mjs';
import {readJson} from '../json_file.mjs';
import {bad, config, palette, schema, titled} from '../theme.mjs';
import {amount, counted, listed, lostWritesText, percent, roughPercent, span} from '../words.mjs';
import {findingsList} from './sections.mjs';

/**
 * @typedef {{name: string, kind: string, single_point_of_failure: boolean, availability: number,
 *   outage?: number, per_year?: number, nodes?: string[], downtime: number, share: number,
 *   lost_writes: number, violated: string[], harms?: string[], cause: string}} Mode
 * @typedef {{scenario: string, findings: string[], notes: string[], modes: Mode[],
 *   expectations: {text: string, found: string, met: boolean}[], downtime: {value: number},
 *   without_failures: {downtime: number},
 *   architecture: import('../architecture/graph.mjs').Architecture}} Resilience
 */

const maxBars = 12;
/** Units of downtime, each with its seconds. @type {[string, number][]} */
const units = [
  ['days', 86_400],
  ['h', 3600],
  ['min', 60],
  ['s', 1],
];

/** @param {number} seconds */
const unitOf = (seconds) => units.find(([, size]) => seconds >= 2 * size) ?? units[3];

/** @param {number} seconds */
function longSpan(seconds) {
  const [unit, size] = unitOf(seconds);
  return seconds > 0 && seconds < 1 ? span(seconds) : `${amount(seconds / size)}\u00a0${unit}`;
}

/** @param {string} path @returns {Resilience} */
export function readResilience(path) {
  const result = readJson(path);
  const lists = ['findings', 'notes', 'modes', 'expectations'];
  const others = ['scenario', 'downtime', 'without_failures', 'architecture'];
  requireMembers(path, result, [...others, ...lists]);
  const damaged = lists.find((name) => !Array.isArray(result[name]));
  if (damaged) {
    throw new BadInput(`${path}: /${damaged}: not a list (run faultline resilience again)`);
  }
  for (const mode of result.modes) {
    requireMembers(path, mode, ['name', 'kind', 'downtime', 'share', 'violated', 'cause']);
  }
  return result;
}

/** @param {Resilience} result */
function downtimeByMode({modes, downtime, without_failures: calm}) {
  const all = [{name: 'without any failure', single_point_of_failure: false, ...calm}, ...modes];
  const largest = all.filter((each) => each.downtime > 0).sort((a, b) => b.downtime - a.downtime);
  if (largest.length === 0) return null;
  const [unit, size] = unitOf(largest[0].downtime);
  const kinds = ['single point of failure', 'other'];
  const values = largest.slice(0, maxBars).map((each) => ({
    failure: each.name,
    value: each.downtime / size,
    downtime: longSpan(each.downtime),
    kind: kinds[each.single_point_of_failure ? 0 : 1],
  }));
  return {
    $schema: schema,
    config,
    title: titled(
      'Expected downtime by failure mode',
      `${longSpan(downtime.value)} a year in total${largest.length > maxBars ? `; the largest ${maxBars}` : ''}`,
    ),
    width: 520,
    height: values.length * 24,
    data: {values},
    encoding: {
      x: {
        field: 'value',
        type: 'quantitative',
        title: `${unit} a year`,
        axis: {tickCount: 6},
        scale: {domain: [0, 1.15 * values[0].value], nice: false}, // room for the label
      },
      y: {
        field: 'failure',
        type: 'nominal',
        title: null,
        axis: {labelLimit: 260},
        scale: {domain: values.map(({failure}) => failure), paddingInner: 0.25},
      },
      tooltip: [{field: 'failure'}, {field: 'downtime'}],
    },
    layer: [
      {
        mark: {type: 'bar'},
        encoding: {
          color: {field: 'kind', type: 'nominal', scale: {domain: kinds, range: [bad, palette[0]]}},
        },
      },
      {mark: {type: 'text', align: 'left', dx: 4}, encoding: {text: {field: 'downtime'}}},
    ],
  };
}

/** @param {Resilience} result */
export const chartsOfResilience = (result) => [
  {name: 'downtime', absent: null, spec: downtimeByMode(result)},
];

/**
 * The architecture diagram. Nodes whose crash or slowdown is not survived are marked, and their
 * services are tagged.
 * @param {Resilience} result
 */
export function singlePointsDiagram({architecture, modes}) {
  const fatal = modes.filter((mode) => mode.single_point_of_failure);
  /** @type {Map<string, 'down' | 'impaired'>} */
  const conditions = new Map();
  for (const {kind, nodes = []} of fatal) {
    for (const node of nodes) {
      if (kind === 'crash') conditions.set(node, 'down');
      if (kind === 'slow' && !conditions.has(node)) conditions.set(node, 'impaired');
    }
  }
  /** @type {Map<string, string>} */
  const tags = new Map();
  for (const [name, {nodes}] of Object.entries(architecture.services ?? {})) {
    const own = nodes.map((node) => conditions.get(node.name));
    if (own.includes('impaired')) tags.set(name, 'SPOF if slow');
    if (own.includes('down')) tags.set(name, 'SPOF');
  }
  const places = fatal.filter(({kind}) => kind !== 'crash' && kind !== 'slow');
  const text = [
    tags.size > 0
      ? 'SPOF: single point of failure. Requests fail until the marked node is repaired.'
      : 'No node is a single point of failure.',
    ...(places.length > 0 ? [`Other single points of failure: ${listed(places.map(({name}) => name))}.`] : []),
  ].join('\n');
  return drawArchitecture(architecture, {conditions, tags, text});
}

/** @param {Mode[]} modes */
function modeTable(modes) {
  /** @type {(title: string, rows: Mode[], tone?: string) => object[]} */
  const group = (title, rows, tone = '') => [
    ...(rows.length > 0 ? [{head: true, cells: [title]}] : []),
    ...rows.map((mode) => ({
      cells: [
        {text: mode.name, tone},
        mode.per_year === undefined ? '' : amount(mode.per_year),
        percent(mode.availability),
        mode.outage === undefined ? '' : longSpan(mode.outage),
        longSpan(mode.downtime),
        roughPercent(mode.share),
        mode.lost_writes > 0 ? lostWritesText(mode) : '',
        mode.violated.length > 2
          ? `${mode.violated[0]} and ${mode.violated.length - 1} more`
          : mode.violated.join(', '),
        [mode.cause, ...(mode.harms ?? [])].filter(Boolean).join('; '),
      ],
    })),
  ];
  const others = modes.filter((mode) => !mode.single_point_of_failure);
  const fatal = modes.filter((mode) => mode.single_point_of_failure);
  const overlaps = others.filter(({kind}) => kind === 'overlap');
  const survived = others.filter(({kind}) => kind !== 'overlap');
  return table(
    [
      ...['failure', 'times a year', 'availability', 'outage', 'downtime a year', 'share'],
      ...['lost', 'violated', 'cause; other harms'],
    ],
    [
      ...group('Single points of failure', fatal, 'bad'),
      ...group('Survived', survived),
      ...group('Overlapping failures', overlaps),
    ],
    'modes',
  );
}

/** @type {(result: Resilience, diagram: string, charts: any[], runtime: string[]) => string} */
export function resiliencePage(result, diagram, charts, runtime) {
  const title = `${result.scenario}: resilience`;
  /** @type {(items: string[], style?: string) => string} */
  const list = (items, style = '') =>
    items.length > 0 ? `<ul class="${style}"><li>${items.join('</li>\n<li>')}</li></ul>` : '';
  const expectations = result.expectations.map(
    ({text, found, met}) =>
      `<strong class="${met ? 'good' : 'bad'}">${met ? 'met' : 'unmet'}</strong> ${escape(`${text} (found ${found})`)}`,
  );
  const body = `<h1>${escape(title)}</h1>
${findingsList(result.findings)}${list(expectations)}
<figure id="single-points"><div class="diagram">${diagram}</div></figure>
${figures(charts)}
<h2>${counted(result.modes.length, 'failure mode')}</h2>
${modeTable(result.modes)}
<p class="dim">Availability, outage and lost writes are those of one failure, until its repair.</p>
<h2>Assumptions</h2>
${list(result.notes.map(escape), 'dim')}`;
  const css = `.modes :is(td, th):nth-last-child(-n + 2) { text-align: left; white-space: normal; }
.modes td:first-child { min-width: 15rem; }`;
  return page(title, body, charts, runtime, {css});
}
