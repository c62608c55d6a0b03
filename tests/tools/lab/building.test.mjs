// A newcomer builds a design, breaks it and mends it. $PICTURES is a folder for screenshots.
import assert from 'node:assert/strict';
import {join} from 'node:path';
import {after, before, test} from 'node:test';

import {readEntries} from '../../../tools/course/entries.mjs';
import {
  closeBrowser,
  needsModules,
  needsServer,
  openPage,
  root,
  startLab,
  withState,
} from './lab.mjs';

let lab;
let page;
const state = (read) => withState(page, read);
const scenario = () => state(({scenario}) => scenario.value);
const result = () => state(({lastResult}) => lastResult.value.result);
const click = (name) => page.getByRole('button', {name, exact: true}).click();
const slider = (name) => page.getByRole('slider', {name});
const select = (name) => page.locator(`.canvas [data-kind=service][data-name=${name}]`).press('Enter');

/** Waits for the run, and returns the sentences above the diagram. */
async function findings(picture) {
  await state(({player}) => player.pause());
  await page.waitForSelector('body:is([data-state=done], [data-state=failed])');
  assert.deepEqual(await state(({problems}) => problems.value), []);
  const folder = process.env.PICTURES;
  if (folder && picture) await page.screenshot({path: `${folder}/${picture}.png`});
  return (await page.locator('.cause > summary').innerText()).replace(/\s+/g, ' ');
}

async function type(line) {
  await page.getByRole('searchbox').fill(line);
  await click('Go');
}

before(async () => {
  lab = await startLab();
  page = await openPage(lab.url);
  await page.setViewportSize({width: 1280, height: 720});
  await page.emulateMedia({reducedMotion: 'reduce'});
  page.on('dialog', (question) => question.accept());
});
after(() => closeBrowser().finally(lab.stop));

