// A sharded store at one moment: its ring or its ranges, the keys that have moved, and each shard's
// load and state.
import {sum} from '../lists.mjs';
import {count, counted, percent, roughPercent} from '../words.mjs';
import {reachAt} from './reach.mjs';
import {colours, fitted, keyName, Scene, widthOf} from './scene.mjs';

/**
 * @typedef {import('./scene.mjs').Json} Json
 * @typedef {import('./scene.mjs').Point} Point
 * @typedef {{index: number, name: string, keys: number, rate: number, share: number, load: number,
 *   state: string, migration: number}} Shard `keys` and `share` are fractions;
 *   `load` is a multiple of the mean. `migration` is a rate that the others leave out.
 * @typedef {{key: number, share: number, owners?: number[], position?: number}} HotKey
 * @typedef {{shards: Shard[], map: Json, moved: number, lost: number, isMoving: boolean,
 *   resharding?: Json, recent: Json[], hotKey?: HotKey, availability: number}} Moment
 */

/** As in the finding of a hot shard. */
const hotFactor = 1.5;
const noiseDeviations = 4;
const framesOfLoad = 8;
const maxLabelled = 16;
export const leaderlessStates = ['down', 'lost', 'no leader'];
const outStates = [...leaderlessStates, 'refusing'];
/** Such a shard may serve some clients, but not all. */
const impairedStates = ['cut off', 'failing'];
/** Below this availability, the picture must not look healthy. */
const minAvailability = 0.99;
/** Without blue, orange and black, which mean load, hot and unavailable. */
const ownerColours = ['#117733', '#e7a3c6', '#b8c94a', '#882255', '#999999', '#f0d442', '#6b4f2a', '#b04aa0'];
const ownerColour = (/** @type {number} */ shard) => ownerColours[shard % ownerColours.length];

/** On a ring of nodes, a key and its requests count for each replica. @param {Json} store */
const ownersPerKey = ({unit, replication_factor: factor = 1}) => (unit === 'node' ? factor : 1);

/**
 * The most popular key, if it alone would make an average shard hot, or is most of a hot one's load.
 * @type {(store: Json, frames: Json[], shards: Shard[], excess: number) => HotKey | undefined}
 */
function hotKeyOf(store, frames, shards, excess) {
  const keys = frames.map(({hottest}) => hottest);
  const requestsOf = (/** @type {Json} */ {key}) =>
    sum(keys.filter((each) => each.key === key).map(({requests}) => requests));
  const top = keys.reduce((a, b) => (requestsOf(b) >= requestsOf(a) ? b : a));
  const share = requestsOf(top) / sum(frames.flatMap(({requests}) => requests));
  const dominates = shards.some((each) => each.state === 'hot' && share > each.share / 2);
  if (!dominates && requestsOf(top) <= excess) return undefined;
  return {...top, share: share * ownersPerKey(store)};
}

/**
 * The share of its latest requests that a shard has answered with errors.
 * @type {(frames: Json[], shard: number) => number}
 */
function errorShare(frames, shard) {
  const enough = 10;
  let [requests, errors] = [0, 0];
  for (let i = frames.length - 1; i >= 0 && requests < enough; i--) {
    requests += frames[i].requests[shard];
    errors += frames[i].errors?.[shard] ?? 0;
  }
  return requests >= enough ? errors / requests : 0;
}

/**
 * The requests of `frames` in equal bins of the keys from `low` to `high`. The bins of each frame
 * span the keys that existed at its end, and the topmost requests are those for its new keys.
 * @type {(store: Json, frames: Json[], low: number, high: number, length: number) => number[]}
 */
