// The lab's pictures agree with its numbers, in Chromium. $PICTURES is a folder for screenshots.
import assert from 'node:assert/strict';
import {copyFileSync, readFileSync} from 'node:fs';
import {after, before, test} from 'node:test';

import {defectsOf} from './clipping.mjs';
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

test('a pin shows both sides of a four-part design whole, with its numbers', async () => {
  await open('lb+app+redis+postgres --load 20/s --duration 10s');
  await button('Pin').click();
  await page.locator('.canvas').nth(1).getByText('hit ratio').waitFor();
  await done();
  await shoot('four-parts');
  const parts = page.locator(':is(.stage svg, .stage text, .time-chart):visible');
  assert.deepEqual(await parts.evaluateAll(defectsOf), []);
});

test('a zone that is cut off from its two neighbours is enclosed', async () => {
  await open('etcd --load 20/s --duration 10s');
  for (const zone of ['a', 'b']) {
    const fault = {at: '3s', for: '5s', partition: [[`us-east-1/${zone}`], ['rest']]};
    await state(`({edit}) => edit(['faults'], [${JSON.stringify(fault)}])`);
    await done();
    await pauseAt(5);
    await shoot(`partition-${zone}`);
    const row = await page.locator(`.canvas [data-name="us-east-1/${zone}"]`).boundingBox();
    const lines = await page.locator('.canvas path.cut').evaluateAll((all) =>
      all.map((each) => each.getBoundingClientRect().toJSON()).filter(({width}) => width > 0));
    const middle = row.y + row.height / 2;
    assert.ok(lines.length > 0 && lines.every(({y}) => Math.abs(y - middle) < row.height));
    assert.equal(lines.some(({top, bottom}) => top < middle && middle < bottom), zone === 'b');
  }
});

test("a partition of zones draws no line between the clients' regions", async () => {
  await open('cassandra --regions 2 --load 20/s --duration 10s');
  const faults = [['us-east-1/a', 'rest'], ['us-east-1/a', 'us-west-2/a'], ['us-east-1', 'rest']].map(
    (sides, i) => ({at: `${3 + 2 * i}s`, for: '1.5s', partition: sides.map((side) => [side])}),
  );
  await state(`({edit}) => edit(['faults'], ${JSON.stringify(faults)})`);
  await done();
  const counts = [];
  for (const time of [4, 6, 8]) {
    await pauseAt(time);
    counts.push(await page.locator('.canvas [data-kind=workload] path.cut:not([display=none])').count());
  }
  assert.deepEqual(counts, [0, 0, 1]);
});

test('a ring in three regions stays sharded', async () => {
  const ring = 'cassandra-ring --load 50/s --duration 5s';
  const spread = /spread over 18 nodes.*factor 9|hot.*factor 9/;
  await openShards(ring, 4);
  await page.getByLabel('regions', {exact: true}).fill('3');
  await page.keyboard.press('Enter');
  await picture(spread).waitFor({timeout: 20e3});
  await page.getByLabel('regions', {exact: true}).fill('1');
  await page.keyboard.press('Enter');
  await picture(/factor 3/).waitFor();
  assert.equal(await state('({scenario}) => scenario.value.services.db.nodes'), 6);
  await openShards(`${ring} --regions 3`, 4);
  await picture(spread).waitFor();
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

test('the shards count requests and not retries', async () => {
  for (const line of [
    `mongodb-sharded ${partitioned} --duration 30s`,
    'raft --shards 3 --load 100/s --duration 20s --pause db.0@5s+12s /workloads/clients/retry/attempts=4',
  ]) {
    await openShards(line, 15);
    await shoot('retries');
    const labels = await picture(/./).locator('g:last-child text').allTextContents();
    const rates = labels.filter((_, i) => labels[i - 1]?.startsWith('db.')).join(' ').match(/\d+/g);
    const total = rates.reduce((sum, rate) => sum + Number(rate), 0);
    // The tolerance is three standard deviations of the arrivals in 1.3 s.
    assert.ok(Math.abs(total - 100) < 27, `${line}: ${rates}`);
  }
});

test("the shards' legend names the colour that is drawn, also in the dark theme", async () => {
  await openShards('raft --shards 3 --load 50/s --duration 10s --crash db.0@3s+6s', 7);
  const legend = page.locator('.mechanism > p.dim');
  assert.match(await legend.textContent(), /black is unavailable/);
  await page.emulateMedia({colorScheme: 'dark'});
  await pauseAt(8);
  await shoot('dark');
  assert.match(await legend.textContent(), /brighter blue is more; white is unavailable/);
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
