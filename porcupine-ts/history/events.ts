import { HistoryError, assertList } from './history-error.ts';
import type { Operation } from './operation.ts';
import { buildTimeline } from './timeline.ts';
import { findClientOverlap } from './validate-history.ts';

/** The fields shared by call and return events. */
interface EventBase {
  /** The calling client. A client has at most one call in progress. */
  readonly clientId: string | number;
  /**
   * Identifies the operation. Its call and return share this id, and no other operation uses it.
   */
  readonly id: string | number;
  /** Arbitrary data for the caller's own use. The checker ignores it. */
  readonly metadata?: unknown;
}

/** A client calls an operation; `value` is the input. */
export interface CallEvent<I> extends EventBase {
  readonly kind: 'call';
  readonly value: I;
}

/** An operation returns. `value` is the output, or absent if it is unknown. */
export interface ReturnEvent<O> extends EventBase {
  readonly kind: 'return';
  readonly value?: O | undefined;
}

/**
 * A call or a return. Events have no timestamps, and are listed in the order in which they
 * happened.
 */
export type Event<I, O> = CallEvent<I> | ReturnEvent<O>;

/**
 * Converts events to operations, in call order. An event's index becomes its timestamp. A call
 * without a return is pending, and its client may make further calls.
 *
 * An operation takes its metadata from its return, or from its call if the return has none.
 *
 * @throws HistoryError with the index of the first invalid event
 */
export function operationsOf<I, O>(events: readonly Event<I, O>[]): Operation<I, O>[] {
  assertList(events, 'events');
  const operations: Operation<I, O>[] = [];
  /** Maps each id to the index of its operation. */
  const byId = new Map<string | number, number>();
  events.forEach((event, at) => {
    const problem = eventProblem(event);
    if (problem !== undefined) throw new HistoryError(problem, { event: at });
    const known = byId.get(event.id);
    const id = JSON.stringify(event.id);
    if (event.kind === 'call') {
      if (known !== undefined) {
        const firstCallEvent = `event ${operations[known]!.call}`;
        throw new HistoryError(`id ${id} was called before, by ${firstCallEvent}`, { event: at });
      }
      byId.set(event.id, operations.length);
      const { clientId, value, metadata } = event;
      operations.push({
        clientId,
        input: value,
        call: at,
        ...(metadata === undefined ? {} : { metadata }),
      });
      return;
    }
    if (known === undefined) {
      throw new HistoryError(`id ${id} has a return but no earlier call`, { event: at });
    }
    operations[known] = returned(operations[known]!, event, at);
  });
  assertNoOverlaps(operations);
  return operations;
}

function returned<I, O>(
  operation: Operation<I, O>,
  { clientId, id, value, metadata }: ReturnEvent<O>,
  at: number,
): Operation<I, O> {
  const operationId = JSON.stringify(id);
  if (operation.return !== undefined) {
    throw new HistoryError(`id ${operationId} has already returned, at event ${operation.return}`, {
      event: at,
    });
  }
  if (operation.clientId !== clientId) {
    const client = JSON.stringify(clientId);
    const caller = JSON.stringify(operation.clientId);
    throw new HistoryError(
      `id ${operationId} returns to client ${client}, ` +
        `but client ${caller} called it at event ${operation.call}`,
      { event: at },
    );
  }
  return {
    ...operation,
    return: at,
    ...(value === undefined ? {} : { output: value }),
    ...(metadata === undefined ? {} : { metadata }),
  };
}

/** Describes what is wrong with an event's shape, or returns undefined if it is valid. */
function eventProblem({ kind, id, clientId }: Event<unknown, unknown>): string | undefined {
  if (kind !== 'call' && kind !== 'return') {
    return `kind must be "call" or "return", not ${String(kind)}`;
  }
  if (!isIdentity(id)) return `id must be a string or a finite number, not ${String(id)}`;
  if (!isIdentity(clientId)) {
    return `clientId must be a string or a finite number, not ${String(clientId)}`;
  }
  return undefined;
}

function isIdentity(value: unknown): boolean {
  return typeof value === 'string' || Number.isFinite(value);
}

function assertNoOverlaps(operations: readonly Operation<unknown, unknown>[]): void {
  const overlap = findClientOverlap(operations, buildTimeline(operations));
  if (overlap === undefined) return;
  const earlier = operations[overlap.earlier]!;
  const later = operations[overlap.later]!;
  throw new HistoryError(
    `client ${JSON.stringify(later.clientId)} made a call while its call at event ` +
      `${earlier.call} was in progress (until event ${earlier.return}); ` +
      `a client calls one operation at a time`,
    { event: later.call },
  );
}
