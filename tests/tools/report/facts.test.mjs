// The facts that the program decides for the report and the lab, and the share that both show.
import assert from 'node:assert/strict';
import {execFileSync} from 'node:child_process';
import test from 'node:test';

import {rows} from '../../../tools/report/read.mjs';
import {decided, program, runPage} from './decided.mjs';
import {madeUp} from './made_up.mjs';

const words = 'run etcd --load 60/s --crash leader --no-report --stream'.split(' ');
const printed = execFileSync(program, words, {encoding: 'utf8', maxBuffer: 2 ** 26});
const last = JSON.parse(printed.trim().split('\n').at(-1));
const [name] = Object.keys(last.result.workloads);
const during = last.result.phases[1].name;

/** The facts of that run after a change to its result. */
function factsAfter(change) {
  const result = structuredClone(last.result);
  change(result);
  return decided('result.json', result).facts;
}

test('the lab and the report get the same facts', () => {
  assert.deepEqual(factsAfter(() => {}), last.facts);
  assert.equal(last.facts.checks.linearizable, 'guaranteed');
  assert.equal(last.facts.billed_phase, 'before');
  assert.equal(last.facts.workloads[name].worst_phase, during);
});

test('the load is that of the saturated phase, or else of the baseline', () => {
  const phaseWith = (bottlenecks) =>
    factsAfter((result) => Object.assign(result, {bottlenecks, diagnosis: null})).load_phase;
  const saturated = [{saturated: true}];
  assert.equal(phaseWith({before: [{load: 60}]}), 'before');
  assert.equal(phaseWith({before: [{load: 0}]}), 'all');
  assert.equal(phaseWith({before: [{load: 60}], [during]: saturated}), during);
  assert.equal(phaseWith({[during]: saturated, all: saturated}), 'all');
});

test("a phase's outage is that of a group only if that is clearly longer", () => {
  const outageWith = (ofWrites) =>
    factsAfter(({workloads}) => {
      const kinds = {put: {outage: {longest: ofWrites}}};
      workloads[name].phases[during] = {outage: {longest: 2}, kinds};
    }).workloads[name].phases[during].longest_outage;
  assert.deepEqual([2.1, 5].map(outageWith), [2, 5]);
});

test('availability is the share served where a result has it', () => {
  const run = madeUp('one');
  run.result.workloads.shoppers.phases.before.served_fraction = 0.25;
  assert.match(runPage(run, [], []), /before<.td><td[^>]*>25\.0\s%.*?p99">40\.0\sms</);
  const row = {time: 0, scope: 'workload', name: 'shoppers'};
  run.series.push({...row, metric: 'availability', value: 1}, {...row, metric: 'served_fraction', value: 0});
  assert.deepEqual(rows(run, 'workload', ['availability']).map(({value}) => value), [0]);
});
