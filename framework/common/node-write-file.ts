/** Writes files so that a failure, such as a full disk, leaves their old content. */
import { randomBytes } from 'node:crypto';
import * as fs from 'node:fs';
import { dirname, join, sep } from 'node:path';
import { FileError } from './file-error.ts';
import { destinationOf } from './node-destination.ts';
import { makeFolder } from './node-make-folder.ts';
import { rejectIfRead } from './node-outputs.ts';

/** The content of a file. With an iterable, a large file need not be in memory at once. */
export type Content = string | Iterable<string | Uint8Array>;

/** Number of characters to buffer per write. */
const PIECE = 1 << 16;

/**
 * Writes a file atomically, and creates missing folders. An existing file keeps its permissions.
 * A link, a device or a name such as `/dev/stdout` is written through, and is never replaced.
 * @param isNew true to fail if the file exists, even if another process has only just created it
 * @throws FileError if the file cannot be written
 */
export function writeFile(
  file: string,
  content: Content,
  { isNew = false }: { readonly isNew?: boolean } = {},
): void {
  rejectIfRead(file);
  writing(file, () => {
    const to = destinationOf(file);
    if (to.kind === 'descriptor') return writeContent(to.descriptor, content);
    if (to.kind === 'device') return withOpen(to.path, 'w', (fd) => writeContent(fd, content));
    requireReplaceable(file, to.stats);
    makeFolder(dirname(to.path));
    const temporary = temporaryIn(dirname(to.path));
    try {
      withOpen(temporary, 'wx', (fd) => {
        if (to.stats !== undefined) copyPermissions(fd, to.stats);
        writeContent(fd, content);
        // Without a flush, a power cut could leave an empty file. Saved runs can be computed
        // again, and a command may write hundreds of them.
        if (!to.path.split(sep).includes('.faultlab')) fs.fsyncSync(fd);
      });
      if (isNew) claimName(file, to.path);
      fs.renameSync(temporary, to.path);
    } finally {
      fs.rmSync(temporary, { force: true });
    }
  });
}

/**
 * Checks that {@link writeFile} can write a file, and changes nothing. Call it before long work.
 * @throws FileError if the file cannot be written
 */
export function checkWritable(file: string): void {
  writing(file, () => {
    const to = destinationOf(file);
    if (to.kind === 'descriptor') return void fs.writeSync(to.descriptor, '');
    if (to.kind === 'device') return fs.accessSync(to.path, fs.constants.W_OK);
    requireReplaceable(file, to.stats);
    tryCreatingIn(dirname(to.path));
  });
}

/**
 * Checks that files can be created in a folder, which need not exist yet, and changes nothing.
 * @throws FileError if they cannot
 */
export function checkWritableFolder(folder: string): void {
  writing(folder, () => {
    const to = destinationOf(folder);
    if (to.kind !== 'entry' || to.stats?.isFile() === true)
      throw new FileError(folder, 'is not a folder; choose another name');
    tryCreatingIn(to.path);
  });
}

/** Creates and removes a file, because permissions do not reveal a file system such as `/proc`. */
function tryCreatingIn(folder: string): void {
  if (!fs.existsSync(folder)) return tryCreatingIn(dirname(folder));
  const temporary = temporaryIn(folder);
  fs.writeFileSync(temporary, '', { flag: 'wx' });
  fs.rmSync(temporary);
}

function temporaryIn(folder: string): string {
  return join(folder, `.faultlab-${randomBytes(6).toString('hex')}.part`);
}

function requireReplaceable(file: string, stats: fs.Stats | undefined): void {
  if (stats?.isDirectory() === true || file.endsWith('/') || file.endsWith(sep))
    throw new FileError(file, 'is a folder; give a file name');
  // A rename would also replace a read-only file.
  if (stats !== undefined) fs.accessSync(file, fs.constants.W_OK);
}

function copyPermissions(fd: number, { uid, gid, mode }: fs.Stats): void {
  const own = fs.fstatSync(fd);
  try {
    // Only root may give a file away, and other users may choose only among their groups.
    if (own.uid !== uid || own.gid !== gid) fs.fchownSync(fd, own.uid === 0 ? uid : own.uid, gid);
  } catch (error) {
    if (!['EPERM', 'EINVAL'].includes(codeOf(error) ?? '')) throw error;
  }
  if (own.mode !== mode) fs.fchmodSync(fd, mode);
}

/** Creates an empty file, which succeeds in only one of several processes. */
function claimName(file: string, path: string): void {
  try {
    fs.closeSync(fs.openSync(path, 'wx'));
  } catch (error) {
    if (codeOf(error) !== 'EEXIST') throw error;
    throw new FileError(file, 'already exists; choose another name');
  }
}

function withOpen(path: string, flags: string, use: (fd: number) => void): void {
  const fd = fs.openSync(path, flags);
  try {
    use(fd);
  } finally {
    fs.closeSync(fd);
  }
}

function writeContent(fd: number, content: Content): void {
  let text = '';
  for (const piece of typeof content === 'string' ? [content] : content) {
    if (typeof piece === 'string') text += piece;
    if (typeof piece === 'string' && text.length < PIECE) continue;
    writeBytes(fd, Buffer.from(text));
    text = '';
    if (typeof piece !== 'string') writeBytes(fd, piece);
  }
  writeBytes(fd, Buffer.from(text));
}

/** Repeats the write until it is complete, because a pipe or a full disk may accept only a part. */
function writeBytes(fd: number, bytes: Uint8Array): void {
  for (let done = 0; done < bytes.length;) {
    try {
      done += fs.writeSync(fd, bytes, done);
    } catch (error) {
      // Node.js makes its standard output non-blocking, so wait 1 ms for the reader.
      if (codeOf(error) !== 'EAGAIN') throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1);
    }
  }
}

/** Converts an error of the file system to a FileError that names `file` and no temporary one. */
function writing(file: string, work: () => void): void {
  try {
    work();
  } catch (error) {
    const code = codeOf(error);
    if (code === undefined) throw error;
    const why = (error as Error).message.replace(/, \w+( '.*)?$/s, '');
    const advice = /^E(NOSPC|DQUOT|FBIG)$/.test(code) ? 'free some space' : 'check the path';
    throw new FileError(file, `cannot be written: ${why}; ${advice}`, { cause: error });
  }
}

function codeOf(error: unknown): string | undefined {
  return (error as NodeJS.ErrnoException).code;
}
