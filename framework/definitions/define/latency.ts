import type { HistoryLine } from './history.ts';
import { percentile } from '../../common/percentile.ts';

/** Statistics of the times from call to result of one kind of operation, in ms of virtual time. */
export interface Latency {
  readonly count: number;
  readonly p50: number;
  readonly p90: number;
  readonly p99: number;
  readonly max: number;
}

/** The fields of a {@link Latency}. */
export const latencyFields: readonly (keyof Latency)[] = ['count', 'p50', 'p90', 'p99', 'max'];

/** Latency statistics by operation name, sorted by name. */
export type Latencies = Readonly<Record<string, Latency>>;

/** Returns the `op` field of an operation's input, or `operation` if it has none. */
export function operationName(input: unknown): string {
  const { op } = (typeof input === 'object' && input !== null ? input : {}) as { op?: unknown };
  return typeof op === 'string' && op !== '' ? op : 'operation';
}

/** Computes exact latency percentiles (nearest rank) of the operations that returned. */
export function latencyOf(history: readonly HistoryLine[]): Latencies {
  const times = new Map<string, number[]>();
  for (const { status, input, invokedUs, completedUs } of history) {
    if (status !== 'ok' || completedUs === undefined) continue;
    const name = operationName(input);
    const same = times.get(name);
    if (same === undefined) times.set(name, [completedUs - invokedUs]);
    else same.push(completedUs - invokedUs);
  }
  return sortedByName([...times].map(([name, all]) => [name, summarizeLatency(all)]));
}

/** Computes the statistics of some latencies, which are given in µs. */
function summarizeLatency(timesUs: readonly number[]): Latency {
  const sorted = timesUs.toSorted((a, b) => a - b);
  const ms = (percent: number): number => percentile(sorted, percent) / 1000;
  return { count: sorted.length, p50: ms(50), p90: ms(90), p99: ms(99), max: ms(100) };
}

function sortedByName(rows: readonly (readonly [string, Latency])[]): Latencies {
  return Object.fromEntries(rows.toSorted(([a], [b]) => (a < b ? -1 : 1)));
}