test('build, overload, kill the cache, read why, and mend', async () => {
  await click('New design');
  await click('Load balancer');
  await state(({edit}) => edit(['duration'], '10s'));
  for (const part of ['Application', 'Redis as a cache', 'PostgreSQL']) await click(part);
  assert.deepEqual(Object.keys((await scenario()).services).sort(), ['app', 'db', 'lb', 'redis']);
  assert.match(await findings('built'), /Nothing is saturated/);

  // Six cores at 2.07 ms a request carry 2,900 of 4,000 requests/s.
  await slider('Time').fill('4');
  await slider('Load').fill('0.6');
  assert.match(await findings('overloaded'), /bottleneck is app: CPU 100 %/);

  // Four cores at 3.2 ms a query carry 1,250 of 2,000 requests/s, and eight carry all.
  await slider('Load').fill('0.3');
  await select('redis');
  const settings = await page.locator('.ed-field label').allInnerTexts();
  assert.deepEqual(settings.slice(0, 5), ['nodes', 'cores', 'entries', 'eviction', 'ttl']);
  await click('Crash');
  assert.match(await findings('killed'), /crash (of )?redis"? cut availability to 6[0-4]\..*bottleneck is db/);
  await select('db');
  await page.waitForSelector('.selected .actions :focus');
  const cores = page.getByLabel('cores', {exact: true});
  assert.equal(await cores.getAttribute('placeholder'), '4');
  await cores.fill('8');
  await cores.press('Enter');
  assert.match(await findings('mended'), /Availability stayed at 100 %|No request failed/);
});

test('a typed line opens and survives a reload, and the slider passes its capacity', async () => {
  await click('Gallery');
  await type('lb+ap');
  assert.match(await page.getByRole('alert').innerText(), /unknown part "ap"/);
  await type('lb+app+redis+postgres --load 20/s --open');
  await findings();
  await page.reload();
  await page.waitForSelector('body[data-state=done]');
  await findings();
  assert.ok(20 * 10 ** (await slider('Load').getAttribute('max')) > 2900);
});

test('a spike, a cold cache, a hot key and a lost zone strike at the playhead', async () => {
  for (const [label, time] of Object.entries({Spike: 4, 'Cold cache': 14, 'Hot key': 18, 'Lose a zone': 24})) {
    await slider('Time').fill(String(time));
    await click(label);
    assert.doesNotMatch(await findings('incidents'), /the fault "/i);
  }
  const {changes, faults, duration, scale} = await scenario();
  assert.deepEqual(changes.map(({at, set}) => [at, ...Object.values(set)]), [
    ['4s', '60/s'],
    ['10s', '20/s'],
    ['18s', {count: 10000, zipfian: 0.99, first: 0, hot_key: '50%'}],
  ]);
  assert.deepEqual(faults[0], {at: '14s', flush: 'redis'});
  const series = await state(({lastResult}) => lastResult.value.series);
  /** @type {(name: string, metric: string, from: number, to: number) => number} */
  const mean = (name, metric, from, to) =>
    series
      .filter((row) => row.name === name && row.metric === metric)
      .filter(({time}) => from <= time && time < to)
      .reduce((sum, {value}, _, rows) => sum + value / rows.length, 0);
  // Each tolerance is three standard deviations of the Poisson arrivals.
  assert.ok(Math.abs(mean('app', 'request_rate', 4, 10) - 60) < 10, 'the spike');
  assert.ok(Math.abs(mean('app', 'request_rate', 10, 20) - 20) < 4.3, 'after the spike');
  const [warm, cold] = [10, 14].map((from) => mean('redis', 'hit_ratio', from, from + 3));
  assert.ok(cold < warm / 2, `the hit ratio went from ${warm} to ${cold}`);
  // The zone is away for 1.5 times Patroni's 30 s, and 5 s follow.
  assert.deepEqual([faults[1].crash.target, faults[1].for, duration, scale], ['us-east-1/a', '45s', '74s', undefined]);
  await click('Undo');
  assert.equal((await scenario()).duration, '30s');
});

test('a spike triples the rate in force', async () => {
  await click('Gallery');
  await type('app+postgres --load 20/s --change load=50/s@3s --duration 30s');
  await findings();
  await slider('Time').fill('10');
  await click('Spike');
  await findings('spike');
  const added = (await scenario()).changes.slice(1);
  assert.deepEqual(added.flatMap(({set}) => Object.values(set)), ['150/s', '50/s']);
});

test('a short restart does not lengthen the run', async () => {
  await select('db');
  await click('Restart');
  await findings();
  const {faults, duration} = await scenario();
  assert.deepEqual([faults[0].for, duration], ['3s', '30s']);
});

test('a crash behind DNS or a registry outlasts the addresses that clients cache', async () => {
  // Both take 3 s to withdraw an address, which clients keep for 9 s: 6 s + 1.5 * 12 s + 5 s.
  for (const front of [{model: 'dns', check_every: '1s'},
    {model: 'service_discovery', heartbeat: '1s', lease: '3s'}]) {
    const services = {front: {...front, ttl: '9s', upstream: 'app'}, app: {model: 'microservice'}};
    const workloads = {users: {target: 'front', arrivals: {poisson: '5/s'}}};
    const text = JSON.stringify({duration: '10s', services, workloads});
    await state(`({setText}) => setText('${text}')`);
    await findings();
    await slider('Time').fill('6');
    await select('app');
    await click('Crash one node');
    await findings();
    assert.equal((await scenario()).duration, '29s', front.model);
  }
});

test('Redis as a cache builds the same design before and after its database', async () => {
  const designs = [];
  for (const first of [['Redis as a cache', 'PostgreSQL'], ['PostgreSQL', 'Redis as a cache']]) {
    if (await state(({file}) => file.value !== null)) await click('Gallery');
    await click('New design');
    for (const part of [...first, 'Application']) await click(part);
    designs.push(await scenario());
  }
  assert.deepEqual(designs[1], designs[0]);
});

test("a lesson's name opens its section, from the terminal", needsServer('its argument'), async (t) => {
  const named = await startLab({args: ['chain_replication/latency']});
  t.after(named.stop);
  await page.goto(named.url);
  await page.waitForURL(/open=chain_replication%23/);
  assert.equal(await state(({file}) => file.value.id), 'chain_replication/latency.json');
});

test("a lesson's name opens its section, when typed", async () => {
  await page.goto(lab.url); // The unsaved design comes back.
  await click('Gallery');
  await type('cache/write-back --lesson=nonsense');
  assert.match(await page.getByRole('alert').innerText(), /no lesson/);
  await type('faultline run cache/write-back --lesson=write-through --open');
  await page.waitForURL(/open=cache%23write-through-vs-write-back/);
  await page.goBack();
  await type('replication/semi-synchronous');
  await page.waitForURL(/open=replication%23/);
});

test(
  'each command of faultline lessons leads to its section, or to its scenario',
  needsModules,
  async () => {
    const astray = await page.evaluate(
      async (entries) => {
        const {readLine} = await import('./lab/page/panels/line.mjs');
        const sections = (await import('./lab/page/lesson/entry.mjs')).allSections();
        const gallery = await (await import('./lab/page/api.mjs')).getGallery();
        return entries.filter(({id, name}) => {
          const {file, place} = readLine(`faultline run ${name}`, gallery);
          return !file || place?.id !== sections.find((each) => each.id === id)?.id;
        });
      },
      readEntries(join(root, 'scenarios')),
    );
    assert.deepEqual(
      astray.map(({name}) => name),
      [],
    );
  },
);

test('a plus in plain words does not make them a line', async () => {
  await click('Gallery');
  await page.getByRole('searchbox').fill('R+W>N');
  await page.locator('.gallery-grid [data-id="quorum#r--w--n"]').waitFor();
  await type('etcd');
  await page.getByRole('heading', {name: 'etcd', exact: true}).waitFor();
});

test('a typed lesson keeps its section and its folder with options', async () => {
  for (const line of ['cache/write-back --lesson --load 0.1x', 'cache/write-back --load 0.1x']) {
    await click('Gallery');
    await type(line);
    await page.waitForURL(/#design=/);
    assert.match(
      await state(({lesson}) => lesson.value.section.id),
      /#write-through-vs-write-back/,
    );
    assert.deepEqual((await scenario()).workloads.safely.arrivals, {poisson: '50/s'});
  }
  await click('Gallery');
  await type('atomic_commit/deadlock --seed 2');
  await page.waitForURL(/#design=/);
  await findings();
  assert.equal((await result()).seed, 2);
  await click('Gallery');
  await type('designs/cameras --lesson=where-it-breaks');
  await page.getByText('only the terminal prints').waitFor();
  assert.equal(await state(({file}) => file.value.id), 'designs/cameras/cameras.json');
});

test("the URL shortener's leader fails over, in a longer run at a smaller scale", async () => {
  await click('Gallery');
  await page.locator('[data-id$="/url-shortener.json"]').click();
  await findings('shortener');
  const room = await page.locator('.canvas').boundingBox();
  const redis = await page.locator('.canvas [data-kind=service][data-name=redis]').boundingBox();
  assert.ok(redis.y + redis.height <= room.y + room.height + 1, 'the lowest box is cut off');
  await select('db');
  await click('Crash the leader');
  await page.getByText(/55 s instead of 1 s.* 1\/10 of the design/).waitFor();
  assert.doesNotMatch(await findings('failover'), /until the run ended|Even without faults/);
  assert.ok((await result()).events.some(({node, event}) => node === 'db/1' && event === 'leader elected'));
  assert.match(await page.locator('.load').innerText(), /simulated at 1\/10 size/);
});
