// Starts `faultline lab` on a free loopback port, sends a request to each route, and prints the
// answers as one JSON object for `compare.mjs keys`. Each key has the request, its status and its
// media type. Each value has the keys of the answer, without values.
//
//   lab.mjs PROGRAM SCENARIO      a small scenario, which is copied
import {spawn} from 'node:child_process';
import {once} from 'node:events';
import {mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join, resolve} from 'node:path';
import {createInterface} from 'node:readline';

const [program, scenario] = process.argv.slice(2).map((path) => resolve(path));
const text = readFileSync(scenario, 'utf8');
/** @type {Record<string, unknown>} */
const answers = {};

/**
 * The keys of `value`, to this depth. The members of a list are merged.
 * @param {any} value @param {number} depth @returns {any}
 */
function keysOf(value, depth) {
  if (typeof value !== 'object' || value === null || depth === 0) return null;
  if (Array.isArray(value)) return [Object.assign({}, ...value.map((v) => keysOf(v, depth)))];
  return Object.fromEntries(Object.entries(value).map(([key, v]) => [key, keysOf(v, depth - 1)]));
}

/** The lines of a job by their type. Other fixtures hold what the program's own lines contain. */
function jobKeys(/** @type {string} */ body) {
  const lines = body.trim().split('\n').map((line) => JSON.parse(line));
  const timeless = lines.filter(({type}) => type !== 'progress');
  const isLabs = (/** @type {string} */ type) => type === 'done' || type === 'error';
  return Object.fromEntries(timeless.map((l) => [l.type, keysOf(l, isLabs(l.type) ? 2 : 1)]));
}

/** @param {URL} home the address that the lab printed */
async function askEveryRoute(home) {
  /**
   * Sends a POST if there is a `body`, and returns the answer if it is JSON.
   * @param {string} path
   * @param {{body?: object, note?: string, headers?: object, keys?: (json: any) => unknown}} how
   */
  async function ask(path, {body, note, headers, keys = (json) => keysOf(json, 1)} = {}) {
    const method = body ? 'POST' : 'GET';
    const response = await fetch(new URL(path, home), {
      method,
      body: JSON.stringify(body),
      headers: headers ?? {'Content-Type': 'application/json', Origin: home.origin},
      redirect: 'manual',
    });
    const type = response.headers.get('Content-Type')?.split(';')[0];
    const answer = await response.text();
    const json = type === 'application/json' ? JSON.parse(answer) : null;
    const request = `${method} ${path.split('?')[0]}${note ? ` (${note})` : ''}`;
    const outcome = response.ok ? `${response.status} ${type}` : response.status;
    answers[`${request}: ${outcome}`] =
      type === 'application/x-ndjson' ? jobKeys(answer) : json && keys(json);
    return json;
  }

  await ask('./');
  await ask('api/schema', {keys: ({properties}) => ({properties: keysOf(properties, 1)})});
  await ask('api/gallery');
  const {initial: id} = await ask('api/catalog', {
    keys: (json) => ({...keysOf(json, 2), 'a preset': keysOf(json.presets?.postgres, 1)}),
  });
  const file = `api/file?id=${encodeURIComponent(id)}`;
  const {version} = await ask(file);
  const unchanged = await ask(`${file}&unless=${version}`, {note: 'unchanged'});
  if (unchanged === null) answers['an unchanged file is null'] = null;
  await ask('api/file?id=new', {note: 'a new design'});
  await ask('api/file?id=nowhere', {note: 'unknown id'});

  await ask('api/save', {body: {id, text: `${text}\n`, version}});
  await ask('api/save', {body: {id, text, version}, note: 'changed on disk'});
  await ask('api/save', {body: {id: 'new', text, name: 'copy.json'}, note: 'a new file'});
  await ask('api/save', {body: {id: 'new', text, name: 'copy.json'}, note: 'name in use'});
  await ask('api/save', {body: {id: 'new', text}, note: 'no name'});

  for (const command of ['run', 'report', 'explain', 'capacity', 'resilience', 'hunt', 'nothing']) {
    await ask(`api/jobs/${command}`, {body: {id, text}});
  }
  const store = readFileSync(new URL('store.json', import.meta.url), 'utf8');
  for (const command of ['mechanisms', 'cap']) {
    await ask(`api/jobs/${command}`, {body: {id, text: store}});
  }
  for (const module of ['errors', 'metrics']) await ask(`course/${module}.mjs`);
  await ask('api/jobs/trace', {body: {id, text, from: 1, to: 1.2}});
  await ask('api/jobs/trace', {body: {id, text}, note: 'no window'});
  await ask('api/jobs/run', {body: {id, text: '{"duration": "soon"}'}, note: 'bad scenario'});
  await ask('api/jobs/run', {body: {id}, note: 'no text'});

  await ask('api/jobs/run', {body: {id, text}, headers: {}, note: 'no origin'});
  await ask('/api/catalog', {note: 'no token'});
  await ask('api/nothing');
}

const folder = mkdtempSync(join(tmpdir(), 'lab-'));
writeFileSync(join(folder, 'design.json'), text);
const lab = spawn(program, ['lab', 'design.json', '--no-open'], {
  cwd: folder,
  stdio: ['ignore', 'pipe', 'inherit'],
  timeout: 300_000,
});
const ended = once(lab, 'close');
try {
  for await (const line of createInterface({input: lab.stdout})) {
    const address = /http:\/\/127\.0\.0\.1:\d+\/\S+/.exec(line)?.[0];
    if (address === undefined) continue;
    await askEveryRoute(new URL(address));
    break;
  }
} finally {
  lab.kill();
  lab.stdout.resume();
  await ended;
  rmSync(folder, {recursive: true});
}
if (Object.keys(answers).length === 0) throw new Error('the lab printed no address');
console.log(JSON.stringify(answers, null, 1));
