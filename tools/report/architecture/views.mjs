// The state that the diagram shows: the plan of a scenario, the overview of a run, or one moment.
import {distinct, sum} from '../lists.mjs';
import {
  isSameResource,
  leadingResource,
  limitsOf,
  loadPhase,
  metered,
  resourceOfSeries,
  resourcesIn,
  saturation,
} from '../resources.mjs';
import {columnOf, seriesIndex} from '../series_index.mjs';
import {headlineWith, metricText} from '../services.mjs';
import {electionsAt, partitionElections} from './elections.mjs';
import {conditionsOf, faultsOf, worstOfEachKind} from './faults.mjs';
import {connectedParts, without} from './graph.mjs';
import {staysOf, withMembership} from './membership.mjs';
import {outageAt, outageBounds} from './outages.mjs';
import {faultsText, faultText, isPlanned, momentText, phaseText} from './text.mjs';

/**
 * @typedef {import('./graph.mjs').Architecture} Architecture
 * @typedef {import('./graph.mjs').Graph} Graph
 * @typedef {import('./graph.mjs').Call} Call
 * @typedef {import('./faults.mjs').Fault} Fault
 * @typedef {{name: string, from: number, to: number}} Phase
 * @typedef {{at: number, node: string, event: string}} Event
 * @typedef {import('../resources.mjs').Limit} Limit
 * @typedef {{time: number, scope: string, name: string, metric: string, value: number}} Sample
 * @typedef {{result: any, facts?: any, series: Sample[], directory?: string,
 *   architecture?: Architecture | null, frames?: import('./frames.mjs').Frame[]}} Run
 *
 * @typedef {object} Load  Of a service.
 * @property {string} resource  The noun of its limit, or of its busiest resource.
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
 * @property {Map<string, string>} [tags]  By service: a warning, in place of the tag of its load.
 * @property {(workload: string) => number | null} [p99]
 * @property {(workload: string) => number | null} [outage]  Its length; at a moment, so far.
 * @property {(service: string) => {title: string, text: string} | null} [metric]
 * @property {(service: string) => string} [harm]  It names the worst harm so far, if there is one.
 * @property {Set<string>} leaders
 * @property {import('./elections.mjs').Elections} [elections]
 * @property {Map<string, import('./faults.mjs').Condition>} conditions
 * @property {import('./faults.mjs').Split[]} splits
 * @property {string} text  What the view shows, or what is happening in it.
 */

const maxMoments = 600;

/** @type {(values: (number | null | undefined)[]) => number | null} */
const sumOfAll = (values) =>
  values.every((value) => typeof value === 'number') ? sum(values) : null;

/** @type {(metric: string, of: {of: string, resource: string, to?: string | null}) => string} */
const keyOf = (metric, {of, resource, to}) => `${metric} ${of}:${resource}>${to ?? ''}`;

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
const callsOf = ({services, workloads}, box, phase) =>
  (box.kind === 'service'
    ? [services[box.name]]
    : box.workloads.map((name) => workloads[name])
  ).flatMap((caller) => caller.calls?.[phase] ?? []);

/** @type {(result: Run['result']) => (box: Call['from']) => string[]} */
export const calleesIn = (result) => (box) => callsOf(result, box, 'all').flatMap(Object.keys);

/** The views of a run. */
export class Views {
  /** @type {Map<string, Map<string, number[]>>} By scope and metric, name, and index of time. */
  #series = new Map();
  /** @type {Map<string, {limits: Limit[], resources: Limit[]}>} By phase. */
  #diagnosed = new Map();
  /** @type {Map<string, number[][]>} By metric and resource, then by node and index of time. */
  #ofResources = new Map();

