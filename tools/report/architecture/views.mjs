// The state that the diagram shows: the plan of a scenario, the overview of a run, or one moment.
import {bottleneckPhase, resources, saturation} from '../resources.mjs';
import {headlineWith} from '../services.mjs';
import {conditionsOf, faultsOf, firstOfEachKind} from './faults.mjs';
import {connectedParts, groupBy, unique} from './graph.mjs';
import {faultsText, momentText, phaseText} from './text.mjs';

/**
 * @typedef {import('./graph.mjs').Architecture} Architecture
 * @typedef {import('./graph.mjs').Graph} Graph
 * @typedef {import('./graph.mjs').Call} Call
 * @typedef {import('./faults.mjs').Fault} Fault
 * @typedef {{name: string, from: number, to: number}} Phase
 * @typedef {{at: number, node: string, event: string}} Event
 * @typedef {{resource: string, of: string, utilisation: number, saturated: boolean}} Bottleneck
 * @typedef {{time: number, scope: string, name: string, metric: string, value: number}} Sample
 * @typedef {{result: any, series: Sample[], directory?: string,
 *   architecture?: Architecture | null}} Run
 *
 * @typedef {object} Load  Of a service.
 * @property {string} resource  The busiest one, as the diagram names it.
 * @property {number} utilisation
 * @property {number} queue  Requests that wait; of a consumer, what it has yet to process.
 * @property {boolean} lags  Whether it is a consumer.
 * @property {'bottleneck' | 'saturated' | 'saturates first' | ''} tag
 * @property {(host: string) => number} on  Its utilisation of one host.
 *
 * @typedef {object} View
 * @property {Map<string, Load>} loads  By service; empty without a run.
 * @property {(call: Call) => number | null} rate
 * @property {(workload: string, region: string | null) => number | null} availability
 * @property {Set<string>} leaders
 * @property {Map<string, import('./faults.mjs').Condition>} conditions
 * @property {import('./faults.mjs').Split[]} splits
 * @property {string} text  What the view shows, or what is happening in it.
 */

const maxMoments = 600;

/** @type {(values: (number | null | undefined)[]) => number | null} */
const sumOfAll = (values) =>
  values.every((value) => typeof value === 'number') ? values.reduce((a, b) => a + b, 0) : null;

/**
 * A scenario that has not run: only the rates that it offers are known.
 * @type {(architecture: Architecture) => View}
 */
export const planOf = ({workloads}) => ({
  loads: new Map(),
  rate: ({from}) =>
    from.kind === 'clients' ? sumOfAll(from.workloads.map((name) => workloads[name].rate)) : null,
  availability: () => null,
  leaders: new Set(),
  conditions: new Map(),
  splits: [],
  text: '',
});

/**
 * The requests a second that a box sent in a phase, by service; of clients, for each workload.
 * @type {(result: Run['result'], box: Call['from'], phase: string) => Record<string, number>[]}
 */
export const callsOf = ({services, workloads}, box, phase) =>
  (box.kind === 'service'
    ? [services[box.name]]
    : box.workloads.map((name) => workloads[name])
  ).flatMap((caller) => caller.calls?.[phase] ?? []);

/** The views of a run. */
export class Views {
  /** @type {Map<string, Map<string, number[]>>} By scope and metric, name, and index of time. */
  #series = new Map();

