/**
 * The functions of `node:fs`. Each validates its arguments, and returns a function that does the
 * work. The synchronous, callback and promise forms differ in when they call that function.
 */
import type { Dirent } from 'node:fs';
import { warnOnce } from '../runtime/warnings.ts';
import { posix } from 'node:path';
import { random } from '../runtime/random.ts';
import { currentProcess } from '../runtime/current.ts';
import { EPOCH_MS, now } from '../runtime/date.ts';
import { outputs } from '../runtime/stdio.ts';
import {
  abortError,
  allowType,
  codedError,
  requireType,
  validInteger,
  valueError,
} from '../runtime/errors.ts';
import {
  bitsOf,
  bytesOf,
  checkOwner,
  descriptorOf,
  encoded,
  flagsOf,
  intoBuffer,
  modeOf,
} from './arguments.ts';
import { nameOf, optionsOf, positionOf, rangeOf, secondsOf, viewOf, viewsOf } from './arguments.ts';
import type { Options } from './arguments.ts';
import { descriptors, OpenFile } from './descriptors.ts';
import { Dir } from './directory.ts';
import { fileSystem, FileSystemError, NULL_DEVICE, systemCall } from './file-system.ts';
import { glob } from './glob.ts';
import { direntOf, fileSystemStats, statsOf } from './stats.ts';
import type { Inode } from './inodes.ts';

export type Work<T = unknown> = () => T;
export type Operation = (...args: never[]) => Work;

const absolute = (name: string): string => posix.resolve(fileSystem().cwd, name);

/** Prepares a system call on the absolute form of a path. */
function onPath<T>(syscall: string, path: unknown, work: (resolved: string) => T): Work<T> {
  const name = nameOf(path);
  return () =>
    systemCall(syscall, [name], () => {
      if (name === '') throw new FileSystemError('ENOENT');
      return work(absolute(name));
    });
}

/** Like {@link onPath}, for a path that must exist. */
function onEntry<T>(syscall: string, path: unknown, work: (resolved: string) => T): Work<T> {
  return onPath(syscall, path, (resolved) => {
    fileSystem().require(resolved);
    return work(resolved);
  });
}

/** Prepares a system call on an open file. */
export function onFile<T>(syscall: string, fd: unknown, work: (file: OpenFile) => T): Work<T> {
  const number = descriptorOf(fd);
  return () => systemCall(syscall, [], () => work(descriptors().get(number)));
}

/** Returns the permissions of a new entry, or undefined for the default. */
const newMode = (mode: unknown): number | undefined =>
  mode === undefined || mode === null ? undefined : modeOf(mode) & ~fileSystem().umask;

function open(path: unknown, flags?: unknown, mode?: unknown): Work<number> {
  nameOf(path);
  const [bits, permissions] = [flagsOf(flags ?? 'r'), newMode(mode)];
  return onPath('open', path, (resolved) =>
    descriptors().add(new OpenFile(resolved, bits, permissions)),
  );
}

function close(fd: unknown): Work<void> {
  const number = descriptorOf(fd);
  return () =>
    systemCall('close', [], () => (number > 2 ? descriptors().close(number) : undefined));
}

/** Prepares a call of `work` with a descriptor, which is opened and closed if `file` is a path. */
function withDescriptor<T>(
  file: unknown,
  { flag, mode, signal }: Options,
  work: (fd: number) => T,
): Work<T> {
  const opening = typeof file === 'number' ? undefined : open(file, flag, mode);
  return () => {
    if (signal?.aborted === true) throw abortError(signal);
    if (opening === undefined) return work(file as number);
    const fd = opening();
    try {
      return work(fd);
    } finally {
      close(fd)();
    }
  };
}

function readInto(
  fd: unknown,
  targets: readonly Buffer[],
  position: number | undefined,
): Work<number> {
  const length = targets.reduce((sum, target) => sum + target.length, 0);
  if (descriptorOf(fd) === 0 || length === 0) return () => 0;
  return onFile('read', fd, (file) => {
    const bytes = file.read(length, position);
    return targets.reduce((at, target) => at + bytes.copy(target, 0, at), 0);
  });
}

