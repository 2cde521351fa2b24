import { HistoryError, assertList } from './history-error.ts';
import { isConcurrent, type Operation } from './operation.ts';
import { buildTimeline, NEVER, type Timeline } from './timeline.ts';

/**
 * The indices of two operations of one client, where the later was called before the earlier
 * returned.
 */
export interface ClientOverlap {
  readonly earlier: number;
  readonly later: number;
}

type AnyOperation = Operation<unknown, unknown>;

/** The parts of an operation that an error quotes. A time may be the text from a file. */
export interface QuotedOperation {
  readonly clientId: string | number;
  readonly call: number | string;
  readonly return?: number | string | undefined;
}

/**
 * Rejects a history that no run can have produced.
 *
 * Timestamps must be finite, no return may precede its call, pending operations must have no
 * output, and a client must not make a call before its previous operation returns. A client may
 * make further calls after a pending operation, as it does after a "maybe" result, and during one
 * that a run has recorded as concurrent.
 *
 * @returns the history's timeline
 * @throws HistoryError with the index of the first invalid operation
 */
export function validateHistory(history: readonly AnyOperation[]): Timeline {
  assertList(history);
  for (let index = 0; index < history.length; index++) {
    const problem = timestampProblem(history[index]!);
    if (problem !== undefined) throw new HistoryError(problem, { operation: index });
  }
  const timeline = buildTimeline(history);
  const overlap = findClientOverlap(history, timeline);
  if (overlap === undefined) return timeline;
  const { earlier, later } = overlap;
  throw new HistoryError(
    overlapProblem(history[earlier]!, history[later]!, `operation ${earlier}`),
    { operation: later },
  );
}

/**
 * Builds the error message for a client that called `later` before its operation `earlier` had
 * returned. `earlierLocation` says where to find `earlier`, such as its line number.
 */
export function overlapProblem(
  earlier: QuotedOperation,
  later: QuotedOperation,
  earlierLocation: string,
): string {
  return (
    `client ${JSON.stringify(later.clientId)} called at ${later.call}, before its operation ` +
    `(${earlierLocation}) returned at ${earlier.return}; a client calls one operation at a time`
  );
}

/**
 * Describes what is wrong with an operation's timestamps, or returns undefined if they are valid.
 */
export function timestampProblem(operation: AnyOperation): string | undefined {
  if (typeof operation !== 'object' || operation === null) {
    return `expected {clientId, input, call, output, return}, got ${String(operation)}`;
  }
  if (!Number.isFinite(operation.call)) {
    return `call must be a finite number, not ${String(operation.call)}`;
  }
  if (operation.return === undefined) {
    if (operation.output === undefined) return undefined;
    return 'has an output but no return; a pending operation has neither';
  }
  if (!Number.isFinite(operation.return)) {
    return (
      `return must be a finite number, not ${String(operation.return)}; omit it for a ` +
      'pending operation'
    );
  }
  if (operation.return < operation.call) {
    return `return ${operation.return} is before call ${operation.call}; did the clock step back?`;
  }
  return undefined;
}

/**
 * Returns the first two operations, in call order, that one client had in progress at once. A call
 * at the same timestamp as the previous return is not an overlap.
 */
export function findClientOverlap(
  history: readonly AnyOperation[],
  { entries, callAt, returnAt, operationCount }: Timeline,
): ClientOverlap | undefined {
  const clientOf = numberClients(history);
  /** For each client, its latest-returning operation so far, or -1 if it has none. */
  const lastReturned = new Int32Array(operationCount).fill(-1);
  for (const entry of entries) {
    if (entry >= operationCount) continue;
    const client = clientOf[entry]!;
    const earlier = lastReturned[client]!;
    // Check whether the client's previous operation was still in progress at this call. First
    // compare the events' indices in the timeline, which is cheap. If they overlap, compare the
    // timestamps too, because a call at the same timestamp as the previous return is allowed.
    if (
      earlier >= 0 &&
      callAt[entry]! < returnAt[earlier]! &&
      history[entry]!.call < history[earlier]!.return!
    ) {
      if (!couldPrecede(history[entry]!, history[earlier]!)) return { earlier, later: entry };
    } else if (returnAt[entry] !== NEVER && !isConcurrent(history[entry]!)) {
      lastReturned[client] = entry;
    }
  }
  return undefined;
}

/** Numbers the clients from 0, and returns the number of each operation's client. */
function numberClients(history: readonly AnyOperation[]): Int32Array {
  const numbers = new Map<string | number, number>();
  const clientOf = new Int32Array(history.length);
  for (let index = 0; index < history.length; index++) {
    const { clientId } = history[index]!;
    let number = numbers.get(clientId);
    if (number === undefined) {
      number = numbers.size;
      numbers.set(clientId, number);
    }
    clientOf[index] = number;
  }
  return clientOf;
}

/**
 * Returns true if `operation` may have run entirely before `other`, although both were called at
 * the same timestamp. That requires `operation` to have taken no time.
 */
function couldPrecede(operation: AnyOperation, other: AnyOperation): boolean {
  return operation.call === other.call && (operation.return ?? operation.call) === operation.call;
}
