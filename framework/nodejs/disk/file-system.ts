import * as hostFs from 'node:fs';
import { join, posix } from 'node:path';
import { DiskError, fileBuffers, withBytesAt, type Disk } from '../../../sim/index.ts';
import { perProcess } from '../runtime/current.ts';
import { fileError, type SystemCode } from '../runtime/errors.ts';
import type { SimulatedProcess } from '../runtime/simulated-process.ts';
import { noteFaultedCall } from './faulted-calls.ts';
import { Inodes } from './inodes.ts';
import { APP_FOLDER } from '../runtime/simulated-path.ts';

export type Kind = 'file' | 'directory';

/** A file that was changed in place, and has not been synced since. */
interface Overwritten {
  content: Uint8Array;
  /** The offset and the length of each write. Undefined if the whole file must be written. */
  readonly ranges: [number, number][] | undefined;
}

/** The pseudo-file that discards writes and is always empty. */
export const NULL_DEVICE = '/dev/null';

/** Thrown inside the file system. `fs` adds the name of the system call and the user's path. */
export class FileSystemError extends Error {
  readonly code: SystemCode;

  constructor(code: SystemCode) {
    super(code);
    this.code = code;
  }
}

/** Runs `work`, and converts the errors of the file system and of the disk to those of Node.js. */
export function systemCall<T>(syscall: string, paths: readonly string[], work: () => T): T {
  try {
    return work();
  } catch (error) {
    if (!(error instanceof FileSystemError || error instanceof DiskError)) throw error;
    const code = error.code === 'EFENCED' ? 'EIO' : error.code;
    if (error instanceof DiskError)
      noteFaultedCall(`${syscall} of ${error.file} fails with ${code}`);
    throw fileError(code, syscall, ...paths);
  }
}

/**
 * A tree of directories on a node's disk. A file is stored under its absolute path, and a directory
 * as an empty file whose name ends with `/`. All paths here are absolute and normalized.
 *
 * The files of installed packages are visible too, read-only, because packages read their data.
 */
export class FileSystem {
  cwd: string;
  umask = 0o22;
  readonly inodes: Inodes;
  /**
   * The content of files that were overwritten in place and not synced since. These changes stay in
   * memory until an fsync or the end of the process, so that a crash never keeps a part of them.
   * With the `writeback` profile, they go to the disk at once instead.
   */
  private readonly overwritten = new Map<string, Overwritten>();
  /** The memory of files that were overwritten and then synced, so that it is not copied again. */
  private readonly synced = new Map<string, { content: Uint8Array; version: number }>();
  /** The names that were created, renamed or removed since their directory was last synced. */
  private readonly changedNames = new Set<string>();
  private readonly owner: SimulatedProcess;
  /** The directories that exist without having been created. */
  private readonly givenDirectories: string[];

  constructor(owner: SimulatedProcess) {
    this.owner = owner;
    this.cwd = owner.launch?.cwd ?? APP_FOLDER;
    this.givenDirectories = [`${this.cwd}/`, '/tmp/', '/home/node/', '/var/lib/'];
    this.inodes = Inodes.of(this.store);
    fileBuffers.set(owner.incarnation, this);
  }

  private get disk(): Disk {
    return this.owner.env.disk;
  }

  private get store(): ReturnType<SimulatedProcess['world']['disk']> {
    return this.owner.world.disk(this.owner.incarnation.id);
  }

  kindOf(path: string): Kind | undefined {
    const { files } = this.store;
    if (files.has(path) || path === NULL_DEVICE) return 'file';
    const prefix = asPrefix(path);
    if (files.has(prefix) || this.givenDirectories.some((given) => given.startsWith(prefix))) {
      return 'directory';
    }
    const installed = this.installed(path);
    return installed && (installed.stats.isDirectory() ? 'directory' : 'file');
  }

  /** Returns the kind of an entry. Throws ENOENT or ENOTDIR if there is none. */
  require(path: string): Kind {
    const kind = this.kindOf(path);
    if (kind !== undefined) return kind;
    this.owner.env.log(() => this.hintFor(path));
    this.requireParent(path);
    throw new FileSystemError('ENOENT');
  }

