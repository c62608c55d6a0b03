// The space-time diagram of a stale read or a lost write: each node's versions, and the cause.
import {messageName} from '../message_names.mjs';
import {heightOf, Timeline} from './diagram.mjs';
import {leadsAt, ownsKey, successorOf} from './roles.mjs';
import {bandName, bandsOf, chartOf, colours, inEffect, keyName, versionName, widthOf} from './scene.mjs';

/**
 * @typedef {import('./scene.mjs').Json} Json
 * @typedef {import('./scene.mjs').Size} Size
 */

/** @param {Json[]} operations @returns {Json} the write that was missed or lost */
const writeOf = (operations) =>
  operations.find(({kind, anomalous}) => kind !== 'get' && anomalous) ??
  operations.filter(({kind}) => kind !== 'get')[0];

/** @param {Record<string, Json[]>} example @returns {Json[]} from the writer to the reader */
function lanesInOrder({lanes, operations, messages}) {
  const write = writeOf(operations);
  const last = /** @type {Json} */ (operations.findLast((each) => each !== write) ?? write);
  const contactOf = (/** @type {Json} */ {lane, invoked}) =>
    messages.find(({from, sent}) => from === lane && sent >= invoked)?.to;
  const first = [write.lane, contactOf(write), write.server];
  const rankOf = (/** @type {Json} */ {name, kind}) => {
    if (first.includes(name)) return first.indexOf(name);
    return kind === 'client' ? 9 : 4 + [last.server, contactOf(last)].lastIndexOf(name);
  };
  return [...lanes].sort((a, b) => rankOf(a) - rankOf(b));
}

const fromOldLeader = 'is ignored: old leader';

/** @type {(example: Json, message: Json) => string} what went wrong with it, if anything */
export function fateOf(example, {role, received, retransmitted, from: sender, to}) {
  const late = retransmitted === undefined ? null : 'waits for a TCP retransmission';
  if (received === null) return late ?? 'does not arrive';
  if (role === 'overwrite') return 'replaces it';
  if (role !== 'replication') return '';
  if (example.lost_by_timestamp) return 'loses: older timestamp';
  const {messages, operations, lanes} = /** @type {Record<string, Json[]>} */ (example);
  const write = writeOf(operations);
  const other =
    operations.find((each) => each !== write && each.anomalous) ??
    operations.find((each) => each !== write && each.completed > write.invoked);
  const answer = messages.find(
    ({from, sent, role: of}) =>
      from === to && sent >= other?.invoked && of === (other?.kind === 'get' ? 'read' : 'write'),
  );
  // A replica reads its value when it is asked, and may answer much later, after a read repair.
  const question = messages.find(
    (each) => other?.anomalous && each.role === 'read' && each.to === to && each.sent >= other.invoked,
  );
  const needed = question?.received ?? answer?.sent ?? other?.completed ?? Infinity;
  if (received > needed) return late ?? 'arrives too late';
  /** @type {Json[]} */
  const versions = lanes.find(({name}) => name === to)?.versions ?? [];
  const applied = versions.find(({version}) => version === write.version);
  if (applied) return applied.at > needed ? 'is applied too late' : '';
  if (versions.length === 0) return '';
  return successorOf(lanes, sender, received) ? fromOldLeader : 'is not applied yet';
}

/** @type {(example: Json) => string} */
function causeOf(example) {
  const {messages, lanes, operations} = /** @type {Record<string, Json[]>} */ (example);
  if (example.lost_by_timestamp) {
    return 'clocks differ, so the later write had the older timestamp, and replicas dropped it; ';
  }
  const [before, after] = [writeOf(operations), operations.at(-1)].map(
    (each) => lanes.find(({name}) => name === each?.server)?.shard,
  );
  if (before && after && before !== after) {
    return `the key was reassigned from ${before} to ${after}, which lacked the write; `;
  }
  const culprit = messages.find((each) => each.role !== 'overwrite' && fateOf(example, each));
  if (!culprit) {
    const heir = example.rolled_back && successorOf(lanes, writeOf(operations).server, example.to);
    const isWritten = (/** @type {Json} */ {version}) => version === writeOf(operations).version;
    if (heir && !heir.versions?.some(isWritten)) return `${heir.name} became leader without the write; `;
    const read = operations.find(({kind, anomalous}) => kind === 'get' && anomalous);
    const isHeard = (/** @type {Json} */ {name, versions}) =>
      versions?.length > 0 && read?.reached.includes(name);
    return read?.server && !lanes.some(isHeard) ? 'no replica of the key answered the read; ' : '';
  }
  const {name, role, from, to, received} = culprit;
  if (role === 'blocked') {
    const isSentLater = messages.some((each) => each.role === 'replication' && each.to === to);
    // Any other message may be a batch that includes the write.
    const fate = name === 'ping' ? 'was never sent to it' : 'never reached it';
    return `${to} was unreachable from ${from}, so the write ${isSentLater ? 'reached it late' : fate}; `;
  }
  const fate = fateOf(example, culprit);
  const successor = fate === fromOldLeader && successorOf(lanes, from, received);
  if (successor) return `${from} still took writes after ${successor.name} had replaced it as leader; `;
  return `"${messageName(name)}" from ${from} to ${to} ${fate}; `;
}

