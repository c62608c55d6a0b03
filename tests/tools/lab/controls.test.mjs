// The lab's main controls in Chromium: the pin, regions, spikes, and the opening page's field.
// $PICTURES is a folder for screenshots.
import assert from 'node:assert/strict';
import {execFileSync} from 'node:child_process';
import {join} from 'node:path';
import {after, before, test} from 'node:test';

import {variantsOf} from '../../../tools/lab/page/variants.mjs';
import {
  closeBrowser,
  needsModules,
  needsServer,
  openPage,
  post,
  program,
  startLab,
  withState,
} from './lab.mjs';

let lab;
let page;
const state = (read) => withState(page, read);
const scenario = () => state(({scenario}) => scenario.value);
const button = (name) => page.getByRole('button', {name, exact: true});
const field = (name) => page.getByLabel(name, {exact: true});
const edit = (path, value) => state(`({edit}) => edit(...${JSON.stringify([path, value])})`);
/** The scenario of each variant, as it ran. */
const asRun = () => state(({lanes}) => lanes.map(({finished}) => finished.value?.result.as_run));

async function shoot(picture) {
  const folder = process.env.PICTURES;
  if (folder && picture) await page.screenshot({path: `${folder}/lab-controls-${picture}.png`});
}

async function done(picture) {
  await page.waitForSelector('body:is([data-state=done], [data-state=failed])');
  await state(({player}) => player.pause());
  assert.deepEqual(await page.locator('.cause.failure').allInnerTexts(), []);
  await shoot(picture);
}

async function type(line) {
  if (await state(({file}) => file.value !== null)) await button('Gallery').click();
  await page.getByRole('searchbox').fill(line);
  await button('Go').click();
}

async function open(line) {
  await type(`${line} --load 20/s --duration 20s`);
  await page.locator('.canvas').first().waitFor();
  await done();
}

async function enter(name, value) {
  await field(name).fill(value);
  await field(name).press('Enter');
}

before(async () => {
  lab = await startLab();
  page = await openPage(lab.url);
  await page.emulateMedia({reducedMotion: 'reduce'});
  page.on('dialog', (question) => question.accept());
});
after(() => closeBrowser().finally(lab.stop));

test('a pinned design keeps its own changes, and shares those of the load', () => {
  const design = {services: {db: {preset: 'mongodb'}}, workloads: {users: {target: 'db'}}};
  const [shard, deploy] = [{at: '5s', set: {'/services/db/shards': 5}}, {at: '6s', deploy: 'db'}];
  const load = {at: '7s', set: {'/workloads/users/timeout': '2s'}};
  const both = {at: '7s', set: {...shard.set, ...load.set}};
  const pinnedChanges = (own, changes) => {
    const pinned = JSON.stringify({...design, changes: own});
    return JSON.parse(variantsOf(JSON.stringify({...design, changes}), {pinned})[1].text).changes;
  };
  assert.equal(pinnedChanges(undefined, [shard, deploy]), undefined);
  assert.deepEqual(pinnedChanges(undefined, [shard, both]), [load]);
  assert.deepEqual(pinnedChanges([deploy, load], [shard]), [deploy]);
  assert.deepEqual(pinnedChanges([load, both, deploy], [load, both, deploy]), [load, both, deploy]);
});

test('a fault on a part that only the edited design has spares the pinned one', async () => {
  await open('app+etcd');
  await button('Pin').click();
  await edit(['services', 'app', 'nodes'], 5);
  await edit(['services', 'extra'], {model: 'microservice', nodes: 1});
  await edit(['workloads', 'more'], {target: 'extra', arrivals: {poisson: '5/s'}});
  await edit(['changes'], [{at: '9s', set: {'/workloads/more/timeout': '2s'}}]);
  const slow = {at: '8s', for: '1s', pause: 'db/1'};
  await edit(['faults'], [
    {at: '4s', crash: 'extra'},
    {at: '5s', for: '1s', partition: [['app/4'], ['db/0']]},
    {at: '6s', for: '1s', partition: ['app/4', 'db/0']},
    {at: '7s', crash: ['app/0', 'app/4']},
    slow,
  ]);
  await done('pinned');
  const {faults, changes} = await state(({lanes}) => JSON.parse(lanes[1].finished.value.text));
  assert.deepEqual([faults, changes], [[{at: '7s', crash: ['app/0']}, slow], []]);
  const cause = page.getByRole('region', {name: 'Pinned'}).locator('.cause > summary');
  assert.match(await cause.innerText(), /Ran without .*extra.*app\/4/);
});

