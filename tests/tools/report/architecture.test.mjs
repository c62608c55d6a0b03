// The architecture diagram as a picture: what it says, and that it stays small and legible.
import assert from 'node:assert/strict';
import test from 'node:test';

import {faultsOf} from '../../../tools/report/architecture/faults.mjs';
import {architectureSection, drawArchitecture} from '../../../tools/report/architecture/index.mjs';
import {availabilityText, rateText} from '../../../tools/report/architecture/text.mjs';
import {BadInput} from '../../../tools/report/json.mjs';
import {architectureOf, chain, failover, fault, runOf, service} from './architecture_runs.mjs';

const svgOf = (run) => architectureSection(run).svg;
const textsOf = (svg) => [...svg.matchAll(/<text[^>]*>([^<]*)</g)].map(([, text]) => text);
const sizeOf = (svg) => /viewBox="0 0 (\d+) (\d+)"/.exec(svg).slice(1).map(Number);
const count = (svg, pattern) => svg.split(pattern).length - 1;
/** Each box is on a line of its own. */
const boxOf = (svg, name) =>
  svg.split('\n').find((line) => /class="name"[^>]*>([^<]*)/.exec(line)?.[1] === name);
/** The squares of a box's nodes, each with the marks that follow it. */
const nodesOf = (svg, name) => boxOf(svg, name).split('<rect class="node ').slice(1);

test('a folder without architecture.json has no diagram', () => {
  assert.equal(architectureSection({...failover(), architecture: null}), null);
});

test('a scenario that has not run shows its parts and the offered rate, and no load', () => {
  const {architecture} = failover();
  architecture.services.db.preset = 'etcd';
  const texts = textsOf(drawArchitecture(architecture));
  for (const text of ['users', 'app', 'microservice', 'db', 'etcd', 'north', '100/s']) {
    assert.ok(texts.includes(text), text);
  }
  assert.ok(!texts.some((text) => text.includes('%')));
});

test('the overview has the load of the saturated phase, and marks the bottleneck', () => {
  const svg = svgOf(failover());
  assert.deepEqual(textsOf(boxOf(svg, 'app')).slice(-3), ['CPU 100 %', 'queue 50', 'bottleneck']);
  assert.match(nodesOf(svg, 'app')[0], /^u4/);
  assert.equal(textsOf(boxOf(svg, 'db')).at(-1), 'CPU 20 %');
  assert.ok(textsOf(svg).includes('2.5k/s'));
  assert.match(svg, /<title>Architecture: Shop<\/title><desc>.*CPU 100 %, bottleneck\) calls db/);
});

