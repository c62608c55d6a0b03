// Charts of many trials, and of what differs between scenarios: every figure with its interval.
import assert from 'node:assert/strict';
import test from 'node:test';

import {chartsOfComparison, chartsOfRun} from '../../../tools/report/charts/index.mjs';
import {scaleOf, within} from '../../../tools/report/charts/intervals.mjs';
import {metricOf} from '../../../tools/report/metrics.mjs';
import {listed, plusMinus, shareOfTrials} from '../../../tools/report/words.mjs';
import {drawn, marks, named, subtitleOf, titleOf, valuesOf} from './drawn.mjs';
import {comparisonOf, figure, firstOfTrials, madeUp, trialsOf, withManyCuts} from './made_up.mjs';

const latency = metricOf('latency.p99');

test('an estimate is written with as many digits as its interval is worth', () => {
  assert.equal(plusMinus(figure(0.0123, 0.0004), latency), '12.3\u00a0ms\u00a0±\u00a00.4');
  assert.equal(plusMinus(figure(0.147, 0.017), latency), '147\u00a0ms\u00a0±\u00a017');
  assert.equal(plusMinus(figure(0.0123, 0), latency), '12.30\u00a0ms\u00a0±\u00a00');
  assert.equal(plusMinus(figure(12.34, 0.2), latency), '12.34\u00a0s\u00a0±\u00a00.20');
  assert.equal(plusMinus(figure(0.0456, null), latency), '45.6\u00a0ms');
  assert.equal(
    plusMinus(figure(0.01, 0.001), latency, {signs: true, units: false}),
    '+10.0\u00a0±\u00a01.0',
  );
  assert.equal(
    plusMinus(figure(-0.01, 0.001), latency, {signs: true}),
    '−10.0\u00a0ms\u00a0±\u00a01.0',
  );
  assert.equal(plusMinus(figure(1), metricOf('availability')), '100\u00a0%\u00a0±\u00a00');
  assert.equal(plusMinus({value: null, low: null, high: null}, latency), '–');
  assert.equal(plusMinus(null, latency), '–');
});

test('shares of trials and lists are written out', () => {
  const share = shareOfTrials({value: 0.9, low: 0.68, high: 0.988, trials: 20});
  assert.deepEqual(share, {times: '18 of 20', interval: '68 to 99\u00a0%'});
  assert.equal(shareOfTrials({value: null}).times, 'unknown');
  assert.equal(listed(['a', 'b', 'c']), 'a, b and c');
  assert.equal(listed(['a']), 'a');
});

test('an axis is logarithmic if figures span much, and holds bounds of zero at its edge', () => {
  const values = [figure(1, 1), figure(300, 5)];
  assert.equal(scaleOf(values, {logarithmic: false}).type, 'linear');
  const scale = scaleOf(values, {logarithmic: true});
  assert.equal(scale.type, 'log');
  assert.ok(scale.domain[0] > 0 && scale.domain[0] <= 1 && scale.domain[1] >= 305);
  assert.equal(within(values, scale)[0].low, scale.domain[0]);
  assert.equal(scaleOf([figure(10), figure(12)], {logarithmic: true}).type, 'linear');
  assert.deepEqual(scaleOf([figure(60), figure(99)], {full: 100}).domain, [0, 100]);
  assert.deepEqual(scaleOf([figure(99.2), figure(100)], {full: 100}).domain, [99, 100]);
  assert.deepEqual(scaleOf([figure(100), figure(100)], {full: 100}).domain, [99.9, 100]);
});

test('of trials there are charts with intervals, and time series have bands, which say of how many', async () => {
  const run = firstOfTrials(madeUp('one'), trialsOf('one'));
  const charts = chartsOfRun(run);
  const names = charts.filter((chart) => chart.spec !== null).map((chart) => chart.name);
  for (const name of ['latency', 'availability', 'throughput', 'staleness']) {
    assert.ok(names.includes(`phases-${name}`), name);
  }
  assert.ok(names.includes('promises') && names.includes('expectations'));
  const throughput = named(charts, 'throughput');
  assert.match(
    subtitleOf(throughput),
    /; bands are 95\u00a0% confidence intervals over 20 trials$/,
  );
  const [band] = marks(throughput, 'area');
  const point = band.data.values.find(({series, time}) => series === 'goodput' && time > 4);
  assert.deepEqual([point.low, point.value, point.high], [4.5, 5, 5.5]);
  assert.match(subtitleOf(named(charts, 'leaders')), /^the first of 20 trials: /);
  assert.match(
    subtitleOf(named(charts, 'phases-latency')),
    /all trials together.*95\u00a0% confidence intervals over 20 trials/,
  );
  assert.equal(names.filter((name) => name === 'phases-staleness').length, 1);
  for (const {name, spec} of charts) {
    if (spec === null) continue;
    const {warnings} = await drawn(spec);
    assert.deepEqual(warnings, [], name);
  }
});

