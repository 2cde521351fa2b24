'use strict';
// Stores V8's compiled code for the command's scripts. V8 executes such a file without checking it,
// so each ends with a checksum, and a file that another user could have written is never read.

const fs = require('node:fs');
const path = require('node:path');
const { crc32 } = require('node:zlib');

const CHECKSUM_BYTES = 4;

/** Saving a cache deletes those that are older than two weeks, which are mostly of old builds. */
const MAX_AGE_MS = 14 * 86_400_000;

/**
 * Returns the name of a script's code cache for the running Node.js. V8's own check accepts the
 * cache of another patch release, which can crash the process.
 * @type {(script: string) => string}
 */
const codeCacheOf = (script) =>
  `${script}.${process.version}-${process.platform}-${process.arch}.compiled`;

/**
 * Returns true if no other user can write. On Windows, a user's own folders are private.
 * @type {(stats: fs.Stats) => boolean}
 */
const isPrivate = ({ uid, mode }) =>
  process.getuid === undefined || (uid === process.getuid() && (mode & 0o022) === 0);

/**
 * Returns the file for a script's cache in the user's cache folder. Undefined if there is none.
 * @type {(name: string, source: Buffer) => string | undefined}
 */
function userCacheOf(name, source) {
  try {
    const { XDG_CACHE_HOME = '', LOCALAPPDATA = '' } = process.env;
    const inHome = process.platform === 'darwin' ? ['Library', 'Caches'] : ['.cache'];
    const root =
      [XDG_CACHE_HOME, LOCALAPPDATA].find((one) => path.isAbsolute(one)) ??
      path.join(require('node:os').homedir(), ...inHome);
    // V8 tells two sources apart only by their lengths.
    const file = codeCacheOf(`${name}-${crc32(source).toString(16)}`);
    return path.isAbsolute(root) ? path.join(root, 'faultlab', 'code', file) : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Returns the compiled code in a file. Undefined if it is missing, damaged or not trusted.
 * @type {(file: string, isTrusted?: (stats: fs.Stats) => boolean) => Buffer | undefined}
 */
function readCodeCache(file, isTrusted = isPrivate) {
  let handle;
  try {
    if (!isTrusted(fs.statSync(path.dirname(file)))) return undefined;
    // Check the open file, because its name could lead to another one by now.
    handle = fs.openSync(file, 'r');
    if (!isTrusted(fs.fstatSync(handle))) return undefined;
    const content = fs.readFileSync(handle);
    const code = content.subarray(0, -CHECKSUM_BYTES);
    return code.length > 0 && content.readUInt32LE(code.length) === crc32(code) ? code : undefined;
  } catch {
    return undefined;
  } finally {
    if (handle !== undefined) fs.closeSync(handle);
  }
}

/**
 * Atomically writes all code that V8 has compiled for a script so far.
 * @type {(file: string, script: import('node:vm').Script, mode?: number) => void}
 */
function writeCodeCache(file, script, mode) {
  const next = `${file}.${require('node:crypto').randomUUID()}`;
  try {
    const code = script.createCachedData();
    const checksum = Buffer.alloc(CHECKSUM_BYTES);
    checksum.writeUInt32LE(crc32(code));
    fs.writeFileSync(next, Buffer.concat([code, checksum]), { flag: 'wx', mode });
    fs.renameSync(next, file);
  } finally {
    fs.rmSync(next, { force: true });
  }
}

/**
 * Writes a file of {@link userCacheOf}, and deletes the old ones. It never throws.
 * @type {(file: string, script: import('node:vm').Script) => void}
 */
function saveUserCache(file, script) {
  try {
    const folder = path.dirname(file);
    let existing = folder;
    while (!fs.existsSync(existing) && existing !== path.dirname(existing))
      existing = path.dirname(existing);
    // With sudo, the home folder may be that of a user who could not use what root creates there.
    if (process.getuid?.() === 0 && fs.statSync(existing).uid !== 0) return;
    fs.mkdirSync(folder, { recursive: true, mode: 0o700 });
    fs.accessSync(folder, fs.constants.W_OK);
    if (!isPrivate(fs.statSync(folder))) return;
    writeCodeCache(file, script, 0o600);
    for (const name of fs.readdirSync(folder).filter((one) => one.includes('.compiled'))) {
      const other = path.join(folder, name);
      if (Date.now() - fs.statSync(other).mtimeMs > MAX_AGE_MS) fs.rmSync(other);
    }
  } catch {
    // The folder cannot be written, or another command is deleting the same file.
  }
}

module.exports = { codeCacheOf, userCacheOf, readCodeCache, writeCodeCache, saveUserCache };
