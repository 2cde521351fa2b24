/**
 * Checks causal consistency and causal+ consistency by looking for the "bad patterns" of Bouajjani,
 * Enea, Guerraoui and Hamza, "On Verifying Causal Consistency" (POPL 2017). They call these levels
 * CC and CCv.
 */
import { findCycle } from '../../order/cycles.ts';
import { type DependencyGraph, Edge } from '../../order/graph.ts';
import { inferEdges, writersByKey } from '../../order/infer-edges.ts';
import type { Reachability } from '../../order/reachability.ts';
import {
  type ConsistencyAnomaly,
  cycleAnomaly,
  missedWriteAnomaly,
  reorderedListAnomaly,
  repeatedElementAnomaly,
} from './anomalies.ts';
import type { ReadsFrom } from './reads-from.ts';

/**
 * Returns an anomaly for the first read that contradicts the causal order, or undefined if there is
 * none. A read of a register must not return a value that a causally earlier write had overwritten.
 * A read of a list must contain all causally earlier appends, in an order that agrees with the
 * causal order.
 */
export function findCausalAnomaly(
  readsFrom: ReadsFrom,
  reachability: Reachability,
): ConsistencyAnomaly | undefined {
  const writersOf = writersByKey(readsFrom.versions, reachability);
  const check = readsFrom.isList ? checkListRead : checkRegisterRead;
  for (const [read, sources] of readsFrom.sources.entries()) {
    if (sources === undefined) continue;
    const anomaly = check(readsFrom, reachability, read, writersOf.get(readsFrom.keyOf[read]!.id)!);
    if (anomaly !== undefined) return anomaly;
  }
  return undefined;
}

/**
 * Returns an anomaly if a write that causally precedes the read had overwritten the value that the
 * read returned.
 *
 * @param writers - the writes of the read's key, in groups that are each in causal order
 */
function checkRegisterRead(
  readsFrom: ReadsFrom,
  reachability: Reachability,
  read: number,
  writers: readonly number[][],
): ConsistencyAnomaly | undefined {
  const [source] = readsFrom.sources[read]!;
  const isNewer = (write: number): boolean =>
    source === undefined || reachability.precedes(source, write);
  const isStale = writers.some((group) => {
    const last = group[reachability.countBefore(group, read) - 1];
    return last !== undefined && isNewer(last);
  });
  if (!isStale) return undefined;
  const missed = writers
    .flat()
    .filter((each) => isNewer(each) && reachability.precedes(each, read));
  return missedWriteAnomaly(readsFrom, read, missed);
}

function checkListRead(
  readsFrom: ReadsFrom,
  reachability: Reachability,
  read: number,
  writers: readonly number[][],
): ConsistencyAnomaly | undefined {
  const sources = readsFrom.sources[read]!;
  const present = new Set(sources);
  if (present.size < sources.length) return repeatedElementAnomaly(readsFrom, read);
  const before = writers.reduce((sum, group) => sum + reachability.countBefore(group, read), 0);
  if (before > sources.length) {
    const missed = writers
      .flat()
      .filter((each) => !present.has(each) && reachability.precedes(each, read));
    return missedWriteAnomaly(readsFrom, read, missed);
  }
  // Check that the order of the list agrees with the causal order: no append may causally precede
  // an append that comes earlier in the list. It is enough to compare each append with `latest`,
  // the earlier appends that do not causally precede another earlier append.
  let latest: number[] = [];
  for (const source of sources) {
    const overtaker = latest.find((each) => reachability.precedes(source, each));
    if (overtaker !== undefined) return reorderedListAnomaly(readsFrom, read, source, overtaker);
    latest = latest.filter((each) => !reachability.precedes(each, source));
    latest.push(source);
  }
  return undefined;
}

/**
 * Returns a copy of the causal graph with extra edges between writes to the same key, wherever a
 * read shows which of two writes is newer. The history is causal+ if this graph has no cycle,
 * because all clients can then agree on which write wins.
 */
export function withWriteOrder(readsFrom: ReadsFrom, reachability: Reachability): DependencyGraph {
  const graph = readsFrom.graph.clone();
  if (!readsFrom.isList) {
    inferEdges(graph, readsFrom.versions, reachability, Edge.writeWrite);
    return graph;
  }
  const lastSuccessorOf = new Map<number, number>();
  for (const [read, sources = []] of readsFrom.sources.entries()) {
    for (let place = 1; place < sources.length; place++) {
      const [first, second] = [sources[place - 1]!, sources[place]!];
      if (lastSuccessorOf.get(first) === second) continue;
      lastSuccessorOf.set(first, second);
      graph.addEdge(first, second, Edge.writeWrite, read);
    }
  }
  return graph;
}

/** Returns an anomaly if the graph from {@link withWriteOrder} has a cycle. */
export function findConvergenceAnomaly(graph: DependencyGraph): ConsistencyAnomaly | undefined {
  const cycle = findCycle(graph, Edge.writeWrite);
  const reason = 'the reads disagree about the order of concurrent writes';
  return cycle && cycleAnomaly('causal+', 'convergence', reason, cycle);
}