function read(fd: unknown, buffer: unknown, ...args: unknown[]): Work<number> {
  descriptorOf(fd);
  const [target, position] = rangeOf('read', viewOf(buffer), args);
  return readInto(fd, [target], position);
}

function writeBytes(fd: unknown, bytes: Buffer, position?: number): Work<number> {
  if (fd !== 1 && fd !== 2) return onFile('write', fd, (file) => file.writeSome(bytes, position));
  return () => {
    outputs()[fd === 1 ? 'stdout' : 'stderr'].write(bytes);
    return bytes.length;
  };
}

function write(fd: unknown, data: unknown, ...args: unknown[]): Work<number> {
  descriptorOf(fd);
  const bytes = bytesOf(data, args[1], 'buffer');
  if (typeof data === 'string') return writeBytes(fd, bytes, positionOf(args[0]));
  return writeBytes(fd, ...rangeOf('write', bytes, args));
}

const fsync = (fd: unknown): Work<void> =>
  onFile('fsync', fd, (file) => void (file.orphaned ?? fileSystem().syncNow(file.path)));

function writeFile(file: unknown, data: unknown, given?: unknown): Work<void> {
  const options = optionsOf(given);
  allowType(options.flush ?? undefined, 'options.flush', 'boolean');
  const bytes = bytesOf(data, options.encoding);
  return withDescriptor(file, { ...options, flag: options.flag || 'w' }, (fd) => {
    const written = writeBytes(fd, bytes)();
    if (written < bytes.length) writeBytes(fd, bytes.subarray(written))();
    if (options.flush === true) fsync(fd)();
  });
}

function readFile(file: unknown, given?: unknown): Work<Buffer | string> {
  const options = optionsOf(given);
  return withDescriptor(file, options, (fd) => {
    const content =
      fd === 0 ? Buffer.alloc(0) : onFile('read', fd, (opened) => opened.read(Infinity))();
    const { encoding, buffer } = options;
    const bytes = buffer === undefined ? content : intoBuffer(content, buffer);
    return encoding && encoding !== 'buffer' ? bytes.toString(encoding) : bytes;
  });
}

const statAs = (syscall: string) => (path: unknown, options?: Options) =>
  onPath(syscall, path, (resolved) => {
    const files = fileSystem();
    if (options?.throwIfNoEntry === false && !files.kindOf(resolved)) return undefined;
    return statsOf(resolved, files.require(resolved), files.sizeOf(resolved), options?.bigint);
  });

function fstat(fd: unknown, options?: Options): Work {
  if (descriptorOf(fd) <= 2) return () => statsOf(NULL_DEVICE, 'file', 0, options?.bigint);
  return onFile('fstat', fd, ({ path, kind, size, inode }) =>
    statsOf(path, kind, size, options?.bigint, inode),
  );
}

function mkdir(path: unknown, given?: unknown): Work<string | undefined> {
  const { recursive, mode }: Options = typeof given === 'object' ? { ...given } : { mode: given };
  nameOf(path);
  allowType(recursive, 'options.recursive', 'boolean');
  const permissions = newMode(mode);
  return onPath('mkdir', path, (resolved) => {
    const files = fileSystem();
    if (recursive !== true) files.makeDirectory(resolved);
    const first = recursive === true ? files.makeDirectories(resolved) : undefined;
    if (first !== undefined || recursive !== true) files.inodes.at(resolved).mode = permissions;
    return first;
  });
}

function mkdtemp(prefix: unknown, given?: unknown): Work {
  const options = optionsOf(given);
  const start = nameOf(prefix, 'prefix');
  if (start.endsWith('X')) {
    const text = 'mkdtemp() templates ending with X are not portable. For details see: ';
    warnOnce(`${text}https://nodejs.org/api/fs.html`);
  }
  return () => {
    const path = start + random().toString(36).slice(2, 8).padEnd(6, '0');
    onPath('mkdtemp', path, (resolved) => fileSystem().makeDirectory(resolved))();
    return encoded(path, options);
  };
}