/** @type {(lane: Json, example: Json) => string} its role, and its region if they differ */
function captionOf(lane, example) {
  /** @type {Json[]} */
  const lanes = example.lanes;
  const peers = lanes.filter(({shard}) => shard === lane.shard);
  const isNew = peers.some(({name}) => successorOf(lanes, name, example.from) === lane);
  const isOld = [example.from, example.to].some((at) => successorOf(lanes, lane.name, at));
  const leader = isOld ? 'old leader' : isNew ? 'new leader' : 'leader';
  const hasShards = lane.shard && lanes.some(({shard}) => shard && shard !== lane.shard);
  const owner = ownsKey(lane, example.to) ? 'new shard' : 'old shard';
  const follows = lane.versions?.length > 0 && peers.some((each) => leadsAt(each, example.from));
  const isStandIn = lane.versions?.length === 0 && lane.name.startsWith(`${example.service}/`) &&
    lanes.some(({versions}) => versions?.length > 0);
  const other = isStandIn ? 'not a replica' : follows && 'follower';
  return [
    hasShards ? owner : leadsAt(lane, example.from) ? leader : other,
    lanes.some(({region}) => region !== lane.region) && lane.region,
  ]
    .filter(Boolean)
    .join(', ');
}

/** @type {(scene: Timeline, lane: Json, example: Json) => void} */
function drawVersions(scene, lane, example) {
  const {name, ownership = []} = lane;
  const [versions, x, at] = [bandsOf(lane), scene.x, scene.across(name)];
  const written = writeOf(example.operations).version;
  const changes = [...versions, ...(versions.length > 0 ? ownership : [])]
    .map((each) => Math.max(each.at, versions[0].at))
    .sort((a, b) => a - b);
  changes.forEach((from, i) => {
    const [start, end] = [x(i === 0 ? -1 : from), x(changes[i + 1] ?? Infinity)];
    if (end <= start) return;
    if (!ownsKey(lane, from)) {
      scene.bar(name, start, end, colours.faint, {dashed: true});
      if (end - start > 100) scene.text([start + 4, at - 8], 'not an owner', {fill: colours.dim});
      return;
    }
    const band = /** @type {Json} */ (inEffect(versions, from));
    const isWritten = band.first === written && band.version === written;
    scene.box(
      [start + 1, at - 8],
      [end, at + 8],
      isWritten ? '#8fc1e6' : ['#d2d2d2', '#bdbdbd'][i % 2],
    );
    const text = [bandName(band), '…'].find((each) => end - start > widthOf(each) + 4);
    scene.text([start + 4, at], text ?? '', {bold: isWritten});
  });
}

/** @type {(scene: Timeline, lane: Json, example: Json) => void} rollbacks, crashes and elections */
function drawChanges(scene, lane, example) {
  const {name, conditions = []} = lane;
  const [versions, x, at] = [bandsOf(lane), scene.x, scene.across(name)];
  /** @type {(time: number, side: number, text: string, fill: string) => void} */
  const mark = (time, side, text, fill) => {
    const places = [side, -side].map((each) => scene.point([name, x(time)], 19 * each));
    scene.line([x(time), at - 11], [x(time), at + 11], fill, {weight: 2});
    const style = {fill, bold: true, align: 'right'};
    if (!scene.annotate(places, text, style)) scene.label(places[0], text, style);
  };
  const written = writeOf(example.operations).version;
  const dropped = versions.find((_, i) => versions[i - 1]?.version === written);
  if (example.rolled_back && dropped) {
    const crashed = [dropped.at - 1e-9, dropped.at].some((time) => inEffect(conditions, time)?.role === 'down');
    mark(dropped.at, -1, `${versionName(written)} is ${crashed ? 'lost' : 'rolled back'}`, colours.bad);
  }
  conditions.forEach((/** @type {Json} */ {at: from, role}, /** @type {number} */ i) => {
    const until = conditions[i + 1]?.at ?? Infinity;
    const before = conditions[i - 1]?.role;
    const isRunning = role === 'up' || role === 'leader';
    if (until < example.from || role === before || (isRunning && from <= example.from)) return;
    const up = leadsAt(lane, example.from) ? 'leads again' : 'new leader';
    const change = {down: 'restarts', paused: 'resumes', leader: 'steps down', up};
    const text = isRunning ? change[/** @type {keyof typeof change} */ (before)] : role;
    if (text && from <= example.to) mark(from, 1, text, colours.ink);
    if (role === 'down') scene.box([x(from), at + 5], [x(until), at + 9], colours.ink);
  });
}

/** @type {(example: Json) => Json[]} without replication that overtook the write to no effect */
function messagesOf(example) {
  const {messages, lanes, operations} = /** @type {Record<string, Json[]>} */ (example);
  const copies = messages.filter(({role, received}) => role === 'replication' && received !== null);
  const waiting = copies.filter(({from, to, sent, received}) => {
    const bands = bandsOf(lanes.find(({name}) => name === to) ?? {});
    const applied = bands.find(({version}) => version === writeOf(operations).version)?.at;
    const earlier = copies.filter((each) => each.from === from && each.to === to && each.sent < sent);
    return earlier.some((each) => each.received > received && each.received <= applied);
  });
  return messages.filter((each) => !waiting.includes(each));
}

