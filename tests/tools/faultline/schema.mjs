// Compiles the scenario schema in ajv's strict mode, and holds it to scenarios that are valid and
// to some that are not.
//
//   node tests/tools/faultline/schema.mjs SCHEMA SCENARIO...
import assert from 'node:assert/strict';
import {readFileSync} from 'node:fs';
import {createRequire} from 'node:module';

const Ajv = createRequire(new URL('../../../tools/linters/', import.meta.url))('ajv/dist/2020');

const [schema, ...scenarios] = process.argv.slice(2);
const read = (/** @type {string} */ path) => JSON.parse(readFileSync(path, 'utf8'));
const validate = new Ajv({strict: true, code: {optimize: false}}).compile(read(schema));

// Every key has a description. An "if" or an empty schema only refers to a key declared elsewhere.
JSON.stringify(read(schema), (keyword, value) => {
  for (const [key, spec] of Object.entries(keyword === 'properties' ? value : {})) {
    assert.ok(spec.description || Object.keys(spec).length === 0, `${key} has no description`);
  }
  return keyword === 'if' ? undefined : value;
});

assert.ok(scenarios.length > 0);
for (const path of scenarios) {
  assert.ok(validate(read(path)), `${path}: ${JSON.stringify(validate.errors)}`);
}

const good = {
  topology: {regions: {lab: 3}},
  services: {store: {model: 'quorum'}},
  workloads: {clients: {target: 'store'}},
};
assert.ok(validate(good));
const prices = {instance_types: {box: {per_hour: '1 USD', cores: 2}}, internet: [{per_gb: 0.1}]};
const services = {store: {model: 'quorum', instance_type: 'box'}};
assert.ok(validate({prices, services, workloads: good.workloads}));
assert.ok(validate({...good, prices: 'aws', topology: {regions: {lab: {zones: 3}}}}));
const stages = [{duration: '1m30s', target: '500/s'}];
assert.ok(validate({services, workloads: {users: {arrivals: {poisson: '0/s', stages}}}}));
for (const change of [
  {workloads: {users: {arrivals: {stages}}}},
  {workloads: {users: {arrivals: {poisson: '1/s', constant: '1/s'}}}},
  {topology: {regions: {}}},
  {prices: {instance_types: {box: {per_our: 1}}}},
  {topology: {regions: {lab: 3}, platform: 'lab.xml'}},
  {topology: {regions: {'lab\u009b': 3}}},
  {services: {store: {}}},
  {services: {store: {model: 'quorum', read_qorum: 2}}},
  {faults: [{at: '1s'}]},
  {expect: [{metric: 'goodput', above: true}]},
]) {
  assert.ok(!validate({...good, ...change}), `accepted: ${JSON.stringify(change)}`);
}
