// The chart and the tables of a bill.
import assert from 'node:assert/strict';
import test from 'node:test';

import {chartsOfRun} from '../../../tools/report/charts/index.mjs';
import {costsSideBySide} from '../../../tools/report/pages/cost.mjs';
import {runPage} from '../../../tools/report/pages/run.mjs';
import {decided} from './decided.mjs';
import {drawn, named, subtitleOf} from './drawn.mjs';
import {madeUp} from './made_up.mjs';

/** @returns {any} */
function priced() {
  /** @type {any} */
  const run = madeUp('priced');
  const {services, workloads} = run.result;
  const free = {requests: 0, between_zones: 0, between_regions: 0, internet: 0};
  const cost = {...free, monthly: 2000, compute: 1500, storage: 500, stored_bytes: 4e9};
  for (const subject of [services.store, ...Object.values(workloads)]) {
    subject.phases.before = {...subject.phases.before, cost: {...cost, per_million_requests: 0.25}};
  }
  const hosts = {store: '3 x big'};
  run.result.cost = {currency: 'EUR', prices: 'own', date: '2027', storage_month: 12, hosts, notes: []};
  return {...run, page: decided('result.json', run.result).page};
}

test('a bill has a chart and a table', async () => {
  const run = priced();
  const charts = chartsOfRun(run);
  const chart = named(charts, 'cost');
  assert.match(subtitleOf(chart), /^2,000\.00 EUR in total/);
  assert.deepEqual(chart.data.values.map(({amount}) => amount), [1500, 500]);
  assert.deepEqual((await drawn(chart)).warnings, []);
  const page = runPage(run, [], []);
  assert.match(page, /id="section-cost".*1,500\.00.*500\.00.*2,000\.00.*0\.25.*month 12/s);
  assert.doesNotMatch(page, /cross-zone/);
  assert.match(costsSideBySide([run, madeUp('plain')]), /priced.*2,000\.00/s);
});

test('a run without a bill has neither', () => {
  const run = madeUp('plain');
  assert.equal(chartsOfRun(run).find(({name}) => name === 'cost')?.spec, null);
  assert.doesNotMatch(runPage(run, [], []), /section-cost/);
});
