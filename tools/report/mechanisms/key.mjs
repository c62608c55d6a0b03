// One key: the version at each replica over time, and the replicas that a write and a read reached.
import {counted} from '../words.mjs';
import {markOf, momentOf, positionAmong} from './close_up.mjs';
import {leadsAt, ownsKey, successorOf} from './roles.mjs';
import {
  bandName,
  bandsOf,
  colours,
  fitted,
  inEffect,
  keyName,
  Scene,
  versionName,
  widthOf,
} from './scene.mjs';

/** @typedef {import('./scene.mjs').Json} Json @typedef {import('./scene.mjs').Point} Point */
/** @typedef {(row: number) => number} Rows */

/** @type {(replica: Json, time: number) => number} */
export const versionAt = ({versions}, time) => inEffect(versions, time)?.version ?? 0;

/** @type {(replica: Json, time: number) => Json} */
const conditionAt = ({conditions}, time) => inEffect(conditions, time) ?? {role: 'up', side: 0};

/** @type {(replicas: Json[], time: number) => number[]} the different ones of running replicas */
export const versionsAt = (replicas, time) => [
  ...new Set(
    replicas
      .filter((each) => each.versions.length > 0 && conditionAt(each, time).role !== 'down')
      .filter((each) => ownsKey(each, time))
      .map((each) => versionAt(each, time)),
  ),
];

/**
 * The latest read at `time`, the newest write acknowledged before it, and the replicas of both.
 * A lost write stands alone until the next operation completes.
 * @type {(key: Json, time: number) => {read?: Json, write?: Json, overlap: string[]}}
 */
export function pairAt(key, time) {
  /** @type {Json[]} */
  const done = key.operations.filter(
    (/** @type {Json} */ each) => each.outcome === 'ok' && momentOf(each) <= time,
  );
  done.sort((a, b) => momentOf(a) - momentOf(b) || a.anomalous - b.anomalous);
  const last = done.at(-1);
  if (last?.anomalous && last.kind !== 'get') return {write: last, overlap: []};
  const read = done.findLast(({kind}) => kind === 'get');
  const write = read ? done.find(({id}) => id === read.latest_write) : last;
  const isWritten = (/** @type {string} */ name) => write?.reached.includes(name);
  return {read, write, overlap: read?.reached.filter(isWritten) ?? []};
}

/** @type {(key: Json, run: Json) => number} for a still picture: a stale read, else a lost write */
export function tellingTimeOfKey(key, {faults, duration}) {
  let best = {score: -1, time: duration};
  for (const operation of key.operations) {
    const time = momentOf(operation);
    if (time > duration && !operation.anomalous) continue;
    const {read, write, overlap} = pairAt(key, time);
    const isFaulty = faults.some(
      (/** @type {Json} */ {from, to}) => from <= time && time < (to ?? Infinity),
    );
    const signs = [
      isFaulty,
      write,
      isFaulty && versionsAt(key.replicas, time).length > 1,
      overlap.length === 1,
    ];
    const anomaly = (read ?? write)?.anomalous ? (read ? 20 : 10) : failureAt(key, time) ? 5 : 0;
    const score = signs.filter(Boolean).length + anomaly + ((read ?? write) === operation ? 2 : 0);
    if (score >= best.score) best = {score, time};
  }
  return best.time;
}

/** Quorums need not overlap where a leader orders the writes. @param {Record<string, Json[]>} key */
const hasLeader = ({replicas}) =>
  replicas.some(({conditions}) => conditions.some((/** @type {Json} */ {role}) => role === 'leader'));

/** @type {(key: Json, time: number) => string} Says if the latest request lacked replicas. */
function failureAt(key, time) {
  const {operations, replicas} = /** @type {Record<string, Json[]>} */ (key);
  const latest = operations.findLast(({invoked}) => invoked <= time);
  const down = replicas.filter((each) => stateOf(each, time, 0) === 'down').length;
  if (!latest || latest.outcome === 'ok') return '';
  const failed = `A ${latest.kind === 'get' ? 'read' : 'write'} failed`;
  const all = `the key's ${key.replication_factor} replicas`;
  if (down > 0) return `${failed} with ${down} of ${all} down`;
  const server = replicas.find(({name}) => name === latest.server);
  if (!server) return '';
  const owners = replicas.filter((each) => each.versions.length > 0 && ownsKey(each, time));
  const near = owners.filter(
    (each) => conditionAt(each, time).side === conditionAt(server, time).side,
  );
  return 2 * near.length <= owners.length
    ? `${failed} at ${server.name}, whose side of the partition has ${near.length} of ${all}`
    : '';
}

/** None beside a failure: an earlier success would be taken for it. @type {typeof pairAt} */
function shownPairAt(key, time) {
  const pair = pairAt(key, time);
  return !(pair.read ?? pair.write)?.anomalous && failureAt(key, time) ? {overlap: []} : pair;
}

