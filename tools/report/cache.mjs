// Keeps compiled code between reports, in the user's cache folder. A report is the same without it,
// so an entry that cannot be read or written is compiled again.
import {createHash} from 'node:crypto';
import {mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync} from 'node:fs';
import {isAbsolute, join} from 'node:path';

/** A fuller cache starts again empty. */
const maxEntries = 500;
const digestBytes = 32;

/** Entries are code, so the folder must be this user's alone. @returns {string | null} */
function openFolder() {
  const base = process.env.XDG_CACHE_HOME || join(process.env.HOME ?? '', '.cache');
  if (!isAbsolute(base)) return null;
  const path = join(base, 'faultline', 'charts');
  try {
    mkdirSync(path, {recursive: true, mode: 0o700});
    const {uid, mode} = statSync(path);
    if (uid !== process.getuid?.() || (mode & 0o022) !== 0) return null;
    const entries = readdirSync(path).filter((name) => /^[\da-f]{64}/.test(name));
    if (entries.length > maxEntries) entries.forEach((name) => rmSync(join(path, name)));
    return path;
  } catch {
    return null;
  }
}

/** @param {string | Buffer} data */
export const digestOf = (data) => createHash('sha256').update(data).digest();

/** @type {string | null | undefined} */
let folder;

/** @param {string} key */
function pathOf(key) {
  if (folder === undefined) folder = openFolder();
  return folder && join(folder, digestOf(process.version + process.arch + key).toString('hex'));
}

/** @param {string} key @returns {Buffer | undefined} */
export function readCached(key) {
  try {
    const entry = readFileSync(pathOf(key) ?? '');
    const data = entry.subarray(digestBytes);
    return digestOf(data).equals(entry.subarray(0, digestBytes)) ? data : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Needs no lock: an entry that is half written fails its checksum.
 * @type {(key: string, make: () => Buffer) => void}
 */
export function writeCached(key, make) {
  const path = pathOf(key);
  if (!path) return;
  const data = make();
  try {
    writeFileSync(path, Buffer.concat([digestOf(data), data]));
  } catch {
    // The disk is full or read-only.
  }
}
