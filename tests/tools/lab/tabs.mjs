// A user at a tab of the lab, in any browser.
import assert from 'node:assert/strict';
import {setTimeout as sleep} from 'node:timers/promises';
import {isDeepStrictEqual} from 'node:util';

import {withState} from './lab.mjs';

/** Waits until `read` gives what is expected. A page that is loading may fail to answer. */
export async function eventually(read, expected, message) {
  let found;
  for (let polls = 0; polls < 600 && !isDeepStrictEqual(found, expected); polls++) {
    if (polls > 0) await sleep(50);
    found = await read().catch((error) => error.message);
  }
  assert.deepEqual(found, expected, `${message ?? 'the page'}\nfound ${JSON.stringify(found)}`);
}

export class Tab {
  /** The answer to "Discard your unsaved changes?", and how often the lab has asked. */
  discards = true;
  questions = 0;
  errors = [];

  /** @param {any} page of Playwright */
  constructor(page) {
    this.page = page;
    page.setDefaultTimeout(120e3);
    page.on('pageerror', (error) => this.errors.push(error.message));
    page.on('dialog', (dialog) => {
      if (dialog.type() !== 'confirm') return dialog.accept().catch(() => {});
      this.questions++;
      return this.discards ? dialog.accept() : dialog.dismiss();
    });
  }

  click = (name) => this.page.getByRole('button', {name, exact: true}).last().click();
  done = () => this.page.waitForSelector('body[data-state=done]');
  nameField = () => this.page.getByLabel('name', {exact: true});
  /** Moves through the history: -1 is Back. */
  go = (steps) => this.page.evaluate(`void setTimeout(() => history.go(${steps}))`);

  async visit(url) {
    await this.page.goto(url);
    await this.page.waitForSelector('h1');
  }

  /** Playwright lets every page believe that it has the focus, so no browser sends the event. */
  async focus() {
    await this.page.bringToFront();
    await this.page.evaluate("dispatchEvent(new Event('focus'))");
  }

  async reload() {
    await this.page.evaluate('globalThis.isOld = true; void setTimeout(() => location.reload())');
    const hasLoaded = '!globalThis.isOld && document.querySelector("h1") !== null';
    await eventually(() => this.page.evaluate(hasLoaded), true);
  }

  async type(line) {
    await this.page.getByRole('searchbox').fill(line);
    await this.click('Go');
    await this.done();
  }

  async rename(name) {
    // In Firefox, Enter sends no change event after fill().
    await this.nameField().selectText();
    await this.nameField().pressSequentially(name);
    await this.nameField().press('Enter');
  }

  async pin() {
    await this.done();
    await this.click('Pin');
  }

  /** Saves under a new name, or else to the design's file. */
  async save(name) {
    await withState(this.page, ({toast}) => toast(''));
    await this.click('Save');
    if (name) {
      await this.page.getByLabel('File name').fill(name);
      await this.click('Save');
    }
    await this.page.locator('.toast', {hasText: 'Saved'}).waitFor();
  }

  /** The text that a click downloads. Not every browser tells Playwright of a download. */
  async downloaded(click) {
    await this.page.evaluate(() => {
      const create = (URL.original ??= URL.createObjectURL);
      const blobs = new Map();
      URL.createObjectURL = (blob) => {
        const url = create(blob);
        blobs.set(url, blob);
        return url;
      };
      globalThis.blob = new Promise((resolve) => {
        HTMLAnchorElement.prototype.click = function () {
          resolve(blobs.get(this.href));
        };
      });
    });
    await click();
    return this.page.evaluate('blob.then((each) => each.text())');
  }

  async exported() {
    await this.page.locator('summary[aria-label=Export]').click();
    return JSON.parse(await this.downloaded(() => this.click('Scenario (JSON)')));
  }

  /** The heading, the name of the pinned design and whether Undo works; or the saved designs. */
  screen = () =>
    withState(this.page, ({comparison}) => {
      const all = (selector) => [...document.querySelectorAll(selector)];
      if (all('.gallery').length > 0) {
        return {saved: all('#gallery-saved strong').map((each) => each.textContent).sort()};
      }
      return {
        heading: all('h1')[0].textContent,
        pinned: comparison.value && JSON.parse(comparison.value.pinned).name,
        canUndo: !all('.header button').find((each) => each.textContent === 'Undo').disabled,
      };
    });

  shows = (expected, message) => eventually(this.screen, expected, message);
}