/** @type {(message: Json, fate: string, operations: Json[]) => string[]} the best one first */
function labelsOf({name, role, to, received}, fate, operations) {
  if (role === 'blocked') return [`${to} is unreachable`, 'unreachable'];
  if (fate === 'replaces it') return [`overwrites ${versionName(writeOf(operations).version)}`];
  if (fate) return [`${role === 'replication' ? role : messageName(name)} ${fate}`, fate];
  const answered = operations.find(({lane, completed}) => lane === to && completed === received);
  if (answered?.outcome === 'ok') return [answered.kind === 'get' ? versionName(answered.version) : 'ok'];
  return ['request', 'response'].includes(name) ? [] : [messageName(name)];
}

/** @type {(example: Json, size: Size) => Timeline} The timeline has exactly this size. */
function draw(example, size) {
  const [lanes, messages] = [lanesInOrder(example), messagesOf(example)];
  const headings = lanes.map((lane) => ({
    name: lane.name,
    label: lane.kind === 'client' ? lane.name.replace('session', 'client') : lane.name,
    caption: captionOf(lane, example),
    bare: lane.versions?.length > 0,
  }));
  const changes = lanes.flatMap((lane) =>
    bandsOf(lane).concat(lane.conditions ?? [], lane.ownership ?? []),
  );
  const scene = new Timeline(size, headings, {...example, messages}, changes.map(({at}) => at));
  scene.title = example.title;
  scene.subtitle = `${causeOf(example)}bands show each node's version of ${keyName(example.key)}`;
  for (const lane of lanes) drawVersions(scene, lane, example);
  const arrows = messages.map((message) => {
    const fate = fateOf(example, message);
    const fill = fate ? colours.bad : message.role === 'read' ? colours.read : colours.write;
    const ends = scene.send(message, fill, {weight: fate ? 2.5 : 1.5, inset: 8});
    return {message, fate, fill, ends};
  });
  // Texts take their places in the order of their importance.
  for (const operation of example.operations) {
    const {kind, lane, version, anomalous, outcome} = operation;
    const text =
      kind === 'get'
        ? `read returns ${versionName(version)}${anomalous ? `: ${flawOfRead(example)}` : ''}`
        : `write ${versionName(version)}${outcome === 'ok' ? ': ok' : ''}${anomalous ? ', later lost' : ''}`;
    const fill = anomalous ? colours.bad : kind === 'get' ? colours.read : colours.write;
    scene.operation(operation, text, fill, lane === lanes[0].name ? -1 : 1);
  }
  for (const lane of lanes) drawChanges(scene, lane, example);
  for (const {message, fate, fill, ends} of arrows.sort((a, b) => b.fate.length - a.fate.length)) {
    const style = {fill, bold: fate !== ''};
    const [tail, tip] = ends;
    const beyondTip = scene.point([message.to, tip[0]], 19 * Math.sign(tip[1] - tail[1]));
    labelsOf(message, fate, example.operations).some(
      (text) =>
        (message.received === null && scene.annotate([tip], text, style)) ||
        scene.annotateArrow(ends, text, style) ||
        (fate && scene.annotate([beyondTip], text, style)),
    );
  }
  return scene;
}

/** The example of an inverted read has the earlier read too. @param {Json} example */
function flawOfRead({operations}) {
  const reads = operations.filter((/** @type {Json} */ each) => each.kind === 'get');
  return reads.length > 1 ? 'inverted' : 'stale';
}

const [minStep, maxStep, maxZoom] = [38, 85, 1.1];

/**
 * @param {Json} example spacetime.json, or an example of mechanisms.json
 * @param {Size} size Its height is changed to fit the number of lanes.
 */
export function anomalyScene(example, {width, height}) {
  const [min, max] = [minStep, maxStep].map((step) => heightOf(example.lanes.length, step));
  return draw(example, {width, height: Math.max(min, Math.min(max, height))});
}

/**
 * @param {{mechanisms: Json | null}} run
 * @param {'stale_read' | 'lost_write'} kind
 * @param {Size} size
 * @returns {{title: string, layer: Json[]} | null} Vega-Lite layers of this size, given an example
 */
export function anomalySlide({mechanisms}, kind, {width, height}) {
  const example = mechanisms?.stores.find((/** @type {Json} */ store) => store[kind])?.[kind];
  if (!example) return null;
  const zoom = Math.min(maxZoom, width / 560, height / heightOf(example.lanes.length, minStep));
  const scene = draw(example, {width: width / zoom, height: height / zoom}).zoom(zoom);
  const written = versionName(writeOf(example.operations).version);
  const flaw = flawOfRead(example) === 'stale' ? 'A stale' : 'An inverted';
  const title =
    kind === 'stale_read'
      ? `${flaw} read: a client misses the write of ${written}`
      : `A lost write: ${written} is acknowledged, then lost`;
  return {title, layer: chartOf(scene).layer};
}
