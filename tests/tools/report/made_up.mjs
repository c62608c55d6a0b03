// Results made up for tests: a run, trials of it, a comparison, a sweep.

/** Ten seconds of two regions, of which "far" is not served from 4 s to 6 s. */
export function madeUp(name) {
  const phase = (availability) => ({
    operations: 100,
    ok: 90,
    failed: 10,
    unknown: 0,
    availability,
    goodput: 9,
    latency: {mean: 0.02, p50: 0.02, p90: 0.03, p99: 0.04, p999: 0.05, max: 0.06},
    regions: {near: {availability: 1}, far: {availability: availability === 1 ? 1 : 0}},
    stale_reads: 5,
    stale_fraction: 0.05,
    staleness: {time_max: 1.5},
    lost_updates: 0,
  });
  const phases = {
    before: phase(1),
    'during cut': phase(0.5),
    'after cut': phase(1),
    all: phase(0.9),
  };
  const series = [];
  const row = (time, scope, of, metric, value) =>
    series.push({time, scope, name: of, metric, value});
  for (let time = 0; time < 10; ++time) {
    const cut = time >= 4 && time < 6;
    row(time, 'region', 'shoppers@near', 'availability', 1);
    row(time, 'region', 'shoppers@far', 'availability', cut ? 0 : 1);
    for (const [metric, value] of Object.entries({
      goodput: cut ? 5 : 10,
      failed: cut ? 5 : 0,
      unknown: 0,
      latency_p50: 0.02,
      latency_p99: 0.04,
      latency_max: 0.06,
      stale_fraction: 0.05,
      staleness_mean: cut ? time - 3 : 0.1,
      staleness_max: cut ? time - 2 : 0.2,
    })) {
      row(time, 'workload', 'shoppers', metric, value);
    }
    row(time, 'service', 'store', 'diverged_keys', cut ? 7 : 0);
    row(time, 'service', 'store', 'replication_lag', 0.01);
    row(time, 'service', 'store', 'leaders', cut ? 2 : 1);
  }
  const fault = {label: 'cut', kind: 'partition', what: 'near | far', from: 4, to: 6};
  const facts = {
    load_phase: 'all',
    billed_phase: 'before',
    cap_class: 'CP',
    workloads: {
      shoppers: {
        outage: {length: 0},
        worst_phase: 'during cut',
        stalest_phase: 'during cut',
        phases: {before: {least_served: 1}, 'during cut': {least_served: 0}},
      },
    },
    checks: {},
    pacelc: {store: {measured: 'PC/EL', claimed: 'PA/EL', partition: 'C', else: 'L'}},
  };
  return {
    series,
    facts,
    result: {
      faultline: '0.1.0',
      scenario: name,
      description: 'Made up.',
      seed: 1,
      warmup: 0,
      duration: 10,
      checks: {},
      expectations: [],
      phases: [
        {name: 'before', from: 0, to: 4, faults: []},
        {name: 'during cut', from: 4, to: 6, faults: ['cut']},
        {name: 'after cut', from: 6, to: 10, faults: []},
      ],
      faults: [fault],
      workloads: {
        shoppers: {
          target: 'store',
          phases,
          latency_distribution: {
            all: [[0, 0.01], [0.5, 0.02], [1, 0.06]],
            get: [
              [0, 0.01],
              [0.5, 0.02],
              [0.999, 0.05],
              [1, 0.06],
            ],
          },
        },
      },
      services: {
        store: {
          model: 'quorum',
          nodes: ['store/0'],
          notes: [],
          figures: ['moves'],
          claims: {partition: 'A', else: 'L'},
          phases: {
            all: {
              leader_changes: 1,
              time_without_leader: 0.5,
              messages_per_operation: null,
              conflicts: 0,
              lost_writes: 0,
              moves: 42,
            },
          },
          convergence: {after: [{fault: 'cut', diverged_keys: 7, converged_after: 0.5}]},
        },
      },
      consistency: {
        store: {
          strongest: ['causal', 'read_your_writes'],
          implies: [
            ['linearizable', 'causal'],
            ['linearizable', 'read_your_writes'],
          ],
          levels: [
            {level: 'linearizable', verdict: 'invalid', because: null, at: 4.5, region: 'near'},
            {level: 'causal', verdict: 'valid', because: null, at: null},
            {level: 'read_your_writes', verdict: 'valid', because: null, at: null},
            {
              level: 'bounded_staleness',
              verdict: 'valid',
              because: null,
              versions: 2,
              within: 1.5,
            },
            {level: 'convergence', verdict: 'unknown', because: null, at: null},
          ],
        },
      },
      measured: {
        store: {
          partition: 'C',
          else: 'L',
          why: ['the minority was silent'],
          worst_region_availability: 0,
          stale_fraction_during: 0.05,
          stale_fraction_otherwise: 0.01,
          median_latency_otherwise: 0.02,
        },
      },
    },
    spacetime: {
      title: 'a read returned the old value',
      key: 1,
      from: 4.9,
      to: 5.1,
      lanes: [
        {name: 'session 1', region: 'near'},
        {name: 'store/0', region: 'near'},
        {name: 'shoppers@near', region: 'near'},
      ],
      messages: [
        {name: 'store', from: 'store/0', to: 'shoppers@near', sent: 5, received: 5.5},
        {name: 'store', from: 'store/0', to: 'shoppers@near', sent: 5, received: 1e3},
        {name: 'store', from: 'shoppers@near', to: 'store/0', sent: 5, received: null},
      ],
      operations: [
        {
          lane: 'session 1',
          kind: 'get',
          observed: [null],
          invoked: 5,
          completed: 5.01,
          outcome: 'ok',
        },
      ],
      faults: [fault],
    },
  };
}