export function requestsByKey({frames: all, maps}, frames, low, high, length) {
  const bins = Array(length).fill(0);
  const width = (high - low) / length;
  /** @type {(requests: number, from: number, to: number) => void} */
  const spread = (requests, from, to) => {
    if (requests === 0 || to <= from) return;
    for (let i = Math.max(0, Math.floor((from - low) / width)); i < length && low + i * width < to; i++) {
      const overlap = Math.min(to, low + (i + 1) * width) - Math.max(from, low + i * width);
      bins[i] += (requests * overlap) / (to - from);
    }
  };
  for (const frame of frames) {
    const [old, keys] = [all[all.indexOf(frame) - 1]?.map ?? 0, frame.map].map(
      (i) => maps[i].key_count,
    );
    const step = keys / frame.by_range.length;
    let fresh = keys > old ? (frame.on_new_keys ?? 0) : 0;
    spread(fresh, old, keys);
    for (let i = frame.by_range.length - 1; i >= 0; i--) {
      spread(Math.max(0, frame.by_range[i] - fresh), i * step, (i + 1) * step);
      fresh = Math.max(0, fresh - frame.by_range[i]);
    }
  }
  return bins;
}

/**
 * At the end of the last frame that is over. Only the `run` knows of partitions and clients.
 * @type {(store: Json, time: number, run?: Json) => Moment}
 */
export function shardsAt(store, time, run) {
  const {frames, reshardings, maps} = /** @type {Record<string, Json[]>} */ (store);
  const now = Math.max(
    0,
    frames.findLastIndex(({to}) => to <= time + 1e-6),
  );
  const recent = frames.slice(Math.max(0, now + 1 - framesOfLoad), now + 1);
  const {to, states} = frames[now];
  const map = maps[frames[now].map];
  const resharding = reshardings.findLast(({from}) => from <= to);
  const hasEnded = (resharding?.to ?? Infinity) <= to;
  /** @type {string[]} */
  const names = store.names;
  const {cutOff, availability} = reachAt(run, store, time);
  const span = to - recent[0].from;
  const sumOf = (/** @type {string} */ key) =>
    names.map((_, i) => sum(recent.map((frame) => frame[key]?.[i] ?? 0)));
  const [requests, migration] = [sumOf('requests'), sumOf('background')];
  const [keys, total] = [sum(map.keys), sum(requests) || 1];
  // Shards that are still filling up would lower the mean, and make the others look hot.
  const isSettling = resharding && (resharding.to ?? Infinity) > recent[0].from;
  const serving = map.keys.filter(Boolean).length;
  const sharing = isSettling ? Math.min(serving, resharding.before) : serving;
  const mean = total / sharing;
  const hot = Math.max(hotFactor * mean, mean + noiseDeviations * Math.sqrt(mean));
  /** @param {number} i */
  const stateOf = (i) => {
    if (outStates.includes(states[i])) return states[i];
    if (errorShare(recent, i) >= 0.95) return 'refusing';
    if (cutOff.has(i)) return 'cut off';
    const isHot = requests[i] > hot;
    if (!isHot && availability < minAvailability && errorShare(recent, i) >= 0.1) return 'failing';
    return states[i] ?? (isHot ? 'hot' : '');
  };
  const isMoving = resharding ? !hasEnded : frames[now].map !== recent[0].map;
  const senders = new Set(map.flows.map((/** @type {number[]} */ [from]) => from));
  const shards = names.flatMap((name, index) => {
    const hasKeys = map.keys[index] > 0 || frames[now].requests[index] > 0;
    const isLost = states[index] === 'lost';
    const background = isMoving ? migration[index] : 0;
    const isJoining = !hasKeys && background > 0 && index >= resharding?.before && index < resharding?.after;
    if (!hasKeys && !isLost && !isJoining && !senders.has(index)) return [];
    const own = requests[index];
    const state = hasKeys || isLost ? stateOf(index) : 'left';
    return {
      index,
      name,
      state: isJoining && !isLost ? 'joining' : state,
      rate: own / span,
      migration: background / span,
      keys: map.keys[index] / keys,
      share: own / total,
      load: own / mean,
    };
  });
  return {
    shards,
    map,
    resharding,
    recent,
    // The model has counted more keys than the sample has.
    moved: hasEnded ? resharding?.moved : map.moved / keys,
    lost: (map.lost ?? 0) / keys,
    isMoving,
    availability,
    hotKey: hotKeyOf(store, recent, shards, hot - mean),
  };
}

