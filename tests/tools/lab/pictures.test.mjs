// The lab's pictures agree with its numbers, in Chromium. $PICTURES is a folder for screenshots.
import assert from 'node:assert/strict';
import {copyFileSync, readFileSync} from 'node:fs';
import {after, before, test} from 'node:test';

import {closeBrowser, openPage, startLab, withState} from './lab.mjs';

let lab;
let page;
const state = (use) => withState(page, use);
const button = (name) => page.getByRole('button', {name, exact: true});
const done = () => page.waitForSelector('body[data-state=done]');
const picture = (name) => page.locator('.mechanism[aria-busy=false]').getByRole('img', {name});
const pauseAt = (time) => state(`({player}) => { player.pause(); player.seek(${time}); }`);
const {PICTURES: folder} = process.env;
const shoot = (name) => folder && page.screenshot({path: `${folder}/lab-pictures-${name}.png`});

/** Types a line on the opening page. */
async function open(line) {
  await page?.close();
  page = await openPage(lab.url);
  await page.setViewportSize({width: 1280, height: 800});
  await page.locator('.gallery-start input').first().fill(line);
  await page.keyboard.press('Enter');
  await page.locator('.time-chart svg').first().waitFor();
  await done();
}

async function openShards(line, time) {
  await open(line);
  await page.getByRole('tab', {name: 'Shards'}).click();
  await pauseAt(time);
  await picture(/./).waitFor();
}

before(async () => (lab = await startLab()));
after(() => Promise.all([closeBrowser(), lab.stop()]));

test('a box shows the hit ratio that the chart has at the playhead', async () => {
  await open('app+redis+postgres --load 300/s');
  await pauseAt(10);
  await button('Cold cache').click();
  await done();
  await page.getByLabel('Metric').last().selectOption('service.hit_ratio');
  const seen = new Set();
  for (const time of [10.1, 12, 25]) {
    await pauseAt(time);
    await shoot(`box-${time}`);
    const charted = await page.locator('.time-chart').last().locator('b').first().textContent();
    const box = await page.locator('.canvas text').allTextContents();
    assert.equal(box[box.indexOf('hit ratio') + 1], charted);
    seen.add(charted);
  }
  assert.equal(seen.size, 3);
});

test('with a pin, the charts fit the window, and a saved one says what differs', async () => {
  await open('postgres --load 200/s --crash leader');
  await button('Pin').click();
  await state(`({editAll}) => editAll([
    [['services', 'db', 'acks'], 1],
    [['faults', -1], {at: '11s', for: '5s', slow: {target: 'db/2', factor: 0.5}, label: 'slow'}],
  ])`);
  await done();
  await shoot('pin');
  for (const height of [720, 861, 900, 800]) {
    await page.setViewportSize({width: 1280, height});
    assert.equal(await page.evaluate('document.documentElement.scrollHeight'), height);
  }
  const saved = {};
  for (const format of ['SVG', 'PNG']) {
    await page.getByLabel('Export chart').nth(1).click();
    const [download] = await Promise.all([page.waitForEvent('download'), button(format).click()]);
    saved[format] = await download.path();
  }
  if (folder) copyFileSync(saved.PNG, `${folder}/lab-pictures-saved-chart.png`);
  const svg = readFileSync(saved.SVG, 'utf8').replaceAll('\u00a0', ' ');
  const texts = [...svg.matchAll(/>([^<]+)</g)].map(([, text]) => text);
  assert.ok(texts.includes('Availability over time'), `${texts}`);
  assert.match(texts.join(' '), /postgres; 3 nodes;.* 200 requests\/s/);
  assert.deepEqual(texts.filter((text) => /ack|Now|Pinned/.test(text)), ['1 ack', '0 acks']);
  assert.match(texts.find((text) => text.startsWith('crash')), / \+ slow$/);
});

const partitioned = '--regions 3 --partition minority --load 100/s';

