// That a report answers the question: findings first, charts that fit the run, the rest folded.
import assert from 'node:assert/strict';
import test from 'node:test';

import {chartsOfComparison, chartsOfRun} from '../../../tools/report/charts/index.mjs';
import {expectationText} from '../../../tools/report/pages/expectations.mjs';
import {pictured} from '../../../tools/report/picture.mjs';
import {operationText} from '../../../tools/report/words.mjs';
import {drawn, marks, named, titleOf, valuesOf} from './drawn.mjs';
import {comparisonPage, runPage} from './decided.mjs';
import {madeUp, withHotShard} from './made_up.mjs';

/** A page without its scripts, and with ordinary spaces. */
const plain = (page) => /<main>[^]*<\/main>/.exec(page)[0].replaceAll('\u00a0', ' ');
const pageOf = (run) => plain(runPage(run, chartsOfRun(run), []));
const linksOf = (page) => [...page.matchAll(/<a href="#([^"]*)"/g)].map(([, id]) => id);
const title = (spec) => titleOf(spec).replaceAll('\u00a0', ' ');
const isFolded = (run, name) => chartsOfRun(run).find((chart) => chart.name === name).folded;

test('findings come first, link to their charts and order the sections', () => {
  const run = withHotShard(madeUp('one'), 4);
  run.result.expectations = [{text: 'goodput of shoppers: above 10', value: 9, met: false}];
  run.findings = [
    {text: 'Stale <reads>.', tone: 'bad', chart: 'staleness', of: 'shoppers'},
    {text: 'A hot shard.', tone: 'bad', chart: 'load', of: 'store'},
    {text: 'Misses.', tone: 'plain', chart: 'metrics', of: 'cache'},
    {text: 'Unmet.', tone: 'bad', chart: 'expectations', of: null},
    {text: 'Of a later version.', tone: 'plain', chart: 'carbon', of: null},
  ];
  const diagram = {html: '<figure id="architecture"></figure>'};
  const page = plain(runPage(run, chartsOfRun(run), [], diagram));
  assert.deepEqual(linksOf(page), [
    'staleness',
    'load',
    'metric-hit-ratio-cache',
    'section-expectations',
  ]);
  assert.match(
    page,
    /<\/h1>[^]*Stale &lt;reads&gt;[^]*later version[^]*not met:[^]*"architecture"[^]*<table/,
  );
  const sections = [...page.matchAll(/<h2 id="section-(\w+)"/g)].map(([, name]) => name);
  assert.deepEqual(sections.slice(0, 4), ['consistency', 'violations', 'load', 'metrics']);
});

test('the bottleneck and lost writes are said once, by their findings', () => {
  const run = withHotShard(madeUp('one'), 4);
  run.result.services.store.phases.all.lost_writes = 70;
  run.findings = [{text: 'The bottleneck is store.'}, {text: 'It lost 70 acknowledged writes.'}];
  const all = pageOf(run) + title(named(chartsOfRun(run), 'utilisation'));
  // The folded notes on the service repeat the count.
  const open = all.replace(/<details><summary>store: [^]*?<\/details>/, '');
  assert.deepEqual(open.match(/bottleneck|acknowledged/g), ['bottleneck', 'acknowledged']);
});

test('what is flat or holds everywhere is folded, and open otherwise', () => {
  const run = madeUp('one');
  const names = ['availability', 'throughput', 'consistency', 'latency'];
  const folded = () => names.filter((name) => isFolded(run, name));
  assert.deepEqual(folded(), ['latency']);
  run.series.find(({metric, time}) => metric === 'latency_p99' && time === 5).value = 0.4;
  assert.deepEqual(folded(), []);
  run.result.workloads.shoppers.phases.all.availability = 1;
  run.result.consistency.store.levels[0].verdict = 'valid';
  run.series = run.series.filter(({time}) => time < 4);
  assert.deepEqual(folded(), names);
  assert.match(
    pageOf(run),
    /<details><summary>Latency over time<\/summary>\n<figure id="latency"/,
  );
});

test('several workloads share a chart, and only those of findings keep their own open', () => {
  const run = madeUp('one');
  const {workloads} = run.result;
  for (const [name, changes] of Object.entries({
    admins: {availability: 0.4},
    'warm-up': {availability: null, operations: 0, latency: {p50: null, p99: null}},
  })) {
    workloads[name] = structuredClone(workloads.shoppers);
    Object.assign(workloads[name].phases.all, changes);
  }
  run.series.push(
    ...run.series.filter(({name}) => name === 'shoppers').map((row) => ({...row, name: 'admins'})),
    ...['shoppers', 'admins'].map((name) => ({
      time: 0,
      scope: 'workload',
      name,
      metric: 'availability',
      value: 1,
    })),
  );
  run.findings = [{text: 'Admins fail.', chart: 'throughput', of: 'admins'}];
  const [line] = marks(named(chartsOfRun(run), 'workloads-availability'), 'line');
  assert.deepEqual(line.encoding.color.scale.domain, ['shoppers', 'admins']);
  assert.deepEqual(
    ['admins', 'shoppers'].map((name) => isFolded(run, `throughput-${name}`)),
    [false, true],
  );
  assert.match(pageOf(run), /No operations after the warm-up: warm-up\./);
  assert.doesNotMatch(pageOf(run), /warm-up → store/);
});

