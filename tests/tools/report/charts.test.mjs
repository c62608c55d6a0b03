// The charts of reports: what they show of a run made up here, and that Vega draws them.
import assert from 'node:assert/strict';
import test from 'node:test';

import {availability} from '../../../tools/report/charts/availability.mjs';
import {stacked} from '../../../tools/report/charts/common.mjs';
import {declaredChart} from '../../../tools/report/charts/declared.mjs';
import {chartsOfComparison, chartsOfRun, chartsOfVerdict} from '../../../tools/report/charts/index.mjs';
import {colours} from '../../../tools/report/mechanisms/scene.mjs';
import {pictured} from '../../../tools/report/picture.mjs';
import {counted, percent, span} from '../../../tools/report/words.mjs';
import {drawn} from './drawn.mjs';
import {madeUp, withIntervals} from './made_up.mjs';

const named = (charts, name) => charts.find((chart) => chart.name === name).spec;
const layers = (spec) => (spec.layer ?? [spec]).flatMap((layer) => layer.layer ?? [layer]);
/** The values of the layer that draws lines. */
const lines = (spec) => layers(spec).find((layer) => layer.mark.type === 'line').data.values;
const at = (spec, time) => lines(spec).find((value) => value.time === time)?.value;

test('figures keep their unit beside them', () => {
  assert.equal(percent(0.2374), '23.7\u00a0%');
  assert.equal(percent(0.9987), '99.87\u00a0%');
  assert.equal(percent(0.9999996), '99.99996\u00a0%');
  assert.equal(percent(0.999), '99.9\u00a0%');
  assert.equal(percent(1), '100\u00a0%');
  assert.equal(percent(0.99973), '99.973\u00a0%');
  assert.equal(span(0.0005), '0.50\u00a0ms');
  assert.equal(span(12.34), '12.3\u00a0s');
  assert.equal(span(null), '–');
  assert.equal(counted(1, 'election'), '1 election');
  assert.equal(counted(1200, 'key'), '1,200 keys');
});

test('counts stand in the middle of their interval, samples at its end', () => {
  const charts = chartsOfRun(madeUp('one'));
  assert.equal(at(named(charts, 'throughput'), 4.5), 5);
  assert.equal(at(named(charts, 'throughput'), 3.5), 10);
  assert.equal(at(named(charts, 'diverged-keys'), 5), 7);
  assert.equal(at(named(charts, 'diverged-keys'), 4), 0);
});

test('staleness in time climbs while a fault lasts, mean and worst', () => {
  const spec = named(chartsOfRun(madeUp('one')), 'staleness-in-time');
  const values = lines(spec).filter(({series}) => series === 'max');
  assert.deepEqual(
    values.slice(3, 7).map(({time, value}) => [time, value]),
    [
      [3.5, 0.2],
      [4.5, 2],
      [5.5, 3],
      [6.5, 0.2],
    ],
  );
});

test('titles do not depend on the values that are drawn', () => {
  const run = madeUp('one');
  const titles = () =>
    [...chartsOfRun(run), ...chartsOfComparison([run, madeUp('other')])].map(
      ({spec}) => spec?.title?.text,
    );
  const before = titles();
  for (const row of run.series) row.value *= 0.9;
  run.result.workloads.shoppers.phases.all.latency.p99 = 7;
  assert.deepEqual(titles(), before);
});

test('latency charts show failed requests, and a store keeps its colour', async () => {
  const [dead, run] = ['dead', 'one'].map(madeUp);
  dead.result.workloads.shoppers.latency_distribution = {};
  dead.result.workloads.shoppers.phases.all.availability = 0;
  dead.result.measured.store.median_latency_otherwise = null;
  run.series.push({
    time: 4,
    scope: 'workload',
    name: 'shoppers',
    metric: 'availability',
    value: 0.25,
  });
  const charts = chartsOfComparison([dead, run]);
  const points = (spec) => layers(spec).findLast(({mark}) => mark.type === 'point');
  for (const spec of [named(charts, 'compare-latency-p99'), named(chartsOfRun(run), 'latency')]) {
    assert.deepEqual(
      points(spec).data.values.map(({time, failed}) => [time, failed]),
      [[4.5, 0.75]],
    );
    assert.doesNotMatch(await pictured({name: 'panels', spec: stacked([spec, spec])}), /NaN/);
  }
  assert.match(
    (await drawn(named(charts, 'compare-latency-distribution'))).svg,
    />dead \(100\s% failed\)</,
  );
  for (const {name, spec} of charts.filter((chart) => chart.spec)) {
    const {domain, range} = layers(spec).findLast(({encoding}) => encoding.color).encoding.color
      .scale;
    assert.equal(
      range[domain.indexOf('one')],
      points(named(charts, 'compare-latency')).mark.color,
      name,
    );
  }
});

