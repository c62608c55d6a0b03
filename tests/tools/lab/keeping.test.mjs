// Ways to lose work, one by one. $PICTURES names a folder for screenshots.
import assert from 'node:assert/strict';
import {execFileSync} from 'node:child_process';
import {once} from 'node:events';
import {readFileSync} from 'node:fs';
import {join} from 'node:path';
import {after, test} from 'node:test';

import {splitPin} from '../../../tools/lab/page/share/link.mjs';
import {
  closeBrowser, needsServer, openPage, program, startLab, startServer, withState,
} from './lab.mjs';
import {eventually, Tab} from './tabs.mjs';

after(closeBrowser);

const design = (heading, canUndo, pinned = null) => ({heading, canUndo, pinned});
const picture = ({page}, name) =>
  process.env.PICTURES && page.screenshot({path: `${process.env.PICTURES}/${name}.png`});

/** A new lab, and a tab with a typed design that is named First. */
async function begin(t) {
  const lab = await startLab();
  const tab = new Tab(await openPage(lab.url));
  t.after(() => tab.page.context().close().finally(lab.stop));
  await tab.type('postgres --load 5/s --duration 2s /name=First');
  return {lab, tab, page: tab.page};
}

test('Undo and Redo work after a reload, and never reach an empty design', async (t) => {
  const {tab} = await begin(t);
  await tab.rename('Second');
  await tab.reload();
  await tab.click('Undo');
  await tab.shows(design('First', false));
  await tab.reload();
  await tab.click('Redo');
  await tab.shows(design('Second', true));
});

test('a value that is still in its field counts as an edit', async (t) => {
  const {tab} = await begin(t);
  tab.discards = false;
  await tab.nameField().fill('Second');
  await tab.go(-1);
  await eventually(async () => tab.questions, 1);
  await tab.shows(design('Second', true));
  await tab.nameField().fill('Third');
  await tab.reload();
  await tab.shows(design('Third', true));
});

test('no entry of the history has a version from before Save', async (t) => {
  const {tab} = await begin(t);
  await tab.save('mine');
  await tab.rename('Second');
  await tab.save();
  await tab.reload();
  await tab.shows(design('Second', true));
  await tab.go(-1);
  await tab.shows({saved: ['mine.json']});
  await tab.go(1);
  await tab.shows(design('Second', true));
});

test('the gallery lists a saved design, and Back brings its pin', async (t) => {
  const {tab} = await begin(t);
  await tab.pin();
  await tab.rename('Second');
  await tab.save('mine');
  await tab.click('Gallery');
  await tab.shows({saved: ['mine.json']});
  await picture(tab, 'gallery');
  await tab.go(-1);
  await tab.shows(design('Second', true, 'First'));
  await tab.done();
  await picture(tab, 'pin-after-back');
});

test('Save keeps a pin, and Save as leaves the first file alone', async (t) => {
  const {lab, tab, page} = await begin(t);
  const reopen = async (name) => {
    await tab.click('Gallery');
    await page.locator('#gallery-saved').getByText(name).click();
  };
  await tab.pin();
  await tab.rename('Second');
  await tab.save('pair');
  await reopen('pair.json');
  await tab.shows(design('Second', false, 'First'));
  assert.doesNotMatch(await withState(page, ({text}) => text.value), /First/);
  if (lab.folder) execFileSync(program, ['validate', 'pair.json'], {cwd: lab.folder});

  await tab.pin();
  await tab.rename('Third');
  await tab.click('Save as');
  await page.getByLabel('File name').fill('single');
  await tab.click('Save');
  await page.getByText('Saved single.json').waitFor();
  await reopen('single.json');
  await tab.shows(design('Third', false));
  await reopen('pair.json');
  await tab.shows(design('Second', false, 'First'));
  assert.equal(tab.questions, 0);
});

test('a damaged pin stays a comment', () => {
  for (const pin of ['{', 'null', '{"pinned": 1}', '{"pinned": "{}"}']) {
    const text = `{}\n// Pinned in faultline lab: ${pin}\n`;
    assert.deepEqual(splitPin(text), {text, pin: '', comparison: null});
  }
});

