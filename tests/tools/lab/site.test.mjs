// tools/site, served under a sub-path and read in Chromium at a phone's width.
import assert from 'node:assert/strict';
import {spawnSync} from 'node:child_process';
import {mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {test} from 'node:test';

import {readCourse} from '../../../tools/lab/server/course.mjs';
import {closeBrowser, openPage, root, serveSite} from './lab.mjs';
import {mockModule} from './mock_module.mjs';

/** Runs in the page: follows every link inside `base`, and returns those that lead nowhere. */
async function crawl(base) {
  const [links, pages, dead] = [new Set([base, `${base}about.html`]), new Map(), []];
  for (const link of links) {
    const [url, anchor] = link.replace(/#open=.*/, '').split('#');
    if (!pages.has(url)) {
      const response = url.startsWith(base) && await fetch(url);
      const html = response.ok && /(\/|html)$/.test(url) ? await response.text() : '';
      const page = new DOMParser().parseFromString(html, 'text/html');
      pages.set(url, response.ok && new Set([...page.querySelectorAll('[id]')].map(({id}) => id)));
      for (const each of page.querySelectorAll('a[href]:not([href^="http"]), link, [src]')) {
        const {href} = new URL(each.getAttribute('href') ?? each.getAttribute('src'), url);
        if (!href.startsWith('data:')) links.add(href);
      }
    }
    if (!pages.get(url) || (anchor && !pages.get(url).has(decodeURI(anchor)))) dead.push(link);
  }
  return dead;
}

test('the static site', async (t) => {
  const site = mkdtempSync(join(tmpdir(), 'site test-'));
  t.after(() => rmSync(site, {recursive: true}));
  const env = {...process.env, FAULTLINE_MODULE: site};
  const build = (...options) =>
    spawnSync(join(root, 'tools/site'), [...options, site], {env, stdio: [0, 'ignore', 2]}).status;
  assert.equal(build('--lab'), 2, 'without a module');
  env.FAULTLINE_MODULE = mockModule(t);
  assert.equal(build('--lab'), 0);
  writeFileSync(join(site, 'docs/notes.txt'), 'mine');
  assert.equal(build(), 2);
  assert.ok(readdirSync(join(site, 'docs')).includes('notes.txt'));

  const {url: base, stop} = await serveSite(site);
  t.after(() => closeBrowser().finally(stop));
  const page = await openPage(base);
  await page.getByRole('link', {name: 'Manual'}).click();
  await page.waitForURL(`${base}docs/index.html`);
  assert.deepEqual(await page.evaluate(crawl, base), []);
  assert.doesNotMatch(readFileSync(join(site, '.faultline-site'), 'utf8'), /node_modules/);
  const outside = [];
  await page.route(({href}) => !href.startsWith(base), (route) => {
    outside.push(route.request().url());
    return route.abort();
  });
  await page.locator('[name=query]').pressSequentially('on_partition');
  await page.locator('.md-search-result a[href$="#cp-or-ap-on_partition-and-else"]').waitFor();

  const start = readFileSync(join(root, 'scenarios/README.md'), 'utf8').split('\n## ')[1];
  for (const [, lesson, anchor] of start.matchAll(/(\w+)\/README\.md#([\w-]+)/g)) {
    const html = readFileSync(join(site, 'scenarios', lesson, 'index.html'), 'utf8');
    assert.ok(html.includes(`class="report" href="${anchor}.`), `${anchor} has no report`);
  }
  await page.setViewportSize({width: 375, height: 667});
  const overflow = () => page.locator('html').evaluate((html) => html.scrollWidth - 375);
  for (const path of ['about.html', 'docs/reference/models/quorum.html', 'scenarios/cap/']) {
    await page.goto(base + path);
    assert.equal(await overflow(), 0, path);
  }
  assert.doesNotMatch(await page.innerText('.md-content'), /<!--|```|\| ---/);
  await page.click('a.report');
  await page.click('.play');
  await page.waitForFunction(() => document.querySelector('.replay input').value > 2);
  assert.equal(await overflow(), 0, 'the report');

  const sections = readCourse().lessons.flatMap((lesson) => lesson.sections);
  for (const open of [...sections.map(({id}) => id), 'designs/chat/chat.json', 'incidents/github-2018.json']) {
    const html = readFileSync(join(site, 'scenarios', open.replace(/[#/][^/]*$/, '/index.html')));
    assert.ok(html.includes(`../lab/#${new URLSearchParams({open})}"`), `${open} has no link`);
  }
  await page.goto(`${base}scenarios/quorum/`);
  await page.click('#hinted-handoff + p a.lab');
  await page.locator('.header h1', {hasText: 'Hinted handoff'}).waitFor();
  assert.deepEqual(outside, []);
});
