// Each challenge fails as given, passes with a solution, and cannot be passed by other rules.
import assert from 'node:assert/strict';
import {spawnSync} from 'node:child_process';
import {mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {test} from 'node:test';

import {parse} from '../../../tools/lab/page/editor/text.mjs';
import {
  counterexampleIn,
  forbiddenChanges,
  isSolved,
  noteOf,
  trialsOf,
} from '../../../tools/lab/page/panels/grading.mjs';
import {program, root} from './lab.mjs';

const solutions = {
  '01-bottleneck.json': {api: {nodes: 3}},
  '02-pool.json': {api: {connection_limit: 16}},
  '03-cache.json': {cache: {entries: 2000}},
  '04-slow-server.json': {lb: {rule: 'least_requests'}},
  '05-retry-storm.json': {api: {retry_attempts: 1}},
  '06-shed-load.json': {api: {queue: 20}},
  '07-read-replicas.json': {db: {read_from: 'any'}},
  '08-lost-writes.json': {db: {replication: 'semi_synchronous'}},
  '09-quorums.json': {db: {read_quorum: 2, write_quorum: 2}},
  '10-zone.json': {api: {nodes: 3}, db: {nodes: 3}},
  '11-partition.json': {db: {read_quorum: 1, write_quorum: 1, hinted_handoff: true}},
  '12-hot-shard.json': {db: {partitioner: 'consistent'}},
};
const folder = join(root, 'tools/lab/challenges');
const textOf = (name) => readFileSync(join(folder, name), 'utf8');
const lessons = readdirSync(join(root, 'scenarios'))
  .filter((name) => !name.includes('.'))
  .map((name) => readFileSync(join(root, 'scenarios', name, 'README.md'), 'utf8').split('\n')[0]);

function simulate(text) {
  const cwd = mkdtempSync(join(tmpdir(), 'challenge-'));
  writeFileSync(join(cwd, 'trial.json'), text);
  const {status, stdout, stderr} = spawnSync(program, ['run', 'trial.json', '--json'], {cwd});
  rmSync(cwd, {recursive: true});
  assert.ok(status === 0 || status === 1, String(stderr));
  return JSON.parse(stdout);
}

/** The metrics that the design misses in its counterexample; none if it solves the challenge. */
async function missed(name, settings) {
  const [given, scenario] = [parse(textOf(name)), parse(textOf(name))];
  for (const key of Object.keys(settings)) Object.assign(scenario.services[key], settings[key]);
  const text = JSON.stringify(scenario);
  let result = simulate(text);
  const run = (trial) => (result = simulate(trial));
  const failed = await counterexampleIn(given, trialsOf(text, result), run);
  const unmet = given.expect.filter((_, i) => !result.expectations[i].met);
  assert.equal(failed !== null, unmet.length > 0);
  return unmet.map(({metric, check}) => metric ?? check);
}

test('every challenge has a solution here', () => {
  assert.deepEqual(readdirSync(folder), Object.keys(solutions));
});

for (const [name, solution] of Object.entries(solutions)) {
  test(`${name} fails as given, and passes with its solution`, async () => {
    const text = textOf(name);
    const {description, expect} = parse(text);
    const budget = expect.find(({metric}) => metric === 'cost.monthly').below;
    assert.ok(description.includes(`under ${budget} USD`));
    const isOfWholeRun = ({metric, phase = 'all'}) => metric?.startsWith('cost.') && phase === 'all';
    assert.equal(expect.find(isOfWholeRun)?.below, budget);
    assert.ok(noteOf(text, 'Hint'));
    assert.ok(lessons.includes(`# ${noteOf(text, 'Lesson')}`));
    assert.notDeepEqual(await missed(name, {}), []);
    assert.deepEqual(await missed(name, solution), []);
  });
}

for (const [name, answer, metric] of [
  ['01-bottleneck.json', {db: {nodes: 2}}, 'availability'],
  ['02-pool.json', {billing: {nodes: 2}}, 'cost.monthly'],
  ['03-cache.json', {cache: {nodes: 2}}, 'availability'],
  ['04-slow-server.json', {lb: {rule: 'random'}}, 'availability'],
  ['05-retry-storm.json', {orders: {queue: 2000}}, 'availability'],
  ['06-shed-load.json', {api: {nodes: 3}}, 'cost.monthly'],
  ['06-shed-load.json', {api: {threads: 200}}, 'availability'],
  ['07-read-replicas.json', {db: {nodes: 4}}, 'availability'],
  ['08-lost-writes.json', {db: {nodes: 1}}, 'availability'],
  ['08-lost-writes.json', {db: {replication: 'synchronous'}}, 'availability'],
  ['09-quorums.json', {db: {read_quorum: 2}}, 'stale_reads'],
  ['09-quorums.json', {db: {write_quorum: 2}}, 'stale_reads'],
  ['09-quorums.json', {db: {read_quorum: 3}}, 'availability'],
  ['09-quorums.json', {db: {write_quorum: 3}}, 'availability'],
  ['09-quorums.json', {db: {replicas: 1}}, 'availability'],
  ['09-quorums.json', {db: {replicas: 2}}, 'stale_reads'],
  ['10-zone.json', {api: {nodes: 3}, db: {nodes: 1}}, 'availability'],
  ['10-zone.json', {api: {nodes: 3}, db: {nodes: 4}}, 'availability'],
  ['10-zone.json', {api: {nodes: 3}, db: {nodes: 3, on: 'us-east-1/c'}}, 'availability'],
  ['10-zone.json', {db: {nodes: 3}}, 'availability'],
  ['11-partition.json', {db: {hinted_handoff: true}}, 'availability'],
  ['11-partition.json', {db: {read_quorum: 1, hinted_handoff: true}}, 'availability'],
  ['11-partition.json', {db: {read_quorum: 1, write_quorum: 1}}, 'convergence'],
  ['12-hot-shard.json', {db: {shards: 6}}, 'availability'],
  ['12-hot-shard.json', {db: {instance_type: 'm6i.xlarge'}}, 'imbalance'],
]) {
  test(`${name} is not solved by ${JSON.stringify(answer)}`, async () => {
    const metrics = await missed(name, answer);
    assert.ok(metrics.includes(metric), `missed: ${metrics}`);
  });
}

test('one shard is no answer to a hot shard', () => {
  const [given, single] = [0, 1].map(() => parse(textOf('12-hot-shard.json')));
  delete single.services.db.shards;
  assert.deepEqual(forbiddenChanges(given, single), ['the design to fewer shards']);
});

test('a changed problem does not pass, even if all expectations are met', () => {
  const given = parse(textOf('10-zone.json'));
  const changes = {
    'the load': (its) => (its.workloads.users.arrivals.poisson = '1/s'),
    'the faults': (its) => delete its.faults,
    'the duration': (its) => (its.duration = '5s'),
    'the prices': (its) => (its.prices = 'free.json'),
    'the expectations': (its) => (its.expect[0].above = 0),
    'work of api': (its) => (its.services.api.work = '1us'),
    'the calls to db': (its) => delete its.services.api.upstream,
  };
  const result = {expectations: given.expect.map(() => ({met: true}))};
  for (const [what, change] of Object.entries(changes)) {
    const scenario = structuredClone(given);
    change(scenario);
    assert.deepEqual(forbiddenChanges(given, scenario), [what]);
    assert.equal(isSolved(given, scenario, result), false);
  }
  const balanced = structuredClone(given);
  balanced.services.lb = {model: 'load_balancer', upstream: 'api'};
  balanced.workloads.users.target = 'lb';
  assert.equal(isSolved(given, balanced, result), true);
});
