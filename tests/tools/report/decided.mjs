// What the program writes into findings.json for a result.
import {execFileSync} from 'node:child_process';
import {mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';

export const program = process.env.FAULTLINE ?? 'build/tools/faultline/faultline';

/** @param {string} file "result.json" or "sweep.json" @param {object} content */
export function decided(file, content) {
  const folder = mkdtempSync(join(tmpdir(), 'decided-'));
  try {
    writeFileSync(join(folder, file), JSON.stringify(content, null, 1));
    const env = {...process.env, FAULTLINE_REPORT: '/dev/null'}; // nothing is drawn
    execFileSync(program, ['report', folder], {env});
    return JSON.parse(readFileSync(join(folder, 'findings.json'), 'utf8'));
  } finally {
    rmSync(folder, {recursive: true});
  }
}