/** @type {(key: Json, time: number) => string} */
function titleOf(key, time) {
  const {read, write, overlap} = shownPairAt(key, time);
  if (!read && !write && failureAt(key, time)) return failureAt(key, time);
  if (!write && read?.anomalous) return `A read returned the stale ${versionName(read.version)}`;
  if (!write)
    return read
      ? 'The latest read began before any write was acknowledged'
      : 'No write is acknowledged yet';
  const wrote = `The write of ${versionName(write.version)}`;
  const reached =
    write.reached.length > 0
      ? `${wrote} was confirmed by ${write.reached.length} of ${key.replication_factor} replicas`
      : `${wrote} was acknowledged`;
  if (!read && write.anomalous) return `${reached} and was later lost`;
  if (!read) return reached;
  const value = `${read.anomalous ? 'the stale ' : ''}${versionName(read.version)}`;
  const returned = `the read returned ${value}`;
  const server = key.replicas.find((/** @type {Json} */ {name}) => name === read.server);
  if (server && hasLeader(key)) {
    const leads = leadsAt(server, read.invoked) || leadsAt(server, read.completed);
    const leader = successorOf(key.replicas, server.name, momentOf(read)) ? 'the old leader ' : 'the leader ';
    return `${reached}${write.anomalous ? ' and lost' : ''}; ${leads ? leader : ''}${server.name} answered a read with ${value}`;
  }
  if (read.reached.length === 0 || write.reached.length === 0) {
    return `${reached}; ${returned}${read.server ? ` from ${read.server}` : ''}`;
  }
  const meets = overlap.length > 0;
  const sets = meets ? `they overlap in ${overlap.length}` : 'no overlap';
  const link = meets === read.anomalous ? 'but' : 'and';
  const luck =
    !meets && !read.anomalous ? `${versionName(read.version)} arrived in time` : returned;
  return `${reached} and a read heard from ${read.reached.length}: ${sets}, ${link} ${luck}`;
}

/** @type {Record<string, (scene: Scene, at: Point) => void>} */
const marks = {
  write: (scene, [x, y]) => scene.line([x, y - 4], [x, y + 4], colours.write, {weight: 4}),
  read: (scene, at) => scene.dot(at, 2, colours.paper, colours.read),
  'stale read': (scene, at) => scene.dot(at, 3, colours.bad),
  'lost write': (scene, [x, y]) =>
    scene.text([x, y], '▲', {align: 'center', fill: colours.bad, size: 14}),
  failed: (scene, at) => scene.cross(at, 3, colours.ink),
};

/** @type {Record<string, string>} */
const fills = {
  newest: colours.current,
  behind: colours.behind,
  down: colours.faint,
  'not an owner': colours.paper,
};

/** @type {(replica: Json, time: number, newest: number) => string} */
function stateOf(replica, time, newest) {
  if (!ownsKey(replica, time)) return 'not an owner';
  if (conditionAt(replica, time).role === 'down') return 'down';
  const version = versionAt(replica, time);
  return version < 0 || version === newest ? 'newest' : 'behind';
}

/** @type {WeakMap<Json, Json[][]>} */
const knownStretches = new WeakMap();

/** @param {Json} key @returns {Json[][]} by replica, the times with one version and one state */
function stretchesOf(key) {
  const known = knownStretches.get(key);
  if (known) return known;
  /** @type {Json[]} */
  const replicas = key.replicas;
  const changes = replicas.flatMap((each) =>
    [each.versions, each.conditions, each.ownership ?? []].flat(),
  );
  const all = replicas.map(() => /** @type {Json[]} */ ([]));
  for (const from of [...new Set(changes.map(({at}) => at))].sort((a, b) => a - b)) {
    const newest = Math.max(...versionsAt(replicas, from));
    replicas.forEach((replica, i) => {
      const [version, state] = [versionAt(replica, from), stateOf(replica, from, newest)];
      const last = all[i].at(-1);
      const isSame = last?.version === version || !ownsKey(replica, from);
      if (replica.versions.length === 0 || (last?.state === state && isSame))
        return;
      if (last) last.to = from;
      all[i].push({from, to: Infinity, version, state, isNew: last?.version !== version});
    });
  }
  knownStretches.set(key, all);
  return all;
}

/** @type {(scene: Scene, stretches: Json[], x: (time: number) => number, y: number) => void} */
function drawVersions(scene, stretches, x, y) {
  for (const {from, to, version, state, isNew} of stretches) {
    const room = x(to) - x(from);
    if (room > 0.1)
      scene.box([x(from) + (isNew && room > 4 ? 1 : 0), y - 9], [x(to), y + 9], fills[state]);
    const label = ['newest', 'behind'].includes(state) ? versionName(version) : state;
    if (room > widthOf(label) + 3)
      scene.text([x(from) + room / 2, y], label, {align: 'center', size: 11});
  }
}

