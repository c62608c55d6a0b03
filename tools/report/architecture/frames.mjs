// The view of a run that has not ended, from the frames of `run --stream`.
import {metered} from '../resources.mjs';
import {electionsAt} from './elections.mjs';
import {without} from './graph.mjs';
import {momentText} from './text.mjs';
import {planOf} from './views.mjs';

/**
 * @typedef {import('./views.mjs').View} View
 * @typedef {object} Frame
 * @property {number} from
 * @property {number} to
 * @property {string[]} faults
 * @property {string[]} [changes]
 * @property {Record<string, {started: number, in_flight: number, goodput: number,
 *   availability: number | null, latency: {p99: number} | null}>} clients
 * @property {Record<string, Record<string, number>>} services
 * @property {import('../resources.mjs').Resource[]} resources
 * @property {Record<string, string>} roles
 */

/** @type {(frame: Frame, service: string) => import('./views.mjs').Load} */
function loadIn({resources, services}, service) {
  const own = resources.filter(({of}) => of === service);
  const {resource = 'cpu', utilisation = 0, saturated = false} = own[0] ?? {};
  const lag = services[service]?.consumer_lag;
  const noun = metered.find((each) => each.resource === resource)?.noun;
  return {
    resource: noun ?? resource.replaceAll('_', ' '),
    utilisation,
    queue: lag ?? Math.max(0, ...own.map(({waiting}) => waiting ?? 0)),
    lags: lag !== undefined,
    tag: saturated ? 'saturated' : '',
    on: () => utilisation,
  };
}

/**
 * @param {import('./graph.mjs').Architecture} architecture
 * @param {import('./graph.mjs').Graph} graph
 * @param {Frame[]} frames  Up to the one that is shown.
 * @param {import('./faults.mjs').Fault[]} known  The previous run's faults, since frames have only labels.
 * @param {string[]} [hidden]  The workloads and services that its text leaves out.
 * @returns {View}
 */
export function viewOfFrames(architecture, graph, frames, known, hidden = []) {
  const frame = frames.at(-1);
  if (!frame) return planOf(architecture);
  /** @type {Pick<View, 'leaders' | 'conditions'>} */
  const {leaders, conditions} = {leaders: new Set(), conditions: new Map()};
  const changes = [];
  for (const {roles, to: at} of frames) {
    for (const [node, role] of Object.entries(roles)) {
      if (leaders.delete(node) || role === 'leader') changes.push({node, at});
      conditions.delete(node);
      if (role === 'leader') leaders.add(node);
      else if (role === 'down' || role === 'paused' || role === 'absent') conditions.set(node, role);
    }
  }
  /** @type {View} */
  const view = {
    loads: new Map(Object.keys(architecture.services).map((name) => [name, loadIn(frame, name)])),
    rate: ({from, to, consumed}) => {
      if (from.kind === 'clients') {
        const started = from.workloads.map((name) => frame.clients[name]?.started ?? 0);
        return started.reduce((a, b) => a + b) / (frame.to - frame.from);
      }
      if (graph.calls.some((call) => call.to === to && call.from !== from)) return null;
      const rates = frame.services[to.name] ?? {};
      return (
        (consumed ? rates.processing_rate : (rates.publish_rate ?? rates.request_rate)) ?? null
      );
    },
    availability: (name, region) =>
      region !== null && architecture.workloads[name].regions.length > 1
        ? null
        : (frame.clients[name]?.availability ?? null),
    p99: (name) => frame.clients[name]?.latency?.p99 ?? null,
    leaders,
    elections: electionsAt(architecture, changes, leaders, frame.to),
    conditions,
    splits: frame.faults.flatMap(
      (label) => known.find((each) => each.label === label)?.split ?? [],
    ),
    text: '',
  };
  const active = frame.faults.map((text) => ({
    text,
    planned: frame.changes?.includes(text) ?? false,
  }));
  return {...view, text: momentText(view, without(graph, hidden), active, [], false)};
}
