import { ILLEGAL } from '../model/model.ts';
import { NONE } from './graph.ts';
import type { OrderProblem } from './problem.ts';

/** An empty list of versions, shared by all nodes that read or write nothing. */
const NO_VERSIONS: readonly number[] = [];

/**
 * The start of a serial order, which the search extends and truncates. A version is **open** if its
 * writer is placed and one of its readers is not. No node may overwrite an open version.
 */
export class OrderPrefix {
  /** The placed nodes, in order. */
  readonly nodes: number[] = [];
  /** Number of nodes that must still be placed. */
  requiredLeft: number = 0;
  /** Number of nodes that the last call of {@link lengthAtDeadlock} visited. */
  nodesVisited: number = 0;
  private readonly problem: OrderProblem;
  /** The index of each node in `nodes`, or {@link NONE} if it is not placed. */
  private readonly indexOf: Int32Array;
  private readonly unplacedPredecessors: Int32Array;
  private readonly unplacedReaders: Int32Array;
  private readonly readsOf: (number[] | undefined)[];
  private readonly writesOf: (number[] | undefined)[];
  /** The latest version of each key. */
  private readonly current: Int32Array;
  /** For each placed version, the version that it overwrote. */
  private readonly overwritten: Int32Array;
  /** The current model state of each object, such as a key, on which the search runs the model. */
  private readonly states: unknown[];
  /** For each placed node that was run through the model, the state before it, for backtracking. */
  private readonly earlierStates: unknown[] = [];

  constructor(problem: OrderProblem) {
    const { graph, versions, simulation } = problem;
    this.problem = problem;
    this.indexOf = new Int32Array(graph.nodeCount).fill(NONE);
    this.unplacedPredecessors = new Int32Array(graph.nodeCount);
    for (const target of graph.to) this.unplacedPredecessors[target]!++;
    this.unplacedReaders = Int32Array.from(versions.readersOf, (readers) => readers.length);
    this.readsOf = graph.firstIn.map(() => undefined);
    this.writesOf = graph.firstIn.map(() => undefined);
    for (const [version, writer] of versions.writerOf.entries()) {
      if (writer !== NONE) (this.writesOf[writer] ??= []).push(version);
      for (const node of versions.readersOf[version]!) (this.readsOf[node] ??= []).push(version);
    }
    this.current = Int32Array.from(versions.keyOf);
    this.overwritten = new Int32Array(versions.count);
    this.states = [...(simulation?.initialStates ?? [])];
    for (let node = 0; node < graph.nodeCount; node++) {
      if (!this.isOptional(node)) this.requiredLeft++;
    }
  }

  isOptional(node: number): boolean {
    return this.problem.simulation?.isOptional(node) === true;
  }

  /** Returns true if a node whose predecessors are all placed can come next. */
  canPlace(node: number): boolean {
    if (this.blockingVersion(node) !== NONE) return false;
    const { simulation } = this.problem;
    const object = simulation?.objectOf(node);
    if (object === undefined) return true;
    const after = simulation!.step(this.states[object], node);
    // Reject a node that the order may omit, such as a pending write, if it would not change the
    // state here. Placing it now gains nothing, and would prevent the search from placing it later.
    return after !== ILLEGAL && !(after === this.states[object] && this.isOptional(node));
  }

  /**
   * Returns true if the node's position in the order limits which nodes can follow it. That is so
   * if it writes a version that an unplaced node must still read, or if it can change a model's
   * state.
   */
  isConstraining(node: number): boolean {
    const { simulation } = this.problem;
    if (simulation?.objectOf(node) !== undefined && !simulation.isReadOnly(node)) return true;
    return (this.writesOf[node] ?? NO_VERSIONS).some((each) => this.unplacedReaders[each]! > 0);
  }

