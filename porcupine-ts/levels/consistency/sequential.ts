/** Checks sequential consistency (Lamport 1979) by reducing it to the search for a serial order. */
import type { UnknownReason } from '../../check-result.ts';
import type { StepBudget } from '../../order/budget.ts';
import { type DependencyGraph, Edge } from '../../order/graph.ts';
import type { Simulation } from '../../order/problem.ts';
import { findSerialOrder } from '../../order/serial-order.ts';
import { contentKey } from '../../model/content-key.ts';
import { type ConsistencyAnomaly, cycleAnomaly, describe } from './anomalies.ts';
import type { KeyHistory, ReadsFrom } from './reads-from.ts';

const KIND = 'single order';
const REASON =
  "no single order of all operations explains the results and keeps each client's order";

/**
 * Searches for one order of the operations on all keys. Unlike linearizability, sequential
 * consistency cannot be checked key by key.
 *
 * @param graph - edges that the order must respect. This function adds more.
 * @returns `ok`, the anomaly, or the reason why the search stopped
 */
export function checkSequential(
  readsFrom: ReadsFrom,
  graph: DependencyGraph,
  budget: StepBudget,
): 'ok' | ConsistencyAnomaly | UnknownReason {
  const { history, versions, keys } = readsFrom;
  for (const key of readsFrom.isList ? keys : []) {
    const anomaly = addListOrder(readsFrom, key, graph);
    if (anomaly !== undefined) return anomaly;
  }
  const simulation = simulationOf(readsFrom);
  const priorityOf = (node: number): number =>
    simulation.isOptional(node) ? Number.MAX_VALUE : (history[node]?.call ?? -Number.MAX_VALUE);
  const outcome = findSerialOrder({ graph, versions, simulation, priorityOf }, budget);
  if (outcome.verdict === 'ok') return 'ok';
  if (outcome.verdict === 'unknown') return outcome.reason;
  const proof = outcome.cycle === undefined ? '; an exhaustive search found none' : '';
  return cycleAnomaly('sequential', KIND, REASON + proof, outcome.cycle ?? []);
}

/**
 * Adds graph edges that order the appends to a list. Under sequential consistency, every read must
 * be a prefix of the longest read, which therefore gives the order of its elements. Elements that
 * the longest read lacks must have been appended after it. Returns an anomaly if some read is not a
 * prefix of the longest one.
 */
function addListOrder(
  readsFrom: ReadsFrom,
  { operations }: KeyHistory,
  graph: DependencyGraph,
): ConsistencyAnomaly | undefined {
  const { sources, hasWritten } = readsFrom;
  const reads = operations.filter((each) => sources[each] !== undefined);
  if (reads.length === 0) return undefined;
  const longestRead = reads.reduce((a, b) => (sources[b]!.length > sources[a]!.length ? b : a));
  const longest = sources[longestRead]!;
  for (const read of reads) {
    const { length } = sources[read]!;
    if (sources[read]!.some((source, place) => source !== longest[place])) {
      const reason =
        `${describe(readsFrom, read)} is not a prefix of ` + describe(readsFrom, longestRead);
      return {
        level: 'sequential',
        kind: KIND,
        reason,
        operations: [read, longestRead],
        cycle: [],
      };
    }
    if (length < longest.length) graph.addEdge(read, longest[length]!, Edge.readWrite);
  }
  for (let place = 1; place < longest.length; place++) {
    graph.addEdge(longest[place - 1]!, longest[place]!, Edge.writeWrite, longestRead);
  }
  const present = new Set(longest);
  for (const append of operations) {
    if (hasWritten[append] === 1 && !present.has(append)) {
      graph.addEdge(longestRead, append, Edge.readWrite);
    }
  }
  return undefined;
}

/**
 * Lets the search run the model on keys whose results cannot all be checked by matching each read
 * with its write, for example because a value was written twice.
 */
function simulationOf(readsFrom: ReadsFrom): Simulation {
  const { model, history, keys, keyOf, effects, hasWritten } = readsFrom;
  const simulated = keys.filter((key) => key.needsSimulation);
  const numberOf = new Map(simulated.map((key, number) => [key, number]));
  const objects = keyOf.map((key, node) => {
    const { reads, writes, isRejected = false } = effects[node]!;
    return reads !== undefined || writes !== undefined || isRejected
      ? numberOf.get(key)
      : undefined;
  });
  return {
    objectOf: (node) => objects[node],
    initialStates: simulated.map(() => model.init()),
    step: (state, node) => model.step(state, history[node]!.input, history[node]!.output),
    stateKey: (state) => contentKey(model.stateKey?.(state) ?? state),
    isReadOnly: (node) => effects[node]!.writes === undefined,
    isOptional: (node) => hasWritten[node] === 0 && history[node]!.return === undefined,
  };
}