const isOut = (/** @type {Shard} */ {state}) => outStates.includes(state);
const isImpaired = (/** @type {Shard} */ {state}) => impairedStates.includes(state);
const isSound = (/** @type {Shard} */ each) =>
  each.state !== 'hot' && !isOut(each) && !isImpaired(each);

/** @type {(store: Json, run: Json) => number} for a still: moved keys, an outage, or skew */
export function tellingTimeOfShards(store, run) {
  let best = {score: -1, time: 0};
  for (const {to: time} of store.frames) {
    const {shards, moved, resharding, isMoving} = shardsAt(store, time, run);
    const hasMoved = resharding && !isMoving;
    const trouble = shards.some(isOut) ? 2 : Number(shards.some(({state}) => state));
    const score = hasMoved ? 4 : trouble + moved + shards.filter(isOut).length / shards.length;
    if (time >= run.mechanisms.warmup && score >= best.score) best = {score, time};
  }
  return best.time;
}

/** @type {(moment: Moment, store: Json, shard: number) => boolean} most of its load is on them */
function takesNewKeys({map, recent}, store, shard) {
  const initial = store.maps[0].key_count;
  if (!store.ordered || !(initial > 0 && map.key_count > initial) || map.owners.at(-1) !== shard)
    return false;
  const [onNewKeys] = requestsByKey(store, recent, initial, map.key_count, 1);
  return onNewKeys > sum(recent.map(({requests}) => requests[shard])) / 2;
}

/** @type {(moment: Moment, store: Json) => string} */
function heatOf(moment, store) {
  const {shards, hotKey} = moment;
  const hot = shards.filter(({state}) => state === 'hot').sort((a, b) => b.share - a.share);
  if (hot.length === 0) return '';
  const [{name, index, share, keys}] = hot;
  const factor = ownersPerKey(store);
  const subject = hot.length > 1 ? `${hot.length} ${store.unit}s are hot: ${name} has` : `${name} is hot:`;
  const isOneKey =
    hotKey && (hotKey.owners?.includes(index) ?? true) && hotKey.share > (factor * share) / 2;
  const heat = `${subject} ${roughPercent(factor * share)} of the requests`;
  if (isOneKey) return `${heat}, most of them for one key`;
  if (takesNewKeys(moment, store, index)) return `${heat}, because new keys all fall into the last range`;
  return `${heat} for ${roughPercent(factor * keys)} of the keys`;
}

/**
 * Why a resharding has yet to move a key, if that is known.
 * @type {(moment: Moment, store: Json, run?: Json) => string}
 */
function obstacleOf({shards, moved, resharding, recent}, {service, unit, reshardings}, run) {
  if (!resharding || moved > 0) return '';
  const {to: now} = recent[recent.length - 1];
  const earlier = reshardings[reshardings.indexOf(resharding) - 1];
  if (earlier && (earlier.to ?? Infinity) > now) return 'for the previous resharding';
  const delay = run?.result.diagnosis?.sharding?.[service]?.reshardings?.[0]?.ring_delay;
  if (now < resharding.from + delay) return `${delay}\u00a0s for gossip (ring_delay)`;
  if (shards.some(({state}) => state === 'cut off')) return `for ${unit}s that are cut off`;
  return shards.some(isOut) ? `for ${unit}s that are unavailable` : '';
}