test('regions are a main control, and the pinned design stays where it was', async () => {
  await open('cassandra');
  await button('Pin').click();
  assert.equal(await field('regions').inputValue(), 'us-east-1');
  await enter('regions', '6');
  assert.match(await page.locator('.sidebar [role=alert]').innerText(), /must be from 1 to 5/);
  await enter('regions', '3');
  await page.locator('.canvas').first().getByText('us-west-2').first().waitFor();
  await done('regions');
  const regions = async () => (await asRun()).map(({topology}) => Object.keys(topology.regions));
  assert.deepEqual(await regions(), [['us-east-1', 'us-west-2', 'eu-west-1'], ['us-east-1']]);
  assert.equal((await scenario()).workloads.clients.from, undefined, 'clients are everywhere');
  await button('Undo').click();
  await done();
  assert.deepEqual(await regions(), [['us-east-1'], ['us-east-1']]);
  await enter('regions', 'sa-east-1, eu-west-1');
  await page.locator('.canvas').first().getByText('sa-east-1').first().waitFor();
  await done();
  assert.deepEqual(await regions(), [['sa-east-1', 'eu-west-1'], ['us-east-1']]);
});

test('a group keeps its size in more regions, and a pin keeps how its clients call', async () => {
  await open('etcd');
  await button('Pin').click();
  await enter('regions', '3');
  await page.locator('.canvas').first().getByText('us-west-2').first().waitFor();
  await done();
  assert.deepEqual((await asRun()).map(({services}) => services.db.nodes), [3, 3]);

  const textWith = (clients) => JSON.stringify({services: {}, workloads: {clients}});
  const pinned = textWith({arrivals: {poisson: '1/s'}, timeout: '1s'});
  const edited = textWith({arrivals: {poisson: '2/s'}, timeout: '2s', retry: {attempts: 3}});
  assert.deepEqual(JSON.parse(variantsOf(edited, {pinned})[1].text).workloads.clients, {
    arrivals: {poisson: '2/s'},
    timeout: '1s',
  });
});

test('the field takes a setting, and the consistency level is a main control', async () => {
  await type('cassandra CL=QUORUM');
  await page.locator('.canvas').waitFor();
  await done();
  assert.equal(await field('consistency level').inputValue(), 'QUORUM');
  await page.locator('.canvas [data-kind=service][data-name=db]').press('Enter');
  await field('consistency level').selectOption('ALL');
  await done('level');
  const levels = {read_quorum: 'ALL', write_quorum: 'ALL'};
  assert.deepEqual((await scenario()).services.db, {preset: 'cassandra', ...levels});
  await edit(['services', 'db', 'read_quorum'], 'ONE');
  assert.equal(await field('consistency level').inputValue(), 'R=ONE, W=ALL');
  await field('consistency level').selectOption('');
  assert.deepEqual((await scenario()).services.db, {preset: 'cassandra'});
});

test('a spike is one event, which moves, stretches and goes as a whole', async () => {
  await open('app+etcd --change load=50/s@12s');
  const added = async () =>
    (await scenario()).changes.slice(1).flatMap(({at, set}) => [at, ...Object.values(set)]);
  await page.getByRole('slider', {name: 'Time'}).fill('4');
  await button('Spike').click();
  await done();
  assert.deepEqual(await added(), ['4s', '60/s', '8s', '20/s']);
  assert.equal(await page.locator('.events .event').count(), 2);
  const bar = page.locator('.events .event', {hasText: 'spike'});
  const {x, y, width} = await bar.boundingBox(); // 4 s wide
  await page.mouse.move(x + 20, y + 8);
  await page.mouse.down();
  await page.mouse.move(x + 20 + 2.5 * width, y + 8, {steps: 3});
  await page.mouse.up();
  assert.deepEqual(await added(), ['14s', '150/s', '18s', '50/s']);
  await bar.press('Shift+ArrowLeft');
  assert.deepEqual(await added(), ['14s', '150/s', '17.6s', '50/s']);
  await bar.click();
  await enter('at', '5s');
  await enter('for', '2s');
  await enter('factor', '5');
  assert.deepEqual(await added(), ['5s', '100/s', '7s', '20/s']);
  await done('spike');
  await enter('for', 'long');
  await enter('for', '15s');
  await enter('factor', '0');
  assert.deepEqual(await added(), ['5s', '100/s', '7s', '20/s']);
  await button('Remove this spike').click();
  assert.deepEqual(await added(), []);
  await button('Undo').click();
  await bar.press('Delete');
  assert.deepEqual(await added(), []);
});

test("the terminal's spike is one event too, but steps of load are not", async () => {
  await open('app+etcd --change load=10x@5s+3s');
  assert.deepEqual(await page.locator('.events .event').allInnerTexts(), ['change load to 10x']);
  await open('app+etcd --change load=3x@5s --change load=2x@8s --change load=1x@11s');
  assert.equal(await page.locator('.events .event').count(), 3);
});

