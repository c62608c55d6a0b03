// The opening of a page, and its sections by topic. Findings link to charts and order the sections.
import {escape, figures, folded} from '../html.mjs';
import {counted, unbroken} from '../words.mjs';

/** @typedef {Record<string, any>} Json */
/** @typedef {{text: string, tone?: string, chart?: string, of?: string | null,
 *   metric?: string, from?: number, to?: number, detail?: boolean}} Finding */

/**
 * Sections in their default order. Each has topics, as findings name them, and each topic has kinds
 * of charts, the most telling first.
 * @type {Record<string, {heading: string, topics: Record<string, RegExp[]>}>}
 */
const sections = {
  availability: {
    heading: 'Availability and throughput',
    topics: {
      availability: [
        /^workloads-availability$/,
        /^(compare-)?availability$/,
        /-(availability|outage-longest|degraded-fraction)$/,
      ],
      throughput: [/^(compare-)?throughput$/, /-(throughput|goodput)$/],
      leaders: [/^leaders$/],
    },
  },
  latency: {
    heading: 'Latency',
    topics: {
      'latency-by-hop': [/^latency-by-hop$/],
      latency: [
        /^workloads-latency$/,
        /^(compare-)?latency$/,
        /^compare-latency/,
        /^latency-distribution$/,
        /-latency/,
      ],
    },
  },
  load: {heading: 'Load', topics: {load: [/^episode$/, /^utilisation$/, /^load$/, /^queue-length$/]}},
  shards: {heading: 'Shards', topics: {shards: [/^shard-map$/]}},
  cost: {heading: 'Cost', topics: {cost: [/^cost$/]}},
  metrics: {heading: 'Services', topics: {metrics: [/^parts$/, /^metric$/, /^size$/]}},
  consistency: {
    heading: 'Consistency',
    topics: {
      staleness: [/^(compare-)?staleness$/, /stale/, /^replication-lag$/],
      'replication-lag': [/^replication-lag$/],
      consistency: [/^consistency$/, /^diverged-keys$/, /lost-updates$/, /^promises$/, /^pacelc/],
      replicas: [/^key-versions$/],
    },
  },
  violations: {heading: 'Violations', topics: {violations: [/^spacetime$/, /^lost-write$/]}},
  expectations: {heading: 'Expectations', topics: {expectations: [/^expectations$/]}},
};

/** @param {RegExp[]} kinds @param {Json[]} charts @returns {Json[]} those drawn, in that order */
const ofKinds = (kinds, charts) => [
  ...new Set(kinds.flatMap((kind) => charts.filter((each) => each.spec && kind.test(each.kind)))),
];

/** @param {string} [topic] */
const sectionOf = (topic = '') =>
  Object.keys(sections).find((name) => Object.hasOwn(sections[name].topics, topic));

/** @type {(finding: Finding, charts: Json[]) => Json | undefined} */
const chartOfEpisode = ({chart, of, from = NaN, to = NaN}, charts) =>
  charts
    .filter((each) => each.kind === 'episode' && each.spec && from < each.to && each.from < to)
    .find((each) => each.of === of || chart === 'load');

/** @type {(finding: Finding, charts: Json[]) => Json | undefined} that of its episode or metric */
const chartNamedBy = (finding, charts) =>
  chartOfEpisode(finding, charts) ??
  charts.find(
    ({spec, of, metric}) =>
      finding.metric && spec && of === finding.of && metric === finding.metric,
  );

/**
 * The first two charts of episodes or metrics that findings name, to stand right below them.
 * @param {Finding[]} findings
 * @param {Json[]} charts
 * @returns {{html: string, others: Json[]}}
 */
export function namedCharts(findings, charts) {
  const shown = findings.filter(({detail}) => !detail);
  const named = [...new Set(shown.flatMap((each) => chartNamedBy(each, charts) ?? []))];
  const first = named.slice(0, 2);
  const open = figures(first.map((chart) => ({...chart, folded: false})));
  return {
    html: open && `<div class="named">\n${open}</div>`,
    others: charts.filter((chart) => !first.includes(chart)),
  };
}

/**
 * The id of what shows a finding best: an open chart before a folded one, then one of its subject.
 * @param {Finding} finding
 * @param {Json[]} charts
 * @param {string} rest the page below the findings
 * @returns {string | undefined}
 */
