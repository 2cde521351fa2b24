import { type DependencyGraph, NONE } from './graph.ts';

/**
 * The versions of some keys, with the node that wrote each version and the nodes that read it.
 * Versions are numbered from 0. A key is identified by the number of its initial version.
 */
export class Versions {
  /** The key of each version. */
  readonly keyOf: number[] = [];
  /** The node that wrote each version, or {@link NONE} for an initial version. */
  readonly writerOf: number[] = [];
  readonly readersOf: number[][] = [];

  get count(): number {
    return this.keyOf.length;
  }

  /** Adds a key, and returns its initial version. */
  addKey(): number {
    return this.addWrite(NONE, this.count);
  }

  /**
   * Records that `node` writes a new version of `key`, and returns the number of that version. A
   * node may write each key only once.
   */
  addWrite(node: number, key: number): number {
    this.writerOf.push(node);
    this.readersOf.push([]);
    return this.keyOf.push(key) - 1;
  }

  /**
   * Records that `node` reads `version`. The dependency graph must already have a path from the
   * version's writer to `node`.
   */
  addRead(node: number, version: number): void {
    this.readersOf[version]!.push(node);
  }
}

/**
 * Lets the search for a serial order apply operations to a model. Most operations are checked only
 * by matching each read with the write that it saw. The model is needed for the rest, such as a
 * read of a value that was written twice, or a rejected put.
 */
export interface Simulation {
  /**
   * Returns the index of the object, such as a key, that the operation `node` acts on. Returns
   * undefined if the operation does not need to be applied to the model.
   */
  objectOf(node: number): number | undefined;
  /** The initial state of each object. */
  readonly initialStates: readonly unknown[];
  /** Returns the state after a node's operation, or `ILLEGAL`. */
  step(state: unknown, node: number): unknown;
  stateKey(state: unknown): string;
  isReadOnly(node: number): boolean;
  /**
   * Returns true if the serial order may leave out `node`, as it may a pending write. Such a node
   * must have no outgoing edge.
   */
  isOptional(node: number): boolean;
}

/**
 * The problem of finding a **serial order**: an order of the nodes in which every edge points
 * forward, and no other write of a key comes between a version's writer and any of its readers.
 *
 * Sequential consistency, serializability, snapshot isolation and the linearizability of sets all
 * reduce to this problem. It is NP-complete (Papadimitriou 1979).
 */
export interface OrderProblem {
  readonly graph: DependencyGraph;
  readonly versions: Versions;
  /**
   * Returns a node's priority. If several nodes could come next in the order, the search first
   * tries the one with the lowest value.
   */
  priorityOf(node: number): number;
  readonly simulation?: Simulation | undefined;
}
