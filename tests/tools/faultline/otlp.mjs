// Checks the OTLP files of traced runs: the first two are of one scenario and seed, the others
// differ from them.
//
//   node tests/tools/faultline/otlp.mjs DIR DIR DIR...
import assert from 'node:assert/strict';
import {readFileSync} from 'node:fs';

/** @param {string} folder */
const textOf = (folder) => readFileSync(`${folder}/otlp.json`, 'utf8');
/** @param {string} folder @returns {any[]} */
const spansOf = (folder) =>
  JSON.parse(textOf(folder)).resourceSpans.flatMap(({scopeSpans}) => scopeSpans[0].spans);

const [first, again, ...others] = process.argv.slice(2);
const text = textOf(first);
assert.equal(text.indexOf('\n'), text.length - 1, 'the document is not one line');
assert.ok(textOf(again) === text, 'the same run has other spans');

const spans = spansOf(first);
const ids = new Set(spans.map(({traceId}) => traceId));
assert.equal(ids.size, spans.filter((span) => !span.parentSpanId).length);
for (const other of others) {
  const theirs = spansOf(other);
  assert.ok(theirs.length > 0 && !theirs.some(({traceId}) => ids.has(traceId)), other);
}