  /** Explains in the trace why a file that is next to the real program is missing. */
  private hintFor(path: string): string[] {
    const real = realPathOf(path, this.owner.launch?.root);
    const isInCopiedFolder = this.store.files.has(asPrefix(posix.dirname(path)));
    if (real === path || isInCopiedFolder || !hostFs.existsSync(real)) return [];
    return [`${path} is not on the simulated disk; the option "copy" of nodeProgram puts it there`];
  }

  requireParent(path: string): void {
    if (this.require(posix.dirname(path)) === 'file') throw new FileSystemError('ENOTDIR');
  }

  sizeOf(path: string): number {
    const content = (this.overwritten.get(path) ?? this.store.files.get(path))?.content;
    if (content === undefined) return this.installed(path)?.stats.size ?? 0;
    return Buffer.byteLength(content);
  }

  /** Returns a copy of the given part of a file. */
  read(path: string, offset: number = 0, length: number = Infinity): Buffer {
    if (path === NULL_DEVICE) return Buffer.alloc(0);
    const part =
      this.overwritten.get(path)?.content.slice(offset, offset + length) ??
      this.disk.readAt(path, offset, length);
    if (typeof part === 'string')
      return Buffer.from(this.disk.read(path)!).subarray(offset, offset + length);
    if (part !== undefined) return Buffer.from(part.buffer, part.byteOffset, part.length);
    return hostFs.readFileSync(this.installed(path)!.real).subarray(offset, offset + length);
  }

  /** Creates an empty file, or truncates an existing one to zero bytes. */
  create(path: string): void {
    if (path === NULL_DEVICE) return;
    const isNew = !this.store.files.has(path);
    this.disk.write(path, new Uint8Array(0));
    this.overwritten.delete(path);
    this.changedNames.add(path);
    if (isNew) this.inodes.create(path, this.owner.nowMs);
    else this.inodes.modify(path, this.owner.nowMs);
  }

  /**
   * Puts a file, or a directory if there is no content, on the disk before the program starts. This
   * is not an operation of the node, so it is not traced and no fault affects it.
   */
  install(path: string, content?: Uint8Array): void {
    if (content === undefined && this.kindOf(path) !== undefined) return;
    this.install(posix.dirname(path));
    const name = content === undefined ? asPrefix(path) : path;
    const stored = content === undefined ? '' : new Uint8Array(content);
    this.store.writeBack(name, stored, this.owner.incarnation.id);
    this.inodes.create(path, this.owner.nowMs);
  }

  write(path: string, data: Buffer, position: number): void {
    if (path === NULL_DEVICE) return;
    const stored = this.store.files.get(path)?.content;
    if (stored === undefined) throw new FileSystemError('EROFS');
    const changed = this.overwritten.get(path);
    if (changed !== undefined) {
      changed.content = withBytesAt(changed.content, data, position, true);
      changed.ranges?.push([position, data.length]);
    } else if (typeof stored !== 'string' && stored.length === position)
      this.disk.append(path, data);
    else if (typeof stored === 'string') {
      this.overwrite(path, withBytesAt(this.read(path), data, position, false));
    } else if (this.store.profile.unsynced === 'durable') this.disk.saveAt(path, position, data);
    else if (this.store.profile.unsynced === 'writeback') this.disk.writeAt(path, position, data);
    else {
      const synced = this.synced.get(path);
      const content =
        synced?.version === this.store.files.get(path)!.version
          ? withBytesAt(synced.content, data, position, true)
          : withBytesAt(this.read(path), data, position, false);
      this.overwritten.set(path, { content, ranges: [[position, data.length]] });
    }
    this.inodes.modify(path, this.owner.nowMs);
  }

  /** Returns true if the disk fills up now, and has called `writePart` instead of a whole write. */
  fillsWith(writePart: () => void): boolean {
    return this.store.fillsWith(writePart);
  }

  /** Shortens a file or extends it with zeros, so that it has the given content. */
  resize(path: string, content: Uint8Array): void {
    const { profile, files } = this.store;
    if (profile.unsynced !== 'writeback' || typeof files.get(path)?.content !== 'object')
      return this.overwrite(path, content);
    this.disk.truncate(path, content.length);
    this.inodes.modify(path, this.owner.nowMs);
  }

