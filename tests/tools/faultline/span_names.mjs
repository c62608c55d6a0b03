// Checks that both traces of a run name the span of each operation by its kind, and have its key as
// an attribute. The history says which operations there were.
//
//   node tests/tools/faultline/span_names.mjs DIR KIND...       the kinds in alphabetical order
import assert from 'node:assert/strict';
import {readFileSync} from 'node:fs';

const [folder, ...kinds] = process.argv.slice(2);
const read = (file) => readFileSync(`${folder}/${file}`, 'utf8');

const records = read('history.jsonl')
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line))
  .filter((record) => 'kind' in record);
// A transaction is followed by its parts, and has the key of the first.
const operations = records.flatMap(({kind, part}, i) =>
  part ? [] : [[kind, String(records[kind === 'transaction' ? i + 1 : i].key)]],
);
assert.deepEqual([...new Set(operations.map(([kind]) => kind))].sort(), kinds);
operations.sort();

const spans = JSON.parse(read('otlp.json')).resourceSpans.flatMap((of) => of.scopeSpans[0].spans);
const keyOf = (span) => span.attributes.find(({key}) => key === 'faultline.key').value.intValue;
const roots = spans.filter((span) => !span.parentSpanId);
assert.deepEqual(roots.map((span) => [span.name, keyOf(span)]).sort(), operations);

const events = JSON.parse(read('trace.json')).traceEvents;
const slices = events.filter(({cat}) => cat === 'operation');
assert.deepEqual(slices.map(({name, args}) => [name, String(args.key)]).sort(), operations);

for (const {name} of [...spans, ...events]) assert.doesNotMatch(name, /\d/);
