// Finds what the window cuts off. $PICTURES names a folder for screenshots.
import assert from 'node:assert/strict';

/** Runs in the page. @param {Element[]} parts @returns {string[]} the cut or tiny ones */
export function defectsOf(parts) {
  return parts.flatMap((part) => {
    const name = part.textContent.slice(0, 30);
    const own = part.getBoundingClientRect();
    const {innerWidth, innerHeight} = globalThis;
    const frames = [{left: 0, top: 0, right: innerWidth, bottom: innerHeight}];
    for (let outer = part.parentElement; outer; outer = outer.parentElement) {
      const clips = String(outer.computedStyleMap().get('overflow-y')) !== 'visible';
      if (clips || outer.matches('section')) frames.push(outer.getBoundingClientRect());
    }
    const excess = Math.max(
      ...frames.flatMap(({left, top, right, bottom}) =>
        [left - own.left, top - own.top, own.right - right, own.bottom - bottom]),
    );
    if (excess > 1) return `${part.tagName} "${name}" loses ${Math.round(excess)} px`;
    const size = part.computedStyleMap().get('font-size').value * (part.getScreenCTM?.().a ?? 1);
    return size < 10.95 ? `"${name}" has letters of ${size.toFixed(1)} px` : [];
  });
}

/** @param {import('playwright-core').Page} page @param {string} name of the screenshots */
export async function assertFits(page, name, heights = [600, 900, 720]) {
  const parts = page.locator(':is(.question, .cases table, .suggestion, .transport, .stage svg, .stage text):visible');
  const defects = [];
  for (const height of heights) {
    await page.setViewportSize({width: 1280, height});
    await page.evaluate('new Promise((go) => requestAnimationFrame(() => requestAnimationFrame(go)))');
    const [first] = await parts.evaluateAll(defectsOf);
    if (first) defects.push(`at ${height}: ${first}`);
    const picture = await page.locator(':is(.canvas, .mechanism):visible').first().boundingBox();
    if (picture.height < height / 2) defects.push(`at ${height}: the picture has ${picture.height} px`);
    const folder = process.env.PICTURES;
    if (folder) await page.screenshot({path: `${folder}/${name}-${height}.png`});
  }
  assert.ok(await page.locator('.stage text:visible').count(), 'there is no picture');
  assert.deepEqual(defects, []);
}
