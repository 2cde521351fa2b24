/** Finds dependency cycles between transactions, and names them as Adya (1999) and Elle do. */
import type { Timeline } from '../../history/timeline.ts';
import { describeDatum } from '../../models/transactions.ts';
import { findCycle, type Link } from '../../order/cycles.ts';
import { ALL_EDGES, type DependencyGraph, Edge, NONE } from '../../order/graph.ts';
import { DEPENDENCY_KINDS } from '../level-result.ts';
import { joinTransactions, splitTransactions, withOrderEdges } from './dependency-graph.ts';
import {
  type AnyIsolationLevel,
  definitionOf,
  type IsolationLevel,
  type TransactionAnomaly,
} from './isolation-level.ts';
import type { TransactionHistory } from './key-accesses.ts';
import type { Version } from './version-order.ts';

const { writeWrite, writeRead, readWrite, realTime, session } = Edge;

/** The weakest level that forbids each kind of cycle, and an explanation. */
const CYCLES = {
  G0: ['read-committed', 'write cycle: the transactions overwrote each other in a cycle'],
  G1c: [
    'read-committed',
    'circular information flow: each transaction depends on a write of the previous one',
  ],
  'G-single': [
    'snapshot-isolation',
    'read skew: a transaction missed a write, but depends on the transaction that made it',
  ],
  'G-nonadjacent': [
    'snapshot-isolation',
    'long fork: transactions observed independent writes in different orders',
  ],
  G2: [
    'serializable',
    "write skew: transactions each missed another one's write, so none of them can be first",
  ],
} as const satisfies Record<string, readonly [IsolationLevel, string]>;

/**
 * Returns one example of each kind of cycle in a graph from `buildDependencyGraph`.
 * @param timeline - undefined if the real-time order of the transactions is unknown
 */
export function findCycleAnomalies(
  history: TransactionHistory,
  versions: readonly Version[],
  graph: DependencyGraph,
  timeline: Timeline | undefined,
): TransactionAnomaly[] {
  const cycles = graph.topologicalOrder() === undefined ? findDataCycles(graph) : [];
  if (cycles.length === 0 && timeline !== undefined) {
    cycles.push(findCycle(withOrderEdges(graph, 'realtime', history, timeline), realTime));
  }
  return cycles
    .filter((cycle) => cycle !== undefined)
    // Skip a cycle in which the transactions all read the same version of a key and then
    // overwrote it. `findLostUpdate` reports that case as a lost update.
    .filter(
      (cycle) => !cycle.every(({ kind, label }) => kind === readWrite && label === cycle[0]!.label),
    )
    .map((cycle) => toAnomaly(history, versions, cycle));
}

/** Returns a cycle that `level` forbids, or undefined if the graph has none. */
export function findForbiddenCycle(
  history: TransactionHistory,
  versions: readonly Version[],
  graph: DependencyGraph,
  timeline: Timeline,
  level: AnyIsolationLevel,
): TransactionAnomaly | undefined {
  const [base, order] = definitionOf(level);
  const ordered = withOrderEdges(graph, order, history, timeline);
  const writeOrder = writeWrite | session | realTime;
  const kinds =
    { 'read-uncommitted': writeOrder, 'read-committed': writeOrder | writeRead }[base as string] ??
    ALL_EDGES;
  const isSplit = base === 'snapshot-isolation';
  const found = findCycle(isSplit ? splitTransactions(ordered) : ordered, kinds, kinds);
  if (found === undefined) return undefined;
  return { ...toAnomaly(history, versions, isSplit ? joinTransactions(found) : found), level };
}

function findDataCycles(graph: DependencyGraph): (Link[] | undefined)[] {
  const split = splitTransactions(graph);
  const snapshotCycle =
    findCycle(split, readWrite, writeWrite | writeRead | session) ??
    findCycle(split, readWrite, ALL_EDGES);
  return [
    findCycle(graph, writeWrite, writeWrite),
    findCycle(graph, writeRead, writeWrite | writeRead),
    snapshotCycle && joinTransactions(snapshotCycle),
    findCycle(graph, readWrite, readWrite) ?? findCycle(graph, readWrite, ALL_EDGES),
  ];
}

