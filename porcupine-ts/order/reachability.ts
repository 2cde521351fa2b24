import { type DependencyGraph, Edge, NONE } from './graph.ts';
import type { Versions } from './problem.ts';

/** The maximum total size of the vector clocks, in 32-bit words (256 MiB). */
const MAX_WORDS = 2 ** 26;

/**
 * Answers in constant time whether one node of an acyclic graph precedes another.
 *
 * The nodes are divided into **chains**, in each of which every node precedes the next. Each node
 * gets a vector clock that counts, for every chain, the nodes that precede it or are equal to it. A
 * chain follows a client's session, and is reused when the session ends. The clocks therefore stay
 * short even if a history has thousands of short-lived clients.
 */
export class Reachability {
  private readonly graph: DependencyGraph;
  private readonly chainOf: Int32Array;
  /**
   * The graph is divided into chains, which are totally ordered sequences of nodes. This array
   * holds each node's one-based position in its chain.
   */
  private readonly positionOf: Int32Array;
  /** The last node of each chain, where a chain is a totally ordered sequence of nodes. */
  private readonly tails: number[] = [];
  /**
   * For each node, 1 if its client has a later operation, and otherwise 0. Nodes are arranged in
   * totally ordered sequences (chains), and the place after such a node is reserved for that
   * client's next operation.
   */
  private readonly isReserved: Uint8Array;
  /**
   * For each node, 1 if the vector clocks must track it, and otherwise 0. A node is tracked if it
   * has an outgoing edge or writes a key.
   */
  private readonly needsChain: Uint8Array;
  /** The vector clocks of all nodes in one flat array, with `width` elements per node. */
  private clocks: Int32Array = new Int32Array(0);
  private width = 0;

  private constructor(graph: DependencyGraph, { writerOf }: Versions) {
    this.graph = graph;
    this.chainOf = new Int32Array(graph.nodeCount);
    // Some nodes are not tracked by the vector clocks, and keep this initial position. It is higher
    // than any clock value, so `precedes` reports that such a node precedes no other node.
    this.positionOf = new Int32Array(graph.nodeCount).fill(graph.nodeCount + 1);
    this.isReserved = new Uint8Array(graph.nodeCount);
    this.needsChain = Uint8Array.from(graph.firstOut, (edge) => (edge === NONE ? 0 : 1));
    for (const writer of writerOf) if (writer !== NONE) this.needsChain[writer] = 1;
    for (let edge = 0; edge < graph.edgeCount; edge++) {
      if (this.needsChain[graph.to[edge]!] === 0) continue;
      if (this.continuesChain(edge)) this.isReserved[graph.from[edge]!] = 1;
    }
  }

  /**
   * Computes a vector clock for every node of the graph. Returns undefined if the clocks need too
   * much memory. Edges that are added to the graph later are not reflected.
   *
   * @param order - a topological order of the graph
   */
  static of(
    graph: DependencyGraph,
    versions: Versions,
    order: readonly number[],
  ): Reachability | undefined {
    const reachability = new Reachability(graph, versions);
    return order.every((node) => reachability.add(node)) ? reachability : undefined;
  }

  /** Returns true if there is a path of one or more edges from `a` to `b`. */
  precedes(a: number, b: number): boolean {
    return a !== b && this.clocks[b * this.width + this.chainOf[a]!]! >= this.positionOf[a]!;
  }

  /**
   * Splits `nodes` into groups that are each totally ordered (one group per chain), and sorts each
   * group from its earliest node to its latest.
   */
  groupByChain(nodes: readonly number[]): number[][] {
    const sorted = nodes.toSorted((a, b) => this.positionOf[a]! - this.positionOf[b]!);
    return [...Map.groupBy(sorted, (node) => this.chainOf[node]).values()];
  }

  /**
   * Returns how many nodes in `group` precede `node` in the graph. `group` must be one of the
   * sorted groups that {@link groupByChain} returns.
   */
  countBefore(group: readonly number[], node: number): number {
    let [low, high] = [0, group.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.precedes(group[middle]!, node)) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /**
   * Returns the first node in `group` that follows `node` in the graph. `group` must be one of the
   * sorted groups that {@link groupByChain} returns.
   */
  firstAfter(group: readonly number[], node: number): number | undefined {
    let [low, high] = [0, group.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.precedes(node, group[middle]!)) high = middle;
      else low = middle + 1;
    }
    return group[low];
  }

  private continuesChain(edge: number): boolean {
    const { graph } = this;
    if (graph.isRelay(graph.to[edge]!)) return graph.isRelay(graph.from[edge]!);
    return graph.kind[edge] === Edge.session;
  }

  /**
   * Computes the vector clock of `node`, and appends the node to one of the totally ordered
   * sequences (chains) that the clocks count. Returns false if the clocks exceed the memory limit.
   */
  private add(node: number): boolean {
    const { graph, clocks, width, tails } = this;
    let chain = NONE;
    for (let edge = graph.firstIn[node]!; edge !== NONE; edge = graph.nextIn[edge]!) {
      const source = graph.from[edge]!;
      const isTail = tails[this.chainOf[source]!] === source;
      if (isTail && this.continuesChain(edge)) chain = this.chainOf[source]!;
      if (this.precedes(source, node)) continue;
      for (let each = 0; each < tails.length; each++) {
        const count = clocks[source * width + each]!;
        if (count > clocks[node * width + each]!) clocks[node * width + each] = count;
      }
    }
    if (this.needsChain[node] === 0) return true;
    if (chain === NONE) {
      chain = tails.findIndex((tail) => this.isReserved[tail] === 0 && this.precedes(tail, node));
    }
    if (chain === NONE) chain = tails.length;
    if (chain === width && !this.widen()) return false;
    this.chainOf[node] = chain;
    this.positionOf[node] = ++this.clocks[node * this.width + chain]!;
    tails[chain] = node;
    return true;
  }

  private widen(): boolean {
    const { nodeCount } = this.graph;
    const width = Math.min(2 * this.width + 16, Math.floor(MAX_WORDS / nodeCount));
    if (width <= this.width) return false;
    const clocks = new Int32Array(nodeCount * width);
    for (let node = 0; this.width > 0 && node < nodeCount; node++) {
      clocks.set(this.clocks.subarray(node * this.width, (node + 1) * this.width), node * width);
    }
    this.clocks = clocks;
    this.width = width;
    return true;
  }
}
