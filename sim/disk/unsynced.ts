import type { Operation } from './operation.ts';

const NONE: readonly Operation[] = [];

/**
 * The ordered set of a disk's operations that are not durable yet. It is indexed by file name, so
 * that an fsync only visits the operations of its own file.
 */
export class Unsynced implements Iterable<Operation> {
  private readonly all = new Set<Operation>();
  /** Maps each file name to the operations that touch it. */
  private readonly byName = new Map<string, Set<Operation>>();

  get size(): number {
    return this.all.size;
  }

  [Symbol.iterator](): Iterator<Operation> {
    return this.all.values();
  }

  add(op: Operation): void {
    this.all.add(op);
    this.index(op.file, op);
    if (op.to !== op.file) this.index(op.to, op);
  }

  /** Removes an operation. Returns true if it was in the set. */
  delete(op: Operation): boolean {
    if (!this.all.delete(op)) return false;
    this.unindex(op.file, op);
    if (op.to !== op.file) this.unindex(op.to, op);
    return true;
  }

  clear(): void {
    this.all.clear();
    this.byName.clear();
  }

  /**
   * Returns the operations that `file` depends on: those on its name and on any name that later
   * renames connected to it.
   * @param version operations after this version are ignored
   */
  of(file: string, version: number = Infinity): readonly Operation[] {
    const named = this.byName.get(file);
    if (named === undefined) return NONE;
    const own: Operation[] = [];
    for (const op of named) {
      if (op.version > version) break;
      own.push(op);
    }
    // Common case: no rename involves this file.
    if (own.every((op) => op.to === op.file)) return own;
    const names = new Set([file]);
    const chosen = this.around(file).filter((op) => {
      const isConnected = op.version <= version && op.concerns(names);
      if (isConnected) names.add(op.file).add(op.to);
      return isConnected;
    });
    return chosen.reverse();
  }

  /**
   * Returns, newest first, the operations on `file` and on every name that a chain of renames links
   * to `file`, regardless of the order of those renames.
   */
  private around(file: string): Operation[] {
    const found = new Set<Operation>();
    const names = new Set([file]);
    // The loop also visits names that are added while it runs.
    for (const name of names) {
      for (const op of this.byName.get(name) ?? NONE) {
        found.add(op);
        names.add(op.file).add(op.to);
      }
    }
    return [...found].toSorted((a, b) => b.version - a.version);
  }

  private index(name: string, op: Operation): void {
    const ops = this.byName.get(name);
    if (ops === undefined) this.byName.set(name, new Set([op]));
    else ops.add(op);
  }

  private unindex(name: string, op: Operation): void {
    const ops = this.byName.get(name);
    ops?.delete(op);
    if (ops?.size === 0) this.byName.delete(name);
  }
}
