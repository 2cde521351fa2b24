import type { Env } from '../../../sim/index.ts';
import { FileError } from './file-call.ts';
import { basename, dirname, resolvePath } from './posix-path.ts';

/** A file or directory. As in Unix, it stays usable through open descriptors after its removal. */
export class Inode {
  readonly id: number;
  readonly isDirectory: boolean;
  size = 0;
  modifiedMs: number;
  /** The content, followed by zeros up to the buffer's capacity. */
  private buffer = Buffer.alloc(0);

  constructor(id: number, isDirectory: boolean, nowMs: number) {
    this.id = id;
    this.isDirectory = isDirectory;
    this.modifiedMs = nowMs;
  }

  get content(): Buffer {
    return this.buffer.subarray(0, this.size);
  }

  write(bytes: Uint8Array, offset: number): void {
    this.resize(Math.max(this.size, offset + bytes.length));
    this.buffer.set(bytes, offset);
  }

  resize(size: number): void {
    if (size > this.buffer.length) {
      const grown = Buffer.alloc(2 * size);
      grown.set(this.content);
      this.buffer = grown;
    }
    if (size < this.size) this.buffer.fill(0, size, this.size);
    this.size = size;
  }
}

/**
 * The file system that the coordinator and the workers of lab 1 share. All paths are absolute.
 *
 * The processes run on one machine, so a write is visible to all of them at once and survives the
 * crash of its writer. {@link flush} copies the files to the simulated disk, where scenarios and
 * traces see them. Methods throw a {@link FileError} with the code that Linux would return.
 */
export class FileSystem {
  /** The initial working directory. Files below it have relative names on the simulated disk. */
  readonly home: string;
  private readonly entries = new Map<string, Inode>();
  private readonly unflushedPaths = new Set<string>();
  private readonly unflushedInodes = new Set<Inode>();
  private lastId = 0;

  /** @param directories the directories that exist at the start, in addition to `home` */
  constructor(home: string, directories: readonly string[] = []) {
    this.home = home;
    for (const directory of [home, ...directories]) {
      for (let at = directory; !this.entries.has(at); at = dirname(at)) {
        this.entries.set(at, this.newInode(true, 0));
      }
    }
  }

  /** Returns the absolute form of a path that is relative to {@link home}. */
  resolve(file: string): string {
    return resolvePath(this.home, file);
  }

  /** Creates an inode that has no name yet. */
  newInode(isDirectory: boolean, nowMs: number): Inode {
    return new Inode(++this.lastId, isDirectory, nowMs);
  }

  /** Returns the inode at a path, or undefined if there is none. */
  find(file: string): Inode | undefined {
    return this.entries.get(file);
  }

  /** Returns the inode at a path, or throws if there is none. */
  get(file: string): Inode {
    const inode = this.find(file);
    if (inode !== undefined) return inode;
    this.checkParent(file);
    throw new FileError('ENOENT');
  }

  /** Gives an inode a name that is not in use yet. */
  link(file: string, inode: Inode): Inode {
    if (this.entries.has(file)) throw new FileError('EEXIST');
    this.checkParent(file);
    this.set(file, inode);
    return inode;
  }

  /** Lists the names in a directory. */
  list(directory: string): string[] {
    if (!this.get(directory).isDirectory) throw new FileError('ENOTDIR');
    return [...this.entries.keys()]
      .filter((file) => file !== '/' && dirname(file) === directory)
      .map((file) => basename(file));
  }

  removeFile(file: string): void {
    if (this.get(file).isDirectory) throw new FileError('EISDIR');
    this.set(file, undefined);
  }

  removeDirectory(directory: string): void {
    if (this.list(directory).length > 0) throw new FileError('ENOTEMPTY');
    this.set(directory, undefined);
  }

  /** Renames a file or directory, and replaces any file at the target. */
  rename(from: string, to: string): void {
    const inode = this.get(from);
    const target = this.find(to);
    if (target === inode) return;
    this.checkParent(to);
    if (to.startsWith(`${from}/`)) throw new FileError('EINVAL');
    if (target !== undefined) {
      if (inode.isDirectory) this.removeDirectory(to);
      else this.removeFile(to);
    }
    const moved = [...this.entries].filter(([file]) => `${file}/`.startsWith(`${from}/`));
    for (const [file, one] of moved) {
      this.set(to + file.slice(from.length), one);
      this.set(file, undefined);
    }
  }

  /** Records that the content of a file has changed. */
  markModified(inode: Inode, nowMs: number): void {
    inode.modifiedMs = nowMs;
    this.unflushedInodes.add(inode);
  }

  /**
   * Copies the changed files to the simulated disk. If the calling process crashes in the middle,
   * the next process that flushes copies the rest.
   */
  flush(disk: Pick<Env['disk'], 'save' | 'remove' | 'exists'>): void {
    if (this.unflushedInodes.size > 0) {
      for (const [file, inode] of this.entries) {
        if (this.unflushedInodes.has(inode)) this.unflushedPaths.add(file);
      }
      this.unflushedInodes.clear();
    }
    for (const file of this.unflushedPaths) {
      const name = file.startsWith(`${this.home}/`) ? file.slice(this.home.length + 1) : file;
      const inode = this.find(file);
      if (inode?.isDirectory === false) disk.save(name, asTextIfValid(inode.content));
      else if (disk.exists(name)) disk.remove(name);
      this.unflushedPaths.delete(file);
    }
  }

  private set(file: string, inode: Inode | undefined): void {
    if (inode === undefined) this.entries.delete(file);
    else this.entries.set(file, inode);
    this.unflushedPaths.add(file);
  }

  private checkParent(file: string): void {
    if (!this.get(dirname(file)).isDirectory) throw new FileError('ENOTDIR');
  }
}

/** Converts valid UTF-8 to a string, which is how scenarios read output files. */
function asTextIfValid(bytes: Buffer): string | Uint8Array {
  const text = bytes.toString();
  return Buffer.from(text).equals(bytes) ? text : new Uint8Array(bytes);
}
