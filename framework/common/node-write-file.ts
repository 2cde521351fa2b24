/** Writes files so that a failure, such as a full disk, leaves their old content. */
import { randomBytes } from 'node:crypto';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, sep } from 'node:path';
import { FileError } from './file-error.ts';
import { destinationOf } from './node-destination.ts';
import { makeFolder } from './node-make-folder.ts';
import { isOutput, rejectIfRead } from './node-outputs.ts';

/** The content of a file. With an iterable, a large file need not be in memory at once. */
export type Content = string | Iterable<string | Uint8Array>;

/** Number of characters to buffer per write. */
const PIECE = 1 << 16;

interface WriteOptions {
  /** True to fail if the file exists, even if another process has only just created it. */
  readonly isNew?: boolean;
  /** The folder of the temporary file, on the same file system. Default: that of the file. */
  readonly temporaryFolder?: string;
}

/**
 * Finishes the content in a temporary file, and then renames that. An existing output that an
 * option names is overwritten instead, so that it keeps its access control list, its other links
 * and its mount. Missing folders are created, and an existing file keeps its permissions. A link, a
 * device or a name such as `/dev/stdout` is written through, and is never replaced.
 * @throws FileError if the file cannot be written
 */
export function writeFile(
  file: string,
  content: Content,
  { isNew = false, temporaryFolder }: WriteOptions = {},
): void {
  rejectIfRead(file);
  writing(file, () => {
    const to = destinationOf(file);
    if (to.kind === 'descriptor') return writeContent(to.descriptor, content);
    if (to.kind === 'device') return withOpen(to.path, 'w', (fd) => writeContent(fd, content));
    requireReplaceable(file, to);
    if (!isNew && isOutput(file)) return overwrite(file, to.path, content);
    makeFolder(dirname(to.path));
    const temporary = temporaryIn(temporaryFolder ?? dirname(to.path));
    try {
      withOpen(temporary, 'wx', (fd) => {
        if (to.stats !== undefined) copyPermissions(fd, to.stats);
        writeContent(fd, content);
        // Without a flush, a power cut could leave an empty file. Saved runs can be computed
        // again, and a command may write hundreds of them.
        if (!to.path.split(sep).includes('.faultlab')) fs.fsyncSync(fd);
      });
      if (isNew) addName(file, temporary, to.path);
      else fs.renameSync(temporary, to.path);
    } finally {
      fs.rmSync(temporary, { force: true });
    }
  });
}

/**
 * Copies the content into an existing file. The temporary file is in the system's folder, because
 * the folder of a mounted file may be read-only.
 */
function overwrite(file: string, path: string, content: Content): void {
  makeFolder(tmpdir());
  const temporary = temporaryIn(tmpdir());
  let isHalfWritten = false;
  try {
    withOpen(
      temporary,
      'wx+',
      (from) => {
        writing(file, () => writeContent(from, content), `free some space in ${tmpdir()}`);
        withOpen(path, fs.constants.O_WRONLY, (to) => {
          const [oldSize, size] = [fs.fstatSync(to).size, fs.fstatSync(from).size];
          try {
            // Adding the new end first reserves the space while the old content is still whole.
            copyRange(from, to, oldSize, size);
            fs.fsyncSync(to);
          } catch (error) {
            fs.ftruncateSync(to, oldSize);
            throw error;
          }
          isHalfWritten = true;
          copyRange(from, to, 0, Math.min(oldSize, size));
          fs.ftruncateSync(to, size);
          fs.fsyncSync(to);
          isHalfWritten = false;
        });
      },
      0o600,
    );
  } catch (error) {
    if (!isHalfWritten) throw error;
    const advice = `copy the whole content from ${temporary}`;
    throw new FileError(file, `is only partly written: ${reasonOf(error)}; ${advice}`, {
      cause: error,
    });
  } finally {
    if (!isHalfWritten) fs.rmSync(temporary, { force: true });
  }
}

function copyRange(from: number, to: number, start: number, end: number): void {
  const piece = Buffer.allocUnsafe(PIECE);
  for (let at = start; at < end;) {
    const count = fs.readSync(from, piece, 0, Math.min(PIECE, end - at), at);
    at += fs.writeSync(to, piece, 0, count, at);
  }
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
    requireReplaceable(file, to);
    if (isOutput(file)) checkWritableFolder(tmpdir());
    else tryCreatingIn(dirname(to.path));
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

function requireReplaceable(
  file: string,
  { path, stats }: { path: string; stats: fs.Stats | undefined },
): void {
  if (stats?.isDirectory() === true || file.endsWith('/') || file.endsWith(sep))
    throw new FileError(file, 'is a folder; give a file name');
  // A rename would also replace a read-only file.
  if (stats !== undefined) fs.accessSync(path, fs.constants.W_OK);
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

/** Gives a finished file its name. Of several processes, only one can link to that name. */
function addName(file: string, temporary: string, path: string): void {
  try {
    fs.linkSync(temporary, path);
  } catch {
    if (fs.existsSync(path)) throw new FileError(file, 'already exists; choose another name');
    // Some file systems, such as FAT, have no hard links.
    fs.renameSync(temporary, path);
  }
}

function withOpen(
  path: string,
  flags: fs.OpenMode,
  use: (fd: number) => void,
  mode?: number,
): void {
  const fd = fs.openSync(path, flags, mode);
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

/**
 * Converts an error of the file system to a FileError that names `file` and no temporary one.
 * @param ifFull the advice for a full disk
 */
export function writing(file: string, work: () => void, ifFull: string = 'free some space'): void {
  try {
    work();
  } catch (error) {
    const code = codeOf(error);
    if (code === undefined) throw error;
    const advice = /^E(NOSPC|DQUOT|FBIG)$/.test(code) ? ifFull : 'check the path';
    throw new FileError(file, `cannot be written: ${reasonOf(error)}; ${advice}`, { cause: error });
  }
}

function reasonOf(error: unknown): string {
  return (error as Error).message.replace(/, \w+( '.*)?$/s, '');
}

function codeOf(error: unknown): string | undefined {
  return (error as NodeJS.ErrnoException).code;
}