/** @type {(moment: Moment, store: Json, run?: Json) => string} */
function titleOf(moment, store, run) {
  const {shards, moved, lost, resharding, isMoving, availability} = moment;
  const {unit} = store;
  const refusing = shards.filter(({state}) => state === 'refusing');
  const out = shards.filter((each) => isOut(each) && each.keys > 0 && !refusing.includes(each));
  const data = unit === 'node' ? 'data' : 'keys';
  const held = unit === 'node' ? 'all replicas' : 'the keys';
  const change = resharding
    ? `Going from ${resharding.before} to ${resharding.after} ${unit}s`
    : 'Rebalancing';
  const outage =
    out.length > 1
      ? `${out.length} ${unit}s are unavailable`
      : `${out[0]?.name} ${out[0]?.state === 'no leader' ? 'has no leader' : `is ${out[0]?.state}`}`;
  const gone = shards.filter(({state}) => state === 'lost');
  const obstacle = isMoving && obstacleOf(moment, store, run);
  const impaired = impairedStates.map((state) => {
    const those = shards.filter((each) => each.state === state);
    const subject = those.length > 1 ? `${those.length} ${unit}s are` : `${those[0]?.name} is`;
    const from = state === 'cut off' && unit === 'shard' ? ' from some callers' : '';
    return those.length > 0 && `${subject} ${state}${from}`;
  });
  const parts = [
    lost > 0 &&
      `${gone.length > 1 ? `${gone.length} shards were` : `${gone[0].name} was`} declared lost: ` +
        `${roughPercent(lost)} of the keys were reassigned without their data`,
    (resharding || moved > 0) &&
      `${change} moved ${roughPercent(moved)} of the ${data}${isMoving ? ' so far' : ''}` +
        (obstacle ? `, and waits ${obstacle}` : ''),
    out.length > 0 &&
      `${outage}, with ${roughPercent(sum(out.map(({keys}) => keys)))} of ${held}`,
    refusing.length > 0 &&
      `${refusing.length > 1 ? `${refusing.length} ${out.length > 0 ? 'other ' : ''}shards refuse` : `${refusing[0].name} refuses`} requests` +
        (shards.every((each) => isOut(each) || each.keys === 0) ? ', so no key is available' : ''),
    ...impaired,
    out.length + refusing.length === 0 && heatOf(moment, store),
  ];
  const factor = ownersPerKey(store);
  const spread =
    factor > 1 && factor >= shards.length
      ? `Each of the ${shards.length} nodes has every key`
      : `The keys are spread over ${counted(shards.length, unit)}, and none is hot`;
  const title = parts.filter(Boolean).join('; ') || spread;
  const isTroubled = availability < minAvailability || impaired.some(Boolean);
  return (
    (factor > 1 ? `${title} (replication factor ${factor})` : title) +
    (isTroubled ? `; availability is ${percent(availability)}` : '')
  );
}

/** @type {(scene: Scene, at: Point) => void} */
function markHotKey(scene, at) {
  scene.dot(at, 8, colours.paper, colours.ink);
  scene.text(at, '★', {align: 'center'});
}

/** @param {Shard} [shard] */
function colourOf(shard) {
  if (!shard || isOut(shard)) return shard ? colours.ink : colours.faint;
  if (shard.state === 'hot') return colours.bad;
  if (isImpaired(shard)) return colours.impaired;
  return ['#dcebf6', '#bcd9ee', '#8fc1e6', '#5ba3d4'][Math.min(3, Math.round(2 * shard.load))];
}

/** @type {(centre: Point, radius: number, turn: number) => Point} clockwise from the top */
const onCircle = ([x, y], radius, turn) => [
  x + radius * Math.sin(2 * Math.PI * turn),
  y - radius * Math.cos(2 * Math.PI * turn),
];

/**
 * The sampled keys that a virtual node follows clockwise, with its shard. During a migration the
 * ring is already that of its end.
 * @type {(store: Json, moment: Moment) => {key: number, shard: number}[]}
 */
function virtualNodesOf({partitioner, frames, maps}, {map, resharding, isMoving}) {
  const end = frames.find((/** @type {Json} */ {to}) => to >= (resharding?.to ?? Infinity));
  /** @type {number[]} */
  const owners = (partitioner === 'consistent' && (isMoving ? maps[end?.map] : map)?.owners) || [];
  return owners.flatMap((shard, key) =>
    shard === owners[(key + 1) % owners.length] ? [] : {key, shard},
  );
}

