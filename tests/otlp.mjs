// Checks the OTLP files of traced runs: the first two are of one scenario and seed, the others
// differ from them.
//
//   node tests/otlp.mjs DIR DIR DIR...
import assert from 'node:assert/strict';
import {readFileSync} from 'node:fs';

const linesOf = (/** @type {string} */ path) => readFileSync(path, 'utf8').trimEnd().split('\n');

/** Each span with its resource. @param {string[]} lines @returns {any[]} */
const spansOf = (lines) =>
  lines
    .flatMap((line) => JSON.parse(line).resourceSpans)
    .flatMap(({resource, scopeSpans}) => scopeSpans[0].spans.map((span) => ({resource, ...span})));

const [first, again, ...others] = process.argv.slice(2);
const [whole, batches] = [linesOf(`${first}/otlp.json`), linesOf(`${first}/spans.jsonl`)];
assert.equal(whole.length, 1);
assert.ok(batches.length > 1 && batches.every((line) => line.length < 510_000));
const spans = spansOf(whole);
assert.ok(JSON.stringify(spansOf(batches)) === JSON.stringify(spans), 'the batches differ');
assert.ok(linesOf(`${again}/otlp.json`)[0] === whole[0], 'the same run has other spans');

const ids = new Set(spans.map(({traceId}) => traceId));
assert.equal(ids.size, spans.filter((span) => !span.parentSpanId).length);
for (const other of others) {
  const theirs = spansOf(linesOf(`${other}/spans.jsonl`));
  assert.ok(theirs.length > 0 && !theirs.some(({traceId}) => ids.has(traceId)), other);
}
