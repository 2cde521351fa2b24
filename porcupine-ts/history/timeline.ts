import type { Operation } from './operation.ts';
import { ascending } from './stamp-order.ts';

/**
 * The value of `returnAt` for an operation that never returned. It is greater than the index of any
 * real call or return.
 */
export const NEVER = 0x7fffffff;

/**
 * The order of a history's calls and returns, as integers.
 *
 * Operations are numbered 0 to n - 1. An **entry** is a call or a return: the call of operation k
 * is entry k, and its return is entry n + k. A **position** is an entry's rank in time. Positions
 * are unique, so ties between timestamps are already resolved. **Gap** g lies between positions g
 * and g + 1. An operation takes effect in one of the gaps from `callAt` to `returnAt - 1`.
 */
export interface Timeline {
  /** The number of operations, including pending ones. */
  readonly operationCount: number;
  /** Number of operations that returned. */
  readonly returnedCount: number;
  /**
   * All calls and returns in time order. With n operations, k stands for the call of operation k,
   * and n + k for its return. If timestamps are equal, calls come first, so that the operations
   * count as concurrent.
   */
  readonly entries: Int32Array;
  /** For each operation, the index of its call in `entries`, the time-ordered list of events. */
  readonly callAt: Int32Array;
  /**
   * For each operation, the index of its return in `entries`, the time-ordered list of events.
   * {@link NEVER} if the operation is pending.
   */
  readonly returnAt: Int32Array;
  /** The operations that returned, in return order. */
  readonly byReturn: Int32Array;
}

/** Builds the timeline of a list of operations. Their timestamps must be valid. */
export function buildTimeline(operations: readonly Operation<unknown, unknown>[]): Timeline {
  const operationCount = operations.length;
  // Store all call timestamps before all return timestamps. The sort is stable, so a call then
  // sorts before a return that has the same timestamp.
  const stamps = new Float64Array(2 * operationCount);
  let returnedCount = 0;
  for (let index = 0; index < operationCount; index++) {
    const { call, return: end } = operations[index]!;
    stamps[index] = call;
    stamps[operationCount + index] = end ?? Infinity;
    if (end !== undefined) returnedCount++;
  }
  return timelineOfStamps(stamps, returnedCount);
}

/** Builds a timeline from the timestamps of all calls followed by those of all returns. */
export function timelineOfStamps(stamps: Float64Array, returnedCount: number): Timeline {
  const operationCount = stamps.length / 2;
  // A pending operation has the return timestamp Infinity, so those returns sort last. Drop them.
  const entries = ascending(stamps).subarray(0, operationCount + returnedCount);
  return timelineOf(entries, operationCount);
}

/**
 * Builds a timeline from a time-ordered list of calls and returns, encoded as in
 * `Timeline.entries`.
 */
export function timelineOf(entries: Int32Array, operationCount: number): Timeline {
  const callAt = new Int32Array(operationCount);
  const returnAt = new Int32Array(operationCount).fill(NEVER);
  const byReturn = new Int32Array(entries.length - operationCount);
  let returnedCount = 0;
  for (let position = 0; position < entries.length; position++) {
    const entry = entries[position]!;
    if (entry < operationCount) {
      callAt[entry] = position;
    } else {
      returnAt[entry - operationCount] = position;
      byReturn[returnedCount++] = entry - operationCount;
    }
  }
  return { operationCount, returnedCount, entries, callAt, returnAt, byReturn };
}