/**
 * @type {(scene: Scene, repairs: Json[], x: (time: number) => number,
 *   y: (node: string) => number) => void}
 */
function drawRepairs(scene, repairs, x, y) {
  for (const {kind, at, node, from} of repairs.filter((each) => y(each.node) > 0)) {
    const towards = y(from) > 0 ? Math.sign(y(node) - y(from)) : 0;
    if (towards) scene.arrow([x(at), y(from)], [x(at), y(node) - 7 * towards], colours.repair);
    scene.dot([x(at), y(node)], 7, kind === 'hint stored' ? colours.paper : colours.repair, colours.repair);
    const fill = kind === 'hint stored' ? colours.repair : colours.paper;
    scene.text([x(at), y(node)], kind.startsWith('hint') ? 'H' : '+', {align: 'center', bold: true, size: 11, fill});
  }
}

/** @type {(scene: Scene, key: Json, pair: ReturnType<typeof pairAt>, time: number, left: number, y: Rows) => void} */
function drawSets(scene, key, {read, write, overlap}, time, left, y) {
  const newest = Math.max(...versionsAt(key.replicas, time));
  const heading = {align: 'center', bold: true};
  scene.text([left + 30, 8], 'now', heading);
  const sets = [
    {operation: write, name: 'write', x: left + 100, fill: write?.anomalous ? colours.bad : colours.write},
    {
      operation: read,
      name: 'read',
      x: left + 170,
      fill: read?.anomalous ? colours.bad : colours.read,
    },
  ];
  for (const {operation, name, x, fill} of sets) {
    if (operation)
      scene.text([x, 8], `${name} ${operation.version < 0 ? '' : versionName(operation.version)}`, {
        ...heading,
        fill,
      });
  }
  key.replicas.forEach((/** @type {Json} */ replica, /** @type {number} */ row) => {
    const isReached = sets.some(({operation}) => operation?.reached.includes(replica.name));
    if (!ownsKey(replica, time) && !isReached) return;
    const isReplica = replica.versions.length > 0;
    if (isReplica)
      scene.box(
        [left, y(row) - 11],
        [left + 60, y(row) + 11],
        fills[stateOf(replica, time, newest)],
      );
    scene.text(
      [left + 30, y(row)],
      isReplica ? bandName(inEffect(bandsOf(replica), time) ?? {first: 0, version: 0}) : 'fallback',
      heading,
    );
    if (overlap.includes(replica.name) && !hasLeader(key)) {
      scene.line([left + 100, y(row)], [left + 170, y(row)], colours.ink, {weight: 3});
      scene.text([left + 135, y(row) - 10], 'overlap', {align: 'center', size: 11});
    }
    for (const {operation, name, x, fill} of sets) {
      if (!operation) continue;
      const isIn = operation.reached.includes(replica.name);
      scene.dot(
        [x, y(row)],
        isIn ? 10 : 3,
        isIn ? fill : colours.paper,
        isIn ? fill : colours.faint,
      );
      if (isIn) scene.text([x, y(row)], name[0].toUpperCase(), {...heading, fill: colours.paper});
    }
  });
}

/** @type {(scene: Scene, operations: Json[], repairs: Json[], y: number) => void} */
function drawLegend(scene, operations, repairs, y) {
  let x = 0;
  for (const name of ['newest', 'behind', ...Object.keys(marks), ...new Set(repairs.map(({kind}) => kind))]) {
    if (name in fills) scene.box([x, y - 6], [x + 14, y + 6], fills[name]);
    else if (!(name in marks)) drawRepairs(scene, [{kind: name}], () => x + 8, () => y);
    else if (operations.some((each) => markOf(each) === name)) marks[name](scene, [x + 8, y]);
    else continue;
    scene.text([x + 19, y], name, {fill: colours.dim});
    x += widthOf(name) + 26;
  }
}

/** @type {(scene: Scene, replicas: Json[], time: number, y: Rows) => void} */
function drawNames(scene, replicas, time, y) {
  const sides = [...new Set(replicas.map((each) => conditionAt(each, time).side))];
  const hasRegions = replicas.some(({region}) => region !== replicas[0].region);
  replicas.forEach((replica, row) => {
    const {role, side} = conditionAt(replica, time);
    const notes = [
      sides.length > 1 && `side ${sides.indexOf(side) + 1}`,
      hasRegions && replica.region,
    ];
    const owns = ownsKey(replica, time);
    const isOld = role === 'leader' && successorOf(replicas, replica.name, time);
    const name = role === 'up' || !owns ? replica.name : `${replica.name} ${isOld ? 'old ' : ''}${role}`;
    scene.text([0, y(row) - 2], fitted(name, 148), owns ? {bold: true} : {fill: colours.dim});
    scene.text([0, y(row) + 11], fitted(notes.filter(Boolean).join(', '), 170), {
      fill: colours.dim,
      size: 11,
    });
  });
}

