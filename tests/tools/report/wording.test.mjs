// The words on charts: names and units of axes, and titles.
import assert from 'node:assert/strict';
import test from 'node:test';

import {chartsOfComparison, chartsOfSweep} from '../../../tools/report/charts/index.mjs';
import {loadByNode} from '../../../tools/report/charts/load.mjs';
import {parameterTitle} from '../../../tools/report/parameters.mjs';
import {drawn, marks, named, titleOf} from './drawn.mjs';
import {madeUp, parameter, sweepOf} from './made_up.mjs';

test('a parameter has a name and a unit', () => {
  const all = [
    {name: 'load (requests/s)', pointer: '/workloads/u/arrivals/poisson', unit: '1/s'},
    {name: 'fault duration (min)', pointer: '/faults/0/for', unit: 's', values: ['2m'], numbers: [120]},
    {name: 'read quorum', pointer: '/services/db/read_quorum', values: ['ONE']},
    {name: 'timeout of db', pointer: '/services/db/timeout'},
    {name: 'timeout of u', pointer: '/workloads/u/timeout'},
    {name: 'GET /a delay', pointer: '/services/api/endpoints/GET ~1a/0/delay'},
  ];
  for (const each of all) assert.equal(parameterTitle({...each, name: 'key'}, all), each.name);
});

test('ticks are in the unit of their axis', async () => {
  const values = ['20ms', '50ms', '0.1s'];
  const chart = (/** @type {number[]} */ latencies) => {
    const points = latencies.map((p99, i) => ({values: [values[i]], p99, half: 1e-4}));
    const timeout = {...parameter('timeout', values), unit: 's', numbers: [0.02, 0.05, 0.1]};
    return named(chartsOfSweep(sweepOf([timeout], points)), 'lines-latency-p99');
  };
  assert.match((await drawn(chart([1, 2, 3]))).svg, />20<.*>50<.*>100<.*>timeout \(ms\)</);
  assert.equal(titleOf(chart([1, 2, 3])), 'p99 latency by timeout');
});

test('a comparison has all latency distributions in one chart', () => {
  const runs = [madeUp('a'), madeUp('b')];
  runs[1].result.workloads.shoppers.latency_distribution.all = [[0.5, 0.3]];
  const [{data, encoding}] = marks(named(chartsOfComparison(runs), 'compare-latency-distribution'), 'line');
  const point = (/** @type {any} */ row) => `${row.series} ${row[encoding.x.field]} ${row[encoding.y.field]}`;
  assert.deepEqual(data.values.map(point), ['a 10 0', 'a 20 0.5', 'a 60 1', 'b 300 0.5']);
});

test('load on a leader is not marked as uneven, but load on a follower is', () => {
  const {result} = madeUp('a');
  Object.assign(result.services.store, {nodes: ['s/0', 's/1'], request_rate_by_node: {all: [90, 10]}});
  const marked = (/** @type {string} */ node) =>
    loadByNode({result: {...result, events: [{at: 0, node, event: 'leader elected'}]}}, 'store')
      .data.values[0].marked;
  assert.deepEqual(['s/0', 's/1'].map(marked), [false, true]);
});