test('PACELC is worded by the program, and folded without a partition', () => {
  const run = madeUp('one');
  assert.match(pageOf(run), /> PC\/EL\. The model claims PA\/EL\./);
  assert.doesNotMatch(pageOf(run), /<summary>PACELC/);
  run.result.measured.store.partition = null; // the partition forced no choice
  assert.doesNotMatch(pageOf(run), /no network partition/);
  const compared = () => plain(comparisonPage([run, run], null, [], [], ['a', 'b']));
  assert.doesNotMatch(compared(), /no network partition/);
  run.result.faults[0].kind = 'crash';
  assert.match(compared(), /no network partition/);
  assert.match(pageOf(run), /<summary>PACELC: no network partition/);
});

test('tables show lost writes, outages and kinds apart, and no column of zeros', () => {
  const run = madeUp('one');
  const {shoppers} = run.result.workloads;
  run.result.services.store.phases.all.lost_writes = 70;
  const kind = (p99, availability) => ({availability, latency: {p50: 0.001, p99}});
  shoppers.phases.all.kinds = {get: kind(0.002, 1), put: kind(0.3, 0.5), publish: kind(0.004, 1)};
  shoppers.outages = [{kind: 'put', region: 'far', count: 1, longest: 5, total: 5, longest_from: 4}];
  shoppers.recoveries = [{fault: 'cut', recovered_after: 2.5}];
  const page = pageOf(run);
  assert.match(page, /data-of="lost writes">70</);
  assert.doesNotMatch(page, /lost updates|unknown( outcomes)?<\/th>/);
  assert.match(page, /"read p99">2\.00 ms<.*"write p99">300 ms †<.*"publish p99">4\.00 ms</);
  assert.deepEqual(page.match(/(?<=<li>)(outage|time to recover)[^<]*/g), [
    'outage of writes in far: 5.00 s, starting at 4.0 s',
    'time to recover from cut: 2.50 s',
  ]);
});

test('a workload shows its own losses, by kind', () => {
  const run = madeUp('one');
  const losses = {rolled_back_writes: 40, discarded_writes: 30};
  Object.assign(run.result.services.store.phases.all, {lost_writes: 70, ...losses});
  for (const phase of Object.values(run.result.workloads.shoppers.phases)) {
    Object.assign(phase, {rolled_back_writes: 40, discarded_writes: 0});
  }
  const page = pageOf(run);
  assert.match(page, /data-of="writes rolled back">40</);
  assert.doesNotMatch(page, /data-of="(lost|discarded) writes"/);
  assert.match(page, /70 acknowledged writes lost.*40 rolled back.*30 discarded in .*conflict/);
});

test('expectations have the unit of their metric', () => {
  const result = {services: {log: {metrics: {backlog: {unit: 'duration'}}}}};
  const said = (text, value, more) =>
    expectationText({text, value, ...more}, result).replaceAll('\u00a0', ' ');
  assert.equal(said('reworded', 0.599, {metric: 'availability'}), 'reworded (found 59.9 %)');
  assert.equal(
    said('availability of a, during cut 2: above 0.9999', 0.599),
    'availability of a, during cut 2: above 99.99 % (found 59.9 %)',
  );
  assert.equal(
    said('kinds.get.latency.p99 of a: below 20ms', 0.0123, {understated: true}),
    'kinds.get.latency.p99 of a: below 20ms (found 12.3 ms †, of successful requests only)',
  );
  assert.equal(said('backlog of log: below 2', 3), 'backlog of log: below 2 s (found 3.00 s)');
  assert.equal(said('causal of a: valid', 'invalid'), 'causal of a: holds (found violated)');
});

test('a witness is a table of operations with bars in their order', () => {
  const run = madeUp('one');
  const operation = (kind, invoked, more) => ({
    ...{kind, invoked, completed: invoked + 0.001, session: 1, region: 'near', key: 3},
    ...{written: null, observed: [], outcome: 'ok', ...more},
  });
  const operations = [operation('get', 9, {observed: [null]}), operation('put', 1, {written: 8})];
  const witness = [{explanation: 'No order: a [1 s, 2 s] came first. b too. c too.', operations}];
  run.result.checks = {pram: {verdict: 'invalid', checked: 2, violations: 1, witness}};
  const page = pageOf(run);
  assert.match(
    page,
    /<p>No order\.<\/p>[^]*>write 8<.*margin-left:0\.0%[^]*>read nothing<.*margin-left:64\.7%/,
  );
  assert.match(page, /The proof, in 3 steps/);
  assert.equal(operationText(operation('publish', 1, {written: 8})), 'publish');
});

