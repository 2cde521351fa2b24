/** Adds the edges for real-time order and for each client's own order to a dependency graph. */
import type { Operation } from '../history/operation.ts';
import type { Timeline } from '../history/timeline.ts';
import { type DependencyGraph, Edge, NONE } from './graph.ts';

/**
 * Orders each operation after all operations that returned before it was called. The edges pass
 * through a chain of helper nodes (relays), so their number is linear in the number of operations.
 */
export function addRealTimeEdges(graph: DependencyGraph, timeline: Timeline): void {
  const { entries, operationCount } = timeline;
  let relay = NONE;
  let hasTargets = true;
  for (const entry of entries) {
    if (entry < operationCount) {
      if (relay !== NONE) graph.addEdge(relay, entry, Edge.relay);
      hasTargets = true;
      continue;
    }
    if (hasTargets) {
      const next = graph.addNode();
      if (relay !== NONE) graph.addEdge(relay, next, Edge.relay);
      relay = next;
      hasTargets = false;
    }
    graph.addEdge(entry - operationCount, relay, Edge.realTime);
  }
}

/**
 * Orders each operation after the last completed operation of the same client. A pending operation
 * precedes nothing, because it may take effect after its client has moved on.
 *
 * @param setupClient - a client whose operations precede those of all other clients
 */
export function addSessionEdges(
  graph: DependencyGraph,
  history: readonly Operation<unknown, unknown>[],
  setupClient?: string,
): void {
  const endOf = (index: number): number => history[index]!.return ?? Number.MAX_VALUE;
  const byCall = [...history.keys()].sort(
    (a, b) => history[a]!.call - history[b]!.call || endOf(a) - endOf(b),
  );
  const lastOf = new Map<unknown, number>();
  for (const index of byCall) {
    const { clientId, return: end } = history[index]!;
    const previous = lastOf.get(clientId) ?? lastOf.get(setupClient);
    if (previous !== undefined) graph.addEdge(previous, index, Edge.session);
    if (end !== undefined) lastOf.set(clientId, index);
  }
}
