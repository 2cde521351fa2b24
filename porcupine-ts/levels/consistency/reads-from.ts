import { INITIAL_CLIENT, type Operation } from '../../history/operation.ts';
import { hasNoEffect } from '../../reading/doubt.ts';
import type { AnyModel } from '../../model/model.ts';
import { addSessionEdges } from '../../order/client-edges.ts';
import { DependencyGraph, Edge, NONE } from '../../order/graph.ts';
import { Versions } from '../../order/problem.ts';
import type { DuplicateWrite } from '../level-result.ts';
import type { Effect, Interpretation, Value } from './effects.ts';

/** The operations on one key. */
export interface KeyHistory {
  readonly name: string;
  /** The number that identifies this key in {@link ReadsFrom.versions}. */
  readonly id: number;
  readonly operations: number[];
  /** The operations that may have written each value. {@link NONE} stands for the initial value. */
  readonly writersOf: Map<Value, number[]>;
  /** Maps each version number of this key to the puts that specified it and may have succeeded. */
  readonly putsAt: Map<number, number[]>;
  /**
   * True if this key has results that cannot be checked just by matching each read with a write,
   * such as a rejected put. The search for a sequential order must then also apply the model to the
   * key's operations.
   */
  needsSimulation: boolean;
}

/**
 * The reads-from relation of a history: for each read, the writes whose values it returned.
 *
 * A write that may not have taken effect counts only if an operation read its value. A successful
 * compare-and-set or versioned put is both a read of the value that it replaced and a write.
 */
export class ReadsFrom {
  readonly model: AnyModel;
  readonly history: readonly Operation<unknown, unknown>[];
  readonly isList: boolean;
  readonly effects: readonly Effect[];
  readonly keys: readonly KeyHistory[];
  /** The key of each operation. */
  readonly keyOf: readonly KeyHistory[];
  /**
   * The writes that each operation read: one for a register, one per element for a list, and none
   * for the initial value. Undefined if the operation is not a read, or if its writes are unknown.
   */
  readonly sources: (readonly number[] | undefined)[];
  /** For each operation, 1 if it is known to have written its value, and otherwise 0. */
  readonly hasWritten: Uint8Array;
  /**
   * The causal order as a graph. Edges lead from each operation to the same client's next
   * operation, and from each write to the operations that read its value.
   */
  readonly graph: DependencyGraph;
  /**
   * Every version of every key, with the operation that wrote it and the operations that read it. A
   * read of a list counts as a read of the version that its last element created.
   */
  readonly versions: Versions = new Versions();
  readonly duplicates: DuplicateWrite[] = [];
  /** The reads of a value that no operation wrote. */
  readonly unwrittenReads: number[] = [];
  /** True if a read returned a value that several operations wrote. */
  isAmbiguous: boolean = false;
  /** Describes the first version that several puts may have made. */
  fork: string | undefined;
  /** True if a put was matched with the likeliest of several puts that it may have replaced. */
  hasGuessed: boolean = false;
  /** The operations that read a value, and that have not been matched with its write yet. */
  private readonly unresolved: number[] = [];

  constructor(
    model: AnyModel,
    history: readonly Operation<unknown, unknown>[],
    { isList, effectOf }: Interpretation,
    mayGuess: boolean = true,
  ) {
    this.model = model;
    this.history = history;
    this.isList = isList;
    this.effects = history.map((one) => (hasNoEffect(one) ? {} : effectOf(one)));
    this.sources = history.map(() => undefined);
    this.hasWritten = new Uint8Array(history.length);
    const keys = new Map<string, KeyHistory>();
    this.keyOf = history.map(({ input }, index) => {
      const name = model.partitionKey?.(input) ?? '';
      if (!keys.has(name)) keys.set(name, this.createKey(name));
      this.register(keys.get(name)!, index);
      return keys.get(name)!;
    });
    this.keys = [...keys.values()];
    // Match the gets with their writes first. If several pending puts may have created a version,
    // the gets show which one did, and `resolveVersion` needs to know that.
    for (const index of this.unresolved) this.resolveValues(index);
    const read = mayGuess ? this.hasWritten.slice() : new Uint8Array();
    for (const index of this.unresolved) this.resolveVersion(index, read);
    this.graph = new DependencyGraph(history.length);
    addSessionEdges(this.graph, history, INITIAL_CLIENT);
    this.addReadEdges();
  }

