// The replay in a browser. Needs Chromium; without one on the PATH these tests are skipped.
/* global document, getComputedStyle, KeyboardEvent */
import assert from 'node:assert/strict';
import {spawnSync} from 'node:child_process';
import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import test from 'node:test';

import {architectureSection} from '../../../tools/report/architecture/index.mjs';
import {escape} from '../../../tools/report/html.mjs';
import {chain, failover} from './architecture_runs.mjs';
import {chromium, noBrowser as skip} from './browser.mjs';

/** What `probe` returns in the page of a run: a list of [run, probe, width] gives a list. */
function inBrowser(visits, flags = []) {
  const frames = visits.map(([run, probe, width], i) => {
    const {html, css, script} = architectureSection(run);
    const page = `<!doctype html><style>body{margin:12px}${css}</style>${html}
      <script>${script}</script>
      <script>(${probe})().then((found) => parent.report(${i}, found))</script>`;
    return `<iframe width="${width}" height="700" srcdoc="${escape(page)}"></iframe>`;
  });
  const collect = `const all = [];
    function report(i, found) {
      all[i] = found;
      document.body.dataset.found = encodeURIComponent(JSON.stringify(all));
    }`;
  const folder = mkdtempSync(join(tmpdir(), 'replay-'));
  try {
    const path = join(folder, 'pages.html');
    const head = `<!doctype html><meta charset="utf-8"><script>${collect}</script>`;
    writeFileSync(path, `${head}<body>${frames.join('')}`);
    const {stdout} = spawnSync(
      chromium,
      [
        ...['--headless', '--disable-gpu', '--no-first-run', '--disable-background-networking'],
        ...(process.getuid?.() === 0 ? ['--no-sandbox'] : []),
        ...[`--user-data-dir=${join(folder, 'browser')}`, '--virtual-time-budget=40000'],
        ...[...flags, '--dump-dom', `file://${path}`],
      ],
      {encoding: 'utf8', maxBuffer: 1e9},
    );
    return JSON.parse(decodeURIComponent(/data-found="(.*?)"/.exec(stdout)[1]));
  } finally {
    rmSync(folder, {recursive: true});
  }
}

/** Runs in the page: the picture in the overview, at three times, and in the overview again. */
async function seekAround() {
  const svg = document.querySelector('svg');
  const shown = (selector) =>
    [...svg.querySelectorAll(selector)].filter((each) => !each.closest('[display=none], .key'));
  const nodesWith = (mark) =>
    shown(`.${mark}[d]`).map((each) => {
      while (each.tagName !== 'rect') each = each.previousElementSibling;
      return each.textContent.split(' ')[0];
    });
  const look = () => ({
    leaders: nodesWith('crown'),
    down: nodesWith('mark'),
    cuts: shown('g .cut').length,
    texts: shown('g text')
      .map((each) => each.textContent)
      .join('|'),
    dots: shown('.dot:not(.absent)').map((each) => each.getAttribute('cx')),
    queued: shown('.level[stroke-dasharray]')[1].getTotalLength(),
    caption: document.querySelector('figcaption').textContent,
  });
  const first = look();
  const later = [2, 4.5, 6, 9, null].map((detail) => {
    document.dispatchEvent(new CustomEvent('seek', {detail}));
    return look();
  });
  return [first, ...later];
}

/** Runs in the page: the `replay` events that keys and buttons cause. */
async function useControls() {
  const times = [];
  document.addEventListener('replay', ({detail}) => times.push(detail));
  const slider = document.querySelector('input');
  const press = (key) => slider.dispatchEvent(new KeyboardEvent('keydown', {key}));
  const wait = (seconds) => new Promise((resolve) => setTimeout(resolve, seconds * 1000));
  await wait(2);
  const unasked = times.splice(0);
  slider.value = 5;
  slider.dispatchEvent(new Event('input'));
  ['ArrowRight', 'Escape', ' '].forEach(press);
  const byKeys = times.splice(0);
  const label = document.querySelector('.play').textContent;
  await wait(3.01);
  press(' ');
  const played = times.splice(0);
  await wait(2);
  const paused = times.splice(0);
  document.querySelector('.play').click();
  await wait(25);
  const end = [times.at(-1), document.querySelector('.play').textContent];
  return {unasked, byKeys, label, played, paused, end};
}