/** @type {(scene: Scene, store: Json, moment: Moment, centre: Point, radius: number) => void} */
function drawHashRing(scene, store, moment, centre, radius) {
  const {map: {owners, before}, moved, lost, hotKey} = moment;
  // Where the nodes would overlap, a stretch of the ring is magnified: that of the hot key, if any.
  const [all, room] = [virtualNodesOf(store, moment), Math.floor(radius / 4)];
  const hot = Math.floor((hotKey?.position ?? NaN) * owners.length);
  const skipped = Math.max(0, Math.min(all.length - room, all.findLastIndex(({key}) => key < hot)));
  const nodes = all.slice(skipped, skipped + room);
  const first = (all[skipped - 1]?.key ?? -1) + 1;
  const end = all[skipped + room] ? nodes[room - 1].key + 1 : owners.length;
  const gap = all.length > room ? 0.08 : 0;
  const nodeTurn = 2.6 / radius;
  const keyTurn = (1 - gap - nodes.length * nodeTurn) / (end - first);
  for (let i = first, turn = gap / 2; i < end; i++, turn += keyTurn) {
    const at = (/** @type {number} */ offset, ahead = 0) =>
      onCircle(centre, radius + offset, turn + ahead);
    scene.line(at(-14), at(0), ownerColour(owners[i]), {weight: Math.min(8, 5 * radius * keyTurn)});
    if (owners[i] !== before[i]) scene.line(at(3), at(13), colours.ink, {weight: 1.6});
    if (i === hot) markHotKey(scene, at(-23));
    const node = nodes.find(({key}) => key === i);
    if (!node) continue;
    const place = at(-7, (keyTurn + nodeTurn) / 2);
    scene.dot(place, 7, colours.paper, ownerColour(node.shard));
    scene.text(place, String(node.shard), {align: 'center', bold: true, size: 11});
    turn += nodeTurn;
  }
  if (nodes.length > 0) scene.subtitle += '; a key (dash) belongs to the next virtual node (circle) clockwise';
  const lines =
    moved + lost > 0
      ? [`${roughPercent(moved + lost)} ${lost > 0 ? 'reassigned' : 'moved'}`, 'marked outside']
      : [gap ? 'keys' : 'all keys', 'colour: the owner'];
  scene.text([centre[0], centre[1] - 9], lines[0], {align: 'center', bold: true, size: 16});
  scene.text([centre[0], centre[1] + 11], lines[1], {align: 'center', fill: colours.dim});
  const heading = gap ? `${roughPercent((end - first) / owners.length)} of the ring, magnified` : 'Keys in order of their hashes';
  scene.text([centre[0], 8], heading, {align: 'center', bold: true});
}

/** @type {(scene: Scene, moment: Moment, centre: Point, radius: number, time: number) => void} */
function drawShardRing(scene, {shards, map, isMoving, hotKey}, centre, radius, time) {
  const gap = Math.min(0.015, 0.2 / shards.length);
  const middles = new Map();
  let turn = 0;
  for (const shard of shards) {
    const length = shard.keys * (1 - gap * shards.length);
    const pieces = Math.ceil(length * 120);
    const at = (/** @type {number} */ piece) =>
      onCircle(centre, radius - 10, turn + length * Math.min(1, piece / pieces));
    for (let i = 0; i < pieces; i++) scene.line(at(i), at(i + 1.5), colourOf(shard), {weight: 20});
    middles.set(shard.index, turn + length / 2);
    if (hotKey?.owners?.includes(shard.index)) markHotKey(scene, at(pieces / 2));
    if (shards.length <= maxLabelled || shard.state === 'hot') {
      scene.text(onCircle(centre, radius + 11, turn + length / 2), String(shard.index), {
        align: 'center',
        bold: true,
      });
    }
    turn += length + gap;
  }
  for (const [from, to, keys] of map.flows) {
    const aside = (((middles.get(to) - middles.get(from) + 1) % 1) - 0.5) * (0.6 / shards.length);
    const start = onCircle(centre, radius - 23, middles.get(from));
    const end = onCircle(centre, radius - 23, middles.get(to) + aside);
    scene.arrow(start, end, colours.dim, {weight: Math.min(4, 0.5 + (35 * keys) / sum(map.keys))});
    const along = (1.5 * time + from / 7) % 1;
    if (isMoving)
      scene.dot(
        /** @type {Point} */ (start.map((each, i) => each + along * (end[i] - each))),
        3,
        colours.behind,
      );
  }
  scene.text(
    [centre[0], 8],
    map.flows.length > 0 ? 'Keys by owner; arrows: to new owners' : 'Keys by owner, coloured by load',
    {align: 'center', bold: true},
  );
}

