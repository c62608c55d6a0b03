// The lab's editor: edits of the text, the gestures' scenarios, and the panel in Chromium.
import assert from 'node:assert/strict';
import {execFileSync} from 'node:child_process';
import {mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {basename, join} from 'node:path';
import {test} from 'node:test';

import {Draft} from '../../../tools/lab/page/editor/draft.mjs';
import {removeService} from '../../../tools/lab/page/editor/removal.mjs';
import {applyEdit, parse, swapItems} from '../../../tools/lab/page/editor/text.mjs';
import {addService, keepCachesValid} from '../../../tools/lab/page/editor/wiring.mjs';
import {closeBrowser, needsServer, openPage, program, root, startLab, stateOf} from './lab.mjs';

const read = (...path) => readFileSync(join(...path), 'utf8');
const presets = Object.fromEntries(
  readdirSync(join(root, 'presets'))
    .filter((file) => file.endsWith('.json'))
    .map((name) => [
      basename(name, '.json'),
      JSON.parse(read(root, 'presets', name)),
    ]),
);
const catalog = {presets, parts: JSON.parse(read(root, 'tools/starters/parts.json'))};
const partsOf = (chain) => chain.split('+').map((key) => build().part(key));
const [application, cache, database] = partsOf('app+cache+postgres');
const work = 'lognormal(1.5ms, 0.8)';
const cached = {
  get: [{work}, {get: 'redis', on_miss: [{get: 'db'}, {put: 'redis'}]}],
  put: [{work}, {put: 'db'}, {delete: 'redis'}],
};

function build(...entries) {
  const draft = new Draft({}, catalog);
  for (const part of entries) addService(draft, part);
  return draft;
}

test('edits keep comments and layout', () => {
  for (const [before, path, value, after] of [
    ['{"a":  1 /* x */, "b": "#"}', ['a'], 2, '{"a":  2 /* x */, "b": "#"}'],
    ['{\n\t"a": 1 # x\n}', ['b'], 2, '{\n\t"a": 1, # x\n\t"b": 2\n}'],
    ['{\r\n "a": 1,\r\n}', ['b', 'c'], 2, '{\r\n "a": 1,\r\n "b": {"c": 2},\r\n}'],
    ['{\n "a": 1, // x\n "b": 2\n}', ['b'], undefined, '{\n "a": 1 // x\n}'],
    ['{"a": 1, // x\n "b": 2}', ['b'], undefined, '{"a": 1 // x\n }'],
    ['{"a": [1, /* x */ 2]}', ['a'], [2], '{"a": [/* x */ 2]}'],
    ['{"a": [1]}', ['a', -1], 2, '{"a": [1, 2]}'],
    ['{"a": [1]}', ['a', '0'], 2, '{"a": [2]}'],
    ['{ // x\n}', ['a'], 1, '{ // x\n  "a": 1\n}'],
    ['{"a": ', ['a'], 1, '{"a": '],
  ])
    assert.equal(applyEdit(before, path, value), after);
  assert.equal(swapItems('{"a": [\n1, // x\n2\n]}', ['a'], 0), '{"a": [\n2,\n1 // x\n]}');
});

test('each palette entry is valid alone, in a design, and after its removal', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'lab-palette-'));
  t.after(() => rmSync(folder, {recursive: true}));
  const write = (name, draft) => {
    keepCachesValid(draft);
    writeFileSync(join(folder, `${name}.json`), JSON.stringify(draft.scenario));
  };
  for (const part of build().palette()) {
    write(`${part.title}-alone`, build(part));
    const draft = build(application, database, cache, part);
    write(`${part.title}-added`, draft);
    removeService(draft, part.name);
    write(`${part.title}-removed`, draft);
  }
  execFileSync(program, ['validate', ...readdirSync(folder)], {cwd: folder, stdio: 'pipe'});
});

