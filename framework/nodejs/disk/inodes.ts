import { posix } from 'node:path';
import { hashString } from '../../../sim/index.ts';

/** The attributes of a file or directory. Times are in ms, on the writer's clock. */
export interface Inode {
  readonly number: number;
  modifiedMs: number;
  accessedMs: number;
  /** The time of the last change to the content, the name or the attributes. */
  changedMs: number;
  readonly createdMs: number;
  /** The permission bits, which have no effect. Undefined for the default. */
  mode?: number | undefined;
  /** The content of a file that is still open although it has been removed or replaced. */
  orphaned?: Buffer | undefined;
}

const inodesByDisk = new WeakMap<object, Inodes>();

/** The inodes of one disk, by path. They survive crashes. */
export class Inodes {
  private readonly byPath = new Map<string, Inode>();
  /** The number of files that have been created under each path. */
  private readonly generations = new Map<string, number>();

  static of(disk: object): Inodes {
    return inodesByDisk.getOrInsertComputed(disk, () => new Inodes());
  }

  /** Returns the inode of an entry, which the caller may change. */
  at(path: string): Inode {
    return this.byPath.get(path) ?? this.allocate(path, 0);
  }

  create(path: string, nowMs: number): void {
    this.allocate(path, nowMs);
    this.modify(posix.dirname(path), nowMs);
  }

  modify(path: string, nowMs: number): void {
    Object.assign(this.at(path), { modifiedMs: nowMs, changedMs: nowMs });
  }

  remove(path: string, nowMs: number): void {
    this.byPath.delete(path);
    this.modify(posix.dirname(path), nowMs);
  }

  /** Moves an inode to another path, without changing any time. */
  move(from: string, to: string): void {
    this.byPath.set(to, this.at(from)).delete(from);
  }

  /** Updates the times of an entry that has been renamed, and those of both directories. */
  markRenamed(from: string, to: string, nowMs: number): void {
    this.at(to).changedMs = nowMs;
    for (const path of [from, to]) this.modify(posix.dirname(path), nowMs);
  }

  /** The number does not depend on other paths, so shrinking a plan rarely changes it. */
  private allocate(path: string, nowMs: number): Inode {
    const generation = this.generations.get(path) ?? 0;
    this.generations.set(path, generation + 1);
    const inode = {
      number: (hashString(path) >>> 0) + generation * 2 ** 32,
      ...{ modifiedMs: nowMs, accessedMs: nowMs, changedMs: nowMs, createdMs: nowMs },
    };
    this.byPath.set(path, inode);
    return inode;
  }
}