function anchorOf(finding, charts, rest) {
  const {chart: topic = '', of} = finding;
  if (chartOfEpisode(finding, charts)) return 'episode';
  // A monitor's finding without a chart of its own points to the parts or the table of its service.
  if (topic === 'metrics' && rest.includes(' id="results-')) {
    const parts = charts.find((each) => !finding.metric && each.kind === 'parts' && each.of === of);
    const ids = [chartNamedBy(finding, charts)?.name, parts?.name, `results-${of}`];
    const id = [...ids, 'results-services'].find((each) => rest.includes(` id="${escape(each)}"`));
    if (id) return id;
  }
  const section = sectionOf(topic);
  const own = section ? ofKinds(sections[section].topics[topic], charts) : [];
  const about = own.filter((each) => !of || each.of === of || each.of === null);
  const fitting = about.length > 0 ? about : own;
  const open = fitting.filter((each) => !each.folded);
  const cap = ['availability', 'staleness'].includes(topic) ? ofKinds([/^partition$/], charts) : [];
  if (cap.length > 0 && rest.includes(' id="sides"')) return 'sides';
  const best = [...cap, ...open.filter((each) => each.of === of), ...open];
  const others = topic === 'expectations' ? [] : fitting;
  return [...[...best, ...others].map(({name}) => name), `section-${section}`, topic].find((id) =>
    rest.includes(` id="${id}"`),
  );
}

/**
 * The open chart of the first finding that has one, or else the first open chart.
 * @type {typeof namedCharts}
 */
export function mainChart(findings, charts) {
  const open = charts.filter((each) => each.spec && !each.folded);
  const kinds = findings.flatMap(({chart = ''}) => sections[sectionOf(chart) ?? '']?.topics[chart] ?? []);
  const [main] = [...ofKinds([/^partition$/, ...kinds], open), ...open];
  return {html: figures(main ? [main] : []), others: charts.filter((chart) => chart !== main)};
}

/** More words of findings would push the main picture off a screen of 1280 x 720. */
const maxOpenWords = 120;

/**
 * Details, and findings that have no room above the picture, are folded.
 * @param {(Finding | string)[]} given
 * @param {Json[]} charts
 * @param {string} rest the page below them
 */
export function findingsList(given, charts = [], rest = '') {
  const findings = given.map((each) => (typeof each === 'string' ? {text: each} : each));
  let words = 0;
  const open = findings
    .filter(({detail}) => !detail)
    .filter(({text}, i) => (words += text.split(/\s+/).length) <= maxOpenWords || i === 0);
  const more = findings.filter((each) => !open.includes(each));
  const details = listOf(more, charts, rest);
  return listOf(open, charts, rest) + (details && folded(counted(more.length, 'more finding'), details));
}

/** @type {(findings: Finding[], charts: Json[], rest: string) => string} */
function listOf(findings, charts, rest) {
  if (findings.length === 0) return '';
  const items = findings.map((finding) => {
    const anchor = anchorOf(finding, charts, rest);
    const text = escape(unbroken(finding.text));
    const link = anchor ? `<a href="#${escape(anchor)}">${text}</a>` : text;
    return `<li data-tone="${escape(finding.tone ?? 'plain')}">${link}</li>`;
  });
  return `<ul class="findings" aria-label="Findings">\n${items.join('\n')}\n</ul>`;
}

/** More folded charts than this in a section share one line. */
const maxFolded = 4;

/**
 * All sections that have content. Those that findings point to come first, then those with an open
 * chart.
 * @param {Json[]} charts
 * @param {Finding[]} findings
 * @param {Record<string, {above?: string, below?: string}>} texts HTML around a section's charts
 */
export function topicSections(charts, findings, texts) {
  const pointedTo = findings.flatMap(({chart}) => sectionOf(chart) ?? []);
  const telling = Object.keys(sections).filter((name) =>
    ofKinds(Object.values(sections[name].topics).flat(), charts).some((each) => !each.folded),
  );
  const order = [...new Set([...pointedTo, ...telling, ...Object.keys(sections)])].filter(
    (name) => name !== 'violations' && name !== 'expectations',
  );
  order.splice(order.indexOf('consistency') + 1, 0, 'violations');
  const placed = new Set(ofKinds([/^partition$/], charts));
  const html = [...order, 'expectations'].map((name) => {
    const {heading, topics} = sections[name];
    const own = ofKinds(Object.values(topics).flat(), charts).filter((each) => !placed.has(each));
    own.forEach((each) => placed.add(each));
    const {above = '', below = ''} = texts[name] ?? {};
    const minor = own.filter((each) => each.folded);
    const more =
      minor.length > maxFolded
        ? folded(`${minor.length} more charts`, figures(minor))
        : figures(minor);
    const content = above + figures(own.filter((each) => !each.folded)) + below + more;
    return content && `<h2 id="section-${name}">${heading}</h2>\n${content}`;
  });
  return html.join('\n') + figures(charts.filter((each) => !placed.has(each)));
}
