/** Finds short cycles and paths in a dependency graph, to explain why no order exists. */
import { ALL_EDGES, type DependencyGraph, Edge, NONE } from './graph.ts';

/**
 * An edge between two operations. It may stand for a path through helper nodes (relays), or through
 * several operations of one client.
 */
export interface Link {
  readonly from: number;
  readonly to: number;
  /** One of the {@link Edge} kinds. */
  readonly kind: number;
  readonly label: number;
}

/** The search for a shorter cycle stops after following this many edges. */
const MAX_EDGES_FOLLOWED = 1_000_000;

/**
 * Returns a short cycle that starts with an edge of a kind in `first`, and continues with edges of
 * the kinds in `rest`.
 *
 * If `rest` includes `first`, the result is undefined only if there is no such cycle. Otherwise the
 * search may give up on a large graph.
 */
export function findCycle(
  graph: DependencyGraph,
  first: number = ALL_EDGES,
  rest: number = ALL_EDGES,
): Link[] | undefined {
  const kinds = first | rest | Edge.relay;
  if (graph.topologicalOrder(kinds) !== undefined) return undefined;
  const component = stronglyConnectedComponents(graph, kinds);
  const finder = new PathFinder(graph, rest, component);
  let best: Link[] | undefined;
  for (let edge = 0; edge < graph.edgeCount && finder.followed < MAX_EDGES_FOLLOWED; edge++) {
    const [from, to] = [graph.from[edge]!, graph.to[edge]!];
    const isCandidate = (graph.kind[edge]! & first) !== 0 && !graph.isRelay(from);
    if (!isCandidate || component[from] !== component[to]) continue;
    const path = finder.find(to, from);
    if (path === undefined) continue;
    const cycle = toLinks(graph, [edge, ...path]);
    if (best === undefined || cycle.length < best.length) best = cycle;
    if (best.length <= 2) break;
  }
  return best;
}

/** Returns a short path between two operations, or undefined if there is none. */
export function findPath(graph: DependencyGraph, from: number, to: number): Link[] | undefined {
  const path = new PathFinder(graph, ALL_EDGES, new Int32Array(graph.nodeCount)).find(from, to);
  return path && toLinks(graph, path);
}

/**
 * Converts a path of edges to links between operations. Consecutive edges through helper nodes,
 * within one client's session, or in real-time order become one link.
 */
function toLinks(graph: DependencyGraph, edges: readonly number[]): Link[] {
  const links: Link[] = [];
  for (const edge of edges) {
    const [from, to, kind] = [graph.from[edge]!, graph.to[edge]!, graph.kind[edge]!];
    const last = links.at(-1);
    const isTransitive = kind === Edge.session || kind === Edge.realTime;
    if (last !== undefined && (kind === Edge.relay || (isTransitive && kind === last.kind))) {
      links[links.length - 1] = { ...last, to };
    } else links.push({ from, to, kind, label: graph.label[edge]! });
  }
  return links;
}

/**
 * A breadth-first search for a shortest path. Edges that leave a helper node (relay) or connect
 * operations of the same client have length 0.
 */
class PathFinder {
  /** Number of edges that all searches so far have followed. */
  followed = 0;
  private readonly graph: DependencyGraph;
  private readonly kinds: number;
  /**
   * The strongly connected component of each node. A path never leaves the component that it starts
   * in.
   */
  private readonly component: Int32Array;

  constructor(graph: DependencyGraph, kinds: number, component: Int32Array) {
    this.graph = graph;
    this.kinds = kinds | Edge.relay;
    this.component = component;
  }

  /** Returns the edges of a shortest path, or undefined if there is none. */
  find(start: number, goal: number): number[] | undefined {
    const { graph, component, kinds } = this;
    const reachedBy = new Map<number, number>();
    for (let level = [NONE], next: number[] = []; level.length > 0; level = next, next = []) {
      // `level` holds the edges that end at the current distance from the start. Following an edge
      // of length 0 appends it to `level`, so this loop visits it too.
      for (const arrival of level) {
        const node = arrival === NONE ? start : graph.to[arrival]!;
        if (reachedBy.has(node)) continue;
        reachedBy.set(node, arrival);
        if (node === goal) return this.pathTo(goal, reachedBy);
        for (let edge = graph.firstOut[node]!; edge !== NONE; edge = graph.nextOut[edge]!) {
          this.followed++;
          const kind = graph.kind[edge]!;
          if ((kind & kinds) === 0 || component[graph.to[edge]!] !== component[start]) continue;
          (kind === Edge.relay || kind === Edge.session ? level : next).push(edge);
        }
      }
    }
    return undefined;
  }

  private pathTo(goal: number, reachedBy: ReadonlyMap<number, number>): number[] {
    const edges: number[] = [];
    for (let edge = reachedBy.get(goal)!; edge !== NONE;) {
      edges.push(edge);
      edge = reachedBy.get(this.graph.from[edge]!)!;
    }
    return edges.reverse();
  }
}

/** Returns the component number of each node, using Tarjan's algorithm without recursion. */
function stronglyConnectedComponents(graph: DependencyGraph, kinds: number): Int32Array {
  const component = new Int32Array(graph.nodeCount).fill(NONE);
  const visitNumber = new Int32Array(graph.nodeCount);
  const lowLink = new Int32Array(graph.nodeCount);
  const cursor = Int32Array.from(graph.firstOut);
  const path: number[] = [];
  const unassigned: number[] = [];
  let visits = 0;
  const enter = (node: number): void => {
    visitNumber[node] = lowLink[node] = ++visits;
    path.push(node);
    unassigned.push(node);
  };
  for (let root = 0; root < graph.nodeCount; root++) {
    if (visitNumber[root] === 0) enter(root);
    while (path.length > 0) {
      const node = path.at(-1)!;
      const edge = cursor[node]!;
      if (edge === NONE) {
        path.pop();
        if (lowLink[node] !== visitNumber[node]) continue;
        while (component[node] === NONE) component[unassigned.pop()!] = node;
        continue;
      }
      const target = graph.to[edge]!;
      const isFollowed = (graph.kind[edge]! & kinds) !== 0 && component[target] === NONE;
      // Do not advance past this edge yet. It is examined again after its target has been visited,
      // to read the target's low link.
      if (isFollowed && visitNumber[target] === 0) enter(target);
      else {
        if (isFollowed) lowLink[node] = Math.min(lowLink[node]!, lowLink[target]!);
        cursor[node] = graph.nextOut[edge]!;
      }
    }
  }
  return component;
}