test('the overview marks what the faults hit, and crowns only a leader that is up', () => {
  const svg = svgOf(failover());
  const marks = nodesOf(svg, 'db').map((node) => node.match(/(?<=path class=")\w+/g) ?? []);
  assert.deepEqual(marks, [['mark'], ['cut'], []]); // the cut lies between north and west
  const calm = failover();
  calm.result.faults = calm.result.faults.filter(({kind}) => kind !== 'crash');
  assert.equal(count(boxOf(svgOf(calm), 'db'), 'class="crown"'), 1);
  assert.deepEqual(textsOf(boxOf(svg, 'users')).slice(-4), ['east', '100 %', 'west', '0 %']);
  assert.match(textsOf(svg).join(' '), /crash of db\/leader \(db\/0\), 4 to 7 s/);
});

test('of crashes one after the other only the first is marked', () => {
  const run = failover();
  run.result.faults = [0, 1, 2].map((i) =>
    fault('crash', 'db/random', {nodes: [`db/${i}`], from: 2 + 2 * i, to: 3 + 2 * i}),
  );
  run.result.strikes = [];
  const svg = svgOf(run);
  assert.equal(count(boxOf(svg, 'db'), 'class="mark"'), 1);
  assert.match(textsOf(svg).join(' '), /3 times from 2 s\. The first of a kind is marked/);
});

test('the crash of a role with its host marks the other nodes there', () => {
  const run = failover();
  const nodes = [
    {name: 'db/0', host: 'a'},
    {name: 'locks/0', host: 'a'},
    {name: 'locks/1', host: 'b'},
  ];
  const marked = () => new Set(faultsOf(run.result, nodes)[0].nodes);
  assert.deepEqual(marked(), new Set(['db/0']));
  run.result.strikes[0].host = true;
  assert.deepEqual(marked(), new Set(['db/0', 'locks/0']));
});

test('a partition of roles cuts off the nodes that were struck', () => {
  const run = runOf(architectureOf([service('db', {regions: ['a', 'a', 'a']})], {u: 'db'}, ['a']));
  const cutOff = (what, sides, nodes) => {
    run.result.faults = [fault('partition', what, {sides})];
    run.result.strikes = [{label: 'partition', at: 4, nodes}];
    return nodesOf(svgOf(run), 'db').map((node) => /^u\d cut/.test(node));
  };
  const all = ['a/db0', 'a/db1', 'a/db2', 'clients@a'];
  assert.deepEqual(cutOff('db/leader | rest', [[], all], ['db/1']), [false, true, false]);
  const struck = ['db/2', 'db/0', 'db/1'];
  assert.deepEqual(cutOff('db/leader | db/followers', [[], []], struck), [false, false, true]);
});

test('a call is cut only if all its callers are cut off from all its callees', () => {
  const run = failover();
  assert.equal(count(svgOf(run), 'class="call cut"'), 0);
  run.result.faults[1].sides = [['east/app0'], ['east/db0', 'north/db1', 'west/db2']];
  assert.equal(count(svgOf(run), 'class="call cut"'), 1);
});

test('clients that look up a name also call the service behind it', () => {
  const run = runOf(
    architectureOf([service('dns', {upstream: ['app']}), service('app')], {u: 'dns'}),
  );
  for (const calls of Object.values(run.result.workloads.u.calls)) calls.app = 700;
  for (const calls of Object.values(run.result.services.dns.calls)) delete calls.app;
  const svg = svgOf(run);
  assert.equal(count(svg, 'class="tip"'), 3);
  assert.deepEqual(
    textsOf(svg).filter((text) => text.endsWith('/s')),
    ['100/s', '700/s'],
  );
});

test('each of several systems has its own bottleneck', () => {
  const services = [service('a', {upstream: ['b']}), service('b'), service('c')];
  const run = runOf(architectureOf(services, {one: 'a', two: 'c'}));
  run.result.bottlenecks.all = ['b', 'a', 'c'].map((of) => ({
    of,
    resource: 'cpu',
    saturated: true,
  }));
  run.facts.load_phase = 'all';
  const tags = ['a', 'b', 'c'].map((name) => textsOf(boxOf(svgOf(run), name)).at(-1));
  assert.deepEqual(tags, ['saturated', 'bottleneck', 'bottleneck']);
});

test('a disk that is busy with batched syncs is not shown as full', () => {
  const run = runOf(architectureOf([service('db')], {users: 'db'}));
  run.result.services.db.phases.before.disk_utilisation = 0.99;
  run.result.bottlenecks.before = [{of: 'db', resource: 'cpu', utilisation: 0.2, saturated: false}];
  assert.ok(textsOf(svgOf(run)).includes('CPU 20 %'));
  run.result.bottlenecks.before = [
    {of: 'db', resource: 'disk', utilisation: 0.99, saturated: true},
  ];
  assert.ok(textsOf(svgOf(run)).includes('disk 99 %'));
});

test('1,000 shards are a strip in which one hot shard and one dead node stand out', () => {
  const shards = service('shard', {groups: 1000, regions: ['a', 'b', 'c']});
  const run = runOf(architectureOf([shards], {users: 'shard'}, ['a']));
  run.result.services.shard.phases.before.cpu_utilisation = 1;
  run.result.hosts['b/shard1501'].phases.before.cpu_utilisation = 1;
  run.result.faults = [fault('crash', 'shard/7', {nodes: ['shard/7']})];
  const box = boxOf(svgOf(run), 'shard');
  for (const text of ['1,000 shards × 3', '50 nodes a square', '1 down']) {
    assert.ok(textsOf(box).includes(text), text);
  }
  assert.equal(box.match(/class="u4" x="\d+" y="\d+" width="8"/g).length, 1);
  assert.equal(count(box, 'class="mark"'), 1);
});

test('large systems fit the first screen and a small file', () => {
  const regions = Array.from({length: 30}, (_, i) => `region-${i}`);
  const variants = ['a', 'b', 'c', 'd', 'e', 'f'];
  const three = {regions: ['east', 'east', 'east']};
  const runs = {
    chain: chain(),
    shards: runOf(architectureOf([service('db', {groups: 1000, ...three})], {users: 'db'})),
    regions: runOf(architectureOf([service('db', {regions})], {users: 'db'}, regions)),
    variants: runOf(
      architectureOf(
        variants.map((name) => service(name, three)),
        Object.fromEntries(variants.map((name) => [`to ${name}`, name])),
      ),
    ),
  };
  for (const [name, run] of Object.entries(runs)) {
    const {html, svg} = architectureSection(run);
    const [width, height] = sizeOf(html);
    assert.ok(Math.min(1100 / width, 420 / height) >= 1, `${name}: ${width} x ${height}`);
    assert.ok(svg.length < 10_000, `${name}: ${svg.length} bytes`);
    assert.equal(svgOf(run), svg);
  }
});

test('names are text', () => {
  const name = '</script>"&\u0001';
  const regions = ['constructor', '__proto__'];
  const services = [service(name, {regions, upstream: ['constructor']}), service('constructor')];
  const run = runOf(architectureOf(services, {toString: name}, regions));
  run.result.faults = [fault('crash', name, {nodes: [`${name}/0`]})];
  const {html, svg, script} = architectureSection(run);
  for (const text of [html, svg, script]) assert.ok(!text.includes('</script'));
  for (const text of ['&lt;/script&gt;&quot;&amp; ', 'toString', ...regions]) {
    assert.ok(textsOf(svg).includes(text), text);
  }
  assert.doesNotMatch(html + svg, /NaN|undefined/);
});

test('a damaged architecture.json is bad input', () => {
  const refused = (damage, message) => {
    const run = {...failover(), directory: 'out'};
    damage(run.architecture);
    const isIt = (error) => error instanceof BadInput && message.test(error.message);
    assert.throws(() => architectureSection(run), isIt);
  };
  refused((file) => delete file.services, /^out\/architecture.json: needs "services"/);
  refused((file) => (file.services.db.nodes = [1]), /\/services\/db: needs/);
  refused((file) => (file.services.app.upstream = ['constructor']), /app\/upstream/);
  refused((file) => (file.workloads.users.target = 'x'), /users\/target/);
  refused((file) => delete file.workloads.users, /workloads are not those of result.json/);
  assert.throws(() => drawArchitecture(null), BadInput);
});

test('numbers are short, and a failure is never rounded away', () => {
  const rates = [0.04, 0.25, 12.6, 498.9, 999.7, 12_345, 2.5e6].map(rateText);
  assert.deepEqual(rates, ['<0.1/s', '0.25/s', '13/s', '499/s', '1k/s', '12k/s', '2.5M/s']);
  assert.deepEqual([1, 0.99999, 0.5, null].map(availabilityText), ['100 %', '99.9 %', '50 %', '–']);
});