  private createKey(name: string): KeyHistory {
    const writersOf = new Map<Value, number[]>([[null, [NONE]]]);
    const id = this.versions.addKey();
    return { name, id, operations: [], writersOf, putsAt: new Map(), needsSimulation: false };
  }

  private register(key: KeyHistory, index: number): void {
    const { writes, replacesVersion, isUncertain, isRejected } = this.effects[index]!;
    key.operations.push(index);
    if (isRejected === true) key.needsSimulation = true;
    if (isUncertain !== true) this.unresolved.push(index);
    // This operation returned without showing whether it wrote, like a put that returned ErrMaybe.
    // Whether it wrote depends on where it is placed in the order, so the search for a sequential
    // order must apply the model to this key's operations.
    else if (this.history[index]!.return !== undefined) key.needsSimulation = true;
    if (writes === undefined) return;
    if (isUncertain !== true) this.hasWritten[index] = 1;
    if (replacesVersion !== undefined && append(key.putsAt, replacesVersion, index).length > 1)
      this.fork ??= `version ${replacesVersion + 1} of key ${JSON.stringify(key.name)}`;
    const [first, ...others] = append(key.writersOf, writes, index).slice(0, 3);
    if (others.length !== 1) return;
    const target = key.name === '' ? '' : ` to key ${JSON.stringify(key.name)}`;
    this.duplicates.push({
      operations: [first === NONE ? undefined : first, index],
      description: `${JSON.stringify(writes)}${target}`,
    });
  }

  private resolveValues(index: number): void {
    const { reads } = this.effects[index]!;
    if (reads === undefined) return;
    const key = this.keyOf[index]!;
    const sources: number[] = [];
    let isAmbiguous = false;
    for (const value of reads) {
      const writers = key.writersOf.get(value);
      if (writers === undefined) return void this.unwrittenReads.push(index);
      if (writers.length > 1) isAmbiguous = true;
      else if (writers[0] !== NONE) sources.push(writers[0]!);
    }
    if (isAmbiguous) this.isAmbiguous = key.needsSimulation = true;
    else this.setSources(index, sources);
  }

  /**
   * The put at `index` replaced some version of its key. Finds the earlier put that created that
   * version.
   * @param isKnown - for each operation, 1 if it is a put that returned OK or whose value was read
   */
  private resolveVersion(index: number, isKnown: Uint8Array): void {
    const { replacesVersion } = this.effects[index]!;
    if (replacesVersion === undefined) return;
    if (replacesVersion === 0) return this.setSources(index, []);
    const key = this.keyOf[index]!;
    const puts = key.putsAt.get(replacesVersion - 1) ?? [];
    const candidates = puts.length === 1 ? puts : puts.filter((put) => isKnown[put] === 1);
    this.hasGuessed ||= puts.length > 1 && candidates.length === 1;
    if (puts.length === 0) this.unwrittenReads.push(index);
    else if (candidates.length === 1) this.setSources(index, candidates);
    else key.needsSimulation = true;
  }

  private setSources(index: number, sources: readonly number[]): void {
    this.sources[index] = sources;
    for (const source of sources) {
      if (this.hasWritten[source] === 0) this.unresolved.push(source);
      this.hasWritten[source] = 1;
    }
  }

  private addReadEdges(): void {
    const { versions, keyOf } = this;
    const versionOf = keyOf.map(({ id }, index) =>
      this.hasWritten[index] === 1 ? versions.addWrite(index, id) : NONE,
    );
    for (const [reader, sources] of this.sources.entries()) {
      if (sources === undefined) continue;
      for (const source of sources) this.graph.addEdge(source, reader, Edge.writeRead);
      const last = sources.at(-1);
      versions.addRead(reader, last === undefined ? keyOf[reader]!.id : versionOf[last]!);
    }
  }
}

/** Appends an item to the list under a key, and returns the list. */
function append<K>(lists: Map<K, number[]>, key: K, item: number): number[] {
  const list = lists.get(key) ?? [];
  if (list.push(item) === 1) lists.set(key, list);
  return list;
}