test('an opened file is saved under its own name, but not over a newer version', async (t) => {
  const {tab, page} = await begin(t);
  await tab.save('mine');
  const buffer = Buffer.from(await withState(page, ({text}) => text.value));
  async function openAndRename(name) {
    await tab.click('Gallery');
    await page.setInputFiles('[type=file]', {name: 'mine.json', mimeType: 'text/json', buffer});
    await tab.shows(design('First', false));
    await tab.rename(name);
  }
  await openAndRename('Second');
  await tab.reload();
  await tab.save('mine');
  await openAndRename('Third');
  await tab.click('Save');
  await page.getByLabel('File name').fill('mine');
  await tab.click('Save');
  await page.getByText('mine.json already exists').waitFor();
  await picture(tab, 'save-as');
  await tab.go(-1);
  await page.locator('[data-id="file:mine.json"]').click();
  await tab.shows(design('Second', false));
  assert.equal(await page.locator('dialog').count(), 0);
});

test("edits that another tab's Save has replaced are not left without a question", async (t) => {
  const {tab, page} = await begin(t);
  await tab.save('mine');
  await tab.rename('Unsaved');
  const [popup] = await Promise.all([page.waitForEvent('popup'), page.evaluate('void open()')]);
  const other = new Tab(popup);
  await other.visit(page.url());
  await other.rename('Theirs');
  await other.save();
  await tab.shows(design('Theirs', true));
  await tab.reload();
  tab.discards = false;
  await tab.click('Gallery');
  assert.equal(tab.questions, 1);
  await tab.click('Undo');
  await tab.shows(design('Unsaved', true));
});

test('the gallery lists what another tab has saved', async (t) => {
  const {lab, tab, page} = await begin(t);
  const [popup] = await Promise.all([page.waitForEvent('popup'), page.evaluate('void open()')]);
  const other = new Tab(popup);
  await other.visit(lab.url);
  await popup.locator('#gallery-designs').waitFor();
  await tab.save('mine');
  await other.focus();
  await other.shows({saved: ['mine.json']});
});

test('edits survive a reload when the storage has no room for Undo', async (t) => {
  const {tab, page} = await begin(t);
  await tab.save('mine');
  await page.evaluate(() => {
    for (let size = 2 ** 23; size >= 1; size /= 2) {
      try {
        sessionStorage.setItem(`other ${size}`, ' '.repeat(size));
      } catch {
        // The next is half as large.
      }
    }
  });
  for (let i = 0; i < 5; i++) await tab.rename(`Edit ${i}`);
  await tab.reload();
  await eventually(async () => (await tab.screen()).heading, 'Edit 4');
});

test('edits outlast a restart on the same port', needsServer('it restarts it'), async (t) => {
  const {lab, tab, page} = await begin(t);
  const {port, pathname} = new URL(lab.url);
  await tab.save('mine');
  await tab.rename('Second');
  lab.process.kill();
  await once(lab.process, 'exit');
  await tab.click('Save');
  await page.locator('dialog').getByText(`faultline lab --port ${port}`).waitFor();

  const next = await startServer({folder: lab.folder, args: ['--port', port]});
  t.after(next.stop);
  await tab.click('Save');
  await page.locator('dialog').getByText('The lab has restarted').waitFor();
  await picture(tab, 'restarted');
  assert.match(await tab.downloaded(() => tab.click('Download')), /Second/);
  assert.equal((await fetch(lab.url)).status, 403, 'the old token');
  const stored = await page.evaluate('JSON.stringify([sessionStorage, localStorage])');
  assert.ok(!stored.includes(pathname.slice(1, -1)), 'the storage has no token');

  await page.reload();
  assert.match(await page.innerText('body'), /Wrong token.*in this tab/s);
  await picture(tab, 'restarted-reload');
  await tab.visit(next.url);
  await tab.shows(design('Second', true));
  await picture(tab, 'restarted-back');
  await tab.click('Save');
  assert.equal(await page.getByLabel('File name').inputValue(), 'mine.json');
  await tab.click('Save');
  await page.getByText('Saved mine.json').waitFor();
  assert.match(readFileSync(join(lab.folder, 'mine.json'), 'utf8'), /Second/);
});