/** A figure with its interval. */
export const figure = (value, half = 0) => ({
  value,
  low: half === null ? null : value - half,
  high: half === null ? null : value + half,
  trials: half === null ? 1 : 20,
});

const nothing = {value: null, low: null, high: null, trials: 0};

/** What trials measured of a phase; latency in seconds. */
export function phaseOfTrials({p99 = 0.04, stale = 0.05, availability = 1, half = 0.001} = {}) {
  const small = half === null ? null : half / 2;
  return {
    operations: figure(100),
    failed: figure(1),
    unknown: figure(0),
    availability: availability === null ? nothing : figure(availability, half),
    throughput: figure(10, small),
    goodput: figure(9, small),
    latency: {
      p50: figure(p99 / 2, small),
      p90: figure(p99 / 1.5, small),
      p99: figure(p99, half),
      p999: figure(p99 * 2, half),
    },
    regions: {near: {availability: figure(1)}, far: {availability: figure(0.5, 0.1)}},
    stale_fraction: stale === null ? nothing : figure(stale, half),
    staleness: {time_mean: figure(0.2, 0.05), time_max: figure(14, 1)},
    lost_updates: figure(0),
  };
}

/** Whatever is a number below, as a figure that differs by a tenth. */
const estimated = (node) =>
  typeof node === 'number'
    ? figure(node, Math.abs(node) / 10)
    : node === null
      ? nothing
      : Object.fromEntries(Object.entries(node).map(([name, each]) => [name, estimated(each)]));

/** A run as the first of several trials, with what all of them say. */
export function firstOfTrials(run, trials) {
  const seriesOfTrials = run.series.map((row) => {
    const {value, low, high} = figure(row.value, row.value / 10);
    return {...row, value, low, high};
  });
  return {...run, trials, seriesOfTrials, factsOfTrials: run.facts};
}

/** trials_timeseries.csv of the run that madeUp() makes. */
export const seriesOfTrials = (name) =>
  [
    'time,scope,name,metric,value,low,high,trials',
    ...firstOfTrials(madeUp(name)).seriesOfTrials.map((row) => [...Object.values(row), 20].join()),
    '',
  ].join('\n');

