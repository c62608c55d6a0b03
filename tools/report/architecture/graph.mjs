// What the diagram shows of an architecture: a box for each service and for its clients, and the
// calls between them. Large services are aggregated here, so that every box stays small.
import {distinct, groupBy} from '../lists.mjs';
import {counted} from '../words.mjs';

/**
 * @typedef {{name: string, host: string, region: string, zone: string | null, spare?: true}} Node
 * @typedef {{model: string, preset: string | null, upstream: string[], groups: number,
 *   nodes: Node[], consumes?: string}} Service
 * @typedef {{target: string, regions: string[], rate: number | null}} Workload
 * @typedef {{name: string, duration: number, workloads: Record<string, Workload>,
 *   services: Record<string, Service>}} Architecture  The content of architecture.json.
 *
 * @typedef {Node[]} Cell  One square: a node, or in a large service several.
 * @typedef {{label: string, place: string, hosts: string[], clusters: Cell[][]}} NodeRow
 *   A region or zone, which faults name `place`. A cluster is the cells of one shard or zone in it.
 * @typedef {{label: string, hosts: string[], workloads: string[], region: string | null}} ClientRow
 * @typedef {{kind: 'service', name: string, model: string, subtitle: string, size: string,
 *   dense: boolean, replicated: boolean, hosts: string[], nodes: Node[],
 *   rows: NodeRow[]}} ServiceBox
 * @typedef {{kind: 'clients', name: string, subtitle: string, workloads: string[], hosts: string[],
 *   rows: ClientRow[]}} ClientBox
 * @typedef {ServiceBox | ClientBox} Box
 * @typedef {{from: Box, to: ServiceBox, consumed?: boolean}} Call  Or what `to` consumes of `from`.
 * @typedef {{boxes: Box[], calls: Call[]}} Graph
 */

const maxRows = 6;
/** A service with more nodes is drawn as a heat strip of at most `maxDenseCells` squares. */
const maxNodes = 36;
const maxNodesInRow = 24;
const maxDenseCells = 60;

/** @param {Node} node */
const placeOf = ({region, zone}) => (zone === null ? region : `${region}/${zone}`);

/** @param {Node} node */
const zoneOf = ({zone}) => (zone?.length === 1 ? `zone ${zone}` : (zone ?? ''));

/** @type {(nodes: Node[], label: string) => string} Empty for a row of several regions. */
function commonPlace(nodes, label) {
  const [first] = nodes;
  if (nodes.some(({region}) => region !== first.region)) return '';
  const isZone = label !== first.region && nodes.every(({zone}) => zone === first.zone);
  return isZone ? placeOf(first) : first.region;
}

/** @param {string} region */
const clientHost = (region) => `clients@${region}`;

/**
 * The nodes by zone; by region if zones are too many; all in one row if regions are too.
 * @param {Node[]} nodes
 * @param {boolean} oneRegion  The whole system is in one region, whose name then says nothing.
 * @returns {[string, Node[]][]}
 */
function byPlace(nodes, oneRegion) {
  const zones = groupBy(nodes, oneRegion ? zoneOf : placeOf);
  const regions = groupBy(nodes, (node) => node.region);
  if (oneRegion ? zones.size <= maxRows : zones.size <= 3 && zones.size > regions.size) {
    return [...zones];
  }
  if (oneRegion) return [[counted(zones.size, 'zone'), nodes]];
  return regions.size <= maxRows ? [...regions] : [[counted(regions.size, 'region'), nodes]];
}

/** @type {(name: string, service: Service, oneRegion: boolean, measured: any) => ServiceBox} */
function serviceBox(name, {model, preset, groups, nodes: all}, oneRegion, measured) {
  const used = new Set(measured?.membership?.map((/** @type {{node: string}} */ {node}) => node));
  const nodes = all.filter((node) => !node.spare || used.has(node.name));
  const replicas = all.filter(({spare}) => !spare).length / groups;
  const shardOf = new Map(all.map((node, i) => [node, Math.floor((i * groups) / all.length)]));
  const sharesHosts = new Set(nodes.map(({host}) => host)).size < nodes.length;
  const places = byPlace(nodes, oneRegion);
  const dense = nodes.length > maxNodes || places.some(([, row]) => row.length > maxNodesInRow);

  /** @param {Node[]} members */
  function clusters(members) {
    const shards = [...groupBy(members, (node) => shardOf.get(node)).values()];
    if (dense) {
      const hosts = [...groupBy(members, ({host}) => host).values()];
      const units = groups > 1 && !sharesHosts ? shards : hosts;
      const cells = Math.min(units.length, Math.floor(maxDenseCells / places.length));
      const runs = groupBy([...units.keys()], (i) => Math.floor((i * cells) / units.length));
      return [[...runs.values()].map((run) => run.flatMap((i) => units[i]))];
    }
    const parts = groups > 1 ? shards : [...groupBy(members, placeOf).values()];
    const apart = parts.some((part) => part.length > 1) ? parts : [members];
    return apart.map((part) => part.map((node) => [node]));
  }

  const hostsOf = (/** @type {Node[]} */ members) => distinct(members.map(({host}) => host));
  return {
    kind: 'service',
    name,
    model,
    subtitle: preset ?? model,
    size:
      groups > 1
        ? `${counted(groups, 'shard')}${replicas > 1 ? ` × ${replicas}` : ''}`
        : counted(nodes.length, 'node'),
    dense,
    replicated: nodes.length > groups,
    hosts: hostsOf(nodes),
    nodes,
    rows: places.map(([label, members]) => ({
      label,
      place: commonPlace(members, label),
      hosts: hostsOf(members),
      clusters: clusters(members),
    })),
  };
}

