// Holds what a program writes today against what a release wrote: all that was there must still be
// there. Prints what is missing, and fails if anything is.
//
//   compare.mjs keys OLD NEW...            files, keys and columns, for each pair of results
//   compare.mjs values OLD NEW...          the points of plot's CSV, or the scenario of `run --json`
//   compare.mjs schema OLD NEW             properties and choices of two JSON schemas
//   compare.mjs flags PROGRAM              prints every command with its arguments and options
//   compare.mjs starters PROGRAM           prints the services and workloads of each `init MODEL`
//   compare.mjs store-defaults PROGRAM DIR writes each scenario as run beside it (for make.sh)
import {execFileSync, spawnSync} from 'node:child_process';
import {existsSync, mkdtempSync, readdirSync, readFileSync, statSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';

const read = (/** @type {string} */ path) => readFileSync(path, 'utf8');
const isObject = (/** @type {unknown} */ value) => typeof value === 'object' && value !== null;

/** @param {string} folder @returns {string[]} every file below it */
const filesIn = (folder) =>
  readdirSync(folder).flatMap((name) => {
    const path = join(folder, name);
    return statSync(path).isDirectory() ? filesIn(path) : [path];
  });

/**
 * The paths of all keys. The members of a list share one path, and so do a workload's phases: which
 * keys one phase has depends on what happened in it. For the same reason what explains a verdict,
 * the classes that trials measured, the flows of keys, and notes count only as a whole.
 * @param {any} value @param {string} at @returns {string[]}
 */
function keyPaths(value, at = '') {
  if (!isObject(value)) return [at];
  if (/\/(classes|witness|violations|flows|(verbose_)?notes)$/.test(at)) return [at];
  // Release 0.9 has no such findings and tables, as earlier-releases.md says.
  if (['median_rise', 'slowest_hop', 'causes'].includes(value.id)) return [];
  // A router no longer derives this default, as upgrading.md says.
  delete value.router_connect_timeout;
  const shared = Array.isArray(value) || at.endsWith('/phases');
  const below = Object.entries(value).flatMap(([key, member]) =>
    keyPaths(member, `${at}/${shared ? '*' : key}`),
  );
  return [at, ...below];
}

/** @param {string} text of `run --stream` @returns {string[]} the keys of each type of line */
function streamKeys(text) {
  const lines = text.trim().split('\n').map((line) => JSON.parse(line));
  return [
    `first line ${lines[0].type}`,
    `last line ${lines.at(-1).type}`,
    ...lines.flatMap((line) => keyPaths(line, line.type)),
  ];
}

/** @param {string} path @returns {string[]} keys, or columns and metrics */
function namesIn(path) {
  if (path.endsWith('.vl.json')) return []; // how a chart is drawn may change
  if (path.endsWith('.json')) return keyPaths(JSON.parse(read(path)));
  if (path.endsWith('.stream')) return streamKeys(read(path));
  if (path.endsWith('.txt')) return read(path).split('\n');
  if (!/\.(jsonl|csv)$/.test(path)) return [];
  const lines = read(path).trim().split('\n');
  if (path.endsWith('.jsonl')) return lines.flatMap((line) => keyPaths(JSON.parse(line)));
  const [columns, ...rows] = lines.map((line) => line.replaceAll('"', '').split(','));
  const metric = columns.indexOf('metric');
  return [
    ...columns.map((name, i) => `column ${i + 1} ${name}`),
    ...rows.map((row) => `metric ${row[metric]}`),
  ];
}

/** @param {string[]} before @param {string[]} now @returns {string[]} */
function lost(before, now) {
  const kept = new Set(now);
  return [...new Set(before)].filter((name) => !kept.has(name));
}

/** @param {any} value @param {string} at @returns {string[]} such as /seed=1 */
const leaves = (value, at) =>
  isObject(value)
    ? Object.entries(value).flatMap(([key, member]) => leaves(member, `${at}/${key}`))
    : [`${at}=${value}`];

/** @param {string} path @returns {string[]} without the labels, which are meant for people */
function valuesIn(path) {
  if (path.endsWith('.json')) {
    const scenario = JSON.parse(read(path)).as_run;
    const isLabel = /^\/(\$schema|name|description)=|\/label=/;
    return leaves(scenario, '').filter((leaf) => !isLabel.test(leaf));
  }
  const round = (/** @type {string} */ cell) =>
    cell === '' || isNaN(Number(cell)) ? cell : Number(cell).toPrecision(6);
  const rows = read(path).trim().split('\n');
  return rows.map((row) => row.split(',').slice(2, 10).map(round).join());
}

/**
 * @param {string} before @param {string} now @param {(path: string) => string[]} contents
 * @returns {string[]}
 */
function missingFrom(before, now, contents) {
  return (statSync(before).isDirectory() ? filesIn(before) : [before]).flatMap((old) => {
    const path = now + old.slice(before.length);
    if (!existsSync(path)) return [path];
    return lost(contents(old), contents(path)).map((name) => `${path}: ${name}`);
  });
}

/**
 * Every property and choice that a schema knows, by its place in a scenario, however the schema
 * arranges its alternatives. Those of a model's own branch begin with the model's name.
 * @param {string} path @returns {string[]}
 */
function schemaNames(path) {
  const root = JSON.parse(read(path));
  /** @type {(node: any, at: string, inside: string[]) => string[]} */
  const visit = (node, at, inside) => {
    if (!isObject(node)) return [];
    const model = (node.if ?? node).properties?.model?.const;
    const here = model === undefined || at.endsWith(')') ? at : `${at}(${model})`;
    const same = ['then', 'else', 'anyOf', 'oneOf', 'allOf'].flatMap((key) => node[key] ?? []);
    const any = [node.items, node.additionalProperties, ...(node.prefixItems ?? [])];
    const follow = node.$ref !== undefined && !inside.includes(node.$ref);
    const target = follow && node.$ref.split('/').slice(1).reduce((of, key) => of[key], root);
    return [
      ...(node.enum ?? ('const' in node ? [node.const] : [])).map((choice) => `${here}=${choice}`),
      ...visit(target, here, [...inside, node.$ref]),
      ...same.flatMap((branch) => visit(branch, here, inside)),
      ...any.flatMap((member) => visit(member, `${here}/*`, inside)),
      ...Object.entries(node.properties ?? {}).flatMap(([key, member]) => [
        `${here}/${key}`,
        ...visit(member, `${here}/${key}`, inside),
      ]),
    ];
  };
  return visit(root, '', []);
}

/** @param {string} program @returns {string[]} "run --out", "run -j", "run SCENARIO" */
function flags(program) {
  /** @type {(words: string[]) => string[]} the first word of each entry of the help */
  const entries = (words) =>
    [...execFileSync(program, [...words, '--help'], {encoding: 'utf8'}).matchAll(/^ {2}(\S+)/gm)]
      .flatMap(([, names]) => names.split(','));
  return entries([]).flatMap((word) =>
    word.startsWith('-') ? [word] : entries([word]).map((name) => `${word} ${name}`),
  );
}

/**
 * Writes the scenarios into a new folder in the current one.
 * @param {string} program @returns {string[]} such as "init raft: services/db"
 */
function starterNames(program) {
  const cwd = mkdtempSync('starters-');
  const init = (/** @type {string[]} */ ...words) =>
    execFileSync(program, ['init', ...words], {cwd, encoding: 'utf8', stdio: 'pipe'});
  const models = /^Models.*\n((?: .*\n)+)/m.exec(init())?.[1].match(/\w+/g);
  if (!models) throw new Error('init lists no models');
  return models.flatMap((model) => {
    init(model);
    const scenario = JSON.parse(read(join(cwd, `${model}.json`)));
    return ['services', 'workloads'].flatMap((kind) =>
      Object.keys(scenario[kind]).map((name) => `init ${model}: ${kind}/${name}`),
    );
  });
}

/**
 * Writes each scenario as run, with one operation a workload, to NAME.stored.json; and for the
 * cheapest scenario of each model, what the result says of its services to NAME.services.json.
 * @param {string} program @param {string} folder
 */
function storeDefaults(program, folder) {
  const cheapest = new Map();
  for (const path of filesIn(folder).filter((name) => name.endsWith('.json'))) {
    const {workloads} = JSON.parse(read(path));
    const brief = Object.keys(workloads).map((w) => `--set=/workloads/${w}/max_operations=1`);
    const run = (/** @type {string[]} */ words) =>
      spawnSync(program, ['run', path, '--json', ...words], {maxBuffer: 1 << 30}).stdout;
    const printed = run(brief);
    const {as_run: stored, services, engine} = JSON.parse(printed.length > 0 ? printed : run([]));
    if ('folder' in stored) stored.folder = '.';
    writeFileSync(path.replace(/json$/, 'stored.json'), JSON.stringify(stored));
    for (const {model} of Object.values(services)) {
      if (cheapest.get(model)?.events <= engine.events) continue;
      cheapest.set(model, {events: engine.events, path, services});
    }
  }
  for (const {path, services} of cheapest.values()) {
    writeFileSync(path.replace(/json$/, 'services.json'), JSON.stringify({services}));
  }
}

const [command, ...paths] = process.argv.slice(2);
const [first, second] = paths;
if (command === 'flags') {
  console.log(flags(first).join('\n'));
} else if (command === 'starters') {
  console.log(starterNames(first).join('\n'));
} else if (command === 'store-defaults') {
  storeDefaults(first, second);
} else {
  const contents = {keys: namesIn, values: valuesIn, schema: schemaNames}[command];
  if (contents === undefined) throw new Error(`unknown command ${command}`);
  const missing = paths.flatMap((path, i) =>
    i % 2 === 0 ? missingFrom(path, paths[i + 1], contents) : [],
  );
  for (const name of missing.slice(0, 20)) console.log(`missing: ${name}`);
  process.exitCode = missing.length > 0 ? 1 : 0;
}