/** @type {(scene: Scene, moment: Moment, store: Json, width: number) => void} */
function drawRanges(scene, {shards, recent, hotKey, map}, store, width) {
  const {owners, before, flows, key_count: keyCount} = map;
  const moved = flows.length;
  const x = (/** @type {number} */ i) => (width * i) / owners.length;
  /** @type {(all: number[], top: number, isNow: boolean) => void} */
  const strip = (all, top, isNow) => {
    for (let from = 0, to = 0; from < all.length; from = to) {
      while (all[to] === all[from]) to++;
      const shard = shards.find(({index}) => index === all[from]);
      scene.box([x(from), top], [x(to) - 1, top + 30], isNow ? colourOf(shard) : colours.shade);
      const label = [shard?.name, String(all[from])].find(
        (each) => each && widthOf(each) + 4 < x(to - from),
      );
      const fill = isNow && shard && isOut(shard) ? colours.paper : colours.ink;
      scene.text([x(from + to) / 2, top + 15], label ?? '', {align: 'center', fill});
    }
  };
  const top = moved > 0 ? 84 : 26;
  scene.text(
    [0, 8],
    `Key ranges${moved > 0 ? ' before and now' : ''}, coloured by their shard's load`,
    {bold: true},
  );
  if (moved > 0) strip(before, 26, false);
  strip(owners, top, true);
  for (let i = 0; i < owners.length; i++) {
    if (owners[i] === before[i]) continue;
    scene.arrow([x(i + 0.5), 60], [x(i + 0.5), top - 4], colours.dim);
    i += 3;
  }
  const bins = requestsByKey(store, recent, 0, keyCount, recent[0].by_range.length);
  const [floor, step] = [scene.height - 20, width / bins.length];
  const scale = (floor - top - 58) / Math.max(1, ...bins, (4 * sum(bins)) / bins.length);
  bins.forEach((each, i) =>
    scene.box([i * step, floor - each * scale - 0.5], [(i + 1) * step - 1, floor], colours.dim),
  );
  if (hotKey?.position !== undefined) {
    const bin = Math.min(bins.length - 1, Math.floor((bins.length * hotKey.key) / keyCount));
    markHotKey(scene, [(bin + 0.5) * step, floor - bins[bin] * scale + 8]);
  }
  scene.text([0, top + 46], 'Requests by key', {bold: true});
  scene.text([0, floor + 11], 'key 0', {fill: colours.dim});
  scene.text([width, floor + 11], `key ${count(Math.max(0, keyCount - 1))}`, {
    align: 'right',
    fill: colours.dim,
  });
}

