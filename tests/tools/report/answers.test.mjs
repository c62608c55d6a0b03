// What the pages of a sweep and of a capacity search open with.
import assert from 'node:assert/strict';
import test from 'node:test';

import {bottlenecksDiagram} from '../../../tools/report/pages/capacity.mjs';
import {recommendation} from '../../../tools/report/recommendation.mjs';
import {madeUp, parameter, sweepOf, withArchitecture} from './made_up.mjs';

const swept = (points, options, varied = parameter('r', [1, 2, 3])) =>
  sweepOf(
    [varied],
    points.map((point, i) => ({values: [i + 1], half: 0, ...point})),
    options,
  );
const advice = (sweep) =>
  recommendation(sweep).findings.map(({text}) => text.replaceAll('\u00a0', ' '));
const tradeOff = [
  {p99: 0.05, stale: 0},
  {p99: 0.01, stale: 0.1},
];

test('a recommendation has its reason and its trade-off', () => {
  const [headline, reason, drawback] = advice(swept(tradeOff));
  assert.equal(headline, 'Recommended: r 2.');
  assert.match(reason, /^Reason: p99 latency of shoppers 10\.0+ ms.*with r 1: 50\.0 ms/);
  assert.match(drawback, /^Trade-off: stale reads of shoppers 10\.0+ %.*with r 1: 0 %/);
});

test('expectations and guarantees outweigh latency', () => {
  for (const verdict of [
    (value) => ({expectations: [{met: {value}}]}),
    (value) => ({checks: {linearizable: {held: {value}}}}),
  ]) {
    const sweep = swept(tradeOff);
    sweep.points.forEach(({summary}, i) => Object.assign(summary, verdict(1 - i)));
    assert.equal(advice(sweep)[0], 'Recommended: r 1.');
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
  assert.equal(advice(sweep)[0], 'Recommended: r 2.');
  const named = advice(sweep).flatMap((text) => /^Trade-off: (\w+)/.exec(text)?.[1] ?? []);
  assert.deepEqual(named, ['guarantee', 'reads', 'writes', 'lag', 'cost']);
});

test("among tied points the scenario's own wins", () => {
  const found = advice(swept([{p99: 0.01}, {p99: 0.0102}, {p99: 0.05}], {base: [2]}));
  assert.equal(found[0], 'Recommended: r 2, as in the scenario.');
  assert.equal(found.at(-1), 'Tied with 1 other point.');
});

test('noise, a trifle and a lighter load are not recommended', () => {
  const load = {...parameter('rate', [1, 2]), pointer: '/workloads/shoppers/arrivals/poisson'};
  for (const sweep of [
    swept([0.01, 0.012].map((p99) => ({p99, half: 0.002}))),
    swept([{p99: 0.01}, {p99: 0.0102}]),
    swept(tradeOff, {}, load),
  ]) {
    assert.match(advice(sweep)[0], /^No recommendation/);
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
