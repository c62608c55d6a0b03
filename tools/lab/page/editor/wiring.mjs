// Adds and connects services, so that the design stays one that runs.
import {actionOf, allSteps, Refusal, serviceOf} from './draft.mjs';

/** @typedef {import('./draft.mjs').Draft} Draft */

const OPERATIONS = [
  'get',
  'put',
  'insert',
  'scan',
  'read_modify_write',
  'add',
  'remove',
  'transaction',
  'query',
];
const WRITES = ['put', 'delete', 'add', 'decrement', 'compare_and_set', 'hold', 'transaction'];

/** Points a workload at a service, with requests that it serves.
 * @param {Draft} draft @param {string} name @param {string} target */
export function retarget(draft, name, target) {
  const workload = draft.workloads[name];
  workload.target = target;
  if (draft.role(target) === 'broker') {
    workload.produce ??= {};
    delete workload.mix;
    return;
  }
  delete workload.produce;
  if (workload.subscribe && draft.model(draft.backend(target)) !== 'notifier') {
    take(workload, ['subscribe', 'reconnect', 'connection']);
  }
  const endpoints = draft.endpoints(target);
  const served = endpoints.length ? endpoints : OPERATIONS;
  for (const kind of Object.keys(workload.mix ?? {}).filter((kind) => !served.includes(kind))) {
    delete workload.mix[kind];
    draft.drop(
      'expect',
      ({metric, of = name}) => of === name && metric?.startsWith(`kinds.${kind}.`),
    );
  }
  if (!Object.values(workload.mix ?? {}).some(Boolean)) delete workload.mix;
}

/** @param {Draft} draft @param {string} [target] */
export function addClients(draft, target) {
  const [first, second] = Object.keys(draft.workloads);
  target ??= draft.target(first);
  if (!target) {
    addService(draft, draft.usual('application'));
    return Object.keys(draft.workloads)[0];
  }
  if (first && !second) for (const bound of draft.scenario.expect ?? []) bound.of ??= first;
  const name = draft.freeName('clients');
  const {chain, roles} = draft.catalogue;
  const own = roles[draft.role(target)]?.load?.workloads.clients;
  draft.workloads[name] = structuredClone({...chain.workloads.clients, ...own});
  retarget(draft, name, target);
  return name;
}

/** The reads of stores that no cache covers, and on whose outcome no step depends.
 * @param {Draft} draft @param {string} name */
export function uncachedReads(draft, name) {
  const steps = draft.steps(name);
  const covered = steps.flatMap((step) => allSteps(step.transaction ? step.steps : step.on_miss));
  return steps.filter(
    (step) =>
      draft.role(step.get) === 'store' &&
      !covered.includes(step) &&
      !step.on_hit &&
      !step.on_miss &&
      !step.read_from,
  );
}

/** Moves the given keys out of a step. @param {any} step @param {string[]} keys */
function take(step, keys) {
  const entries = Object.entries(step).filter(([key]) => keys.includes(key));
  for (const [key] of entries) delete step[key];
  return Object.fromEntries(entries);
}

/** Reads of an application's first store try the cache first, and writes invalidate it.
 * @param {Draft} draft @param {string} name @param {string} [cacheName] */
export function cacheAside(draft, name, cacheName) {
  cacheName ??=
    draft.withRole('cache').find((other) => !draft.upstreams(other).length) ??
    create(draft, draft.usual('cache'));
  const store = uncachedReads(draft, name)[0].get;
  const reads = uncachedReads(draft, name).filter((step) => step.get === store);
  for (const step of reads) {
    const read = {get: store, ...take(step, ['work', 'delay', 'timeout', 'attempts'])};
    Object.assign(step, {get: cacheName, on_miss: [read, {put: cacheName}]});
  }
  const lists = [draft.services[name].endpoints, ...draft.steps(name)].flatMap(Object.entries);
  for (const [kind, steps] of lists.filter(([, value]) => Array.isArray(value))) {
    for (const step of [...steps]) {
      if (
        serviceOf(step) !== store ||
        !WRITES.includes(actionOf(step)) ||
        step.key === 'new' ||
        !reads.some((read) => read.table === step.table)
      )
        continue;
      // The delete must have the key of the write, and run only after it.
      const scope = take(step, [
        'key',
        'keys',
        'table',
        'probability',
        'otherwise',
        'for_each',
        'concurrency',
        'weight',
        'wait',
      ]);
      const pair = [step, {delete: cacheName}];
      const grouped = Object.keys(scope).length || ['parallel', 'one_of'].includes(kind);
      steps.splice(steps.indexOf(step), 1, ...(grouped ? [{steps: pair, ...scope}] : pair));
    }
  }
}

/** Adds a step before the one that ends the request, if any.
 * @param {any[]} steps @param {any} step */
export function appendStep(steps, step) {
  const ends = ['respond', 'fail'].includes(actionOf(steps.at(-1)));
  steps.splice(steps.length - Number(ends), 0, step);
}