/** @type {(scene: Scene, shards: Shard[], left: number, hasSwatches: boolean) => void} */
function drawLoads(scene, shards, left, hasSwatches) {
  const trouble = (/** @type {Shard} */ shard) => (isOut(shard) ? 2 : Number(isImpaired(shard)));
  const shown = [...shards]
    .sort((a, b) => trouble(b) - trouble(a) || b.rate - a.rate)
    .slice(0, Math.floor((scene.height - 24) / 15))
    .sort((a, b) => a.index - b.index);
  const step = Math.min(32, (scene.height - 24) / shown.length);
  const start = left + 22 + Math.min(120, Math.max(...shown.map(({name}) => widthOf(name))));
  const mean = sum(shards.map(({rate}) => rate)) / sum(shards.map(({load}) => load)) || 1;
  const lengths = shown.map(({rate, migration}) => rate + migration);
  const labels = shown.map(({rate, migration, state}) => {
    if (state === 'lost') return 'declared lost';
    const rates = [count(Math.round(rate)), migration >= 0.5 && count(Math.round(migration))];
    return [rates.filter(Boolean).join(' + '), state].filter(Boolean).join(', ');
  });
  const room = scene.width - start - Math.max(100, ...labels.map(widthOf));
  const scale = Math.max(20, room) / Math.max(hotFactor * mean, ...lengths);
  const extra = shown.some(({migration}) => migration >= 0.5) ? ' + migration (grey)' : '';
  const part = shown.length < shards.length ? ` (${shown.length} of ${shards.length})` : '';
  scene.text([left, 8], `Requests${extra ? '/s' : ' per second'}${extra}${part}`, {bold: true});
  shown.forEach((shard, row) => {
    // A shard without requests still shows the colour that the legend names.
    const y = 24 + (row + 0.5) * step;
    const end = start + Math.max(3 * trouble(shard), scale * shard.rate);
    if (hasSwatches) scene.dot([left + 5, y], 4, ownerColour(shard.index));
    scene.text(
      [left + 15, y],
      widthOf(shard.name) > 120 ? `${fitted(shard.name, 100)}${shard.index}` : shard.name,
    );
    scene.box([start, y - 0.36 * step], [end, y + 0.36 * step], colourOf(shard));
    const tip = end + scale * shard.migration;
    scene.box([end, y - 0.18 * step], [tip, y + 0.18 * step], colours.faint);
    scene.text([tip + 5, y], labels[row], {bold: shard.state !== ''});
  });
}

/** @param {Json} store */
function partitioningOf({partitioner, virtual_nodes: points, unit}) {
  const hasRing = ['consistent', 'bounded', 'geographic'].includes(partitioner ?? 'consistent');
  const name = partitioner ? `, partitioner "${partitioner}"` : '';
  return hasRing && points ? `${name}, ${counted(points, 'virtual node')} per ${unit}` : name;
}

/**
 * @param {Json} store an entry of `shards` in mechanisms.json
 * @param {number} time
 * @param {import('./scene.mjs').Size} size
 * @param {Json} [run]
 */
export function shardScene(store, time, {width, height}, run) {
  const scene = new Scene({width, height: Math.max(200, height)});
  const moment = shardsAt(store, time, run);
  const room = 0.62 * width;
  const radius = Math.min(room / 4 - 22, scene.height / 2 - 30);
  const middle = scene.height / 2 + 10;
  const hasHashRing = !store.ordered && store.unit === 'shard';
  scene.title = titleOf(moment, store, run);
  const {recent, shards, hotKey} = moment;
  const span = recent[recent.length - 1].to - recent[0].from;
  const legend = [
    shards.some((each) => isSound(each) && each.rate > 0) && 'deeper blue is more',
    shards.some(({state}) => state === 'hot') &&
      `orange is hot: over ${hotFactor} times the mean, and more than chance`,
    shards.some(isImpaired) && 'purple is unreachable or failing for some callers',
    shards.some(isOut) && 'black is unavailable',
  ];
  scene.subtitle =
    `${store.service} at ${time.toFixed(1)} s${partitioningOf(store)}; ` +
    [`load is of the last ${span.toFixed(1)} s`, ...legend].filter(Boolean).join('; ');
  if (ownersPerKey(store) > 1)
    scene.subtitle += `; a request counts for all ${ownersPerKey(store)} replicas of its key`;
  if (hotKey?.owners)
    scene.subtitle += `; ★ is the hot ${keyName(hotKey.key)}, with ${roughPercent(hotKey.share)} of the requests`;
  if (hasHashRing) drawHashRing(scene, store, moment, [room / 4, middle], radius);
  if (store.ordered) drawRanges(scene, moment, store, room);
  else drawShardRing(scene, moment, [room * (hasHashRing ? 0.75 : 0.5), middle], radius, time);
  drawLoads(scene, moment.shards, room + 24, hasHashRing);
  return scene;
}