test('every episode is named', () => {
  const run = madeUp();
  const {duration} = run.result;
  const episodes = [
    ['errors', 0, 0.3],
    ['staleness', 0.3, 0.8],
    ['latency', 0.85, 1],
  ].map(([kind, from, to]) => ({of: 'shoppers', symptom: {kind}, from: from * duration, to: to * duration}));
  const spec = availability({...run, result: {...run.result, diagnosis: {episodes}}}, 'shoppers');
  const labels = spec.layer.filter(({encoding}) => encoding.text?.field === 'episode');
  assert.deepEqual(
    labels.map(({data}) => data.values[0].episode),
    ['errors for shoppers', 'staleness for shoppers', 'latency'],
  );
});

test('two leaders are a split brain only if the diagnosis says so', () => {
  const run = madeUp('one');
  const title = () => named(chartsOfRun(run), 'leaders').title.text.join(' ');
  run.result.diagnosis = {episodes: []};
  assert.doesNotMatch(title(), /Split brain/, 'one of them answered nobody');
  run.result.diagnosis.split_brain = ['store'];
  assert.match(title(), /Split brain/);
});

test('what an autoscaler ordered holds until it orders something else', () => {
  const run = madeUp('one');
  const order = (at, event, number) => ({at, service: 'scaler', node: 'scaler/0', event, number});
  run.result.services.scaler = {phases: {all: {leader_changes: null}}, convergence: {after: []}};
  run.result.events = [
    order(0, 'begun with', 2),
    order(3, 'scaled up', 9),
    {...order(4, 'server lost', 7), service: 'balancer'},
    order(8, 'scaled down', 4),
  ];
  const spec = named(chartsOfRun(run), 'size-scaler');
  assert.deepEqual(
    lines(spec).map(({time, value}) => [time, value]),
    [
      [0, 2],
      [3, 9],
      [8, 4],
      [10, 4],
    ],
  );

  run.result.services.scaler.metrics = {fleet_size: {type: 'gauge', unit: '', chart: 'Fleet'}};
  run.series.push({time: 9, scope: 'service', name: 'scaler', metric: 'fleet_size', value: 6});
  const shown = () => chartsOfRun(run).filter((each) => each.spec && /size/.test(each.name));
  assert.deepEqual(shown().map(({name, folded}) => [name, folded]), [['size-scaler', false]]);
  run.result.events_omitted = 1;
  assert.deepEqual(shown().map(({spec}) => at(spec, 10)), [6]);
});

const linesOf = ({layer}, colour) => layer[1].data.values.filter(({stroke}) => stroke === colour);
const barsOf = ({layer}) => layer[1].data.values.filter(({weight}) => weight === 10);
const arrowsOf = (spec) => linesOf(spec, colours.write).filter(({y, y2}) => Math.abs(y2 - y) > 10);

test('faults are shaded for as long as they last', () => {
  for (const chart of chartsOfRun(madeUp('one'))) {
    if (['latency-distribution', 'consistency'].includes(chart.name)) continue;
    if (chart.name.startsWith('phases-')) continue;
    if (chart.absent === null) continue; // of trials
    const shade = layers(chart.spec).find((layer) => layer.mark.type === 'rect');
    const [fault] = shade.data.values;
    if (chart.name === 'spacetime') {
      const [lane, early, late] = [linesOf(chart.spec, colours.faint)[0], ...arrowsOf(chart.spec)];
      assert.ok(fault.x === lane.x && fault.x2 > early.x2 && fault.x2 < late.x2);
    } else assert.deepEqual([fault.from, Math.round(fault.to)], [4, 6], chart.name);
  }
});

