/** Finds short cycles and paths in a dependency graph, to explain why no order exists. */
import { ALL_EDGES, type DependencyGraph, Edge, NONE } from './graph.ts';

/**
 * A dependency between two operations, as it is shown to the user. It may summarize several graph
 * edges: a path through helper nodes, or through consecutive operations of one client.
 */
export interface Link {
  readonly from: number;
  readonly to: number;
  /** One of the {@link Edge} kinds. */
  readonly kind: number;
  readonly label: number;
}

/** `findCycle` stops looking for a shorter cycle after it has followed this many edges. */
const MAX_EDGES_FOLLOWED = 1_000_000;

/**
 * Returns a short cycle in the graph. `first` and `rest` are bit masks of edge kinds. The cycle's
 * first edge has a kind in `first`, and its other edges have kinds in `rest`.
 *
 * If every kind in `first` is also in `rest`, the search is complete, and returns undefined only if
 * there is no such cycle. Otherwise it may give up on a large graph.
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
 * Converts a path of graph edges to the dependencies that are shown to the user. Consecutive edges
 * are merged into one dependency if they pass through helper nodes, connect operations of one
 * client, or only express real-time order.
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
 * A breadth-first search for the path that is shortest to explain. Edges that leave a helper node,
 * or that connect two operations of the same client, count as length 0 because explanations merge
 * them.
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
      // If the edge leads to an unvisited node, visit that node without advancing past the edge.
      // When the visit ends, the loop examines the same edge again, and reads the node's low-link
      // value.
      if (isFollowed && visitNumber[target] === 0) enter(target);
      else {
        if (isFollowed) lowLink[node] = Math.min(lowLink[node]!, lowLink[target]!);
        cursor[node] = graph.nextOut[edge]!;
      }
    }
  }
  return component;
}