  /** Replaces the whole content of a file in place. */
  private overwrite(path: string, content: Uint8Array): void {
    if (this.store.profile.unsynced === 'durable') this.disk.write(path, content);
    else this.overwritten.set(path, { content: new Uint8Array(content), ranges: undefined });
    this.inodes.modify(path, this.owner.nowMs);
  }

  /** Passes the changes in memory to the disk. It works outside of the node's events too. */
  handOver(): void {
    const { store, owner } = this;
    for (const [path, { content }] of this.overwritten)
      store.cache(path, content, owner.incarnation.id);
    this.overwritten.clear();
  }

  makeDirectory(path: string): void {
    if (this.kindOf(path) !== undefined) throw new FileSystemError('EEXIST');
    this.requireParent(path);
    this.disk.save(asPrefix(path), '');
    this.inodes.create(path, this.owner.nowMs);
  }

  /** Creates a directory and its missing parents. Returns the first one that it created. */
  makeDirectories(path: string): string | undefined {
    if (this.kindOf(path) === 'file') throw new FileSystemError('EEXIST');
    const missing: string[] = [];
    for (let at = path; !this.kindOf(at); at = posix.dirname(at)) missing.unshift(at);
    for (const directory of missing) this.makeDirectory(directory);
    return missing[0];
  }

  /** Returns the sorted names of a directory's entries. */
  list(path: string): string[] {
    if (this.require(path) === 'file') throw new FileSystemError('ENOTDIR');
    const prefix = asPrefix(path);
    const stored = [...this.disk.list(), ...this.givenDirectories]
      .filter((name) => name.startsWith(prefix) && name !== prefix)
      .map((name) => name.slice(prefix.length).split('/')[0]!);
    const installed = this.installed(path);
    const names = installed === undefined ? [] : hostFs.readdirSync(installed.real);
    return [...new Set([...stored, ...names])].toSorted();
  }

  /** Removes a file or an empty directory. */
  remove(path: string): void {
    const isFile = this.require(path) === 'file';
    if (!isFile && this.list(path).length > 0) throw new FileSystemError('ENOTEMPTY');
    const name = isFile ? path : asPrefix(path);
    if (!this.store.files.has(name)) throw new FileSystemError('EROFS');
    this.disk.remove(name);
    this.synced.delete(path);
    this.overwritten.delete(path);
    this.changedNames.add(name);
    this.inodes.remove(path, this.owner.nowMs);
  }

  rename(from: string, to: string): void {
    const kind = this.require(from);
    this.requireParent(to);
    if (from === to) return;
    const replaced = this.kindOf(to) ?? kind;
    if (replaced !== kind) throw new FileSystemError(kind === 'file' ? 'EISDIR' : 'ENOTDIR');
    if (kind === 'file') this.move(from, to);
    else this.moveDirectory(from, to);
    this.inodes.markRenamed(from, to, this.owner.nowMs);
  }

  private moveDirectory(from: string, to: string): void {
    if (to.startsWith(asPrefix(from))) throw new FileSystemError('EINVAL');
    if (this.kindOf(to) && this.list(to).length > 0) throw new FileSystemError('ENOTEMPTY');
    const { store } = this;
    const { version, files } = store;
    const names = this.disk.list().filter((stored) => stored.startsWith(asPrefix(from)));
    const targetOf = (name: string): string => to + name.slice(from.length);
    const isReplacing = files.has(asPrefix(to));
    // The disk renames one file at a time, but the rename of a directory must be atomic.
    let moved = 0;
    try {
      for (const name of names) {
        this.move(name, targetOf(name));
        moved++;
      }
    } catch (error) {
      const { id } = this.owner.incarnation;
      for (const name of names.slice(0, moved)) this.noteMove(targetOf(name), name);
      for (const name of names)
        if (!files.has(name) && files.has(targetOf(name))) store.moveBack(targetOf(name), name, id);
      if (isReplacing) store.writeBack(asPrefix(to), '', id);
      throw error;
    }
    store.groupSince(version);
    if (asPrefix(this.cwd).startsWith(asPrefix(from))) this.cwd = to + this.cwd.slice(from.length);
  }