function readdir(path: unknown, given?: unknown, syscall: string = 'scandir'): Work<unknown[]> {
  const options = optionsOf(given);
  allowType(options.recursive ?? undefined, 'options.recursive', 'boolean');
  return onPath(syscall, path, (resolved) => {
    const files = fileSystem();
    const names = files.list(resolved);
    // The loop also visits the names that it appends.
    for (const name of options.recursive === true ? names : []) {
      if (files.kindOf(posix.join(resolved, name)) !== 'directory') continue;
      names.push(...files.list(posix.join(resolved, name)).map((inner) => `${name}/${inner}`));
    }
    if (options.withFileTypes !== true) return names.map((name) => encoded(name, options));
    return names.map((name) =>
      direntOf(
        encoded(posix.basename(name), options),
        files.kindOf(posix.join(resolved, name)),
        posix.join(nameOf(path), posix.dirname(name)),
      ),
    );
  });
}

function opendir(path: unknown, given?: unknown): Work<Dir> {
  const { bufferSize = 32, ...options } = optionsOf(given);
  const list = readdir(path, { ...options, withFileTypes: true }, 'opendir');
  validInteger(bufferSize, 'options.bufferSize', 1);
  return () => new Dir(nameOf(path), list() as Dirent[]);
}

function removeTree(path: string): void {
  const files = fileSystem();
  if (files.kindOf(path) === 'directory') {
    for (const name of files.list(path)) removeTree(posix.join(path, name));
  }
  descriptors().unlinking(path, () => files.remove(path));
}

function rm(path: unknown, options: Options = {}): Work<void> {
  requireType(options, 'options', 'object');
  const { force, recursive } = options;
  allowType(force, 'options.force', 'boolean');
  allowType(recursive, 'options.recursive', 'boolean');
  return onPath('lstat', path, (resolved) => {
    const files = fileSystem();
    if (force === true && files.kindOf(resolved) === undefined) return;
    if (files.require(resolved) === 'file' || recursive === true) return removeTree(resolved);
    const message = `Path is a directory: rm returned EISDIR (is a directory) ${nameOf(path)}`;
    throw codedError('ERR_FS_EISDIR', message);
  });
}

function rmdir(path: unknown, options?: Options): Work<void> {
  if (options?.recursive !== undefined)
    throw valueError('options.recursive', options.recursive, 'is no longer supported');
  return onPath('rmdir', path, (resolved) => {
    if (fileSystem().require(resolved) === 'file') throw new FileSystemError('ENOTDIR');
    fileSystem().remove(resolved);
  });
}

function rename(from: unknown, to: unknown): Work<void> {
  const names = [nameOf(from, 'oldPath'), nameOf(to, 'newPath')];
  return () =>
    systemCall('rename', names, () => {
      const [source, target] = names.map(absolute) as [string, string];
      const move = (): void => fileSystem().rename(source, target);
      if (source === target) return move();
      descriptors().unlinking(target, move);
      descriptors().renamed(source, target);
    });
}

const COPYFILE_EXCL = 1;

function copyFile(from: unknown, to: unknown, mode?: unknown): Work<void> {
  const names = [nameOf(from, 'src'), nameOf(to, 'dest')];
  const flags = flagsOf(bitsOf(mode) & COPYFILE_EXCL ? 'wx' : 'w');
  return () =>
    systemCall('copyfile', names, () => {
      const [source, target] = names.map(absolute) as [string, string];
      const content = new OpenFile(source, flagsOf('r')).read(Infinity);
      new OpenFile(target, flags, fileSystem().inodes.at(source).mode).write(content);
    });
}

const lengthOf = (length: unknown = 0): number => Math.max(0, validInteger(length, 'len'));

function ftruncate(fd: unknown, length?: unknown): Work<void> {
  descriptorOf(fd);
  const size = lengthOf(length);
  return onFile('ftruncate', fd, (file) => file.truncate(size));
}