/** @param {Draft} draft @param {string} from an application @param {string} to */
function addSteps(draft, from, to) {
  const role = draft.role(draft.backend(to));
  if (role === 'cache' && !draft.upstreams(to).length && uncachedReads(draft, from).length) {
    return cacheAside(draft, from, to);
  }
  // A cache that stood in for a store now caches this one.
  const lone = draft
    .steps(from)
    .find(
      (step) =>
        draft.role(step.get) === 'cache' && !step.on_miss && !draft.upstreams(step.get).length,
    )?.get;
  const searches = draft.model(to) === 'search_index';
  if (
    role === 'store' &&
    !searches &&
    lone &&
    !draft.callees(from).some((callee) => draft.role(callee) === 'store')
  ) {
    redirect(draft, from, lone, to);
    return uncachedReads(draft, from).length ? cacheAside(draft, from, lone) : undefined;
  }
  /** @type {[string, any[]][]} */
  const endpoints = Object.entries((draft.services[from].endpoints ??= {get: []}));
  const writers = endpoints.filter(
    ([name, steps]) =>
      /^(put|post|patch|insert|write|create|update|edit|delete)/i.test(name) ||
      allSteps(steps).some(
        (step) => WRITES.includes(actionOf(step)) && draft.role(serviceOf(step)) === 'store',
      ),
  );
  for (const endpoint of role === 'broker' && writers.length ? writers : endpoints) {
    const [name, steps] = endpoint;
    const offered = draft.endpoints(to);
    if (role === 'broker') appendStep(steps, {publish: to});
    else if (offered.length) {
      appendStep(steps, {call: `${to}/${offered.includes(name) ? name : offered[0]}`});
    } else if (role !== 'store' && role !== 'cache') appendStep(steps, {call: to});
    else if (writers.includes(endpoint)) appendStep(steps, {put: to});
    else appendStep(steps, searches ? {query: to} : {get: to});
  }
}

/** Makes a service use another in place of an old one.
 * @param {Draft} draft @param {string} name @param {string} old @param {string} to */
export function redirect(draft, name, old, to) {
  const service = draft.services[name];
  if (draft.upstreams(name).includes(old)) {
    draft.setUpstreams(
      name,
      draft.upstreams(name).map((other) => (other === old ? to : other)),
    );
  }
  for (const step of draft.steps(name).filter((step) => serviceOf(step) === old)) {
    step[actionOf(step)] = to + step[actionOf(step)].slice(old.length);
  }
  if (service.pools?.[old]) service.pools[to] = take(service.pools, [old])[old];
  service.routes &&= service.routes.replace(/(?<=-> *)[^, ]+/g, (/** @type {string} */ target) =>
    target === old ? to : target,
  );
}

/** Why a service or workload cannot call a service, or ''.
 * @param {Draft} draft @param {string} from @param {string} to */
export function obstacle(draft, from, to) {
  const [caller, callee] = [draft.role(from), draft.role(to)];
  if (['', 'consumer', 'controller'].includes(callee)) return `${to} takes no requests.`;
  if (!caller) return draft.workloads[from] ? '' : `${from} is not a service or a workload.`;
  if (draft.callees(from).includes(to)) return `${from} already uses ${to}.`;
  if (draft.reach(to).includes(from)) return `${to} depends on ${from}: that would be a cycle.`;
  if (caller === 'broker' || (caller === 'store' && draft.model(from) !== 'proxy')) {
    return `${from} holds data. Connect from the service that uses it.`;
  }
  const {precedes = []} = draft.catalogue.roles[caller];
  if (callee === 'broker' && caller !== 'consumer' && !precedes.includes(callee)) {
    return `${from} cannot publish to ${to}. Connect an application to it.`;
  }
  if (['cache', 'store'].includes(caller) && callee !== 'store') return `${to} is not a store.`;
  const user = Object.keys(draft.services).find((name) =>
    draft.steps(name).some((step) => step.get === from && step.on_miss),
  );
  if (user) return `${user} fills ${from} itself (cache-aside), so ${from} needs no store.`;
  if (draft.model(from) === 'autoscaler' && ['store', 'cache'].includes(callee)) {
    return `${to} holds data, which would not move to new nodes.`;
  }
  return '';
}

/** @param {Draft} draft @param {string} from a service or workload @param {string} to */
export function link(draft, from, to) {
  // Records flow from a broker to its consumer, but it is the consumer that calls.
  if (draft.role(from) === 'broker' && draft.role(to) === 'consumer') [from, to] = [to, from];
  const reason = obstacle(draft, from, to);
  if (reason) throw new Refusal(reason);
  const role = draft.role(from);
  const old = draft.upstreams(from);
  if (!role) retarget(draft, from, to);
  else if (role === 'application') addSteps(draft, from, to);
  else if (role === 'consumer' && draft.role(to) === 'broker') {
    draft.setUpstreams(from, [to, ...old.slice(1)]);
    delete draft.services[from].topic;
  } else if (['server', 'consumer'].includes(role) || old.length > 1) {
    draft.setUpstreams(from, [...old, to]);
    if (role === 'consumer' && draft.endpoints(to).length) {
      // An endpoint that publishes could feed the worker its own records.
      const {endpoints} = draft.services[draft.backend(to)];
      draft.services[from].endpoint ??= draft
        .endpoints(to)
        .findLast((name) => !allSteps(endpoints[name]).some((step) => step.publish));
    }
  } else {
    draft.setUpstreams(from, [to]);
    if (role === 'cache') delete draft.services[from].reads;
    for (const name of Object.keys(draft.workloads)) {
      if (draft.reach(draft.target(name)).includes(from)) retarget(draft, name, draft.target(name));
    }
  }
}

