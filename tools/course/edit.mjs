// Applies --set to a lesson's table, so that each label stays true. An edit of a setting in which
// the cases differ adds a case, and any other edit changes all of them.
import {readFileSync} from 'node:fs';

import {subjectOf} from './metrics.mjs';

/**
 * @typedef {import('./experiment.mjs').Experiment} Experiment
 * @typedef {import('./experiment.mjs').Cell} Cell
 * @typedef {(file: string) => string[]} Edit  It gives a file's assignments, as "/pointer=value".
 * @typedef {{distance: number, owners: string, values: string, overrides: string[]}} Contact
 *   How an edit meets a cell: the number of calls from what the cell measures to the nearest
 *   services that it changes, what their files set, and what the cell's run sets in its place.
 */

/** Parts that never call each other are this far apart. They may still share a host or a link. */
const unconnected = 1000;

const pointerOf = (/** @type {string} */ assignment) => assignment.split('=')[0];

/** @type {(assignment: string) => [string, string]} Splits off its service or workload. */
function ownerAndKey(assignment) {
  const [, owner = '', key] =
    /^(?:\/(?:services|workloads)\/([^/]+))?\/?(.*)/.exec(pointerOf(assignment)) ?? [];
  return [owner, key];
}

/** A file that only the program can read counts as empty. @param {string} file */
function readScenario(file) {
  try {
    return JSON.parse(readFileSync(file, 'utf8'));
  } catch (error) {
    if (error instanceof SyntaxError) return {};
    throw error;
  }
}

/** @type {(scenario: any, from: string, to: string) => number} Counts calls in both directions. */
function distanceBetween({services, workloads}, from, to) {
  const parts = {...services, ...workloads};
  if (!parts[from] || !parts[to]) return 0;
  /** @type {(caller: string, callee: string) => boolean} */
  const calls = (caller, callee) =>
    JSON.stringify({...parts[caller], on: 0, from: 0, model: 0, preset: 0})
      .split(`"${callee}"`)
      .slice(1)
      .some((rest) => !rest.startsWith(':'));
  const distances = new Map([[from, 0]]);
  for (const [near, distance] of distances) {
    for (const far of Object.keys(parts)) {
      if (!distances.has(far) && (calls(near, far) || calls(far, near)))
        distances.set(far, distance + 1);
    }
  }
  return distances.get(to) ?? unconnected;
}

/** @type {(cell: Cell, edit: Edit) => Contact | null} Null if the cell is written by hand. */
function contactOf({run, template = ''}, edit) {
  if (!run) return null;
  const set = edit(run[0]);
  const scenario = set.length > 0 ? readScenario(run[0]) : {};
  const distances = set.map((each) =>
    distanceBetween(scenario, subjectOf({template}), ownerAndKey(each)[0]),
  );
  const distance = Math.min(...distances);
  const nearest = set.filter((_, i) => distances[i] === distance);
  const valueOf = (/** @type {string} */ each) =>
    pointerOf(each)
      .split('/')
      .slice(1)
      .reduce((parent, key) => parent?.[key], scenario);
  /** @type {(a: string, b: string) => boolean} */
  const isWithin = (a, b) => `${pointerOf(a)}/`.startsWith(`${pointerOf(b)}/`);
  return {
    distance,
    owners: [run[0], ...new Set(nearest.map((each) => ownerAndKey(each)[0]))].join(),
    values: JSON.stringify(nearest.map((each) => [ownerAndKey(each)[1], valueOf(each)])),
    overrides: run
      .map((word) => word.replace(/^--(seed|scale)=/, '/$1='))
      .filter((word) => set.some((each) => isWithin(word, each) || isWithin(each, word))),
  };
}

/** @type {(contacts: (Contact | null)[]) => boolean} */
const differ = (contacts) =>
  new Set(contacts.flatMap((each) => (each ? JSON.stringify({...each, owners: ''}) : []))).size > 1;

/** @type {(label: string, set: string[]) => string} As "R=1, W=1, but read_quorum=2". */
function labelWith(label, set) {
  const named = set.map((each) => each.replace(/^\/(?:(?:services|workloads)\/[^/=]+\/)?/, ''));
  return `${label}, but ${[...new Set(named)].join(' ')}`;
}

/**
 * Whether a label such as "R=2, W=1" states a number that the edit replaces.
 * @type {(label: string, contact: Contact | null) => boolean}
 */