function truncate(path: unknown, length?: unknown): Work<void> {
  const size = lengthOf(length);
  return withDescriptor(nameOf(path), { flag: 'r+' }, (fd) => ftruncate(fd, size)());
}

/** Validates the arguments of a change of attributes, and returns the new attributes. */
type Setter = (first: unknown, second: unknown) => Partial<Inode>;

const setMode: Setter = (mode) => ({ mode: modeOf(mode) });
const setOwner: Setter = (uid, gid) => {
  checkOwner(uid, gid);
  return {};
};
const setTimes: Setter = (accessed, modified) => ({
  accessedMs: secondsOf(accessed, 'atime', now() / 1000) * 1000 - EPOCH_MS,
  modifiedMs: secondsOf(modified, 'mtime', now() / 1000) * 1000 - EPOCH_MS,
});

function changeInode(inode: Inode, attributes: Partial<Inode>): void {
  Object.assign(inode, attributes, { changedMs: currentProcess().nowMs });
}

const byPath =
  (syscall: string, setter: Setter) => (path: unknown, first: unknown, second: unknown) => {
    const [name, attributes] = [nameOf(path), setter(first, second)];
    return onEntry(syscall, name, (at) => changeInode(fileSystem().inodes.at(at), attributes));
  };
const byDescriptor =
  (syscall: string, setter: Setter) => (fd: unknown, first: unknown, second: unknown) => {
    const attributes = setter(first, second);
    return onFile(syscall, fd, ({ inode }) => changeInode(inode, attributes));
  };

export const operations: Readonly<Record<string, Operation>> = {
  ...{ open, close, read, write, fsync, readFile, writeFile, ftruncate, truncate, fstat },
  ...{ glob, mkdir, mkdtemp, opendir, rm, rmdir, rename, copyFile },
  fdatasync: fsync,
  stat: statAs('stat'),
  lstat: statAs('lstat'),
  chmod: byPath('chmod', setMode),
  chown: byPath('chown', setOwner),
  lchown: byPath('lchown', setOwner),
  utimes: byPath('utime', setTimes),
  lutimes: byPath('lutime', setTimes),
  fchmod: byDescriptor('fchmod', setMode),
  fchown: byDescriptor('fchown', setOwner),
  futimes: byDescriptor('futime', setTimes),
  readdir: (path: unknown, options: unknown) => readdir(path, options),
  statfs: (path: unknown, options?: Options) =>
    onEntry('statfs', path, () => fileSystemStats(options?.bigint === true)),
  access(path: unknown, mode: unknown) {
    bitsOf(mode);
    return onEntry('access', path, () => {});
  },
  readv: (fd: unknown, buffers: unknown, position: unknown) =>
    readInto(fd, viewsOf(buffers), positionOf(position)),
  writev: (fd: unknown, buffers: unknown, position: unknown) =>
    writeBytes(fd, Buffer.concat(viewsOf(buffers)), positionOf(position)),
  appendFile(file: unknown, data: unknown, given?: unknown) {
    const options = optionsOf(given);
    return writeFile(file, data, { ...options, flag: options.flag || 'a' });
  },
  unlink: (path: unknown) =>
    onPath('unlink', path, (resolved) => {
      if (fileSystem().require(resolved) === 'directory') throw new FileSystemError('EISDIR');
      removeTree(resolved);
    }),
  realpath(path: unknown, given: unknown) {
    const options = optionsOf(given);
    return onEntry('lstat', path, (resolved) => encoded(resolved, options));
  },
  readlink(path: unknown, given: unknown) {
    optionsOf(given);
    return onEntry('readlink', path, () => {
      throw new FileSystemError('EINVAL');
    });
  },
};

export function exists(path: unknown): boolean {
  let name: string;
  try {
    name = nameOf(path);
  } catch {
    return false;
  }
  return name !== '' && fileSystem().kindOf(absolute(name)) !== undefined;
}
