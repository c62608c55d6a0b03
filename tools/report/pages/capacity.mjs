// The figures of a capacity search: the curve, and the bottlenecks on the diagram.
import {drawArchitecture} from '../architecture/index.mjs';
import {chartsOfCapacity} from '../charts/capacity.mjs';
import {figures} from '../html.mjs';
import {amount} from '../words.mjs';

/** @typedef {import('../charts/capacity.mjs').Capacity} Capacity */

export const shape = {
  phase: 'string',
  findings: ['string'],
  'capacity?': {value: 'number'},
  curve: [{load: 'number', goodput: 'number', missed: ['number'], workloads: {}}],
};

/**
 * The design at its capacity, with the resource of each service that saturates first. Empty for a
 * folder of an earlier version.
 * @param {Capacity} result
 */
export function bottlenecksDiagram({architecture, bottlenecks = [], capacity, limit, curve = []}) {
  if (!architecture) return '';
  // A limit without a utilisation, such as a lock, is not among the bottlenecks.
  const unranked = limit && ['of', 'resource'].some((key) => limit[key] !== bottlenecks[0]?.[key]);
  const tags = new Map(unranked ? [[limit.of, 'bottleneck']] : []);
  const loads = new Map();
  for (const [i, {of, noun, utilisation, ...spread}] of bottlenecks.entries()) {
    if (loads.has(of)) continue;
    const tag = i === 0 && !unranked ? 'saturates first' : '';
    // The search does not record which hosts are the busy ones under an uneven load.
    const on = () => (spread.on === spread.out_of ? utilisation : (spread.elsewhere ?? 0));
    loads.set(of, {resource: noun, utilisation, queue: 0, lags: false, tag, on});
  }
  const text = capacity && loads.size > 0 ? `At about ${amount(capacity.value)} requests/s.` : '';
  const met = curve.findLast(({missed}) => missed.length === 0);
  /** @type {(workload: string, region: string | null) => number | null} */
  const availability = (workload, region) => {
    const overall = met?.workloads[workload]?.availability ?? null;
    return region === null || overall === 1 ? overall : null;
  };
  return drawArchitecture(architecture, {loads, tags, availability, rate: () => null, text});
}

/** @type {(result: Capacity) => import('./experiment.mjs').Illustrated} */
export function illustrate(result) {
  const charts = chartsOfCapacity(result);
  const svg = bottlenecksDiagram(result);
  const diagram = svg && `<figure id="bottlenecks" class="diagram">${svg}</figure>`;
  const diagrams = [{name: 'bottlenecks', svg, pageOnly: true}];
  return {charts, diagrams, figuresOf: () => [figures(charts) + diagram]};
}
