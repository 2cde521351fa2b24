/** Names and explains the violations of the consistency levels. */
import { describeCall } from '../../explain/describe.ts';
import { excerpt } from '../../model/excerpt.ts';
import { findPath, type Link } from '../../order/cycles.ts';
import { Edge, NONE } from '../../order/graph.ts';
import { type Anomaly, DEPENDENCY_KINDS } from '../level-result.ts';
import type { ReadsFrom } from './reads-from.ts';

/** The consistency levels, from the strongest to the weakest. */
export const consistencyLevels = ['linearizable', 'sequential', 'causal+', 'causal'] as const;

/**
 * A consistency level. Each one implies those below it.
 * - `linearizable`: one order explains all results, and it agrees with real time.
 * - `sequential`: one order explains all results, and it agrees with the order of each client.
 * - `causal+`: the history is causal, and all clients agree on the order of the writes to a key.
 * - `causal`: each read reflects all writes that precede it through sessions and reads.
 */
export type ConsistencyLevel = (typeof consistencyLevels)[number];

export type ConsistencyAnomaly = Anomaly<ConsistencyLevel>;

/** Labels for the arrows of a cycle. Each leads from "this" operation to "the next" one. */
const REASONS: Readonly<Record<number, string>> = {
  [Edge.session]: 'the same client ran the next operation later',
  [Edge.writeRead]: 'the next operation read this write',
  [Edge.writeWrite]: 'a read shows that the next write is newer than this one',
  [Edge.readWrite]: 'this operation read a state that is older than the next write',
};

/**
 * The session guarantees of Terry et al. (1994). Each maps to a function that explains why a read
 * should have seen the write that it missed.
 */
const GUARANTEES = {
  'read your writes': (read: string, write: string): string =>
    `${read} misses ${write}, which the same client had written earlier`,
  'monotonic reads': (read: string, write: string): string =>
    `${read} misses ${write}, which the same client had already read`,
  'monotonic writes': (read: string, write: string): string =>
    `${read} misses ${write}, although the client has read a later write by that write's author`,
  'writes follow reads': (read: string, write: string): string =>
    `${read} misses ${write}, although the client has read a write ` +
    'whose author had already read it',
  'causal order': (read: string, write: string): string =>
    `${read} misses ${write}, which precedes it through a chain of reads and writes`,
} as const;

type Guarantee = keyof typeof GUARANTEES;

/**
 * Creates an anomaly from a cycle of dependencies between operations. In the cycle, the `label` of
 * a write-write edge is the index of the read that shows the order of the two writes.
 */
export function cycleAnomaly(
  level: ConsistencyLevel,
  kind: string,
  reason: string,
  links: readonly Link[],
): ConsistencyAnomaly {
  const witnesses = links.map(({ label }) => label).filter((label) => label !== NONE);
  const cycle = links.map(({ from, to, kind: edge }) => {
    return { from, to, kind: DEPENDENCY_KINDS[edge]!, reason: REASONS[edge]! };
  });
  const operations = [...new Set([...links.map(({ from }) => from), ...witnesses])];
  return { level, kind, reason, operations, cycle };
}

/** Creates the anomaly of an operation that read, or replaced, a value that was never written. */
export function unwrittenValueAnomaly(readsFrom: ReadsFrom, read: number): ConsistencyAnomaly {
  const reason = `${describe(readsFrom, read)} depends on a value that no successful write stored`;
  return { level: 'causal', kind: 'unwritten value', reason, operations: [read], cycle: [] };
}

/** Creates the anomaly of a list that contains an element twice. */
export function repeatedElementAnomaly(readsFrom: ReadsFrom, read: number): ConsistencyAnomaly {
  const reason = `${describe(readsFrom, read)} has an element twice, but it was appended once`;
  return { level: 'causal', kind: 'repeated element', reason, operations: [read], cycle: [] };
}

/**
 * Creates the anomaly for a read that does not reflect some writes which causally precede it. The
 * anomaly names one of those writes, chosen to show the simplest broken guarantee. For example,
 * "read your writes" is preferred to "monotonic reads".
 */
