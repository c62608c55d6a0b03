// The course and the gallery with Windows' rules for paths. The files are still those of Linux.
import assert from 'node:assert/strict';
import {execFileSync} from 'node:child_process';
import {test} from 'node:test';

const asOnWindows = String.raw`
  import fs from 'node:fs';
  import {syncBuiltinESMExports} from 'node:module';
  import path from 'node:path';
  await import('./tools/lab/node_modules/jsonc-parser/lib/umd/main.js');
  for (const name of ['existsSync', 'readdirSync', 'readFileSync', 'realpathSync', 'statSync']) {
    const call = fs[name];
    fs[name] = (file, ...rest) => call(file.replaceAll?.('\\', '/') ?? file, ...rest);
  }
  for (const name of ['basename', 'dirname', 'join', 'sep']) path[name] = path.win32[name];
  syncBuiltinESMExports();`;

const readAll = `
  const {readEntries} = await import('./tools/course/entries.mjs');
  const {readCourse} = await import('./tools/lab/server/course.mjs');
  const {readGallery} = await import('./tools/lab/server/gallery.mjs');
  console.log(JSON.stringify([readEntries('scenarios'), readCourse(), readGallery()]));`;

test('lessons and scenarios have the same IDs on Windows', () => {
  const options = {cwd: new URL('../../..', import.meta.url), maxBuffer: Infinity};
  const [windows, linux] = [asOnWindows + readAll, readAll].map((input) =>
    JSON.parse(execFileSync(process.execPath, ['--input-type=module'], {...options, input})),
  );
  assert.deepEqual(windows, linux);
});