  /**
   * @param {Run} run
   * @param {Architecture} architecture
   * @param {Graph} graph
   */
  constructor({result, facts, series, frames = []}, architecture, graph) {
    this.architecture = architecture;
    this.frames = frames;
    this.result = result;
    this.facts = facts;
    this.served = columnOf(series, 'availability');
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
    this.stays = staysOf(result);
    /** @type {Phase[]} */
    this.phases = result.phases;
    /** @type {Event[]} */
    const events = result.events ?? [];
    this.recorded = events.filter(({event}) => event.startsWith('leader '));
    this.eventsEnd = result.events_omitted > 0 ? (events.at(-1)?.at ?? 0) : Infinity;

    this.times = distinct(series.map(({time}) => time))
      .filter((time) => time < this.duration)
      .sort((a, b) => a - b);
    const indexOf = new Map(this.times.map((time, i) => [time, i]));
    for (const [scope, byMetric] of seriesIndex(series)) {
      for (const [metric, rowsByName] of byMetric) {
        const byName = new Map();
        for (const [name, numbers] of rowsByName) {
          /** @type {number[]} */
          const values = [];
          numbers.forEach((i) => {
            const at = indexOf.get(series[i].time);
            if (at !== undefined) values[at] = series[i].value;
          });
          if (values.length > 0) byName.set(name, values);
        }
        if (byName.size > 0) this.#series.set(`${scope} ${metric}`, byName);
      }
    }
    const ofPartitions = partitionElections(
      this.#series.get('part leader') ?? new Map(),
      this.times,
    );
    this.elections = [...this.recorded, ...ofPartitions].sort((a, b) => a.at - b.at);
    for (const metric of ['utilisation', 'waiting']) {
      for (const [name, values] of this.#series.get(`resource ${metric}`) ?? []) {
        const key = keyOf(metric, resourceOfSeries(name));
        if (!this.#ofResources.has(key)) this.#ofResources.set(key, []);
        this.#ofResources.get(key)?.push(values);
      }
    }
    for (const name of [...this.phases.map((phase) => phase.name), 'all']) {
      this.#diagnosed.set(name, {
        limits: limitsOf(result, name),
        resources: resourcesIn(result, name),
      });
    }
    this.rates = new Map(graph.calls.map((call) => [call, this.#ratesOf(call)]));
  }

  /**
   * The static picture: the load of one phase, the worst availability, and what the faults hit.
   * @param {Event[]} [elections]
   * @returns {View}
   */
  overview(elections = this.elections) {
    const {result, phases, faults} = this;
    const phase = loadPhase(this);
    const {from, to} = phases.find(({name}) => name === phase) ?? {
      from: phases[0]?.from ?? 0,
      to: this.duration,
    };
    const firstFault = faults.reduce((first, fault) => Math.min(first, fault.from), this.duration);
    const marked = worstOfEachKind(faults, result.diagnosis?.episodes ?? []);
    // That nothing works in the instant of a restart says little about a system.
    const lasting = phases.filter((each) => each.to - each.from >= this.duration / 100);
    return {
      loads: this.#meanLoads(phase, from, to),
      rate: (call) => this.#rateIn(phase, call),
      availability: (workload, region) => {
        const known = (lasting.length > 0 ? lasting : phases)
          .map(({name}) => result.workloads[workload].phases[name])
          .map((all) => (region === null ? null : all?.regions?.[region]) ?? all)
          .flatMap((own) => own?.availability ?? []);
        return known.length > 0 ? Math.min(...known) : null;
      },
      p99: (workload) => result.workloads[workload].phases.all?.latency?.p99 ?? null,
      outage: (workload) => this.facts?.workloads?.[workload]?.outage.length || null,
      leaders: this.#leadersAfter(elections.filter(({at}) => at < (firstFault || this.duration))),
      conditions: withMembership(conditionsOf(marked), this.stays, this.duration),
      splits: marked.flatMap(({split}) => split ?? []),
      text: [faultsText(faults, marked), phaseText(phase, result, limitsOf(result, phase))]
        .filter(Boolean)
        .join('\n'),
    };
  }

  /** The times at which the picture changes, or evenly spaced ones if those are too many. */
  moments(most = maxMoments) {
    const changes = [
      ...[0, ...this.times],
      ...this.faults.flatMap(({from, to}) => [from, to]),
      ...this.elections.map(({at}) => at),
      ...this.stays.flatMap(({from, ready, to}) => [from, ready, to]),
      ...outageBounds(this),
    ];
    const times = distinct(changes.filter((time) => time < this.duration)).sort((a, b) => a - b);
    if (times.length <= most) return times;
    return Array.from({length: most}, (_, i) => (i * this.duration) / most);
  }

  /**
   * @param {number} time
   * @param {string[]} [hidden]  The workloads and services that its text leaves out.
   * @returns {View}
   */
  at(time, hidden = []) {
    const i = this.times.findLastIndex((start) => start <= time);
    const phase = (this.phases.findLast(({from}) => from <= time) ?? this.phases[0]).name;
    const faults = this.faults.filter(({from, to}) => from <= time && time < to);
    const leadersKnown = time <= this.eventsEnd;
    const past = leadersKnown ? this.elections.filter(({at}) => at <= time) : [];
    const leaders = this.#leadersAfter(past);
    /** @type {View} */
    const view = {
      loads: this.#loadsAt(phase, i),
      rate: (call) => this.rates.get(call)?.[i] ?? this.#rateIn(phase, call),
      availability: (workload, region) => {
        // The series counts a request that is held through an outage as served when it was sent.
        if (outageAt(this, workload, region, time) !== null) return 0;
        const own = region ? this.#values(`region ${this.served}`, `${workload}@${region}`) : null;
        return (own ?? this.#values(`workload ${this.served}`, workload))?.[i] ?? null;
      },
      p99: (workload) => this.#values('workload latency_p99', workload)?.[i] ?? null,
      outage: (workload) => outageAt(this, workload, null, time),
      metric: (service) => {
        const {metric = '', title, unit} = this.facts?.boxes?.[service] ?? {};
        // A phase has the mean of a series that is sampled.
        const values =
          this.#values(`service ${metric}`, service) ??
          this.#values(`service ${metric.replace(/_mean$/, '')}`, service);
        if (!values) return null;
        return {title, text: metricText({metrics: {[metric]: {unit}}}, metric, values[i])};
      },
      harm: (service) => {
        const {harm = '', harm_from: from} = this.facts?.boxes?.[service] ?? {};
        return (from ?? this.faults[0]?.from ?? 0) <= time ? harm : '';
      },
      leaders,
      elections: electionsAt(this.architecture, past, leaders, time),
      conditions: withMembership(conditionsOf(faults), this.stays, time),
      splits: faults.flatMap(({split}) => split ?? []),
      text: '',
    };
    const hiddenNodes = hidden.flatMap((each) => this.architecture.services[each]?.nodes ?? []);
    const unseen = new Set(hiddenNodes.map(({name}) => name));
    const recent = this.elections.filter(
      ({at, node}) => at <= time && at > time - this.duration / 20 && !unseen.has(node),
    );
    const leadersLost = !leadersKnown && this.elections.length > 0;
    const active = faults
      .filter(({nodes}) => nodes.length === 0 || nodes.some((node) => !unseen.has(node)))
      .map((fault) => ({text: faultText(fault), planned: isPlanned(fault)}));
    view.text = momentText(view, without(this.graph, hidden), active, recent, leadersLost);
    return view;
  }

  /** @type {(key: string, name: string) => number[] | undefined} */
  #values(key, name) {
    return this.#series.get(key)?.get(name);
  }

  /** @param {Event[]} elections */
  #leadersAfter(elections) {
    /** @type {Set<string>} */
    const leaders = new Set();
    for (const {node, event} of elections) {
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
      return sum(callsOf(this.result, from, phase).map((own) => own[to.name] ?? 0));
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

  /** @param {string} phase */
  #diagnosedIn(phase) {
    return this.#diagnosed.get(phase) ?? {limits: [], resources: []};
  }

  /** As the findings have it: one busy interval is no saturation. @param {Limit} resource */
  #saturates(resource) {
    const {diagnosis} = this.result;
    if (!diagnosis || resource.saturated) return true;
    return [...this.#diagnosedIn('all').limits, diagnosis.busiest].some(
      (each) => each?.saturated && isSameResource(each, resource),
    );
  }

  /** @type {(service: string, all: Limit[]) => Limit | undefined} */
  #firstInSystem(service, all) {
    const system = this.systemOf.get(service) ?? [];
    return all.find(({of, resource}) => resource === 'link' || system.includes(of));
  }

