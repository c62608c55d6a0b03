// The report and the diagram draw the diagnosis, and decide nothing themselves.
import assert from 'node:assert/strict';
import {readdirSync, readFileSync} from 'node:fs';
import test from 'node:test';

import {architectureSection} from '../../../tools/report/architecture/index.mjs';
import {overTime} from '../../../tools/report/charts/common.mjs';
import {episodeChart} from '../../../tools/report/charts/episode.mjs';
import {pictured} from '../../../tools/report/picture.mjs';
import {resourceOfSeries} from '../../../tools/report/resources.mjs';
import {failover} from './architecture_runs.mjs';

const pool = {resource: 'connections', noun: 'connection pool', of: 'app', to: 'db', capacity: 5};
const cpu = {resource: 'cpu', noun: 'CPU', to: null, capacity: 2, saturated: false};

/** From 1 to 3 s, before the fault, two nodes' pools are full; on average they are half full. */
function surge(limit = {...pool, utilisation: 1, saturated: true}) {
  const run = failover();
  const resources = [
    {...cpu, of: 'db', utilisation: 0.6},
    {...pool, utilisation: 0.5, saturated: false},
  ];
  run.result.duration = 10;
  run.facts.load_phase = 'before';
  run.result.resources = {before: resources, during: resources, after: resources, all: resources};
  const episode = {of: 'users', from: 1, to: 3, times: 1, symptom: {kind: 'latency'}, limit};
  run.result.diagnosis = {bottleneck: null, episodes: [episode]};
  for (const time of [1, 2]) {
    for (const [node, waiting] of [['app/0', 30], ['app/1', 10]]) {
      const row = {time, scope: 'resource', name: `${node}:connections>db`};
      run.series.push({...row, metric: 'utilisation', value: waiting / 30});
      run.series.push({...row, metric: 'waiting', value: waiting});
    }
  }
  return run;
}

test('the diagram marks the limit with its use in the episode', () => {
  const run = surge();
  const {svg} = architectureSection(run);
  assert.match(svg, /app \([^)]*connection pool 100 %, bottleneck\)/);
  assert.match(svg, />queue 40</);
  assert.match(svg, /db \([^)]*CPU 60 %\)/);
  assert.match(svg, /The bottleneck from 1 to 3 s is app.{1,6}s connection pool to db/);
});

test('a limit without a capacity has no utilisation', () => {
  const locks = {resource: 'locks', noun: 'row locks', of: 'db', to: null, capacity: 0};
  const {svg} = architectureSection(surge({...locks, utilisation: 0, saturated: true}));
  assert.match(svg, />row locks</);
  assert.match(svg, /db \([^)]*row locks, bottleneck\)/);
});

test('no bottleneck is marked that the diagnosis does not name', () => {
  assert.doesNotMatch(architectureSection(surge(null)).svg, /bottleneck/);
  assert.equal(episodeChart(surge(null)), null);
});

test('the chart of an episode has the busiest node, and the sum of those who wait', async () => {
  const spec = episodeChart(surge());
  const at = (time) =>
    spec.vconcat.map(({layer}) => layer.at(-1).data.values.find((p) => p.time === time).value);
  assert.deepEqual(at(2), [1, 40]);
  assert.deepEqual(at(5), [0, 0]);
  assert.match(await pictured({name: 'episode', spec}), /connection pool to db/);
});

test('a chart over time shades the episodes of its workload', () => {
  const shaded = (of) =>
    overTime({title: '', subtitle: '', result: surge().result, of, values: [], names: [], y: {}})
      .layer.flatMap(({data}) => data.values)
      .filter(({episode}) => episode);
  assert.deepEqual(shaded('users')[0], {episode: 'latency for users', from: 1, to: 3});
  assert.deepEqual(shaded('others'), []);
});

test('the name of a series tells its resource', () => {
  assert.deepEqual(resourceOfSeries('db/0:cpu'), {of: 'db', resource: 'cpu', to: null});
  assert.equal(resourceOfSeries('users@east/a:window>db').of, 'users');
  assert.deepEqual(resourceOfSeries('a > b:link'), {of: 'a > b', resource: 'link', to: null});
});

test('every view lists declared metrics', () => {
  const {views, workload, service, replicas} = JSON.parse(
    readFileSync(new URL('../../../tools/report/metrics.json', import.meta.url), 'utf8'),
  );
  // These views also name metrics that models declare, alone or in common.
  const {losses, box, study, for_people: forPeople, ...builtIn} = views;
  const folder = new URL('../../../models/', import.meta.url).pathname;
  const sources = readdirSync(folder, {recursive: true})
    .filter((name) => /\.[ch]pp$/.test(name))
    .concat('../sim/model/event_kind.hpp')
    .map((name) => readFileSync(folder + name, 'utf8'))
    .join();
  const undeclared = [
    ...Object.values(builtIn).flat(),
    ...[...losses, ...box, ...study, ...forPeople].filter(
      (path) => !(path in replicas || sources.includes(`"${path}"`)),
    ),
  ].filter((path) => !(path in workload) && !(path in service));
  assert.deepEqual([...new Set(undeclared)], []);
});