test('a run shows how sure its latencies are, as far as it can tell', () => {
  const spec = named(chartsOfRun(withIntervals(madeUp('one'))), 'phases-latency');
  const texts = JSON.stringify(spec);
  assert.ok(texts.includes('"percentile":"p50"') && texts.includes('20.0'), texts);
  assert.ok(texts.includes('"percentile":"p90"') && !texts.includes('"percentile":"p99"'), texts);
  const bars = layers(spec).find((layer) => layer.mark.type === 'rule').data.values;
  assert.deepEqual(bars.map(({low, high}) => [low, Math.round(high)]), [[18, 23]]);
  assert.equal(layers(spec)[0].encoding.x.axis.values.length, 2, 'no place without a point');
  assert.match(
    spec.title.subtitle.join(' '),
    /; no p99: 400 operations are too few, 10000 would do$/,
  );
});

test('the hierarchy shows what held, what broke, and where first', () => {
  const spec = named(chartsOfRun(madeUp('one')), 'consistency');
  const texts = JSON.stringify(spec);
  for (const words of ['✗ linearizable', '✓ causal', '? convergence', '4.50 s', 'near']) {
    assert.ok(texts.includes(words), words);
  }
});

test('levels of isolation have their places, too', () => {
  const run = madeUp('one');
  const level = (name, verdict) => ({
    ...{level: name, verdict, because: null, violations: 0},
    ...{at: null, region: null, session: null},
  });
  const [service] = Object.keys(run.result.consistency);
  run.result.consistency[service] = {
    strongest: ['snapshot_isolation'],
    levels: [level('serializable', 'invalid'), level('snapshot_isolation', 'valid')],
    implies: [['serializable', 'snapshot_isolation']],
  };
  const texts = JSON.stringify(named(chartsOfRun(run), 'consistency'));
  for (const words of ['✗ serializable', '✓ snapshot isolation']) {
    assert.ok(texts.includes(words), words);
  }
});

/** All boxes of a picture of promises, in pixels. */
function boxesOf(spec) {
  const {data, encoding} = layers(spec).find((layer) => layer.mark.type === 'rect');
  const scaled = ({scale}, size) => {
    const [from, to] = scale.domain;
    return (value) => ((value - from) / (to - from)) * size;
  };
  const x = scaled(encoding.x, spec.width);
  const y = scaled(encoding.y, spec.height);
  return data.values.map((box) => {
    const [top, bottom] = [y(box.top), y(box.bottom)].sort((a, b) => a - b);
    return {name: box.name, left: x(box.left), right: x(box.right), top, bottom};
  });
}

test('on a phone promises stand in boxes of their own, wide enough for their names', async () => {
  const run = madeUp('one');
  const level = (name) => ({level: name, verdict: 'valid', because: null, at: null});
  const {store} = run.result.consistency;
  const ofData = [
    ...['linearizable', 'sequential', 'causal_memory', 'causal_plus', 'pram', 'causal'],
    ...['convergence', 'read_your_writes', 'monotonic_reads', 'monotonic_writes'],
    'writes_follow_reads',
  ];
  const ofTransactions = [
    ...['read_uncommitted', 'strict_serializable', 'strong_session_snapshot_isolation'],
    ...['serializable', 'snapshot_isolation'],
  ];
  for (const names of [ofData, ofTransactions]) {
    store.levels = names.map(level);
    const {narrow} = named(chartsOfRun(run), 'consistency').usermeta;
    assert.ok(narrow.width <= 351);
    const boxes = boxesOf(narrow);
    assert.equal(boxes.length, names.length);
    for (const box of boxes) {
      assert.ok(box.left >= 0 && box.right <= narrow.width, box.name);
      assert.ok(box.right - box.left > 6.3 * (box.name.length + 2), `${box.name} has no room`);
      for (const other of boxes) {
        const beside = box.right <= other.left || other.right <= box.left;
        const above = box.bottom <= other.top || other.bottom <= box.top;
        assert.ok(other === box || beside || above, `${box.name} on ${other.name}`);
      }
    }
    assert.deepEqual((await drawn(narrow)).warnings, []);
  }
  const strongest = boxesOf(named(chartsOfRun(run), 'consistency').usermeta.narrow)[0];
  assert.equal(strongest.name, 'strict serializable');
});