  /**
   * @param {string} name  The name of a service.
   * @param {Limit[]} used  Its resources; the first stands for it.
   * @param {Load['tag']} tag
   * @param {(values: number[] | undefined) => number} valueOf  A series at the time of the view.
   * @param {(host: string, metric: string) => number} ofHost
   * @returns {Load}
   */
  #load(name, used, tag, valueOf, ofHost) {
    const service = this.result.services[name];
    const lag = service.consumes && headlineWith(service, 'type', 'gauge');
    const [leading] = used;
    const waiting = this.#ofResources.get(keyOf('waiting', leading)) ?? [];
    const queue = valueOf(this.#values(`service ${lag || 'queue_length'}`, name));
    return {
      resource: leading.noun,
      utilisation: leading.utilisation,
      queue: lag ? queue : Math.max(queue, sumOfAll(waiting.map(valueOf)) ?? 0),
      lags: Boolean(lag),
      tag,
      on: (host) =>
        used.reduce((most, {resource, utilisation}) => {
          const metric = metered.find((each) => each.resource === resource)?.ofHost;
          if (!metric || utilisation <= most) return most;
          // Other services may share the host.
          return Math.max(most, Math.min(utilisation, ofHost(host, metric)));
        }, 0),
    };
  }

  /**
   * The means of a phase; of a service with a limit, those of the limit's episode.
   * @param {string} phase
   * @param {number} start
   * @param {number} end
   */
  #meanLoads(phase, start, end) {
    const {hosts} = this.result;
    const {limits, resources} = this.#diagnosedIn(phase);
    return new Map(
      Object.keys(this.architecture.services).map((name) => {
        const leading = leadingResource(limits, resources, name);
        const {from = start, until = end} = leading;
        const during = [...this.times.keys()].filter(
          (i) => this.times[i] >= from && this.times[i] < until,
        );
        const mean = (/** @type {number[]} */ values = []) =>
          sum(during.map((i) => values[i] ?? 0)) / (during.length || 1);
        /** @type {(host: string, metric: string) => number} */
        const ofHost = (host, metric) => {
          const series = leading.from !== undefined && this.#values(`host ${metric}`, host);
          return series ? mean(series) : (hosts[host]?.phases[phase]?.[metric] ?? 0);
        };
        const isFirst = this.#firstInSystem(name, [...limits, ...resources]) === leading;
        const alone = this.systemOf.get(name)?.length === 1;
        /** @type {Load['tag']} */
        let tag = isFirst && !alone && leading.utilisation >= 0.1 ? 'saturates first' : '';
        if (leading.saturated || limits.includes(leading)) {
          tag = isFirst && limits.includes(leading) ? 'bottleneck' : 'saturated';
        }
        const used = [leading, ...resources.filter(({of}) => of === name)];
        return [name, this.#load(name, used, tag, mean, ofHost)];
      }),
    );
  }