export function missedWriteAnomaly(
  readsFrom: ReadsFrom,
  read: number,
  missed: readonly number[],
): ConsistencyAnomaly {
  const guaranteeOf = guaranteesFor(readsFrom, read);
  const names = Object.keys(GUARANTEES) as Guarantee[];
  const kind = names.find((name) => missed.some((each) => guaranteeOf(each) === name))!;
  const write = missed
    .filter((each) => guaranteeOf(each) === kind)
    .reduce((a, b) => Math.max(a, b));
  const reason = GUARANTEES[kind](describe(readsFrom, read), describe(readsFrom, write));
  const stale = { from: read, to: write, kind: Edge.readWrite, label: NONE };
  const anomaly = cycleAnomaly('causal', kind, reason, [
    stale,
    ...findPath(readsFrom.graph, write, read)!,
  ]);
  const sources = readsFrom.isList ? [] : readsFrom.sources[read]!;
  return { ...anomaly, operations: [...new Set([...anomaly.operations, ...sources])] };
}

/**
 * Creates the anomaly for a read of a list whose elements contradict the causal order. The append
 * `earlier` causally precedes the append `later`, but the list has the element of `later` first.
 */
export function reorderedListAnomaly(
  readsFrom: ReadsFrom,
  read: number,
  earlier: number,
  later: number,
): ConsistencyAnomaly {
  const { history, sources, graph } = readsFrom;
  const session = sessionBefore(readsFrom, [later]);
  let kind: Guarantee = 'causal order';
  if (session.some((each) => sources[each]?.includes(earlier))) kind = 'writes follow reads';
  if (session.includes(earlier) && history[earlier]!.return !== undefined)
    kind = 'monotonic writes';
  const [earlierAppend, laterAppend] = [describe(readsFrom, earlier), describe(readsFrom, later)];
  const reason =
    `${describe(readsFrom, read)} has the element of ${laterAppend} ahead of the ` +
    `element of ${earlierAppend}, which causally precedes it`;
  const swapped = { from: later, to: earlier, kind: Edge.writeWrite, label: read };
  const anomaly = cycleAnomaly('causal', kind, reason, [
    swapped,
    ...findPath(graph, earlier, later)!,
  ]);
  return { ...anomaly, operations: [...new Set([read, ...anomaly.operations])] };
}

/** Returns a function that names the guarantee which a read breaks if it misses a given write. */
function guaranteesFor(readsFrom: ReadsFrom, read: number): (write: number) => Guarantee {
  const sourcesOf = (operations: Iterable<number>): Set<number> =>
    new Set([...operations].flatMap((each) => readsFrom.sources[each] ?? []));
  const own = new Set(sessionBefore(readsFrom, [read]));
  const seen = sourcesOf([...own, read]);
  const beforeSeen = new Set(sessionBefore(readsFrom, seen));
  const seenByAuthors = sourcesOf([...beforeSeen, ...seen]);
  return (write) => {
    if (own.has(write)) return 'read your writes';
    if (seen.has(write)) return 'monotonic reads';
    if (beforeSeen.has(write)) return 'monotonic writes';
    return seenByAuthors.has(write) ? 'writes follow reads' : 'causal order';
  };
}

/** Returns every operation that a client ran before one of its operations in `operations`. */
function sessionBefore({ graph, history }: ReadsFrom, operations: Iterable<number>): number[] {
  const found = new Set<number>();
  const queue = Array.from(operations, (node) => [node, history[node]!.clientId] as const);
  for (const [node, client] of queue) {
    for (let edge = graph.firstIn[node]!; edge !== NONE; edge = graph.nextIn[edge]!) {
      const previous = graph.from[edge]!;
      if ((graph.kind[edge]! & (Edge.session | Edge.relay)) === 0 || found.has(previous)) continue;
      if (!graph.isRelay(previous) && history[previous]!.clientId !== client) continue;
      found.add(previous);
      queue.push([previous, client]);
    }
  }
  return [...found].filter((node) => !graph.isRelay(node));
}

/** Formats an operation for a sentence, such as `client a's read("x") -> 1`. */
export function describe({ model, history }: ReadsFrom, index: number): string {
  return `client ${history[index]!.clientId}'s ${excerpt(describeCall(model, history[index]!))}`;
}
