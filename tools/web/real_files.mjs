// Gives the module the files and standard streams of the Node.js process. The program knows only
// POSIX paths, so on Windows it sees C:\a\b as /C:/a/b.
import fs from 'node:fs';
import {tmpdir} from 'node:os';
import {isatty} from 'node:tty';

const IS_WINDOWS = process.platform === 'win32';
/** The flags of open() in the module's C library. */
const OPEN_FLAGS = {
  O_WRONLY: 0o1, O_RDWR: 0o2, O_CREAT: 0o100, O_EXCL: 0o200, O_TRUNC: 0o1000, O_APPEND: 0o2000,
  O_NOFOLLOW: 0o400000,
};

/** @type {Set<number>} */
const brokenPipes = new Set();

/** @param {string} word A path, or a word of a command line. JSON keeps its backslashes. */
export function toProgram(word, isWindows = IS_WINDOWS) {
  if (!isWindows || word.includes('"')) return word;
  return word.replaceAll('\\', '/').replace(/(?<=^|=)[a-z]:\//i, '/$&');
}

/** @param {string} word A path, or JSON that holds paths. */
export function toSystem(word, isWindows = IS_WINDOWS) {
  return isWindows ? word.replace(/(?<=^|")\/([a-z]:)(\/|$)/gi, '$1/') : word;
}

/** @param {number} descriptor */
const terminalOf = (descriptor) => descriptor === 1 ? process.stdout : process.stderr;

/** The calls that must behave as on Linux, with blocking streams. */
const portableCalls = {
  /** @param {number} descriptor @param {Int8Array} bytes @param {number[]} range */
  writeSync(descriptor, bytes, ...range) {
    if (descriptor <= 2 && isatty(descriptor)) {  // A Windows console needs Node's stream for UTF-8.
      terminalOf(descriptor).write(Buffer.from(bytes));
      return bytes.length;
    }
    for (;;) {
      try {
        return fs.writeSync(descriptor, bytes, ...range);
      } catch (/** @type {any} */ error) {
        if (error.code === 'EPIPE') brokenPipes.add(descriptor);
        if (error.code !== 'EAGAIN') throw error;
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5);
      }
    }
  },
  /** @param {string} path */
  unlinkSync(path) {
    if (fs.lstatSync(path).isDirectory()) throw Object.assign(new Error(path), {code: 'EISDIR'});
    fs.unlinkSync(path);
  },
  readlinkSync: (/** @type {string} */ path) => toProgram(fs.readlinkSync(path)),
};

/** @param {any} instance */
function mount({FS, NODEFS, NODERAWFS, ERRNO_CODES}) {
  NODEFS.isWindows = IS_WINDOWS;
  NODEFS.flagsForNodeMap = Object.fromEntries(
    Object.entries(OPEN_FLAGS).map(([name, flag]) => [flag, Reflect.get(fs.constants, name) ?? 0]));
  for (const [name, call] of Object.entries(NODERAWFS)) {
    FS[name] = (/** @type {unknown[]} */ ...values) => {
      try {
        return call(...values.map((each) => typeof each === 'string' ? toSystem(each) : each));
      } catch (/** @type {any} */ error) {
        throw error.code ? new FS.ErrnoError(ERRNO_CODES[error.code] ?? ERRNO_CODES.EIO) : error;
      }
    };
  }
  const {open} = FS;
  FS.open = (/** @type {unknown[]} */ ...values) => {
    const stream = open(...values);
    const stats = fs.fstatSync(stream.nfd);
    return Object.assign(stream, {seekable: stats.isFile() || stats.isDirectory()});
  };
  FS.cwd = () => toProgram(process.cwd());
  FS.createStandardStreams();
  for (const stream of FS.streams) {
    const size = () => [terminalOf(stream.fd).rows, terminalOf(stream.fd).columns];
    stream.tty = isatty(stream.fd) && {ops: {ioctl_tiocgwinsz: size}};
  }
}

/**
 * @param {string} program The path of the launcher.
 * @returns {import('./engine.mjs').Host}
 */
export function hostWithRealFiles(program) {
  /** @type {Record<string, string>} */
  const environment = {...process.env, TMPDIR: tmpdir()};
  for (const name of ['TMPDIR', 'FAULTLINE_SANDBOX', 'FAULTLINE_REPORT']) {
    environment[name] &&= toProgram(environment[name]);
  }
  return {
    program: toProgram(program), environment, fs: {...fs, ...portableCalls}, mount, brokenPipes,
  };
}