test('the palette wires parts as a chain does', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'lab-chains-'));
  t.after(() => rmSync(folder, {recursive: true}));
  const wiring = ({services, workloads}) => [
    workloads.clients.target,
    Object.keys(services)
      .sort()
      .map((name) => [name, services[name].upstream, services[name].endpoints]),
  ];
  for (const [chain, clicks] of [
    ['limiter+lb+app+redis+postgres', 'app+postgres+cache+load_balancer+rate_limiter'],
    ['app+redis+postgres', 'postgres+cache'],
    ['nginx+autoscaler+app+kafka+worker', 'app+kafka+worker+nginx+kubernetes-hpa'],
  ]) {
    execFileSync(program, ['init', chain], {cwd: folder, stdio: 'pipe'});
    const typed = JSON.parse(read(folder, `${chain}.json`));
    assert.deepEqual(wiring(build(...partsOf(clicks))), wiring(typed));
  }
});

test('the order of adding does not change a cached design', () => {
  const usual = build(application, database, cache).scenario;
  assert.deepEqual(usual.services.app.endpoints, cached);
  for (const order of [
    [application, cache, database],
    [database, application, cache],
    [cache, database],
    [database, cache],
  ]) {
    assert.deepEqual(build(...order).scenario, usual);
  }
});

test('removing a service removes what refers to it, and nothing else', () => {
  const draft = build(application, database, cache);
  const [fault, bound] = [
    {at: '1s', crash: 'db/0'},
    {metric: 'availability', above: 0.9},
  ];
  Object.assign(draft.scenario, {
    faults: [{at: '2s', pause: 'redis/1'}, fault],
    changes: [{at: '3s', set: {'/services/redis/ttl': '1s'}}],
    expect: [bound, {...bound, phase: 'during pause'}, {metric: 'hit_ratio', of: 'redis'}],
  });
  removeService(draft, 'redis');
  assert.deepEqual(JSON.parse(JSON.stringify(draft.scenario)), {
    ...build(application, database).scenario,
    faults: [fault],
    expect: [bound],
  });
});

async function openLab(t, options) {
  const lab = await startLab(options);
  t.after(() => closeBrowser().finally(lab.stop));
  const page = await openPage(lab.url);
  await page.emulateMedia({reducedMotion: 'reduce'});
  const state = await stateOf(page);
  const text = () => state.evaluate(({text}) => text.value);
  const field = (name, scope = page.locator('.editor')) => scope.getByLabel(name, {exact: true});
  return {
    lab,
    page,
    state,
    text,
    field,
    scenario: async () => parse(await text()),
    click: (name, role = 'button') => page.getByRole(role, {name, exact: true}).click(),
    done: () => page.waitForSelector('body[data-state=done]'),
    async enter(name, value) {
      await field(name).fill(value);
      await field(name).press('Enter');
    },
  };
}

test('a cached design is built without JSON, and runs the same when saved', async (t) => {
  const {lab, page, state, scenario, field, click, enter, done} = await openLab(t);
  const endpoints = async () => (await scenario()).services.app.endpoints;
  await page.getByRole('button', {name: 'New design'}).click();
  await click('Application');
  await click('PostgreSQL');
  await click('Kafka');
  await click('Settings', 'tab');
  await enter('duration', '3s');
  await click('Edit kafka');
  await click('Remove kafka');
  await click('Edit app');
  await click('Cache reads of db');
  assert.deepEqual(await endpoints(), cached);
  await click('Disconnect redis');
  assert.deepEqual((await endpoints()).get, [{work}, {get: 'db'}]);
  await field('Connect to').selectOption('redis');

  const miss = field('on miss');
  await field('Add a step', miss).selectOption('work');
  await field('Action', miss).nth(2).selectOption('delay');
  await enter('delay', '3ms');
  await field('Move up', miss).nth(2).click();
  await field('Step options', miss).nth(1).click();
  await enter('probability', '0.5');
  assert.deepEqual((await endpoints()).get[1].on_miss[1], {delay: '3ms', probability: 0.5});
  await field('Add a branch').selectOption('otherwise');
  assert.deepEqual((await endpoints()).get[1].on_miss[1].otherwise, [{work: '1ms'}]);
  await field('Remove step', miss).nth(1).click();
  await enter('New endpoint', 'GET /a');
  assert.deepEqual((await scenario()).workloads.clients.mix, {get: 19, put: 1, 'GET /a': 1});
  await field('Remove endpoint', field('Endpoint GET /a')).click();
  assert.deepEqual(await endpoints(), cached);

  await done();
  const shown = await state.evaluate(({lastResult}) => lastResult.value.result.workloads);
  await click('Save');
  await page.getByRole('textbox', {name: 'File name'}).fill('mine.json');
  await page.keyboard.press('Enter');
  await page.waitForFunction(({file}) => file.value.writable, state);
  await t.test('the terminal runs the saved file', needsServer('it reads the disk'), () => {
    execFileSync(program, ['run', 'mine.json', '--out', 'out', '--no-report'], {cwd: lab.folder});
    assert.deepEqual(shown, JSON.parse(read(lab.folder, 'out/result.json')).workloads);
  });
});