test('latencies by percentile, and how old stale reads are, are of all trials with their bands', () => {
  const charts = chartsOfRun(firstOfTrials(madeUp('one'), trialsOf('one')));
  const boundsOf = (spec, find) => {
    const [band] = marks(spec, 'area');
    const {low, value, high} = band.data.values.find(find);
    return [low, value, high].map((each) => Number(each.toPrecision(6)));
  };
  const latency = named(charts, 'latency-distribution');
  assert.deepEqual(
    boundsOf(latency, ({quantile}) => quantile === 0.99),
    [30, 40, 50],
  );
  assert.match(
    subtitleOf(latency),
    /of all trials together; bands are 95\u00a0% confidence intervals/,
  );
  const staleness = named(charts, 'staleness-in-time');
  assert.deepEqual(
    boundsOf(staleness, ({series, time}) => series === 'max' && time === 4.5),
    [1.8, 2, 2.2],
  );
  for (const spec of [latency, staleness]) assert.doesNotMatch(subtitleOf(spec), /the first of/);
});

test('the goodput of a phase has its interval', () => {
  const trials = trialsOf('one');
  const {phases} = trials.workloads.shoppers;
  phases.before.goodput = figure(9.2, 0.5);
  const spec = named(chartsOfRun(firstOfTrials(madeUp('one'), trials)), 'phases-throughput');
  const [{low, value, high}] = valuesOf(marks(spec, 'rule'));
  assert.deepEqual([low, value, high], [8.7, 9.2, 9.7]);
});

test('percentiles by phase carry their bounds in milliseconds', () => {
  const charts = chartsOfRun(firstOfTrials(madeUp('one'), trialsOf('one')));
  const [bars] = marks(named(charts, 'phases-latency'), 'rule');
  const p99 = bars.data.values.find(
    ({series, percentile}) => series === 'before' && percentile === 'p99',
  );
  assert.deepEqual([p99.value, p99.low, p99.high].map(Math.round), [40, 39, 41]);
  assert.equal(bars.encoding.y.field, 'low');
  assert.equal(bars.encoding.y2.field, 'high');
  assert.ok(!bars.data.values.some(({series}) => series === 'all'), 'phases by themselves');
});

test('promises are shares of trials; what was never decided is not drawn', () => {
  const charts = chartsOfRun(firstOfTrials(madeUp('one'), trialsOf('one')));
  const spec = named(charts, 'promises');
  const points = valuesOf(marks(spec, 'point'));
  assert.deepEqual(
    points.map(({row, text}) => [row, text]),
    [
      ['linearizable', '0 of 20'],
      ['causal', '20 of 20'],
      ['PRAM', '9 of 20'],
    ],
  );
  assert.deepEqual(marks(spec, 'rule')[0].encoding.x.scale.domain, [0, 1]);
  assert.deepEqual(
    valuesOf(marks(named(charts, 'expectations'), 'point')).map(({value}) => value < 1),
    [true],
  );
});

test('a run without trials has no such charts but staleness in time', () => {
  const charts = chartsOfRun(madeUp('one'));
  assert.ok(!charts.some(({name}) => name === 'promises'));
  assert.ok(
    valuesOf(marks(named(charts, 'phases-staleness'), 'point')).some(({value}) => value === 1500),
  );
  assert.match(subtitleOf(named(charts, 'phases-staleness')), /one trial/);
  assert.equal(marks(named(charts, 'phases-staleness'), 'rule')[0].data.values.length, 0);
});