/**
 * All workloads of one target share a box, with a row for each. One alone has a row a region.
 * @type {(workloads: [string, Workload][], oneRegion: boolean, labels: Map<string, string>) =>
 *   ClientBox}
 */
function clientBox(workloads, oneRegion, labels) {
  const labelOf = (/** @type {string} */ name) => labels.get(name) ?? name;
  /** @type {(label: string, members: [string, Workload][], region?: string) => ClientRow} */
  const row = (label, members, region) => ({
    label,
    hosts: (region ? [region] : distinct(members.flatMap(([, each]) => each.regions))).map(
      clientHost,
    ),
    workloads: members.map(([name]) => name),
    region: region ?? null,
  });
  const [[name, {regions}]] = workloads;
  const alone = workloads.length === 1;
  let rows;
  if (!alone) {
    const rest = workloads.length > maxRows ? workloads.slice(maxRows - 1) : [];
    rows = workloads.slice(0, workloads.length - rest.length)
      .map((each) => row(labelOf(each[0]), [each]));
    if (rest.length > 0) rows.push(row(`${rest.length} more`, rest));
  } else if (regions.length > maxRows) {
    rows = [row(counted(regions.length, 'region'), workloads)];
  } else {
    rows = regions.map((region) => row(oneRegion ? '' : region, workloads, region));
  }
  return {
    kind: 'clients',
    name: alone ? labelOf(name) : 'clients',
    subtitle: 'clients',
    workloads: workloads.map(([each]) => each),
    hosts: distinct(rows.flatMap(({hosts}) => hosts)),
    rows,
  };
}

/**
 * @param {Architecture} architecture
 * @param {(caller: Box) => string[]} [alsoCalls]  The services that a run saw a box call. Callers
 *   of a DNS name or a registry only look up addresses there, and call the service behind it.
 * @param {Record<string, string>} [labels]  What to call workloads instead of their names.
 * @param {any} [result]  A spare node is drawn only if it joins in this run.
 * @returns {Graph}
 */
export function graphOf(architecture, alsoCalls = () => [], labels = {}, result = null) {
  const services = Object.entries(architecture.services);
  const workloads = Object.entries(architecture.workloads);
  const regions = new Set([
    ...services.flatMap(([, {nodes}]) => nodes.map(({region}) => region)),
    ...workloads.flatMap(([, workload]) => workload.regions),
  ]);
  const oneRegion = regions.size === 1;
  const boxes = new Map(services.map(([name, each]) =>
    [name, serviceBox(name, each, oneRegion, result?.services[name])]));
  const boxOf = (/** @type {string} */ name) => /** @type {ServiceBox} */ (boxes.get(name));
  const callers = [
    ...[...groupBy(workloads, ([, {target}]) => target)].map(([target, members]) => ({
      from: clientBox(members, oneRegion, new Map(Object.entries(labels))),
      callees: [target],
    })),
    ...services.map(([name, {upstream}]) => ({from: boxOf(name), callees: upstream})),
  ];
  /** @type {(from: Box, callee: string) => Call} */
  const callOf = (from, callee) =>
    from.kind === 'service' && architecture.services[from.name].consumes === callee
      ? {from: boxOf(callee), to: from, consumed: true}
      : {from, to: boxOf(callee)};
  return {
    boxes: callers.map(({from}) => from),
    calls: callers.flatMap(({from, callees}) =>
      distinct([...callees, ...alsoCalls(from)]).map((callee) => callOf(from, callee)),
    ),
  };
}

/** @type {(graph: Graph, hidden: string[]) => Graph} Without these workloads and services. */
export function without(graph, hidden) {
  const boxes = graph.boxes.filter((box) => !hidden.includes(box.kind === 'service' ? box.name : box.workloads[0]));
  const calls = graph.calls.filter(({from, to}) => boxes.includes(from) && boxes.includes(to));
  return {boxes, calls};
}

/**
 * The parts of a graph that no call connects.
 * @type {(graph: Graph) => Graph[]}
 */
export function connectedParts({boxes, calls}) {
  const partOf = new Map(boxes.map((box) => [box, box]));
  for (const {from, to} of calls) {
    const [kept, merged] = [partOf.get(from) ?? from, partOf.get(to)];
    for (const [box, part] of partOf) if (part === merged) partOf.set(box, kept);
  }
  return [...groupBy(boxes, (box) => partOf.get(box))].map(([part, members]) => ({
    boxes: members,
    calls: calls.filter(({from}) => partOf.get(from) === part),
  }));
}