  private move(from: string, to: string): void {
    if (!this.store.files.has(from)) throw new FileSystemError('EROFS');
    this.disk.rename(from, to);
    this.noteMove(from, to);
  }

  /** Gives a file's inode and its changes in memory the new name. */
  private noteMove(from: string, to: string): void {
    const content = this.overwritten.get(from);
    for (const name of [from, to]) this.overwritten.delete(name);
    if (content !== undefined) this.overwritten.set(to, content);
    this.changedNames.add(from).add(to);
    const [source, target] = [from, to].map((name) => name.replace(/\/$/, '')) as [string, string];
    this.inodes.move(source, target);
  }

  /** Makes a file or the entries of a directory durable, and calls `done` in a later event. */
  sync(path: string, done: (error: DiskError | undefined) => void): void {
    const { loop } = this.owner;
    const { names, finish } = this.prepareSync(path);
    let left = names.length;
    let failure: DiskError | undefined;
    loop.references++;
    for (const name of names) {
      this.disk.flush(name, (error) => {
        failure ??= error;
        if (--left > 0) return;
        if (failure === undefined) finish?.();
        loop.references--;
        loop.run(() => done(failure));
      });
    }
  }

  /** Like {@link sync}, but returns when the data is durable. Even a clean file can fail. */
  syncNow(path: string): void {
    const { env, incarnation: life, world } = this.owner;
    const { store } = this;
    env.point('fsync');
    const { names, finish } = this.prepareSync(path);
    for (const name of names) {
      const code = store.admit('fsync', false, 0);
      const unsynced = store.unsyncedOf(name);
      if (code !== undefined) {
        store.abandon(unsynced);
        throw new DiskError(code, 'fsync', name);
      }
      store.sync(unsynced);
      if (store.service) life.waitUntil(store.service.sync(name, world.kernel.stepNow));
    }
    finish?.();
    env.log(`fsync ${path}`);
  }

  /** Returns the names that an fsync of `path` flushes, and a step after its success. */
  private prepareSync(path: string): { names: string[]; finish?: () => void } {
    this.writeBack(path);
    if (this.kindOf(path) !== 'directory') return { names: [path] };
    const { store } = this;
    if (store.profile.unsynced !== 'durable') {
      // The entries include those of other processes, and those that another fsync is still
      // writing. Their files are not flushed, because a failure here must not lose their data.
      const entries = store.unsyncedEntries((name) => posix.dirname(name) === path);
      return { names: [asPrefix(path)], finish: () => store.sync(entries) };
    }
    const names = [...this.changedNames].filter((name) => posix.dirname(name) === path);
    for (const name of names) this.changedNames.delete(name);
    return { names: [asPrefix(path), ...names] };
  }

  /** Stores the changes that were made to a file in place. */
  private writeBack(path: string): void {
    const changed = this.overwritten.get(path);
    if (changed === undefined) return;
    const { content, ranges } = changed;
    if (ranges === undefined) this.disk.save(path, content);
    for (const [at, length] of ranges ?? []) {
      this.disk.saveAt(path, at, content.subarray(at, at + length));
    }
    this.overwritten.delete(path);
    this.synced.set(path, { content, version: this.store.files.get(path)!.version });
  }

  /** Returns the real file behind a path, if it belongs to an installed package. */
  private installed(path: string): { real: string; stats: hostFs.Stats } | undefined {
    const real = realPathOf(path, this.owner.launch?.root);
    if (!/[\\/]node_modules([\\/]|$)/.test(real)) return undefined;
    try {
      return { real, stats: hostFs.statSync(real) };
    } catch {
      return undefined;
    }
  }
}

/** Maps a path below `/app` to the real folder `root`. Other paths stay the same. */
export function realPathOf(path: string, root: string | undefined): string {
  const isMapped = root !== undefined && asPrefix(path).startsWith(`${APP_FOLDER}/`);
  return isMapped ? join(root, path.slice(APP_FOLDER.length)) : path;
}

function asPrefix(directory: string): string {
  return directory === '/' ? '/' : `${directory}/`;
}

export const fileSystem: (owner?: SimulatedProcess) => FileSystem = perProcess(
  (owner) => new FileSystem(owner),
);