test('each of several services has charts of its own that name it', () => {
  const run = madeUp('one');
  const {services, consistency} = run.result;
  for (const name of ['店', '舗']) {
    services[name] = services.store;
    consistency[name] = consistency.store;
  }
  const charts = chartsOfRun(run).filter(({name}) => name.startsWith('consistency'));
  assert.deepEqual(
    charts.map(({name}) => name),
    ['consistency-store', 'consistency-2', 'consistency-3'],
  );
  for (const spec of [charts[1].spec, charts[1].spec.usermeta.narrow]) {
    assert.match(spec.title.text.join(' '), /^店: /);
  }
});

test('a comparison shows the region that is worst off', () => {
  const charts = chartsOfComparison([madeUp('one'), madeUp('other')]);
  const spec = named(charts, 'compare-availability');
  assert.equal(at(spec, 4), 0);
  assert.equal(at(spec, 6), 1);
  assert.match(spec.title.text.join(' '), /worst region/);
});

test('availability is a step for each interval, up to its end, with gaps where nobody asked', () => {
  const run = madeUp('one');
  run.series = run.series.filter(({time, scope}) => scope !== 'region' || time !== 7);
  for (const [name, charts] of [
    ['availability', chartsOfRun(run)],
    ['compare-availability', chartsOfComparison([run])],
  ]) {
    const spec = named(charts, name);
    const {mark, data} = layers(spec).find((layer) => layer.mark.type === 'line');
    assert.equal(mark.interpolate, 'step-after');
    const end = data.values.slice(-6).map(({time, value}) => [time, value]);
    assert.deepEqual(
      end,
      [
        [6, 1],
        [7, 1],
        [7, null],
        [8, 1],
        [9, 1],
        [10, 1],
      ],
      name,
    );
  }
});

test('every service of a run has its place in the PACELC picture', () => {
  const run = madeUp('one');
  const {services, measured} = run.result;
  services.cellar = services.store;
  measured.cellar = {...measured.store, worst_region_availability: 0.5};
  const spec = named(chartsOfComparison([run, madeUp('other')]), 'pacelc-partition');
  assert.deepEqual(
    spec.layer[0].data.values.map(({series, y}) => [series, y]),
    [
      ['one: store', 0],
      ['one: cellar', 0.5],
      ['other', 0],
    ],
  );
});

test('a partition within a region shows its worst side in the PACELC picture', () => {
  const run = madeUp('one');
  run.result.measured.store.worst_region_availability = 0.66;
  const {name} = run.result.phases.find((each) => each.name.startsWith('during'));
  for (const {phases} of Object.values(run.result.workloads)) {
    phases[name].sides = {'the majority': {availability: 1}, 'the minority': {availability: 0.1}};
  }
  const spec = named(chartsOfComparison([run, madeUp('other')]), 'pacelc-partition');
  assert.deepEqual(spec.layer[0].data.values.map(({y}) => y), [0.1, 0]);
});

test('runs on one spot of the PACELC picture can be told apart', () => {
  const spec = named(chartsOfComparison([madeUp('one'), madeUp('other')]), 'pacelc-partition');
  const [points] = layers(spec);
  const {color, shape} = points.encoding;
  assert.deepEqual(color.scale.domain, ['one', 'other']);
  assert.equal(new Set(color.scale.range).size, 2);
  assert.equal(new Set(shape.scale.range).size, 2);
  assert.equal(points.mark.filled, false);
});

test('no axis of shares goes beyond all', () => {
  const spec = named(chartsOfComparison([madeUp('one'), madeUp('other')]), 'pacelc-else');
  const [least, most] = layers(spec)[0].encoding.x.scale.domain;
  assert.ok(least < 0.99 && most === 1, `${least} to ${most}`);
});

test('messages that arrive after the filmed stretch stay inside the picture', () => {
  const spec = named(chartsOfRun(madeUp('one')), 'spacetime');
  const [early, late, lost] = arrowsOf(spec);
  assert.ok(early.x2 < late.x2 && late.x2 < spec.width);
  assert.ok(lost.dashed && lost.x2 < spec.width);
});

