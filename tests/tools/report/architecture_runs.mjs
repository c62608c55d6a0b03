// Made-up runs for the tests of the architecture diagram and its replay.

/** A service with `groups` replica groups, each with a node in every region. */
export function service(
  name,
  {regions = ['east'], groups = 1, upstream = [], model = 'raft'} = {},
) {
  const nodes = Array.from({length: groups * regions.length}, (_, i) => {
    const region = regions[i % regions.length];
    return {name: `${name}/${i}`, host: `${region}/${name}${i}`, region, zone: null};
  });
  return [name, {model, preset: null, upstream, groups, nodes}];
}

/** `targets` names each workload's target. */
export const architectureOf = (services, targets, regions = ['east']) => ({
  name: 'Shop',
  duration: 10,
  services: Object.fromEntries(services),
  workloads: Object.fromEntries(
    Object.entries(targets).map(([name, target]) => [name, {target, regions, rate: 100}]),
  ),
});

const phases = [
  {name: 'before', from: 0, to: 4},
  {name: 'during', from: 4, to: 7},
  {name: 'after', from: 7, to: 10},
];

/** An object with what `make` returns for each phase, and for `all`. */
const byPhase = (make) =>
  Object.fromEntries([...phases.map(({name}) => name), 'all'].map((name) => [name, make(name)]));

const mapValues = (object, make) =>
  Object.fromEntries(Object.entries(object).map(([name, value]) => [name, make(value)]));

/** Ten uneventful seconds: 100 requests a second on every call, and CPUs at 20 %. */
export function runOf(architecture) {
  const calls = (callees) => byPhase(() => Object.fromEntries(callees.map((name) => [name, 100])));
  const nodes = Object.values(architecture.services).flatMap((each) => each.nodes);
  const result = {
    phases,
    faults: [],
    strikes: [],
    events: [],
    events_omitted: 0,
    bottlenecks: byPhase(() => [{resource: 'link', utilisation: 0.2, saturated: false, load: 100}]),
    hosts: Object.fromEntries(
      nodes.map(({host}) => [host, {phases: byPhase(() => ({cpu_utilisation: 0.2}))}]),
    ),
    services: mapValues(architecture.services, ({upstream}) => ({
      calls: calls(upstream),
      phases: byPhase(() => ({request_rate: 100, cpu_utilisation: 0.2})),
    })),
    workloads: mapValues(architecture.workloads, ({target, regions}) => ({
      calls: calls([target]),
      phases: byPhase(() => ({
        availability: 1,
        regions: Object.fromEntries(regions.map((region) => [region, {availability: 1}])),
      })),
    })),
  };
  const workloads = mapValues(architecture.workloads, () => ({
    outage: {length: 0},
    worst_phase: 'during',
  }));
  return {architecture, result, facts: {load_phase: 'before', workloads}, series: []};
}

/** A fault from 4 to 7 s. */
export const fault = (kind, what, more) => ({
  ...{label: kind, kind, what, from: 4, to: 7, hosts: [], nodes: [], sides: null},
  ...more,
});

/**
 * Users in two regions call `app`, which calls `db` with a node in each of three. At 4 s the leader
 * db/0 crashes and west is cut off; db/1 is elected at 5 s; `app` saturates and queues until 7 s.
 */
export function failover() {
  const run = runOf(
    architectureOf(
      [
        service('app', {upstream: ['db'], model: 'microservice'}),
        service('db', {regions: ['east', 'north', 'west']}),
      ],
      {users: 'app'},
      ['east', 'west'],
    ),
  );
  const {result} = run;
  const sides = [
    ['east/app0', 'east/db0', 'north/db1', 'clients@east'],
    ['west/db2', 'clients@west'],
  ];
  result.faults = [fault('crash', 'db/leader'), fault('partition', 'east, north | west', {sides})];
  result.strikes = [{label: 'crash', at: 4, nodes: ['db/0']}];
  result.events = [
    {at: 0.1, node: 'db/0', event: 'leader elected'},
    {at: 4, node: 'db/0', event: 'leader stepped down'},
    {at: 5, node: 'db/1', event: 'leader elected'},
  ];
  result.bottlenecks.during = [{resource: 'cpu', of: 'app', utilisation: 1, saturated: true}];
  run.facts.load_phase = 'during';
  result.services.app.phases.during.cpu_utilisation = 1;
  result.services.app.calls.during.db = 2500;
  result.hosts['east/app0'].phases.during.cpu_utilisation = 1;
  result.workloads.users.phases.during.regions.west.availability = 0;
  for (let time = 0; time < 10; ++time) {
    const bad = time >= 4 && time < 7;
    const add = (scope, name, metric, value) => run.series.push({time, scope, name, metric, value});
    add('service', 'app', 'cpu_utilisation', bad ? 1 : 0.2);
    add('host', 'east/app0', 'cpu_utilisation', bad ? 1 : 0.2);
    add('service', 'db', 'request_rate', bad ? 500 * time : 100);
    add('region', 'users@east', 'availability', 1);
    add('region', 'users@west', 'availability', bad ? 0 : 1);
    if (bad) add('service', 'app', 'queue_length', 10 * time);
  }
  return run;
}

/** Clients and a chain of seven services. */
export function chain() {
  const names = ['dns', 'cdn', 'balancer', 'gateway', 'app', 'cache', 'store'];
  const services = names.map((name, i) =>
    service(name, {upstream: names.slice(i + 1, i + 2), model: 'load_balancer'}),
  );
  return runOf(architectureOf(services, {users: 'dns'}));
}