test('differences stand around a line of nothing, those beyond chance filled and starred', async () => {
  const runs = ['one', 'other'].map((name) => firstOfTrials(madeUp(name), trialsOf(name)));
  const charts = chartsOfComparison(runs, comparisonOf(['one', 'other']));
  const spec = named(charts, 'difference-latency-p99');
  assert.match(valuesOf(marks(spec, 'point'))[0].text, /^\+73\sms\s±\s6/);
  const [zero, bars] = marks(spec, 'rule');
  assert.deepEqual(zero.data.values, [{zero: 0}]);
  assert.deepEqual(
    bars.data.values.map(({low, high}) => [low, high].map(Math.round)),
    [
      [67, 79],
      [-21, 19],
    ],
  );
  const points = marks(spec, 'point');
  assert.deepEqual(
    points.map(({mark}) => mark.filled),
    [true, false],
  );
  assert.deepEqual(
    points.map(({data}) => data.values[0].row),
    ['before', 'during cut'],
  );
  const labels = valuesOf(marks(spec, 'text')).map(({label}) => label);
  assert.ok(
    labels.some((label) => label.endsWith('★')) && labels.some((label) => !label.endsWith('★')),
  );
  assert.match(subtitleOf(spec), /significant \(1 of 2\).*Holm's correction/);
  assert.equal(named(charts, 'difference-lost-updates'), null, 'what never differs is not drawn');
  assert.match(
    subtitleOf(named(charts, 'compare-latency')),
    /; bands are 95\u00a0% confidence intervals/,
  );
  assert.equal(titleOf(named(charts, 'pacelc-else')), 'Without a partition: "one" and "other" have low latency');
  const [across, upwards] = marks(named(charts, 'pacelc-partition'), 'rule');
  const [bar] = across.data.values;
  assert.deepEqual([bar.left, bar.x, bar.right].map((x) => x.toFixed(3)), ['0.955', '0.950', '0.945']);
  assert.equal(upwards.data.values.length, 2);
  for (const chart of charts) {
    if (chart.spec === null) continue;
    assert.deepEqual((await drawn(chart.spec)).warnings, [], chart.name);
  }
});

test('several scenarios are grouped below their whole names', () => {
  const long = 'Leader and followers, of which one is in another region';
  const names = ['one', 'other', long];
  const charts = chartsOfComparison(names.map(madeUp), comparisonOf(names));
  const spec = named(charts, 'difference-availability');
  const {domain} = marks(spec, 'point')[0].encoding.y.scale;
  assert.deepEqual(domain, ['other', 'before|1', long, 'before|2']);
  const headings = valuesOf(marks(spec, 'text')).filter(({lines}) => lines);
  assert.deepEqual(headings.at(-1).lines, [
    'Leader and followers, of which one',
    'is in another region',
  ]);
  assert.deepEqual(marks(spec, 'point')[0].encoding.y.axis.values, ['before|1', 'before|2']);
  const {legend} = marks(named(charts, 'phases-availability'), 'point')[0].encoding.color;
  assert.match(legend.labelExpr, /"Leader and followers, of","which one is in another","region"/);
  assert.match(marks(spec, 'rule')[1].encoding.x.title, /points/);
});

test('a negative difference keeps its interval', () => {
  const comparison = comparisonOf(['one', 'other']);
  for (const each of comparison.differences) {
    Object.assign(each, {value: -0.05, low: -0.054, high: -0.046});
  }
  const charts = chartsOfComparison([madeUp('one'), madeUp('other')], comparison);
  assert.match(
    valuesOf(marks(named(charts, 'difference-latency-p99'), 'point'))[0].text,
    /^−50\sms\s±\s4/,
  );
});

test('of nothing beyond chance the subtitle says so', () => {
  const comparison = comparisonOf(['one', 'other']);
  comparison.differences.forEach((difference) => (difference.differs = false));
  const charts = chartsOfComparison(['one', 'other'].map(madeUp), comparison);
  assert.match(subtitleOf(named(charts, 'difference-availability')), /significant \(0 of/);
});

test('charts by phase show a fault that strikes again and again once, and say so', () => {
  const run = withManyCuts(madeUp('one'));
  const repeated = (summary) => {
    const {phases} = summary.workloads.shoppers;
    for (const name of Object.keys(run.result.workloads.shoppers.phases)) {
      phases[name] ??= phases[name.replace(/ \d+$/, '')];
    }
    return summary;
  };
  const once = ['before', 'during cut', 'after cut'];
  const ofTrials = chartsOfRun(firstOfTrials(run, repeated(trialsOf('one'))));
  for (const name of ['availability', 'throughput', 'latency'].map((each) => `phases-${each}`)) {
    const spec = named(ofTrials, name);
    const {domain} = marks(spec, 'point')[0].encoding[name.endsWith('latency') ? 'color' : 'y']
      .scale;
    assert.deepEqual(domain, once, name);
    assert.match(subtitleOf(spec), /^first occurrence of each fault: /);
  }
  const comparison = comparisonOf(['one', 'other']);
  comparison.scenarios.forEach(repeated);
  const [difference] = comparison.differences;
  comparison.differences.push({...difference, phase: 'during cut 2'});
  const spec = named(chartsOfComparison([run, run], comparison), 'difference-latency-p99');
  assert.deepEqual(marks(spec, 'point')[0].encoding.y.scale.domain, ['before', 'during cut']);
  assert.match(subtitleOf(spec), /^first occurrence of each fault: /);
});