/** trials.json of the run that madeUp() makes. */
export function trialsOf(name, options = {}) {
  const {partition, else: otherwise, why, ...measured} = madeUp(name).result.measured.store;
  return {
    scenario: name,
    trials: 20,
    confidence: 0.95,
    seeds: [1, 2],
    workloads: {
      shoppers: {
        phases: {
          before: phaseOfTrials(options),
          'during cut': phaseOfTrials({...options, availability: 0.5}),
          'after cut': phaseOfTrials(options),
          all: phaseOfTrials(options),
        },
        latency_distribution: {
          get: [
            [0.5, figure(0.02, 0.002)],
            [0.99, figure(0.04, 0.01)],
          ],
        },
      },
    },
    services: {
      store: {phases: estimated(madeUp(name).result.services.store.phases)},
    },
    measured: {store: {classes: {'PC/EL': 19, 'PC/E?': 1}, ...estimated(measured)}},
    checks: {
      linearizable: {
        valid: 0,
        invalid: 20,
        unknown: 0,
        held: {value: 0, low: 0, high: 0.17, trials: 20},
      },
      causal: {
        valid: 20,
        invalid: 0,
        unknown: 0,
        held: {value: 1, low: 0.83, high: 1, trials: 20},
      },
      pram: {
        valid: 9,
        invalid: 11,
        unknown: 0,
        held: {value: 0.45, low: 0.23, high: 0.68, trials: 20},
      },
      convergence: {valid: 0, invalid: 0, unknown: 20, held: nothing},
    },
    expectations: [
      {text: 'availability above 0.9', met: {value: 0.9, low: 0.68, high: 0.99, trials: 20}},
    ],
  };
}

/** comparison.json of scenarios with these names. */
export function comparisonOf(names) {
  const difference = (position, metric, phase, value, half, differs) => ({
    scenario: names[position],
    position,
    workload: 'shoppers',
    phase,
    metric,
    ...figure(value, half),
    differs,
  });
  return {
    baseline: names[0],
    trials: 20,
    confidence: 0.95,
    correction: 'Holm',
    comparisons: 4,
    differences: names
      .slice(1)
      .flatMap((_, i) => [
        difference(i + 1, 'latency.p99', 'before', 0.073, 0.006, true),
        difference(i + 1, 'latency.p99', 'during cut', -0.001, 0.02, false),
        difference(i + 1, 'availability', 'before', -0.39, 0.01, true),
        difference(i + 1, 'lost_updates', 'before', 0, 0, false),
      ]),
    scenarios: names.map((name) => trialsOf(name)),
  };
}

/** A parameter of a sweep. */
export const parameter = (name, values, numbers = null) => ({
  pointer: `/services/store/${name}`,
  name,
  values,
  kind: typeof values[0] === 'string' ? 'text' : typeof values[0],
  numbers,
  unit: numbers === null ? null : 's',
});

/**
 * sweep.json of points {values, ...what phaseOfTrials takes}; `values` are in the order of the
 * parameters, and a point without figures has failed.
 */
export function sweepOf(parameters, points, {plan = 'grid', base = [], trials = 20} = {}) {
  const named = (values) =>
    Object.fromEntries(values.map((value, i) => [parameters[i].pointer, value]));
  return {
    sweep: 'made-up',
    scenario: 'Made up',
    plan,
    trials,
    confidence: 0.95,
    figures: ['latency.p99', 'latency.p50', 'stale_fraction', 'availability', 'goodput'],
    parameters,
    base: named(base),
    points: points.map(({values, failed, ...measured}, i) => ({
      point: i + 1,
      values: named(values),
      status: failed ? 'failed' : 'done',
      summary: failed
        ? {}
        : {
            workloads: {shoppers: {phases: {all: phaseOfTrials(measured)}}},
            checks: {},
            expectations: [],
          },
    })),
  };
}

/** The run, if it was long enough to tell how sure some of its latencies are. */
export function withIntervals(run) {
  run.result.workloads.shoppers.intervals = {
    before: {
      latency: {
        p50: {value: 0.02, low: 0.018, high: 0.023, stretches: 20},
        p90: {value: 0.03, low: 0.027, high: null, stretches: 20},
        p99: {why: '400 operations are too few, 10000 would do'},
      },
    },
  };
  return run;
}