const isStatedBy = (label, contact) =>
  [...(contact?.values.replace(/"seed",\d+/, '').matchAll(/(?<=,"?)[\d.]+/g) ?? [])].some(
    ([number]) =>
      label
        .match(/(?<![\w.])\d+(?:[,.]\d+)*/g)
        ?.some((each) => each.replaceAll(',', '') === number),
  );

/** @type {(experiment: Experiment, edit: Edit) => Experiment} It simulates nothing. */
export function edited(experiment, edit) {
  const {metrics, cases} = experiment;
  const rows = cases.map((each) => {
    const contacts = each.cells.map((cell) => contactOf(cell, edit));
    const measuring = contacts.filter((_, m) =>
      subjectOf({template: each.cells[m].template ?? ''}),
    );
    const [nearest] = (measuring.length > 0 ? measuring : contacts)
      .flatMap((contact) => contact ?? [])
      .sort((a, b) => a.distance - b.distance);
    return {...each, contacts, nearest, overrides: each.cells.flatMap(({run = []}) => run).length};
  });
  const distance = Math.min(...rows.map(({nearest}) => nearest?.distance ?? Infinity));
  if (distance === Infinity) return experiment;
  // An added case starts from the plainest case of each system that the edit changes.
  const bases = rows
    .filter(({nearest}) => nearest?.distance === distance)
    .sort((a, b) => a.overrides - b.overrides)
    .filter(
      ({nearest}, i, all) =>
        distance === unconnected ||
        all.findIndex((each) => each.nearest.owners === nearest.owners) === i,
    );
  const addsCase =
    distance === unconnected ||
    metrics.some((_, m) => differ(rows.map(({contacts}) => contacts[m]))) ||
    rows.some(({label, nearest}) => isStatedBy(label, nearest));

  // The metrics vary a setting too if several of them measure the same thing.
  const [{cells, contacts}] = bases;
  const kindOf = (/** @type {number} */ m) => cells[m].template?.replace(/ of [^,:}]+/g, '');
  const alike = (/** @type {number} */ m) =>
    contacts
      .filter((_, other) => kindOf(other) === kindOf(m))
      .map((each) => each && (addsCase ? {...each, distance: 0, values: ''} : each));
  const reached = [...metrics.keys()].filter((m) => Number(contacts[m]?.distance) < unconnected);
  const isVaried = (/** @type {number} */ m) =>
    differ(alike(m)) || isStatedBy(metrics[m], contacts[m]);
  const added = reached
    .filter(isVaried)
    .sort((a, b) => Number(contacts[a]?.distance) - Number(contacts[b]?.distance))
    .filter((m, i, all) => all.findIndex((other) => kindOf(other) === kindOf(m)) === i);

  /** @type {Cell} */
  const blank = {text: ''};
  const setOf = (/** @type {Cell[]} */ own) => own.flatMap(({run}) => (run ? edit(run[0]) : []));
  /** @type {(cell: Cell, isNew: boolean) => Cell} */
  const changed = (cell, isNew) => {
    const set = setOf([cell]);
    if (!cell.run || set.length === 0) return isNew ? blank : cell;
    // An edit of /seed replaces the run's own --seed.
    const options = set.map((each) => `-${pointerOf(each).replace('/', '-')}=`);
    const kept = cell.run.filter((word) => !options.some((option) => word.startsWith(option)));
    const run = [...kept, ...set.flatMap((each) => ['--set', each])];
    return {...cell, run, text: isNew ? '' : cell.text};
  };
  /** @type {(own: Cell[], isNew: boolean) => Cell[]} */
  const changedCase = (own, isNew) => [
    ...own.map((cell, m) => (isVaried(m) ? (isNew ? blank : cell) : changed(cell, isNew))),
    ...added.map((m) => changed(own[m], true)),
  ];
  return {
    ...experiment,
    plot: undefined,
    metrics: [...metrics, ...added.map((m) => labelWith(metrics[m], setOf([cells[m]])))],
    cases: addsCase
      ? [
          ...cases.map((each) => ({...each, cells: [...each.cells, ...added.map(() => blank)]})),
          ...bases.map((each) => ({
            label: labelWith(each.label, setOf(each.cells)),
            cells: changedCase(each.cells, true),
          })),
        ]
      : cases.map((each) => ({...each, cells: changedCase(each.cells, false)})),
  };
}