test('a violation is shown from near, without what was long before', async () => {
  const run = madeUp('one');
  const {spacetime} = run;
  const message = (from, to, sent) => ({name: 'm', from, to, sent, received: sent + 0.001});
  const operation = (lane, invoked) => ({
    ...{lane, kind: 'put', written: 1, observed: [], outcome: 'ok'},
    ...{invoked, completed: invoked + 0.001},
  });
  const sessions = ['session 1', 'session 2', 'session 3'];
  const lanes = [...sessions, 'store/0', 'log/0'];
  Object.assign(spacetime, {
    ...{from: 2, to: 5.1},
    faults: [
      {label: 'slow', from: 1, to: null},
      {label: 'cut', from: 4, to: 6},
    ],
    lanes: lanes.map((name) => ({name, region: 'near'})),
    messages: [
      message('store/0', 'log/0', 2),
      message('store/0', 'log/0', 5.001),
    ],
    operations: [2, 5, 5.003].map((invoked, i) => operation(sessions[i], invoked)),
  });
  const spec = named(chartsOfRun(run), 'spacetime');
  const texts = spec.layer[3].data.values.map(({text}) => text);
  assert.deepEqual(texts.filter((text) => lanes.includes(text)), lanes.slice(1));
  assert.equal(arrowsOf(spec).length, 1);
  assert.match(texts.join(), /scale,5.000 s,.*,\+4.00\sms,session/);
  assert.match(spec.title.subtitle.join(' '), /; much earlier operations are left out$/);
  spacetime.title = "b's read [1 s, 2 s] returned the old value 1: a's write [0 s, 1 s] was over.";
  assert.equal(
    named(chartsOfRun(run), 'spacetime').title.text.join(' '),
    "B's read returned the old value 1",
  );
  assert.deepEqual(texts.filter((text) => /slow|cut/.test(text)), ['slow + cut']);
  assert.deepEqual((await drawn(spec)).warnings, []);
});

test('pictures are as wide as their charts, with room for every title', async () => {
  const run = withIntervals(madeUp('one'));
  for (const chart of [...chartsOfRun(run), ...chartsOfComparison([run, madeUp('other')])]) {
    if (chart.absent === null) continue; // of trials
    const svg = await pictured(chart);
    const [, width] = /<svg[^>]* width="([\d.]+)"/.exec(svg).map(Number);
    const widest = Math.max(...chart.spec.title.text.map((line) => line.length));
    assert.ok(width > widest * 7.5 && width < 900, `${chart.name}: ${width}`);
  }
});

test('a line alone needs no legend', () => {
  const charts = chartsOfRun(madeUp('one'));
  const legendOf = (name) =>
    layers(named(charts, name)).find((layer) => layer.mark.type === 'line').encoding.color.legend;
  assert.equal(legendOf('replication-lag'), null);
  assert.match(legendOf('throughput').labelExpr, /goodput/);
});

test('latencies stand on a logarithmic axis only if they span much', () => {
  const run = madeUp('one');
  const axis = () => {
    const spec = named(chartsOfRun(run), 'latency');
    const {scale} = layers(spec).find((layer) => layer.mark.type === 'line').encoding.y;
    return [scale.type, /log scale/.test(spec.title.subtitle.join(' '))];
  };
  assert.deepEqual(axis(), ['linear', false]);
  run.series.find(({metric}) => metric === 'latency_max').value = 3;
  assert.deepEqual(axis(), ['log', true]);
});

test('a comparison draws the goodput of each run', () => {
  const spec = named(chartsOfComparison(['one', 'other'].map(madeUp)), 'compare-throughput');
  const during = lines(spec).filter(({time}) => time === 4.5);
  assert.deepEqual(during.map(({series, value}) => [series, value]), [['one', 5], ['other', 5]]);
});

test('Vega draws every chart without a warning', async () => {
  const run = withIntervals(madeUp('one'));
  for (const chart of [...chartsOfRun(run), ...chartsOfComparison([run, madeUp('other')])]) {
    if (chart.absent === null) continue; // of trials
    assert.notEqual(chart.spec, null, chart.name);
    const {svg, warnings} = await drawn(chart.spec);
    assert.deepEqual(warnings, [], chart.name);
    const title = chart.spec.title.text[0].replaceAll('"', '&quot;');
    assert.ok(svg.includes(title.split('&')[0]), chart.name);
  }
});

const call = (id, session, what, invoked, completed, outcome = 'ok') => ({
  id,
  session,
  what,
  outcome,
  invoked,
  completed,
});

