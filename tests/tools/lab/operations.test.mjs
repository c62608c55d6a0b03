// The buttons that operate a store, in Chromium.
import assert from 'node:assert/strict';
import test from 'node:test';

import {closeBrowser, openPage, startLab, withState} from './lab.mjs';

/** @param {object} db */
const scenarioOf = (db) =>
  JSON.stringify({
    duration: '60s',
    services: {db},
    workloads: {users: {target: 'db', arrivals: {poisson: '100/s'}}},
  });

test('a store is operated with buttons, and the diagram follows its members', async (t) => {
  const files = {'db.json': scenarioOf({preset: 'postgres'})};
  const lab = await startLab({files, args: ['db.json']});
  t.after(() => Promise.all([closeBrowser(), lab.stop()]));
  const page = await openPage(lab.url);
  const button = (name) => page.getByRole('button', {name, exact: true});
  const nodes = page.locator('[data-kind=node]:visible');

  /** Waits for the run of the present text, and returns the diagram's nodes at that time. */
  async function nodesAt(time) {
    await page.waitForSelector('body[data-state=done]');
    await withState(page, `({player}) => { player.pause(); player.seek(${time}); }`);
    await page.evaluate('new Promise((go) => requestAnimationFrame(() => requestAnimationFrame(go)))');
    const labels = await nodes.evaluateAll((all) => all.map(({ariaLabel}) => ariaLabel));
    return labels.map((label) => label.replace('node db/', '')).sort();
  }
  async function operate(time, target, name) {
    await nodesAt(time);
    await page.getByLabel(target, {exact: true}).press('Enter');
    await button(name).click();
    await page.locator(`.event.change[title$="at ${time}s"]`).waitFor();
  }

  await operate(10, 'service db', 'Add a node');
  await operate(20, 'node db/1', 'Make leader');
  await operate(30, 'service db', 'Remove a node');
  await operate(40, 'service db', 'Add a node');
  assert.deepEqual(await nodesAt(9), ['0, leader', '1', '2']);
  assert.deepEqual(await nodesAt(11), ['0, leader', '1', '2', '3, joining']);
  assert.deepEqual(await nodesAt(19), ['0, leader', '1', '2', '3']);
  assert.deepEqual(await nodesAt(35), ['0', '1, leader', '2', '3, removed']);
  assert.deepEqual(await nodesAt(41), ['0', '1, leader', '2', '3, joining']);

  // Three replicas of each range do not fit on two hosts.
  await withState(page, `({setText}) => setText(${JSON.stringify(scenarioOf({preset: 'cockroachdb'}))})`);
  await page.getByText('shards × 3').waitFor();
  await operate(10, 'service db', 'Add a node');
  const set = await withState(page, '({scenario}) => scenario.value.changes[0].set');
  assert.deepEqual(set, {'/services/db/hosts': 4});
  await nodesAt(5);
  await button('Add a node').waitFor();
  assert.equal(await button('Remove a node').count(), 0);
});