  /**
   * @param {Run} run
   * @param {Architecture} architecture
   * @param {Graph} graph
   */
  constructor({result, series}, architecture, graph) {
    this.result = result;
    this.graph = graph;
    this.planned = architecture.workloads;
    const parts = connectedParts(graph).map(({boxes}) =>
      boxes.filter(({kind}) => kind === 'service').map(({name}) => name),
    );
    /** For each service, those of its own system: a scenario may compare several. */
    this.systemOf = new Map(parts.flatMap((names) => names.map((name) => [name, names])));
    this.duration = architecture.duration;
    const nodes = Object.values(architecture.services).flatMap((service) => service.nodes);
    this.faults = faultsOf(result, nodes);
    /** @type {Phase[]} */
    this.phases = result.phases;
    /** @type {Event[]} */
    const events = result.events ?? [];
    this.elections = events.filter(({event}) => event.startsWith('leader '));
    this.eventsEnd = result.events_omitted > 0 ? (events.at(-1)?.at ?? 0) : Infinity;

    const samples = series.filter(({time}) => time < this.duration);
    this.times = unique(samples.map(({time}) => time)).sort((a, b) => a - b);
    const indexOf = new Map(this.times.map((time, i) => [time, i]));
    for (const [key, rows] of groupBy(samples, ({scope, metric}) => `${scope} ${metric}`)) {
      const byName = new Map();
      for (const {name, time, value} of rows) {
        if (!byName.has(name)) byName.set(name, []);
        byName.get(name)[indexOf.get(time) ?? 0] = value;
      }
      this.#series.set(key, byName);
    }
    this.rates = new Map(graph.calls.map((call) => [call, this.#ratesOf(call)]));
  }

  /**
   * The static picture: the load of one phase, the worst availability, and what the faults hit.
   * @returns {View}
   */
  overview() {
    const {result, phases, faults} = this;
    const phase = bottleneckPhase(result);
    const {from, to} = phases.find(({name}) => name === phase) ?? {
      from: phases[0]?.from ?? 0,
      to: this.duration,
    };
    const during = [...this.times.keys()].filter(
      (i) => this.times[i] >= from && this.times[i] < to,
    );
    const firstFault = faults.reduce((first, fault) => Math.min(first, fault.from), this.duration);
    const marked = firstOfEachKind(faults);
    // That nothing works in the instant of a restart says little about a system.
    const lasting = phases.filter((each) => each.to - each.from >= this.duration / 100);
    return {
      loads: this.#loads(phase, null, (queue) => {
        return during.reduce((sum, i) => sum + (queue[i] ?? 0), 0) / (during.length || 1);
      }),
      rate: (call) => this.#rateIn(phase, call),
      availability: (workload, region) => {
        const known = (lasting.length > 0 ? lasting : phases)
          .map(({name}) => result.workloads[workload].phases[name])
          .map((all) => ((region === null ? null : all?.regions?.[region]) ?? all)?.availability)
          .filter((value) => typeof value === 'number');
        return known.length > 0 ? Math.min(...known) : null;
      },
      leaders: this.#leadersAfter(({at}) => at < (firstFault || this.duration)),
      conditions: conditionsOf(marked),
      splits: marked.flatMap(({split}) => split ?? []),
      text: [faultsText(faults, marked), phaseText(phase, result)].filter(Boolean).join('\n'),
    };
  }

  /** The times at which the picture changes, or evenly spaced ones if those are too many. */
  moments() {
    const changes = [
      ...[0, ...this.times],
      ...this.faults.flatMap(({from, to}) => [from, to]),
      ...this.elections.map(({at}) => at),
    ];
    const times = unique(changes.filter((time) => time < this.duration)).sort((a, b) => a - b);
    if (times.length <= maxMoments) return times;
    return Array.from({length: maxMoments}, (_, i) => (i * this.duration) / maxMoments);
  }

  /**
   * @param {number} time
   * @returns {View}
   */
  at(time) {
    const i = this.times.findLastIndex((start) => start <= time);
    const phase = (this.phases.findLast(({from}) => from <= time) ?? this.phases[0]).name;
    const faults = this.faults.filter(({from, to}) => from <= time && time < to);
    const leadersKnown = time <= this.eventsEnd;
    /** @type {View} */
    const view = {
      loads: this.#loads(phase, i, (queue) => queue[i] ?? 0),
      rate: (call) => this.rates.get(call)?.[i] ?? this.#rateIn(phase, call),
      availability: (workload, region) =>
        ((region === null ? null : this.#values('region availability', `${workload}@${region}`)) ??
          this.#values('workload availability', workload))?.[i] ?? null,
      leaders: leadersKnown ? this.#leadersAfter(({at}) => at <= time) : new Set(),
      conditions: conditionsOf(faults),
      splits: faults.flatMap(({split}) => split ?? []),
      text: '',
    };
    const recent = this.elections.filter(({at}) => at <= time && at > time - this.duration / 20);
    const leadersLost = !leadersKnown && this.elections.length > 0;
    view.text = momentText(view, this.graph, faults, recent, leadersLost);
    return view;
  }

  /** @type {(key: string, name: string) => number[] | undefined} */
  #values(key, name) {
    return this.#series.get(key)?.get(name);
  }

  /** @param {(event: Event) => boolean} happened */
  #leadersAfter(happened) {
    /** @type {Set<string>} */
    const leaders = new Set();
    for (const {node, event} of this.elections.filter(happened)) {
      if (event === 'leader stepped down') leaders.delete(node);
      else leaders.add(node);
    }
    return leaders;
  }

  /**
   * The rate that a service declares, if it stands for a call that no request is counted for: what
   * a consumer takes, or what a client library sends.
   * @param {Call} call
   */
  #declaredRate({from, to, consumed}) {
    const service = this.result.services[to.name];
    const counted = callsOf(this.result, from, 'all').some((calls) => calls[to.name]);
    return consumed || !counted ? headlineWith(service, 'unit', 'rate') : undefined;
  }