  /**
   * @param {string} phase
   * @param {number} i  An index of time.
   */
  #loadsAt(phase, i) {
    const {limits: all, resources} = this.#diagnosedIn(phase);
    const time = this.times[i];
    const next = this.times[i + 1] ?? this.duration;
    const limits = all.filter(({from = 0, until = Infinity}) => from < next && time < until);
    const valueOf = (/** @type {number[]} */ values = []) => values[i] ?? 0;
    /** @param {Limit} each @returns {Limit} */
    const now = (each) => {
      const metric = metered.find(({resource}) => resource === each.resource)?.metric;
      const ofService = this.#values(`service ${metric}`, each.of);
      const series =
        this.#ofResources.get(keyOf('utilisation', each)) ?? (ofService && [ofService]);
      const utilisation = series?.reduce((most, values) => Math.max(most, valueOf(values)), 0);
      return {...each, utilisation: utilisation ?? each.utilisation};
    };
    /** @type {(host: string, metric: string) => number} */
    const ofHost = (host, metric) => valueOf(this.#values(`host ${metric}`, host));
    return new Map(
      Object.keys(this.architecture.services).map((name) => {
        const own = (/** @type {Limit[]} */ list) => list.filter(({of}) => of === name).map(now);
        const used = own(resources).sort((a, b) => b.utilisation - a.utilisation);
        // A limit holds throughout its episode; one without an episode, while it is saturated.
        const holding = own(limits).filter(
          ({utilisation, from}) => from !== undefined || utilisation >= saturation,
        );
        const leading = leadingResource(holding, used, name);
        const first = this.#firstInSystem(name, limits);
        const isFull = leading.utilisation >= saturation;
        /** @type {Load['tag']} */
        let tag = holding.length > 0 || (isFull && this.#saturates(leading)) ? 'saturated' : '';
        if (tag && first && isSameResource(first, leading)) tag = 'bottleneck';
        return [name, this.#load(name, [leading, ...used], tag, valueOf, ofHost)];
      }),
    );
  }
}
