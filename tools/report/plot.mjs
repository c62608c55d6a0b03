// Draws the chart of `faultline plot`, which has checked that OUT may be replaced.
//
//   plot.mjs CHART OUT
import {extname} from 'node:path';

import {plotChart} from './charts/plot/chart.mjs';
import {convert} from './export.mjs';
import {BadInput} from './json.mjs';
import {readJson} from './json_file.mjs';
import {imageSignature} from './manifest.mjs';
import {pictured} from './picture.mjs';
import {printError, writeAll} from './write.mjs';

/** @param {object} spec @param {number[]} size in pixels @param {string} path */
async function contentOf(spec, [width, height], path) {
  const format = extname(path).slice(1);
  if (format === 'json')
    return `${JSON.stringify({description: imageSignature, ...spec}, null, 1)}\n`;
  // convert() enlarges a PNG three times, and rounds up.
  const side = (/** @type {number} */ pixels) => (format === 'png' ? (pixels - 0.01) / 3 : pixels);
  const svg = (await pictured({name: 'plot', spec})).replace(
    / width="[\d.]+" height="[\d.]+"/,
    ` width="${side(width)}" height="${side(height)}" preserveAspectRatio="none"`,
  );
  return format === 'svg' ? `${svg}\n<!-- ${imageSignature} -->\n` : convert(svg, format, path);
}

/**
 * Vega fits only a single panel to a size, so several are drawn once to see how much room is left.
 * @param {import('./charts/plot/chart.mjs').Chart} chart
 */
async function fitted(chart) {
  const draft = plotChart(chart);
  if (!draft.concat) return draft;
  const [, ...size] =
    / width="([\d.]+)" height="([\d.]+)"/.exec(
      await pictured({name: 'plot', spec: {...draft, title: {...draft.title, limit: 100}}}),
    ) ?? [];
  return plotChart(chart, size.map(Number));
}

try {
  const [input, path] = process.argv.slice(2);
  const chart = readJson(input);
  const spec = await fitted(chart);
  writeAll([{path, text: await contentOf(spec, chart.size, path)}]);
  if (chart.title === '') console.log(spec.title.text.join(' ').replaceAll('\u00a0', ' '));
} catch (error) {
  const {message, stack} = /** @type {Error} */ (error);
  printError(error instanceof BadInput ? message : `plot: internal error: ${stack}`);
  process.exitCode = error instanceof BadInput ? 2 : 3;
}
