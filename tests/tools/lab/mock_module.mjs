// Stands in for the WebAssembly module, which takes too long to build in CI.
import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';

/** Does what the scenario's text says, or refuses it. */
function runProgram({words, files, onOutput, onError}) {
  const text = files[words.at(-1)];
  onError('{"type":"progress"}');
  while (text === 'spin');
  if (text === 'allocate') new ArrayBuffer(2 ** 50);
  onOutput(String(Math.random()));
  onError(`${words.at(-1)}:1:2: /seed: refused`);
  return {status: text === 'answer' ? 0 : 2, files: {}};
}

/** Returns a folder that lasts as long as the test. */
export function mockModule(t) {
  const folder = mkdtempSync(join(tmpdir(), 'module-'));
  t.after(() => rmSync(folder, {recursive: true}));
  writeFileSync(join(folder, 'module.wasm'), '\0asm\x01\0\0\0');
  writeFileSync(join(folder, 'module.mjs'), 'export default null;');
  writeFileSync(join(folder, 'engine.mjs'), `export ${runProgram}`);
  return folder;
}