/** The run with thirteen cuts of two seconds; in each, fewer are answered than before. */
export function withManyCuts(run) {
  const {result} = run;
  const {phases} = result.workloads.shoppers;
  const {before, all, 'during cut': during, 'after cut': after} = phases;
  Object.assign(result, {phases: [result.phases[0]], faults: [], duration: 56});
  result.workloads.shoppers.phases = {before};
  for (let i = 0; i < 13; ++i) {
    const [from, number] = [4 + 4 * i, i === 0 ? '' : ` ${i + 1}`];
    result.faults.push({label: 'cut', kind: 'partition', what: 'near | far', from, to: from + 2});
    result.phases.push(
      {name: `during cut${number}`, from, to: from + 2, faults: ['cut']},
      {name: `after cut${number}`, from: from + 2, to: from + 4, faults: []},
    );
    Object.assign(result.workloads.shoppers.phases, {
      [`during cut${number}`]: {...during, availability: 0.5 - 0.02 * i},
      [`after cut${number}`]: after,
    });
  }
  result.workloads.shoppers.phases.all = all;
  return run;
}

/** The run with its architecture, and with what the diagram needs of its result. */
export function withArchitecture(run) {
  const {result} = run;
  Object.assign(result, {hosts: {}, bottlenecks: {all: [], ...result.bottlenecks}});
  const services = Object.entries(result.services).map(([name, service]) => {
    for (const phase of result.phases) {
      service.phases[phase.name] ??= service.phases.all;
      result.bottlenecks[phase.name] ??= [];
    }
    service.request_rate_by_node ??= {all: service.nodes.map(() => 10)};
    const {model, upstream = [], copies: groups = 1} = service;
    const nodes = service.nodes.map((node) => ({name: node, host: 'near/0', region: 'near', zone: null}));
    return [name, {model, preset: null, upstream, groups, nodes}];
  });
  const architecture = {
    name: result.scenario,
    duration: result.duration,
    workloads: {shoppers: {target: 'store', regions: ['near', 'far'], rate: 10}},
    services: Object.fromEntries(services),
  };
  return {...run, architecture};
}

/**
 * The run with a cache in front of `shards` shards of two nodes. Each shard takes 10 requests a
 * second, but shard 1 takes 1,000 and is saturated.
 */
export function withHotShard(run, shards) {
  const {services, workloads} = run.result;
  const {store} = services;
  const nodes = Array.from({length: 2 * shards}, (_, i) => i);
  Object.assign(store, {
    copies: shards,
    nodes: nodes.map((i) => `store/${i}`),
    request_rate_by_node: {all: nodes.map((i) => (i >> 1 === 1 ? 500 : 5))},
  });
  Object.assign(store.phases.all, {cpu_utilisation: 1, disk_utilisation: 0.2});
  services.cache = {
    ...{model: 'cache', nodes: ['cache/0'], upstream: ['store'], notes: [], figures: []},
    ...{claims: null, convergence: {after: []}},
    metrics: {hit_ratio: {type: 'ratio', unit: 'fraction', chart: 'Hit ratio'}},
    phases: {all: {messages_per_operation: null, cpu_utilisation: 0.1}},
  };
  run.result.bottlenecks = {all: [{of: 'store', resource: 'cpu', utilisation: 1, saturated: true}]};
  const path = (queue) => ({
    total: 0.02 + queue,
    client: 0,
    hops: [
      {service: 'cache', network: 0.004, queue: 0, work: 0.001},
      {service: 'store', network: 0.005, queue, work: 0.01},
    ],
  });
  workloads.shoppers.latency_by_hop = {all: {p50: path(0), p99: path(0.18)}};
  for (let time = 0; time < 10; ++time) {
    const row = (name, metric, value) => run.series.push({time, scope: 'service', name, metric, value});
    row('cache', 'hit_ratio', time === 4 ? 0.5 : 0.9);
    row('store', 'request_rate', time === 4 ? 500 : 100);
    if (time === 4) row('store', 'queue_length', 30);
  }
  return run;
}
