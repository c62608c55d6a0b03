// For tests/project/package_npm.sh: the commands of the installed npm package, on a user's files.
import assert from 'node:assert/strict';
import {spawnSync} from 'node:child_process';
import * as fs from 'node:fs';
import {tmpdir} from 'node:os';
import {join, resolve} from 'node:path';
import {test} from 'node:test';
import {setTimeout as sleep} from 'node:timers/promises';

import {post, program, startLab} from '../lab/lab.mjs';

const top = join(fs.realpathSync(program), '../..');
const read = (...parts) => fs.readFileSync(join(...parts), 'utf8');

/** Returns all that the command prints. */
function faultline(line, expected = 0) {
  const {status, stdout, stderr} = spawnSync('faultline', line.split(' '), {encoding: 'utf8'});
  assert.equal(status, expected, `${line}\n${stdout}${stderr}`);
  return stdout + stderr;
}

async function until(condition) {
  for (let tries = 0; !condition(); tries++) {
    assert.ok(tries < 600, `never true: ${condition}`);
    await sleep(100);
  }
}

process.env.BROWSER = resolve('my browser');
const browser = `#!/usr/bin/env node
  require('fs').writeFileSync(process.env.HOME + '/opened', process.argv[2]);`;
fs.writeFileSync('my browser', browser, {mode: 0o755});

/** What the browser was last asked to show. */
async function opened() {
  await until(() => fs.existsSync('opened') && read('opened'));
  const address = read('opened');
  fs.rmSync('opened');
  return address;
}

const design = JSON.stringify({
  duration: '3s',
  warmup: '1s',
  topology: {regions: {east: 3}},
  services: {db: {model: 'raft', nodes: 3}},
  workloads: {users: {target: 'db', arrivals: {poisson: '50/s'}}},
});
fs.writeFileSync('mine.json', design);

test('the package has licence texts, and no native code, links or libraries for tests', () => {
  for (const name of fs.readdirSync(top, {recursive: true})) {
    assert.doesNotMatch(name, /\.(node|so|dll|exe)$|playwright/);
    const stats = fs.lstatSync(join(top, name));
    assert.ok(stats.isDirectory() || (stats.isFile() && !read(top, name).startsWith('\x7fELF')), name);
  }
  assert.match(read(top, 'licenses/simgrid/LICENSE-LGPL-2.1'), /LESSER GENERAL PUBLIC LICENSE/);
  assert.match(read(top, 'licenses/SOURCES'), /simgrid_3\.32/);
  for (const name of ['emscripten/system/lib/libc/musl/COPYRIGHT', 'libfmt-dev', 'npm/vega/LICENSE']) {
    assert.match(read(top, 'licenses', name), /Copyright/);
  }
});

const readme = read(top, 'share/faultline/README.md');
const commandsOf = (text) => text.match(/(?<=^faultline )(run|compare|cap|lessons) .*/gm);
for (const line of commandsOf(readme)) {
  test(`README: ${line}`, () => {
    const output = faultline(line);
    // The block after the command's own is an excerpt of its output.
    const [, , shown] = readme.split(`\nfaultline ${line}\n`)[1].split('```\n');
    for (const row of shown.trimEnd().split('\n')) assert.ok(output.includes(`${row}\n`), output);
    assert.doesNotMatch(output, /this run's value/);
  });
}

const further = new URL('../../project/installed_commands.txt', import.meta.url);
for (const line of commandsOf(fs.readFileSync(further, 'utf8'))) {
  test(line, async () => {
    const output = faultline(line);
    if (line.endsWith('--open')) assert.match(read(await opened()), /<svg/);
    else assert.match(output, line.includes('--crash') ? /The bottleneck is db/ : /stampede/);
    assert.doesNotMatch(output, /this run's value/);
  });
}

for (const [line, file, content = /<svg/] of [
  ['init etcd', 'etcd.json', /"etcd"/],
  ['run mine.json --out run', 'run/report.html'],
  ['cap etcd --seeds 1 --out cap', 'cap/cap.html'],
  ['plot mine.json --x load=20/s,40/s --y p99 --out chart.svg', 'chart.svg'],
  ['explain postgres --load 20/s --crash leader --out explain', 'explain/explain.html'],
  ['capacity app --duration 5s --trials 1 --out capacity', 'capacity/capacity.html'],
]) {
  test(`writes ${file}`, () => {
    faultline(line);
    assert.match(read(file), content);
  });
}

const released = fs.readFileSync(new URL('../../release/npm.txt', import.meta.url), 'utf8');
for (const [, status, line] of released.matchAll(/^(\d) (.*)/gm)) {
  test(`released: ${line}`, async () => {
    faultline(line, Number(status));
    if (line.endsWith('--open')) assert.match(read(await opened()), /<svg/);
  });
}

test('refuses what needs the native program or librsvg', () => {
  fs.writeFileSync('model.py', '');
  for (const line of ['run mine.json --plugin model.py', 'sweep mine.json', 'import mine.json']) {
    assert.match(faultline(line, 2), /native/);
  }
  assert.match(faultline('plot mine.json --x time --y p99 --out chart.png', 2), /\.svg/);
});

test('the lab opens, runs, cancels, reports, saves and cleans up', async (t) => {
  const lab = await startLab({files: {'mine.json': design}, args: ['mine.json'], open: true});
  t.after(lab.stop);
  // The browser gets a one-time ticket, which leads to the lab.
  assert.equal((await fetch(await opened())).url, lab.url);
  async function get(path) {
    const response = await fetch(new URL(path, lab.url));
    assert.equal(response.status, 200, path);
    return response.text();
  }
  const {imports} = JSON.parse(/"importmap">(.*?)</.exec(await get(''))[1]);
  for (const path of ['lab/page/main.mjs', ...Object.values(imports)]) await get(path);
  assert.deepEqual(JSON.parse(await get('api/catalog')).course.problems, []);

  const file = JSON.parse(await get('api/file?id=file:mine.json'));
  async function job(name, text) {
    const lines = await (await post(lab, `jobs/${name}`, {...file, text})).text();
    return JSON.parse(lines.trim().split('\n').at(-1));
  }
  assert.ok((await job('run', design)).files['timeseries.csv']);
  assert.match((await job('report', design)).files['report.html'], /<svg/);
  const {problems} = await job('validate', design.replace('raft', 'daft'));
  assert.equal(problems[0].pointer, '/services/db/model');

  const long = design.replace('"3s"', '"10h"').replace('50/s', '2000/s');
  const lines = (await post(lab, 'jobs/run', {...file, text: long})).body.getReader();
  assert.match(Buffer.from((await lines.read()).value).toString(), /^{"type":"start"/);
  await lines.cancel();
  const scratch = join(tmpdir(), fs.readdirSync(tmpdir()).find((name) => name.includes('-lab-')));
  await until(() => fs.readdirSync(scratch).length === 0);

  await post(lab, 'save', {...file, text: long});
  assert.equal(read(lab.folder, 'mine.json'), long);
  await lab.stop();
  assert.ok(!fs.existsSync(scratch));
});