test('a double click strikes once', async () => {
  await open('app+etcd');
  await page.locator('.canvas [data-name="app/0"]').last().click();
  await button('Crash').dblclick();
  await done();
  await button('Spike').dblclick();
  await done();
  const {faults, changes} = await scenario();
  assert.deepEqual([faults.length, changes.length], [1, 2]);
});

test("compare opens two designs side by side, with the terminal's numbers", async () => {
  const line = 'compare postgres cassandra --crash leader --load 20/s';
  const printed = JSON.parse(String(execFileSync(program, [...line.split(' '), '--json'])));
  const served = (results) =>
    results.map(({workloads}) => workloads.clients.phases.all.availability);
  await type(`faultline ${line}`);
  await page.getByRole('region', {name: 'cassandra'}).waitFor();
  await done('compare');
  const results = await state(({lanes}) => lanes.map(({finished}) => finished.value.result));
  assert.deepEqual(served(results), served(printed));
  assert.ok(served(results)[0] < 0.9);

  // Each design has its own target for the crash of the leader, and both get its new time.
  await edit(['faults', 0, 'at'], '20s');
  await edit(['workloads', 'clients', 'arrivals', 'poisson'], '30/s');
  await edit(['services', 'db', 'nodes'], 2);
  await done();
  const texts = await state(({lanes}) => lanes.map(({finished}) => finished.value.text));
  const shared = texts.map((text) => JSON.parse(text)).map(({faults, workloads}) =>
    [faults[0].at, ...faults[0].crash, workloads.clients.arrivals.poisson]);
  assert.deepEqual(shared, [['20s', 'db/leader', '30/s'], ['20s', 'db/0', '30/s']]);
  await page.reload();
  await page.getByRole('region', {name: 'postgres, but 2 nodes'}).waitFor();
  await done('compare-edited');
  const [board, last] = await Promise.all(
    ['.scoreboard', '.pair + .pair'].map((each) => page.locator(each).first().boundingBox()),
  );
  assert.ok(last.y + last.height <= board.y + board.height + 1, 'a long name stays in its tile');
  assert.deepEqual((await asRun())[1].faults.length, 1);
});

test('a study shows its table, and opens its cells', async () => {
  await type('compare etcd raft redis --under crash=leader --load 20/s');
  const sheet = page.getByRole('dialog', {name: 'Comparison'});
  await sheet.getByRole('cell', {name: 'longest outage'}).nth(1).waitFor();
  await shoot('study');
  await button('Open etcd beside raft under crash=leader').click();
  await page.getByRole('region', {name: 'raft'}).waitFor();
  await done();
  assert.deepEqual((await asRun()).map(({faults}) => faults.length), [1, 1]);

  await type('compare systems/three-regions --load 5/s');
  await sheet.getByRole('button', {name: /^Open/}).last().click();
  await page.locator('.canvas').first().waitFor();
  await done();
  // Alone, only the chain with a CDN would have 1 % writes.
  await type('compare app+etcd cdn+app+etcd --load 20/s');
  await page.getByRole('region', {name: 'cdn+app+etcd'}).waitFor();
  await done();
  const mixes = (await asRun()).map(({workloads}) => workloads.clients.mix);
  assert.deepEqual(mixes.map(({get, put}) => put / (get + put)), [0.01, 0.01]);
  // One of these models brings the load of its example, so the table is the answer.
  await type('compare raft object_store --load 20/s');
  await button('Open raft beside object_store under normal').click();
  await page.getByText('its own usual load').waitFor();
  await type('compare etcd nonsense --load 20/s');
  assert.match(await sheet.getByRole('alert').innerText(), /nonsense: no such/);
  await button('Close').click();
});

test('plain words stay a question', needsModules, async () => {
  const lines = ['cassandra CL=QUORUM', 'compare raft quorum:ap N=5', 'compare app+postgres etcd'];
  const questions = ['compare raft with paxos', 'compare and set', 'quorum with R=1', 'etcd'];
  const found = await page.evaluate(async (all) => {
    const {isLine} = await import('./lab/page/panels/line.mjs');
    return all.filter((each) => isLine(each));
  }, [...lines, ...questions]);
  assert.deepEqual(found, lines);
});

test('a typed comparison takes no file', needsServer('its folder'), async () => {
  const answer = async (text) => (await post(lab, 'jobs/compare', {id: 'new', text})).text();
  const own = join(lab.folder, 'own.json');
  for (const words of [own, `--seed 1 ${own}`, `--seed=1 ${own}`, `-- ${own}`, 'a/../../own',
    'C:/own.json', `--verbose ${own}`]) {
    assert.match(await answer(`etcd raft ${words}`), /^Begin with a name/, words);
  }
  for (const option of ['--out', '--plugin', '--open', '--lesson']) {
    assert.match(await answer(`etcd raft ${option}`), /only in the terminal/);
  }
  assert.match(await answer(`etcd raft /prices=${own}`), /not a regular file inside/);
});