/**
 * Returns an anomaly if two transactions read the same version of a key, and both then wrote it.
 */
export function findLostUpdate(
  history: TransactionHistory,
  versions: readonly Version[],
): TransactionAnomaly | undefined {
  const label = versions.findIndex(({ updaters }) => updaters.length > 1);
  if (label === NONE) return undefined;
  const { key, updaters } = versions[label]!;
  const [first, second] = updaters as [number, number];
  const cycle = [
    { from: first, to: second, kind: readWrite, label },
    { from: second, to: first, kind: readWrite, label },
  ];
  return {
    ...toAnomaly(history, versions, cycle),
    kind: 'lost update',
    level: 'snapshot-isolation',
    reason:
      `two transactions read the same state of key ${describeDatum(key)}, ` +
      `and both then wrote that key`,
  };
}

function toAnomaly(
  history: TransactionHistory,
  versions: readonly Version[],
  found: readonly Link[],
): TransactionAnomaly {
  // Rotate the cycle so that it starts with a transaction that missed a write, because that
  // transaction's read is the best place to start debugging.
  const start = Math.max(
    0,
    found.findIndex(({ kind }) => kind === readWrite),
  );
  const links = [...found.slice(start), ...found.slice(0, start)];
  const cycle = links.map((link) => {
    const reason = describeLink(history, versions[link.label], link);
    return { from: link.from, to: link.to, kind: DEPENDENCY_KINDS[link.kind]!, reason };
  });
  const operations = [...new Set(links.map(({ from }) => from))];
  const kind = kindOf(links);
  if (links.some((link) => link.kind === session)) {
    const reason =
      kind === 'G-single'
        ? "stale read: a transaction missed a write that a client's order of calls puts before it"
        : "the dependencies between the transactions contradict the order of a client's calls";
    const level = 'strong-session-serializable';
    return { kind: `${kind}-process`, level, reason, operations, cycle };
  }
  if (!links.some((link) => link.kind === realTime)) {
    return { kind, level: CYCLES[kind][0], reason: CYCLES[kind][1], operations, cycle };
  }
  const reason =
    kind === 'G-single'
      ? 'stale read: a transaction missed a write that real time orders before it'
      : 'the dependencies between the transactions contradict the order in which they ran';
  return { kind: `${kind}-realtime`, level: 'strict-serializable', reason, operations, cycle };
}

function kindOf(links: readonly Link[]): keyof typeof CYCLES {
  const isReadWrite = links.map(({ kind }) => kind === readWrite);
  const count = isReadWrite.filter(Boolean).length;
  if (count === 0) return links.some(({ kind }) => kind === writeRead) ? 'G1c' : 'G0';
  if (count === 1) return 'G-single';
  return isReadWrite.some((is, place) => is && isReadWrite.at(place - 1)) ? 'G2' : 'G-nonadjacent';
}

function describeLink(
  { all, isList }: TransactionHistory,
  version: Version | undefined,
  { kind, to }: Link,
): string {
  if (kind === session) return 'the same client ran the next transaction later';
  if (version === undefined) return 'this transaction returned before the next one was called';
  const key = `key ${describeDatum(version.key)}`;
  const value = version.value === undefined ? undefined : describeDatum(version.value);
  if (kind === writeRead) return `the next transaction read this one's ${value} from ${key}`;
  const writes = all[to]!.input.value.filter(([f, each]) => f !== 'r' && each === version.key);
  const newValue = describeDatum(writes.at(-1)![2]);
  if (kind === writeWrite) {
    return isList
      ? `the next transaction appended to ${key} after this one's ${value}`
      : `the next transaction overwrote this one's ${value} in ${key} with ${newValue}`;
  }
  return isList
    ? `this transaction read ${key} without the ${newValue} that the next one appended`
    : `this transaction read ${value} from ${key}, and missed the next one's write of ${newValue}`;
}