  /** @type {(phase: string, call: Call) => number | null} Null if callers cannot be told apart. */
  #rateIn(phase, call) {
    const {from, to} = call;
    const {services, workloads} = this.result;
    const metric = this.#declaredRate(call);
    if (!metric) {
      return callsOf(this.result, from, phase).reduce((sum, own) => sum + (own[to.name] ?? 0), 0);
    }
    const total = services[to.name].phases[phase][metric] ?? 0;
    const others = this.graph.calls.filter((each) => each !== call && each.to === to);
    if (others.length === 0) return total;
    if (from.kind === 'clients') {
      return sumOfAll(from.workloads.map((name) => workloads[name].phases[phase].goodput));
    }
    // An operation of a workload without a fixed rate may stand for several records.
    const isCounted = (/** @type {Call} */ each) =>
      each.from.kind === 'clients' && each.from.workloads.every((name) => this.planned[name].rate);
    if (!others.every(isCounted)) return null;
    return Math.max(0, total - (sumOfAll(others.map((each) => this.#rateIn(phase, each))) ?? 0));
  }

  /**
   * The time series has no rates of calls, but it has the requests that each service received.
   * They are a call's rate if they have no other source: no second caller, and no forwarding.
   * @param {Call} call
   */
  #ratesOf(call) {
    const metric = this.#declaredRate(call) ?? 'request_rate';
    const received = this.result.services[call.to.name].phases.all[metric];
    const sent = this.#rateIn('all', call) ?? 0;
    const others = this.graph.calls.filter((each) => each !== call && each.to === call.to);
    const alone = others.every((each) => this.#rateIn('all', each) === 0);
    if (!alone || sent === 0 || received > 1.05 * sent) return undefined;
    return this.#values(`service ${metric}`, call.to.name);
  }

  /**
   * @param {string} phase
   * @param {number | null} i  An index of time; null for the means of the phase.
   * @param {(queue: number[]) => number} queueOf
   */
  #loads(phase, i, queueOf) {
    const {services, hosts, bottlenecks} = this.result;
    /** @type {Bottleneck[]} */
    const limits = bottlenecks[phase] ?? [];
    const ranked = limits[0]?.utilisation ?? 1;
    /** @type {Map<string, Load>} */
    const loads = new Map();
    for (const name of Object.keys(services)) {
      const means = services[name].phases[phase] ?? {};
      const own = limits.filter(({of, saturated}) => of === name && saturated);
      // A disk that is busy with batched syncs limits nothing, and the ranking passes it over.
      const batches =
        !own.some(({resource}) => resource === 'disk') &&
        means.disk_utilisation >= Math.max(0.5, Math.min(saturation, ranked + 0.05));
      const used = resources
        .filter(({key}) => key !== 'disk' || !batches)
        .map((resource) => {
          const values = this.#values(`service ${resource.metric}`, name);
          const value = i !== null && values ? values[i] : means[resource.metric];
          const byHost = this.#series.get(`host ${resource.ofHost}`);
          return {...resource, byHost, value: /** @type {number} */ (value ?? 0)};
        });
      const busiest =
        used.find(({key, value}) => key === own[0]?.resource && value >= saturation) ??
        used.reduce((most, each) => (each.value > Math.max(most.value, 0.01) ? each : most));
      const saturated = i === null ? own.length > 0 : busiest.value >= saturation;
      const system = this.systemOf.get(name) ?? [];
      const first = limits.find(({of, resource}) => resource === 'link' || system.includes(of));
      const isFirst = first?.of === name && first.resource !== 'link';
      const isNext = isFirst && i === null && system.length > 1 && busiest.value >= 0.1;
      const lag = services[name].consumes && headlineWith(services[name], 'type', 'gauge');
      loads.set(name, {
        resource: busiest.key === 'threads' && 'accelerator_utilisation' in means ? 'GPU' : busiest.name,
        utilisation: busiest.value,
        queue: queueOf(this.#values(`service ${lag || 'queue_length'}`, name) ?? []),
        lags: Boolean(lag),
        tag: saturated ? (isFirst ? 'bottleneck' : 'saturated') : isNext ? 'saturates first' : '',
        on: (host) => {
          let most = 0;
          for (const {ofHost, byHost, value} of used) {
            if (ofHost === null || value <= most) continue;
            const all = i === null ? hosts[host]?.phases[phase]?.[ofHost] : byHost?.get(host)?.[i];
            most = Math.max(most, Math.min(value, all ?? 0)); // other services may share the host
          }
          return most;
        },
      });
    }
    return loads;
  }
}