/** @param {Draft} draft @param {import('./draft.mjs').Part} part */
function create(draft, part) {
  // A target may be left out only while there is one service.
  for (const name of Object.keys(draft.workloads)) {
    draft.workloads[name].target = draft.target(name);
  }
  const name = draft.freeName(part.name);
  draft.services[name] = structuredClone(part.service);
  // The catalogue's sizes are for study. In a design with instance types, those give the sizes.
  if (Object.values(draft.services).some((service) => service.instance_type)) {
    take(draft.services[name], ['cores', 'entries', 'warm', 'work']);
  }
  // Listed hosts are taken, and may be too few.
  const listed = Object.values(draft.scenario.topology?.regions ?? {}).some(
    (region) => region > 0 || region.hosts || typeof region.zones === 'object',
  );
  if (listed) Object.assign(draft.services[name], {nodes: part.service.nodes ?? 3, cores: 4});
  if (listed && draft.role(name) === 'controller') {
    Object.assign(draft.services[name], {nodes: 1, max_size: undefined});
  }
  return name;
}

/** Puts a new service between another and its callers.
 * @param {Draft} draft @param {string} name @param {string} behind */
function interpose(draft, name, behind) {
  for (const caller of draft.withRole('application', 'server', 'front', 'cache')) {
    if (caller !== behind) redirect(draft, caller, behind, name);
  }
  link(draft, name, behind);
  for (const workload of Object.keys(draft.workloads)) {
    if (draft.target(workload) === behind) retarget(draft, workload, name);
  }
}

/** Adds a service with what it cannot run without, and connects it where its place is obvious.
 * @param {Draft} draft @param {import('./draft.mjs').Part} part
 * @param {string} [near] the selected service @returns {string} its name */
export function addService(draft, part, near = '') {
  const entry = () => draft.target(Object.keys(draft.workloads)[0]);
  const candidates = [near, ...draft.reach(entry()), ...Object.keys(draft.services)];
  const find = (/** @type {string[]} */ ...roles) =>
    candidates.find((name) => roles.includes(draft.role(name)));
  const caller = find('application') ?? candidates.find((n) => draft.model(n) === 'microservice');
  const model = part.service.model ?? draft.presets[part.service.preset].model;
  const role = draft.roleOf(part.service.preset, model);
  const add = (/** @type {string} */ other) => addService(draft, draft.usual(other), near);

  let upstream;
  if (role === 'consumer') {
    upstream =
      (part.service.preset
        ? candidates.find((name) => draft.model(name) === 'queue')
        : find('broker')) ?? add('broker');
  } else if (role === 'pool') upstream = find('store') ?? add('store');
  else if (role === 'cache' && !find('application')) {
    if (!caller) return addService(draft, part, add('application'));
    upstream = find('store') ?? add('store');
  } else if (role === 'front' || role === 'controller') {
    upstream = caller ?? add('application');
    if (role === 'front' && model !== 'load_balancer') upstream = entry();
  }

  const first = !Object.keys(draft.services).length;
  const name = create(draft, part);
  const backend = draft.backend(entry());
  if (first) Object.keys(draft.workloads).forEach((workload) => retarget(draft, workload, name));
  else if (upstream && ['consumer', 'controller'].includes(role)) link(draft, name, upstream);
  else if (upstream) interpose(draft, name, upstream);
  else if (caller && !obstacle(draft, caller, name)) link(draft, caller, name);
  else if (role === 'application') interpose(draft, name, backend);
  else addClients(draft, name);
  if (!Object.keys(draft.workloads).length) addClients(draft, name);
  return name;
}

/** Adds an endpoint, and gives it a share of the requests.
 * @param {Draft} draft @param {string} service @param {string} name */
export function addEndpoint(draft, service, name) {
  const endpoints = (draft.services[service].endpoints ??= {});
  if (name in endpoints) throw new Refusal(`The name ${name} is taken.`);
  endpoints[name] = [{work: '1ms'}];
  for (const [workload, {mix}] of Object.entries(draft.workloads)) {
    if (!mix || draft.backend(draft.target(workload)) !== service) continue;
    mix[name] = Math.min(1, ...Object.values(mix).filter(Boolean));
  }
}

/** A cache without a backing store is valid only while an application uses it, or if it says that
 * its callers fill it. Call this after any change of connections. @param {Draft} draft */
export function keepCachesValid(draft) {
  const used = draft.withRole('application').flatMap((name) => draft.callees(name));
  for (const name of draft.withRole('cache')) {
    if (!draft.upstreams(name).length && !used.includes(name))
      draft.services[name].reads = 'cache_aside';
  }
}
