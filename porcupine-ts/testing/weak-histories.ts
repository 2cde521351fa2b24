/** Generates histories of stores that are weaker than linearizable, for tests and benchmarks. */
import type { Operation } from '../history/operation.ts';
import type { TransactionOperation } from '../levels/transactions/isolation-level.ts';
import type { MicroOperation } from '../models/transactions.ts';
import type { RandomSource } from './random-source.ts';

/** The size of a generated history. */
export interface HistorySize {
  readonly operations: number;
  readonly clients: number;
  readonly keys: number;
  /** The percentage of operations that never return. */
  readonly pending: number;
}

/** An operation's client and timestamps. */
type Interval = Pick<Operation<unknown, unknown>, 'clientId' | 'call' | 'return'>;

/**
 * Draws overlapping intervals with distinct timestamps. The intervals are sorted by an instant that
 * lies inside each of them, so executing them in this order gives a linearizable history.
 */
export function drawIntervals(random: RandomSource, size: HistorySize): Interval[] {
  const intervals: { clientId: number; call: number; return?: number }[] = [];
  const calls = new Map<number, number>();
  const executed = new Map<number, (typeof intervals)[number]>();
  for (let time = 0; intervals.length < size.operations || executed.size > 0; time++) {
    const clientId = random.below(size.clients);
    const call = calls.get(clientId);
    if (executed.has(clientId)) {
      if (!random.chance(size.pending)) executed.get(clientId)!.return = time;
      executed.delete(clientId);
      calls.delete(clientId);
    } else if (call === undefined) calls.set(clientId, time);
    else if (intervals.length < size.operations) {
      intervals.push({ clientId, call });
      executed.set(clientId, intervals.at(-1)!);
    }
  }
  return intervals;
}

/** How a generated database misbehaves. */
export interface DatabaseFlaws {
  /** A transaction reads a snapshot that misses up to this many of the latest commits. */
  readonly lag: number;
  /**
   * If true, the generated database prevents lost updates, as snapshot isolation does. A
   * transaction then uses the latest snapshot whenever an older one would miss a write to a key
   * that the transaction writes.
   */
  readonly detectsConflicts: boolean;
  /**
   * The percentage of reads that wrongly use a random recent snapshot of the database instead of
   * their own transaction's snapshot.
   */
  readonly skew: number;
}

/** A key is replaced by a new one after about this many writes, as in Jepsen's tests. */
const WRITES_PER_KEY = 32;

/** Generates transactions of one to four steps, in which every written value is unique. */
export function drawTransactions(
  random: RandomSource,
  write: 'w' | 'append',
  size: HistorySize,
  { lag, detectsConflicts, skew }: DatabaseFlaws,
): TransactionOperation[] {
  const writesOf = new Map<number, { commit: number; value: number }[]>();
  const active = Array.from({ length: size.keys }, (_, key) => key);
  let nextValue = 1;
  return drawIntervals(random, size).map((interval, commit) => {
    const value = Array.from({ length: 1 + random.below(4) }, (): MicroOperation => {
      const slot = random.below(size.keys);
      if ((writesOf.get(active[slot]!)?.length ?? 0) >= WRITES_PER_KEY) active[slot]! += size.keys;
      return random.chance(50) ? ['r', active[slot]!, null] : [write, active[slot]!, nextValue++];
    });
    let snapshot = commit - random.below(lag + 1);
    const isStale = ([f, key]: MicroOperation): boolean =>
      f !== 'r' && (writesOf.get(key as number)?.at(-1)?.commit ?? -Infinity) >= snapshot;
    if (detectsConflicts && value.some(isStale)) snapshot = commit;
    const results = value.map((step): MicroOperation => {
      const [f, key, written] = step as readonly [string, number, number];
      const writes = writesOf.get(key) ?? [];
      writesOf.set(key, writes);
      if (f !== 'r') return (writes.push({ commit, value: written }), step);
      const limit = random.chance(skew) ? commit - random.below(lag + 1) : snapshot;
      const visible = writes.filter((each) => each.commit < limit || each.commit === commit);
      const values = visible.map((each) => each.value);
      return ['r', key, write === 'w' ? (values.at(-1) ?? null) : values];
    });
    const input = { op: 'txn', value } as const;
    return interval.return === undefined
      ? { ...interval, input }
      : { ...interval, input, output: { value: results } };
  });
}

/**
 * Generates reads and writes of registers with unique values. Each client reads from a replica that
 * lags by up to `lag` operations and never moves backwards, so the history is sequentially
 * consistent.
 */
export function drawLaggingRegisters(
  random: RandomSource,
  size: HistorySize,
  lag: number,
): Operation<
  { op: 'read'; key: string } | { op: 'write'; key: string; value: number },
  { value?: number | null }
>[] {
  const writesOf = Array.from({ length: size.keys }, (): number[] => []);
  const positionOf = new Map<unknown, number>();
  return drawIntervals(random, size).map((interval, now) => {
    const slot = random.below(size.keys);
    const key = `k${slot}`;
    const isWrite = random.chance(50);
    const oldest = positionOf.get(interval.clientId) ?? 0;
    const position = isWrite ? now : Math.max(oldest, now - random.below(lag + 1));
    positionOf.set(interval.clientId, position);
    if (isWrite) writesOf[slot]!.push(now);
    const input = isWrite
      ? ({ op: 'write', key, value: now } as const)
      : ({ op: 'read', key } as const);
    if (interval.return === undefined) return { ...interval, input };
    const value = writesOf[slot]!.findLast((each) => each <= position) ?? null;
    return { ...interval, input, output: isWrite ? {} : { value } };
  });
}