  /** Appends a node, and adds to `ready` the nodes whose last unplaced predecessor it was. */
  place(node: number, ready: number[]): void {
    const { graph, versions, simulation } = this.problem;
    this.indexOf[node] = this.nodes.push(node) - 1;
    if (!this.isOptional(node)) this.requiredLeft--;
    for (const version of this.readsOf[node] ?? NO_VERSIONS) this.unplacedReaders[version]!--;
    for (const version of this.writesOf[node] ?? NO_VERSIONS) {
      this.overwritten[version] = this.current[versions.keyOf[version]!]!;
      this.current[versions.keyOf[version]!] = version;
    }
    const object = simulation?.objectOf(node);
    if (object !== undefined) {
      this.earlierStates.push(this.states[object]);
      this.states[object] = simulation!.step(this.states[object], node);
    }
    for (let edge = graph.firstOut[node]!; edge !== NONE; edge = graph.nextOut[edge]!) {
      if (--this.unplacedPredecessors[graph.to[edge]!]! === 0) ready.push(graph.to[edge]!);
    }
  }

  /** Removes nodes from the end until `length` are left. */
  truncate(length: number): void {
    const { graph, versions, simulation } = this.problem;
    while (this.nodes.length > length) {
      const node = this.nodes.pop()!;
      this.indexOf[node] = NONE;
      if (!this.isOptional(node)) this.requiredLeft++;
      for (const version of this.readsOf[node] ?? NO_VERSIONS) this.unplacedReaders[version]!++;
      for (const version of this.writesOf[node] ?? NO_VERSIONS) {
        this.current[versions.keyOf[version]!] = this.overwritten[version]!;
      }
      const object = simulation?.objectOf(node);
      if (object !== undefined) this.states[object] = this.earlierStates.pop();
      for (let edge = graph.firstOut[node]!; edge !== NONE; edge = graph.nextOut[edge]!) {
        this.unplacedPredecessors[graph.to[edge]!]!++;
      }
    }
  }

  /**
   * Returns a key for the states of the simulated objects. Two prefixes with equal states get equal
   * keys.
   */
  stateKey(): string {
    return this.states.map((state) => this.problem.simulation!.stateKey(state)).join('\n');
  }

  /**
   * Given that this prefix cannot be completed, returns the length of a shorter one that cannot be
   * completed either. It drops the trailing nodes that do not restrict which nodes can follow,
   * because those cannot be the cause of the failure.
   */
  lengthWithoutHarmlessEnd(): number {
    return this.nodes.findLastIndex((node) => this.isConstraining(node)) + 1;
  }

  /**
   * Looks for a deadlock: a cycle in which each write waits for an unplaced reader of the version
   * that it would overwrite, and that reader waits for the next write.
   *
   * @param start - an unplaced node whose predecessors are all placed
   * @returns the length of the shortest prefix that contains all those versions and therefore
   * cannot be completed, or undefined if no deadlock was found
   */
  lengthAtDeadlock(start: number): number | undefined {
    const { graph, versions } = this.problem;
    const isUnplaced = (node: number): boolean => this.indexOf[node] === NONE;
    const stepOf = new Map<number, number>();
    const lengths: number[] = [];
    let node = start;
    for (this.nodesVisited = 1; !stepOf.has(node); this.nodesVisited++) {
      const waiter = node;
      const version = this.blockingVersion(waiter);
      let length = 0;
      if (version === NONE) {
        let edge = graph.firstIn[waiter]!;
        while (edge !== NONE && !isUnplaced(graph.from[edge]!)) edge = graph.nextIn[edge]!;
        if (edge === NONE) return undefined;
        node = graph.from[edge]!;
      } else {
        const writer = versions.writerOf[version]!;
        if (writer !== NONE) length = this.indexOf[writer]! + 1;
        node = versions.readersOf[version]!.find((each) => each !== waiter && isUnplaced(each))!;
      }
      stepOf.set(waiter, lengths.push(length) - 1);
    }
    return lengths.slice(stepOf.get(node)).reduce((a, b) => Math.max(a, b));
  }

  /**
   * Returns a version that the node would overwrite although an unplaced node must still read it.
   * Returns {@link NONE} if there is no such version.
   */
  private blockingVersion(node: number): number {
    for (const version of this.writesOf[node] ?? NO_VERSIONS) {
      const latest = this.current[this.problem.versions.keyOf[version]!]!;
      const ownReads = this.readsOf[node]?.includes(latest) === true ? 1 : 0;
      if (this.unplacedReaders[latest]! > ownReads) return latest;
    }
    return NONE;
  }
}