/** Runs in the page: the size of the letters on the screen, and what sticks out. */
async function measure() {
  const svgs = [...document.querySelectorAll('svg')];
  const [svg, ...others] = svgs.filter((each) => getComputedStyle(each).display !== 'none');
  const outside = [...svg.querySelectorAll('.box')].flatMap((box) =>
    [...box.parentNode.querySelectorAll('text')]
      .filter((text) => text.getBoundingClientRect().right > box.getBoundingClientRect().right)
      .map((text) => text.textContent),
  );
  const scrolled = [document.documentElement, svg.parentNode].some(
    (each) => each.scrollWidth > each.clientWidth,
  );
  const letters = (11 * svg.getBoundingClientRect().width) / svg.viewBox.baseVal.width;
  return {others: others.length, outside, scrolled, legible: letters >= 9};
}

/** Runs in the page: what is shown when it is printed in the middle of a replay. */
async function printMidway() {
  document.dispatchEvent(new CustomEvent('seek', {detail: 6}));
  globalThis.dispatchEvent(new Event('beforeprint'));
  for (const {media} of document.styleSheets[0].cssRules) {
    if (media) media.mediaText = media.mediaText === 'print' ? 'all' : 'not all';
  }
  const shown = ['.replay', '.landscape', '.portrait'].filter(
    (selector) => getComputedStyle(document.querySelector(selector)).display !== 'none',
  );
  return [...shown, document.querySelector('figcaption').textContent];
}

test('the replay in a browser', {skip}, async (t) => {
  const [views, controls, printed, ...screens] = inBrowser([
    [failover(), seekAround, 1100],
    [failover(), useControls, 1100],
    [chain(), printMidway, 1100],
    [chain(), measure, 724], // as wide as paper
    [chain(), measure, 390],
    [chain(), measure, 1100],
    [failover(), measure, 390],
  ]);

  await t.test('nodes go down, links are cut, the leader changes and queues fill', () => {
    const [overview, before, crashed, elected, after, again] = views;
    const moments = [before, crashed, elected, after];
    assert.deepEqual(
      moments.map(({leaders, down, cuts}) => [leaders, down, cuts]),
      [
        [['db/0'], [], 0],
        [[], ['db/0'], 2],
        [['db/1'], ['db/0'], 2],
        [['db/1'], [], 0],
      ],
    );
    const has = ({texts}, ...wanted) =>
      wanted.forEach((text) => assert.ok(`${texts}|`.includes(`|${text}|`), text));
    has(crashed, 'queue|40', '2k/s', 'CPU|100 %', 'bottleneck', '0 %', 'no leader');
    assert.ok(before.queued === 0 && crashed.queued > 50);
    assert.notDeepEqual(before.dots, after.dots);
    has(elected, 'queue|60', '3k/s');
    has(after, 'queue|0');
    assert.ok(!after.texts.includes('bottleneck'));
    assert.equal(before.caption, 'No fault.');
    assert.match(elected.caption, /crash of db\/leader \(db\/0\).*app \(CPU\).*0 % in west/);
    assert.deepEqual(again, overview);
  });

  await t.test('keys and buttons move the time, and nothing else does', () => {
    assert.deepEqual(controls.unasked, []);
    assert.deepEqual(controls.byKeys, [5, 5.1, null, 0]);
    assert.equal(controls.label, 'Pause');
    assert.ok(controls.played.length > 30);
    assert.deepEqual(controls.paused, []);
    assert.deepEqual(controls.end, [10, 'Play']);
  });

  await t.test('paper has the overview without controls, and a long chain stays folded', () => {
    assert.deepEqual(printed, ['.landscape', 'Means over the whole run.']);
  });

  await t.test('the diagram is legible on a phone and on a desktop', () => {
    for (const screen of screens) {
      assert.deepEqual(screen, {others: 0, outside: [], scrolled: false, legible: true});
    }
  });
});

test(
  'with reduced motion the replay shows one picture a second, and no request moves',
  {skip},
  () => {
    const flags = ['--force-prefers-reduced-motion'];
    const visits = [useControls, seekAround].map((probe) => [failover(), probe, 1100]);
    const [{played}, [, before, , , after]] = inBrowser(visits, flags);
    assert.deepEqual(before.dots, after.dots);
    assert.deepEqual(played, [0.5, 1, 1.5]);
  },
);
