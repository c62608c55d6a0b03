// The live diagram by itself, under the lab's content security policy.
/* global document, window */
import assert from 'node:assert/strict';
import test from 'node:test';

import {failover} from '../report/architecture_runs.mjs';
import {closeBrowser, needsModules, openPage, startLab} from './lab.mjs';

test('the live diagram', needsModules, async (t) => {
  const lab = await startLab();
  t.after(() => Promise.all([closeBrowser(), lab.stop()]));
  const page = await openPage(lab.url, {bare: true});
  await page.evaluate(
    async ([url, run]) => {
      const {mountDiagram} = await import(`${url}report/architecture/live.mjs`);
      const room = document.createElement('div');
      room.style.cssText = 'width:1000px;height:390px';
      room.onclick = ({target}) => (window.hit = {...target.closest('[data-kind]').dataset});
      document.body.replaceChildren(room);
      window.live = mountDiagram(room, {architecture: run.architecture});
    },
    [lab.url, failover()],
  );
  const labelled = (label) => page.getByLabel(label, {exact: true});

  await t.test('a result moves neither a box nor the focus', async () => {
    const before = await labelled('zone west of db').boundingBox();
    await labelled('node db/0').focus();
    await page.evaluate((run) => [window.live.update(run), window.live.show(1)], failover());
    assert.deepEqual(await labelled('zone west of db').boundingBox(), before);
    assert.equal(await page.locator(':focus').getAttribute('aria-label'), 'node db/0, leader');
  });

  await t.test('what is clicked can be selected', async () => {
    for (const label of ['node db/1', 'zone west of db', 'call from app to db']) {
      await labelled(label).click();
      await page.evaluate(() => window.live.select(window.hit));
      assert.equal(await labelled(label).getAttribute('aria-current'), 'true');
    }
  });

  await t.test('requests move during play, but not under the pointer', async () => {
    const dot = labelled('request from users to app');
    async function placeAt(...moment) {
      await page.evaluate((moment) => window.live.show(...moment), moment);
      return dot.getAttribute('cx');
    }
    const first = await placeAt(0.1, true);
    assert.equal(await placeAt(0.2, false), first);
    const second = await placeAt(0.3, true);
    assert.notEqual(second, first);
    await dot.click();
    assert.equal(await placeAt(0.4, true), second);
  });
});