/**
 * With gaps for centred labels.
 * @type {(scene: Scene, x: number, top: number, bottom: number) => void}
 */
function drawPlayhead(scene, x, top, bottom) {
  const crossed = scene.shapes.texts.filter(
    (each) => each.y > top && each.y < bottom && Math.abs(each.x - x) < widthOf(each.text) / 2 + 1,
  );
  let from = top;
  for (const {y} of crossed.sort((a, b) => a.y - b.y)) {
    if (y - 7 > from) scene.line([x, from], [x, y - 7], colours.ink);
    from = y + 7;
  }
  if (bottom > from) scene.line([x, from], [x, bottom], colours.ink);
}

/** @param {number} duration */
function ticksUntil(duration) {
  const unit = 10 ** Math.floor(Math.log10(duration / 8));
  const tick = unit * ([1, 2, 5].find((each) => duration / (unit * each) <= 8) ?? 10);
  return Array.from({length: Math.floor(duration / tick) + 1}, (_, i) => i * tick);
}

/**
 * @param {Json} key a `followed_key` of mechanisms.json
 * @param {Json} run that file
 * @param {number} playhead
 * @param {import('./scene.mjs').Size} size
 * @param {import('./close_up.mjs').CloseUp} [closeUp] in place of the whole run
 */
export function keyScene(key, {faults, duration}, playhead, {width, height}, closeUp) {
  const {replicas, operations: sample} = /** @type {Record<string, Json[]>} */ (key);
  const {time = playhead, operations = sample, repairs = [], times, title} = closeUp ?? {};
  const pair = title ? {overlap: []} : shownPairAt(key, time);
  const rowOf = (/** @type {Json} */ {server, reached}) =>
    [server, ...reached]
      .map((node) => replicas.findIndex(({name}) => name === node))
      .find((row) => row >= 0) ?? replicas.length;
  const rows = Math.max(replicas.length - 1, ...operations.map(rowOf)) + 1;
  const step = Math.max(28, Math.min(64, (height - 58) / rows));
  const [left, right, top, bottom] = [160, width - (title ? 80 : 225), 18, 18 + rows * step];
  const scene = new Scene({width, height: bottom + 40});
  const x = (/** @type {number} */ at) =>
    left + (times ? positionAmong(times, at) : Math.min(at / duration, 1)) * (right - left);
  const y = (/** @type {number} */ row) => top + (row + 0.5) * step - 4;

  scene.title = title ?? titleOf(key, time);
  const versions = versionsAt(replicas, time).length;
  const {read, write} = pair;
  const sets =
    (write ? `; W marks those that confirmed the write at ${write.completed.toFixed(1)} s` : '') +
    (read ? `; R marks those that answered the read at ${momentOf(read).toFixed(1)} s` : '');
  const agreement =
    ['all replicas are down', 'the running replicas agree'][versions] ??
    `the replicas hold ${versions} versions`;
  const omitted =
    key.replicas_omitted > 0 ? `; ${counted(key.replicas_omitted, 'node')} not shown` : '';
  scene.subtitle =
    `${keyName(key.key)} of ${key.service} at ${time.toFixed(1)} s: ${agreement}${sets}${omitted}`;
  scene.shade(faults.filter((/** @type {Json} */ {from, to}) => x(from) < right && x(to ?? Infinity) > left), x, top, bottom);
  drawNames(scene, replicas, time, y);
  if (rows > replicas.length)
    scene.text([0, y(replicas.length) + 15], 'at no replica', {fill: colours.dim});
  stretchesOf(key).forEach((stretches, row) => drawVersions(scene, stretches, x, y(row)));
  for (const each of operations) {
    const [at, level] = [x(each.invoked), y(rowOf(each)) + 14];
    marks[markOf(each)](scene, [at, level]);
    if (times && each.outcome === 'ok')
      scene.label([at + 5, level], versionName(each.version), {align: 'left', size: 11, fill: each.anomalous ? colours.bad : colours.dim});
  }
  drawRepairs(scene, repairs, x, (node) => y(replicas.findIndex(({name}) => name === node)));
  for (const at of times ?? ticksUntil(duration)) {
    scene.label([x(at), bottom + 10], `${Number(at.toFixed(times ? 3 : 9))} s`, {align: 'center', fill: colours.dim});
  }
  drawLegend(scene, operations, repairs, bottom + 31);
  if (!title) drawPlayhead(scene, x(time), top, bottom);
  drawSets(scene, key, pair, (title && times?.at(-1)) || time, right + 15, y);
  return scene;
}
