// The report of a study, and the conditions under which a comparison's sides differ.
import assert from 'node:assert/strict';
import {execFileSync} from 'node:child_process';
import {existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import test from 'node:test';

import {conditionChart} from '../../../tools/report/charts/study.mjs';
import {program} from './decided.mjs';
import {drawn, titleOf} from './drawn.mjs';

/** @type {(context: import('node:test').TestContext) => string} */
function scratch(context) {
  const folder = mkdtempSync(join(tmpdir(), 'study-'));
  context.after(() => rmSync(folder, {recursive: true}));
  return folder;
}

/** @type {(design: string, served: number[], trends?: object) => any} */
const cell = (design, served, trends = {}) => ({
  design,
  timeline: {
    from: 2,
    to: 10,
    lines: [{label: `${design} in Paris`, served}],
    faults: [{from: 4, to: 6, start: 'crash'}],
  },
  trends: {users: {latency_p50: [0.001, null], latency_p99: [0.002, 0.1], ...trends}},
});

test('a row has a panel for each design, with its steps and its fault', async () => {
  const spec = conditionChart('lost', ['a', 'b'], [cell('b', [1, 0])]);
  assert.deepEqual(spec.concat.map(({title}) => title.text), [['a (not run)'], ['b']]);
  const [shade, line] = spec.concat[1].layer.map(({data}) => data.values);
  assert.deepEqual([shade[0].from, shade[0].to], [4, 6]);
  assert.deepEqual(line.map(({time, value}) => [time, value]), [[2, 1], [6, 0], [10, 0]]);
  assert.equal(line[0].series, 'clients in Paris');
  assert.deepEqual((await drawn(spec)).warnings, []);
  assert.equal(conditionChart('lost', ['a'], []), null);
});

test('a line keeps its colour in every row, and a row names only what it draws', async () => {
  const cellOf = (places, faults) => ({
    design: 'a',
    timeline: {from: 2, to: 10, faults, lines: places.map((each) => ({label: `a ${each}`, served: [0]}))},
  });
  const cells = [
    cellOf(['in Paris', 'elsewhere'], [{__proto__: null, from: 4, to: 4 + 1e-9, start: 'change'}]),
    cellOf(['in Rome', 'in Paris'], [{from: 4, to: 6, start: 'crash'}]),
  ];
  const specs = cells.map((each) => conditionChart('x', ['a'], [each], cells));
  const [first, second] = specs.map(({concat}) => concat[0].layer.at(-1).encoding.color.scale);
  assert.deepEqual(first.domain, ['clients in Paris', 'clients outside Paris']);
  assert.equal(second.range[1], first.range[0]);
  assert.ok(!first.range.includes(second.range[0]));
  assert.match(String(specs[0].title.subtitle), /axes; vertical line: change$/);
  assert.equal(specs[0].concat[0].layer[1].mark, 'rule');
  assert.match(String(specs[1].title.subtitle), /axes; shaded: crash$/);
  assert.deepEqual((await drawn(conditionChart('x', ['a', 'a'], [cells[0]]))).warnings, []);
});

test('a row shows failures, or else stale reads, or else latency', () => {
  const title = (each) => titleOf(conditionChart('x', ['a'], [each]));
  const stale = {stale_fraction: [0, 0.5]};
  assert.equal(title(cell('a', [1, 0], stale)), 'Requests served under "x"');
  assert.equal(title(cell('a', [1, 1], stale)), 'Stale reads under "x"');
  assert.equal(title(cell('a', [1, 1])), 'Latency under "x"');
});

test('the page opens with the table, and names stay text', (context) => {
  const folder = scratch(context);
  const [file, out] = [join(folder, 'review.json'), join(folder, 'out')];
  const scenario = {
    duration: '6s',
    services: {db: {preset: 'etcd'}},
    workloads: {users: {arrivals: {poisson: '50/s'}}},
    designs: {constructor: {}, '<b>"five"</b>': {nodes: 5}},
    conditions: {'</script><b>': {crash: '2@2s+2s'}},
  };
  writeFileSync(file, JSON.stringify(scenario));
  execFileSync(program, ['compare', file, '--out', out]);
  const page = readFileSync(join(out, 'study.html'), 'utf8');
  const places = ['<h1>2 designs', '<table', '<ul class="findings"', '<figure id="condition-2"',
    '<code>faultline run'].map((part) => page.indexOf(part));
  assert.ok(places.every((place, i) => place > (places[i - 1] ?? 0)), String(places));
  assert.doesNotMatch(page, /<b>("|&quot;)five|<\/script><b>/);
  assert.match(readFileSync(join(out, 'condition-2.svg'), 'utf8'), /under "&lt;\/script&gt;/);
  execFileSync(program, ['report', out, '--format', 'png', '--chart', 'condition-2']);
  assert.ok(existsSync(join(out, 'condition-2.png')));
});

test("a comparison's report says under which conditions the sides differ", (context) => {
  const out = scratch(context);
  execFileSync(program, ['compare', 'etcd:nodes=3', 'etcd:nodes=5', '--load=50/s', '--out', out]);
  const page = readFileSync(join(out, 'report.html'), 'utf8');
  assert.match(page, /<th>they differ under[^]*--crash 2/);
});