test('a witness is drawn with its calls, and the one that fits nowhere in its own colour', async () => {
  const verdict = {
    model: 'register',
    level: 'linearizable',
    violations: 1,
    counts_events: true,
    witness: [
      {
        explanation: 'no order explains it.',
        key: '4',
        culprit: 2,
        operations: [
          call(0, 0, 'write of 1', 1, 2),
          call(1, 7, 'write of 2', 3, null, 'unknown'),
          call(2, 1, 'read of nothing', 4, 5),
        ],
      },
    ],
  };
  const [{spec}] = chartsOfVerdict(verdict);
  const [bars, dots, texts] = [barsOf(spec), spec.layer[2].data.values, spec.layer[3].data.values];
  const textAt = ({x = -1, y}) => texts.find((each) => each.y === y && each.x > x).text;
  const roleOf = ({stroke}) => textAt(dots.find(({fill}) => fill === stroke));
  assert.deepEqual(
    bars.map((bar) => [textAt({y: bar.y}), textAt({y: bar.y - 15}), roleOf(bar)]),
    [
      ['process 0', 'write 1', 'completed'],
      ['process 7', 'write 2 (timed out)', 'timed out'],
      ['process 1', 'read nothing', 'violation'],
    ],
  );
  assert.ok(bars[1].x2 > bars[2].x2, 'a call without an answer goes on to the end');
  assert.deepEqual((await drawn(spec)).warnings, []);
});

test('very many calls are drawn from the last ones', () => {
  const operations = Array.from({length: 200_000}, (_, id) =>
    call(id, id % 3, 'write of 1', 2 * id, 2 * id + 1),
  );
  const [{spec}] = chartsOfVerdict({
    model: 'register',
    level: 'linearizable',
    violations: 1,
    counts_events: true,
    witness: [{explanation: '', key: '0', culprit: 199_999, operations}],
  });
  assert.equal(barsOf(spec).length, 60);
});

test('of transactions the cycle is drawn, and nothing where there is none', async () => {
  const cycle = [
    {from: 'T1', to: 'T2', kind: 'rw', reason: 'a'},
    {from: 'T2', to: 'T1', kind: 'wr', reason: 'b'},
  ];
  const verdict = {
    model: 'txn',
    level: 'serializable',
    anomalies: [
      {anomaly: 'G1a', witness: [{cycle: [], explanation: ''}]},
      {anomaly: 'G-single', witness: [{cycle, explanation: 'circular'}]},
    ],
  };
  const [{spec}] = chartsOfVerdict(verdict);
  assert.deepEqual(
    spec.layer.at(-1).data.values.map((node) => node.name),
    ['T1', 'T2'],
  );
  assert.deepEqual((await drawn(spec)).warnings, []);
  verdict.anomalies.pop();
  assert.equal(chartsOfVerdict(verdict)[0].spec, null);
});

test('a declared metric is drawn in its unit, if it has a chart', () => {
  const run = madeUp('one');
  run.result.services.store.metrics = {
    oldest: {type: 'gauge', unit: 'duration', chart: 'Age of the oldest message'},
    sent: {type: 'counter', unit: 'size', chart: 'Bytes sent'},
    plain: {type: 'counter', unit: 'none', chart: null},
  };
  for (const metric of ['oldest', 'sent', 'plain']) {
    run.series.push({time: 3, scope: 'service', name: 'store', metric, value: 0.25});
  }
  const charts = chartsOfRun(run);
  assert.equal(at(named(charts, 'metric-oldest-store'), 4), 250);
  assert.equal(at(named(charts, 'metric-sent-store'), 3.5), 0.25);
  assert.match(JSON.stringify(named(charts, 'metric-sent-store')), /sent \(bytes per second\)/);
  assert.equal(named(charts, 'metric-plain-store'), null);
});

test('a declared metric ends with the axis, however long the run settles', () => {
  const run = madeUp('one');
  run.result.services.store.metrics = {evictions: {type: 'counter', chart: 'Evictions'}};
  const row = {scope: 'service', name: 'store', metric: 'evictions', value: 1};
  run.series = [0, 1, 500].map((time) => ({...row, time}));
  const {values} = declaredChart(run, 'store', 'evictions').layer.at(-1).data;
  assert.equal(values.at(-1).time, 1.5);
});
