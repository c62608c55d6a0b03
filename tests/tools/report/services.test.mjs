// Services with headline metrics and parts: their charts, tables, and arrows in the diagram.
import assert from 'node:assert/strict';
import test from 'node:test';

import {graphOf} from '../../../tools/report/architecture/graph.mjs';
import {Views} from '../../../tools/report/architecture/views.mjs';
import {chartsOfComparison, chartsOfRun} from '../../../tools/report/charts/index.mjs';
import {architectureOf, runOf, service} from './architecture_runs.mjs';
import {drawn, named, subtitleOf, titleOf} from './drawn.mjs';
import {comparisonPage, runPage} from './decided.mjs';
import {madeUp} from './made_up.mjs';

const metrics = {
  lost: {type: 'counter', unit: 'none', chart: null, headline: true, better: 'less'},
  dead: {type: 'counter', unit: 'none', chart: 'Dead', headline: true, better: 'less'},
  lag: {type: 'gauge', unit: 'none', chart: 'Lag', headline: true, better: 'less'},
  age: {type: 'ratio', unit: 'duration', chart: 'Age', headline: true, better: 'less'},
  rate: {type: 'ratio', unit: 'rate', chart: null, headline: true, better: 'more'},
};

/** @type {(time: number, scope: string, name: string, values: object) => object[]} */
const samples = (time, scope, name, values) =>
  Object.entries(values).map(([metric, value]) => ({time, scope, name, metric, value}));

/**
 * A store with three parts, of which p1 lags by 10 more each second and changes its owner at 10 s.
 * @param {string} name
 * @param {{lost?: number, parts?: number}} options
 * @returns {any}
 */
function withParts(name, {lost = 0, parts = 3} = {}) {
  /** @type {any} */
  const run = madeUp(name);
  const {store} = run.result.services;
  Object.assign(store, {
    metrics,
    nodes: ['store/0', 'store/1'],
    guarantees: {delivery: {claimed: 'at-least-once', measured: lost ? 'lossy' : 'exactly-once'}},
    parts: Array.from({length: parts}, (_, i) => ({
      name: `p${i}`,
      description: 'replicas on store/0',
      at_end: {owner: 1, lag: 0},
      peak: {lag: i === 1 ? 190 : 0},
    })),
  });
  for (const phase of Object.values(store.phases)) {
    Object.assign(phase, {lost, dead: 0, lag: 190, age: 19, rate: 1000});
  }
  run.result.duration = 20;
  run.series = Array.from({length: 25}, (_, time) => [
    ...samples(time, 'service', 'store', {lag: 10 * time, age: time, dead: 0}),
    ...samples(time, 'part', 'store@p0', {owner: 0, lag: 0, copies: 3}),
    ...samples(time, 'part', 'store@p1', {owner: Number(time >= 9), lag: 10 * time, copies: 3}),
    ...samples(time, 'part', 'store@p2', {owner: 0, lag: 0, copies: 3}),
  ]).flat();
  return run;
}

test('the chart of parts shows who owned each and when, and which lagged', async () => {
  const spec = named(chartsOfRun(withParts('one')), 'parts-store');
  assert.equal(titleOf(spec), 'The 3 parts of store over time');
  assert.match(subtitleOf(spec), /the same throughout: copies 3$/);
  assert.deepEqual(spec.vconcat[0].layer[0].data.values.slice(0, 3), [
    {part: 'p0', from: 0, to: 20, value: 'store/0'},
    {part: 'p1', from: 0, to: 10, value: 'store/0'},
    {part: 'p1', from: 10, to: 20, value: 'store/1'},
  ]);
  assert.deepEqual((await drawn(spec)).warnings, []);
  const many = named(chartsOfRun(withParts('many', {parts: 1000})), 'parts-store');
  assert.match(subtitleOf(many), /only the first 3 of 1,000 parts are shown/);
});

test('many seconds are drawn in seconds, and an anomaly that never happened is not drawn', () => {
  const charts = chartsOfRun(withParts('one'));
  const {encoding, data} = named(charts, 'metric-age-store').layer.at(-1);
  assert.deepEqual([encoding.y.title, data.values.at(-1).value], ['age (s)', 19]);
  assert.equal(named(charts, 'metric-dead-store'), null);
});

test('the chart that a finding names comes first, then the table of the service', () => {
  const run = withParts('one', {lost: 7});
  run.findings = [
    {text: 'It lost.', chart: 'metrics', of: 'store', metric: 'lost'},
    {text: 'It lags.', chart: 'metrics', of: 'store', metric: 'lag'},
  ];
  const page = runPage(run, chartsOfRun(run), []);
  assert.equal(/<figure id="([^"]+)"/.exec(page)?.[1], 'metric-lag-store');
  assert.equal(page.split('<figure id="metric-lag-store"').length, 2);
  assert.match(page, /href="#results-store">It lost.*\n.*href="#metric-lag-store">It lags/);
  assert.match(page, /<th>phase<\/th><th>rate<\/th><th>age<\/th><th>lag<\/th><th>lost<\/th><\/tr>/);
  assert.match(page, /<li>delivery: measured lossy, claimed at-least-once</);
  assert.match(page, /p1<.*"peak lag">190<.*store\/1<.*replicas on store\/0/);
});

test('a comparison draws and lists the declared metrics of all runs', () => {
  const runs = [withParts('one', {lost: 7}), withParts('all')];
  const charts = chartsOfComparison(runs);
  const {values} = named(charts, 'compare-metric-lag-store').layer.at(-1).data;
  assert.deepEqual([...new Set(values.map((/** @type {any} */ {series}) => series))], ['one', 'all']);
  const page = comparisonPage(runs, null, charts, [], ['a', 'b']);
  assert.match(page, />lost<\/td><td class="bad" data-of="one">7<\/td><td data-of="all">0</);
  assert.match(page, /delivery, measured<.*>lossy<.*>exactly-once</);
});

test('arrows lead into a broker and from it to its consumer, with declared rates', () => {
  /** @type {any} */
  const architecture = architectureOf(
    [
      service('app', /** @type {any} */ ({upstream: ['broker']})),
      service('broker'),
      service('reader', /** @type {any} */ ({upstream: ['broker']})),
    ],
    {users: 'app', sensors: 'broker'},
  );
  architecture.services.reader.consumes = 'broker';
  /** @type {any} */
  const run = runOf(architecture);
  const {services, workloads} = run.result;
  for (const caller of [services.app, services.reader, workloads.sensors]) caller.calls = {};
  for (const phase of Object.keys(services.app.phases)) {
    workloads.sensors.phases[phase].goodput = 30;
    services.broker.phases[phase].rate = 130;
    services.reader.phases[phase].rate = 120;
  }
  services.broker.metrics = services.reader.metrics = metrics;
  const graph = graphOf(architecture);
  const view = new Views(run, architecture, graph).overview();
  assert.deepEqual(
    graph.calls.map((call) => `${call.from.name} ${call.to.name} ${view.rate(call)}`),
    ['users app 100', 'sensors broker 30', 'app broker 100', 'broker reader 120'],
  );
});