test('shards in a partition are cut off, with the availability of the chart', async () => {
  await openShards(`redis-cluster ${partitioned}`, 20);
  await shoot('redis-partition');
  const chart = page.locator('.time-chart').nth(1);
  const charted = await chart.locator('b').first().textContent();
  const title = await picture(/^3 shards are cut off/).getAttribute('aria-label');
  assert.ok(title.endsWith(`availability is ${charted}`), `${title}, but ${charted}`);
});

test('a shard is added at the playhead, waits for a partition, and gets time', async () => {
  await openShards(`mongodb-sharded ${partitioned} --duration 50s`, 15);
  await shoot('mongodb-partition');
  await button('Add a shard').click();
  await page.getByText(/The run now lasts/).waitFor();
  await button('Pause').waitFor();
  const {changes, duration} = await state('({scenario}) => scenario.value');
  assert.deepEqual(changes, [{at: '15s', set: {'/services/db/shards': 5}}]);
  await pauseAt(20);
  await picture(/moved 0\s% of the keys so far, and waits for shards that are cut off/).waitFor();
  await shoot('shard-waits');
  assert.match(await page.getByRole('group', {name: 'Availability'}).textContent(), /% in 50 s$/);
  await pauseAt(parseFloat(duration) - 0.01);
  await picture(/from 4 to 5 shards moved [1-9]\d*\s% of the keys$/).waitFor();
  await button('Undo').click();
  const undone = await state('({scenario}) => scenario.value');
  assert.deepEqual([undone.changes, undone.duration], [undefined, '50s']);
});

test('a move that outlasts even the longer run has its reason', async () => {
  await openShards('redis-cluster --regions 3 --partition minority --duration 30s', 10);
  await button('Add a shard').click();
  await button('Pause').waitFor();
  await pauseAt(12);
  await page.locator('.mechanism').getByText(/Slots move one by one/).waitFor();
  await shoot('slow-move');
  await pauseAt((await state('({duration}) => duration.value')) - 0.01);
  await picture(/moved [1-9]\d*\s% of the keys so far/).waitFor();
});

test('a move that ends just after the run makes the run longer', async () => {
  await openShards('mongodb --shards 3 --load 50/s --duration 20s', 10);
  await button('Add a shard').click();
  await button('Pause').waitFor();
  const {duration, diagnosis} = await state('({lastResult}) => lastResult.value.result');
  assert.ok(diagnosis.sharding.db.reshardings[0].to < duration);
});

test('a shard that is added before another stays', async () => {
  await openShards('raft --shards 2 --load 50/s --duration 20s', 15);
  for (const time of [15, 5]) {
    await pauseAt(time);
    await button('Add a shard').click();
    await button('Pause').waitFor();
  }
  const {changes} = await state('({scenario}) => scenario.value');
  const sizes = changes.map(({at, set}) => [at, ...Object.values(set)]);
  assert.deepEqual(sizes.sort(), [['15s', 4], ['5s', 3]]);
});

test('a ring whose nodes all have every key has the tab, and grows', async () => {
  await openShards(`cassandra ${partitioned}`, 5);
  await picture(/^Each of the 9 nodes has every key/).waitFor();
  await pauseAt(20);
  await picture(/^3 nodes are cut off.*availability is 100\s%/).waitFor();
  await shoot('cassandra');
  await button('Add a node').click();
  await picture(/from 9 to 10 nodes moved 0\s% .* waits 30\ss for gossip/).waitFor();
});

test('a shard is added to the edited design, and not to the pinned one', async () => {
  await openShards('raft --shards 2 --load 50/s --duration 20s', 5);
  await button('Pin').click();
  await done();
  await button('Add a shard').click();
  await picture(/from 2 to 3 shards/).waitFor();
  await done();
  await page.locator('.mechanism').getByRole('button', {name: 'Pinned'}).click();
  await pauseAt(19);
  await picture(/spread over 2 shards|is hot/).waitFor();
  assert.equal(await state('({lanes}) => lanes[1].finished.value.result.faults.length'), 0);
});
