// What the pages of a sweep and of a capacity search open with.
import assert from 'node:assert/strict';
import test from 'node:test';

import {bottlenecksDiagram} from '../../../tools/report/pages/capacity.mjs';
import {decided} from './decided.mjs';
import {madeUp, parameter, sweepOf, withArchitecture} from './made_up.mjs';

const swept = (points, options, varied = parameter('r', [1, 2, 3])) =>
  sweepOf(
    [varied],
    points.map((point, i) => ({values: [i + 1], half: 0, ...point})),
    options,
  );
const advice = (sweep) => decided('sweep.json', {faultline: '0.5.0', ...sweep}).sweep.findings;
const best = (sweep) => advice(sweep)[0].fields;
const tradeOff = [
  {p99: 0.05, stale: 0},
  {p99: 0.01, stale: 0.1},
];

test('a recommendation has its reason and its trade-off', () => {
  const [headline, ...contrasts] = advice(swept(tradeOff));
  assert.equal(headline.text, 'Recommended: r 2.');
  assert.deepEqual(
    contrasts
      .filter(({id}) => id === 'point_contrast')
      .map(({fields: {name, is_better, own, other}}) =>
        [name, is_better, own.value, other.at, other.value]),
    [
      ['p99 latency of shoppers', true, 0.01, 'r 1', 0.05],
      ['stale reads of shoppers', false, 0.1, 'r 1', 0],
    ],
  );
});

test('expectations and guarantees outweigh latency', () => {
  for (const verdict of [
    (value) => ({expectations: [{met: {value}}]}),
    (value) => ({checks: {linearizable: {held: {value, low: 0, high: 1}}}}),
  ]) {
    const sweep = swept(tradeOff);
    sweep.points.forEach(({summary}, i) => Object.assign(summary, verdict(1 - i)));
    assert.equal(best(sweep).settings, 'r 1');
  }
});

test('a loss outweighs latency however much it varies, and every trade-off is named', () => {
  const sweep = swept(tradeOff);
  const exactly = (harm, value) => ({harm, value, low: value, high: value});
  sweep.points.forEach(({summary}, safe) => {
    summary.harms = {
      loss: safe ? exactly('lost_writes', 0) : {harm: 'lost_writes', value: 9, low: 0, high: 50},
      guarantee: exactly('guaranteed', safe),
      reads: exactly('latency.p50', 1 + 0.2 * safe),
      writes: exactly('latency.p50', 1 + safe),
      lag: exactly('replication_lag_mean', safe),
      cost: exactly('cost.monthly', 100 + 3 * safe),
    };
  });
  assert.equal(best(sweep).settings, 'r 2');
  const named = advice(sweep)
    .flatMap(({fields}) => (fields.is_better === false ? fields.name : []));
  assert.deepEqual(named, ['guarantee', 'reads', 'writes', 'lag', 'cost']);
});

test("among tied points the scenario's own wins", () => {
  const found = advice(swept([{p99: 0.01}, {p99: 0.0102}, {p99: 0.05}], {base: [2]}));
  assert.deepEqual(found[0].fields, {settings: 'r 2', is_base: true});
  assert.deepEqual(found.at(-1).fields, {others: 1});
});

test('noise, a trifle and a lighter load are not recommended', () => {
  const load = {...parameter('rate', [1, 2]), pointer: '/workloads/shoppers/arrivals/poisson'};
  for (const sweep of [
    swept([0.01, 0.012].map((p99) => ({p99, half: 0.002}))),
    swept([{p99: 0.01}, {p99: 0.0102}]),
    swept(tradeOff, {}, load),
  ]) {
    assert.match(advice(sweep)[0].text, /^No recommendation/);
  }
});

test('the diagram of a capacity tags the limit; an old result has none', () => {
  const {architecture} = withArchitecture(madeUp('one'));
  const bottlenecks = [{of: 'store', resource: 'cpu', noun: 'CPU', utilisation: 0.77}];
  assert.match(bottlenecksDiagram({architecture, bottlenecks}), /saturates first/);
  const limit = {of: 'store', resource: 'lock'};
  assert.doesNotMatch(bottlenecksDiagram({architecture, bottlenecks, limit}), /saturates first/);
  assert.equal(bottlenecksDiagram({bottlenecks}), '');
  const services = {...architecture.services, idle: architecture.services.store};
  assert.match(bottlenecksDiagram({architecture: {...architecture, services}, bottlenecks}), />idle</);
});