const commented = `// A shop
{
  "duration": "2s", "overlay": "own.json",
  "services": {
    "web": {"model": "microservice",   "nodes": 1, "timeout": "0.5s", "work": "50ms"},  # slow
  },
  "workloads": {"users": {"arrivals": {"poisson": "100/s"}}},
  "faults": [{"at": "1.8s", "crash": "web/0"}], /* late */
  "changes": [{"at": "1.5s", "set": {"/services/web/work": "60ms"}}],
}
`;

const withOverlay = needsServer('its scenario reads a second file');
test('the form and the JSON editor change a file, and keep its comments', withOverlay, async (t) => {
  const own = '{"/services/web/nodes": 2, "/services/web/threads": 1}';
  const {lab, page, state, text, scenario, field, click, enter, done} = await openLab(t, {
    files: {'shop.json': commented, 'own.json': own},
    args: ['shop.json'],
  });
  const notes = (name) => field(name).locator('..').locator('.ed-warning, .ed-error');
  await done();
  await click('Edit web');
  assert.match(await notes('nodes').innerText(), /own.json sets this to 2/);
  assert.equal(await notes('timeout').count(), 0);
  assert.match(await notes('threads').innerText(), /diagnosis/);
  assert.equal(await field('threads').getAttribute('placeholder'), '1');
  await enter('work', '5');
  assert.match(await notes('work').and(page.getByRole('alert')).innerText(), /not a duration/);
  await enter('work', '5ms');
  await page.getByText(/more settings/).click();
  await field('Search settings').fill('deadl');
  await field('deadlines').selectOption('true');
  assert.equal(await field('queue discipline').count(), 0);
  await click('Deselect');
  await click('Edit users');
  await enter('arrivals poisson', '50');
  await click('Deselect');
  await click('Edit set');
  await click('Remove this change');
  await click('Edit crash');
  await page.getByText(/more settings/).click();
  await field('crash disk').selectOption('lost');
  const edited = commented
    .replace('"50ms"', '"5ms", "deadlines": true')
    .replace('100/s', '50/s')
    .replace('"web/0"', '{"target": "web/0", "disk": "lost"}')
    .replace(/ {2}"changes.*\n/, '');
  assert.equal(await text(), edited);

  await click('JSON', 'tab');
  assert.match(await page.locator('.cm-activeLine').innerText(), /"faults"/);
  await field('Scenario JSON').press('ArrowRight');
  await page.keyboard.type('ever');
  await page.getByRole('option', {name: 'every'}).click();
  await page.keyboard.insertText('"often", ');
  assert.equal((await scenario()).faults[0].every, 'often');
  await page
    .getByRole('button', {name: /^Line 8: /})
    .first()
    .waitFor();
  await page.locator('.cm-lintRange-error', {hasText: 'often'}).waitFor();
  // Pauses in typing begin new steps of undo.
  for (let step = 0; step < 6 && (await text()) !== edited; step++)
    await page.keyboard.press('Control+z');
  assert.doesNotMatch(await field('Scenario JSON').innerText(), /ever/);
  await click('Save');
  await page.waitForFunction(({isEdited}) => !isEdited.value, state);
  assert.equal(read(lab.folder, 'shop.json'), edited);
});