test('latency by hop is a waterfall that ends at the total of each percentile', async () => {
  const spec = named(chartsOfRun(withHotShard(madeUp('one'), 4)), 'latency-by-hop');
  assert.match(spec.title.subtitle.join(' '), /successful requests \(10\s% failed\)/);
  const tail = valuesOf(marks(spec, 'bar')).filter(({row}) => row.endsWith('p99'));
  assert.deepEqual(
    tail.map(({hop, part, from, to}) => `${hop} ${part} ${from.toFixed(3)} ${to.toFixed(3)}`),
    [
      'cache network 0.000 0.020',
      'cache in service 0.020 0.025',
      'store network 0.025 0.050',
      'store queue 0.050 0.950',
      'store in service 0.950 1.000',
    ],
  );
  assert.deepEqual((await drawn(spec)).warnings, []);
});

test('load is by shard, names the hot one, and stays small with 1,000 shards', async () => {
  const few = chartsOfRun(withHotShard(madeUp('one'), 4));
  assert.deepEqual(
    named(few, 'load').data.values.map(({value}) => value),
    [10, 1000, 10, 10],
  );
  assert.deepEqual(
    named(few, 'utilisation').data.values.map(({row, marked}) => `${row} ${marked}`),
    ['store: CPU true', 'cache: CPU false'],
  );
  const spec = named(chartsOfRun(withHotShard(madeUp('one'), 1000)), 'load');
  assert.deepEqual(
    [spec.layer[0].data.values[0].value, spec.usermeta.imbalance.toFixed(1)],
    [1000, '91.0'],
  );
  assert.ok((await pictured({name: 'load', spec})).length < 8000);
});

test('a cache shows its hit ratio above the load on its backend; a queue is 0 without a row', async () => {
  const charts = chartsOfRun(withHotShard(madeUp('one'), 4));
  const spec = named(charts, 'metric-hit-ratio-cache');
  const levels = (panel) =>
    [...new Set(valuesOf(marks(panel, 'line')).map(({value}) => value))].sort();
  assert.deepEqual(spec.vconcat.map(levels), [
    [50, 90],
    [100, 500],
  ]);
  assert.equal(spec.vconcat.length, 2);
  assert.deepEqual((await drawn(spec)).warnings, []);
  const lengths = valuesOf(marks(named(charts, 'queue-length'), 'line')).map(({value}) => value);
  assert.deepEqual(lengths, [0, 0, 0, 0, 30, 0, 0, 0, 0, 0]);
});

test('CP against AP opens with its conclusion and both sides; the settings are folded', async () => {
  const runs = [madeUp('CP'), madeUp('AP')];
  assert.equal(named(chartsOfComparison(runs), 'partition'), null, 'both are consistent');
  Object.assign(runs[1].result.measured.store, {partition: 'A', worst_region_availability: 1});
  assert.equal(named(chartsOfComparison(runs), 'partition'), null, 'the program decides');
  runs[1].facts.cap_class = 'AP';
  const charts = chartsOfComparison(runs);
  const opening = {
    findings: [{text: 'AP stays available.', chart: 'availability', of: 'shoppers'}],
    settings: [{setting: 'services.store.read_quorum', values: ['3', '1']}],
    diagrams: [{name: 'architecture', svg: '<svg/>', scenarios: ['CP', 'AP']}],
  };
  const page = plain(comparisonPage(runs, null, charts, [], ['a', 'b'], opening));
  assert.deepEqual(linksOf(page), ['sides']);
  assert.match(page, /<th>setting<.th><th>CP<.th><th>AP</);
  assert.match(page, /AP stays available[^]*<details><summary>Settings[^]*read_quorum.*>3<.*>1<[^]*<figure/);
  const figures = [...page.matchAll(/<figure id="([^"]*)"/g)].map(([, name]) => name);
  assert.deepEqual(figures.slice(0, 4), ['side-cp', 'side-ap', 'partition', 'architecture']);
  assert.deepEqual((await drawn(named(charts, 'partition'))).warnings, []);
});

test('a picture has its own background, and does not depend on those drawn before', async () => {
  const chart = chartsOfRun(madeUp('one')).find(({name}) => name === 'spacetime');
  chart.spec.layer[1].mark.clip = true;
  const svg = await pictured(chart);
  assert.match(svg, /^<svg[^>]*aria-label="A read[^>]*><rect[^>]*fill="#ffffff"/);
  assert.match(svg, /url\(#spacetime-clip1\)[^]*id="spacetime-clip1"/);
  assert.equal(await pictured(chart), svg);
});
