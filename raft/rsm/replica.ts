import { CrashSignal } from '../../sim/index.ts';
import type { StateMachine } from './contract.ts';

/**
 * Thrown when a state machine fails on a request. This is a bug in the service and affects every
 * replica.
 */
export class StateMachineError extends Error {
  override readonly name = 'StateMachineError';

  constructor(node: string, index: number, request: unknown, cause: unknown) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    const command = formatRequest(request).slice(0, 200);
    const prefix = `the state machine of ${node} fails at index ${index} on ${command}: `;
    super(prefix + reason, { cause });
  }
}

/**
 * Executes a request on a state machine.
 * @throws StateMachineError with the node, index and request if the state machine throws
 */
export function carryOut(
  machine: StateMachine,
  node: string,
  index: number,
  request: unknown,
): unknown {
  try {
    const result = machine.doOp(request, index);
    // Reject an async `doOp`. Its changes would take effect later, at a different point in the
    // sequence of requests on each replica.
    if (isPromise(result)) {
      throw new TypeError('doOp returned a promise, but it must be synchronous');
    }
    return result;
  } catch (error) {
    if (error instanceof CrashSignal || error instanceof StateMachineError) throw error;
    throw new StateMachineError(node, index, request, error);
  }
}

/** The state machine on one server, and its position in the log. */
export class Replica {
  /** Index of the last request that was applied, directly or through a snapshot. */
  lastApplied = 0;
  private readonly node: string;
  private readonly machine: StateMachine;
  /** Pending `readAt` queries, by the index that they wait for. */
  private readonly pendingReads = new Map<number, (() => void)[]>();

  constructor(node: string, machine: StateMachine) {
    this.node = node;
    this.machine = machine;
  }

  /** Applies the request at `index`. Throws a StateMachineError if the state machine fails. */
  carryOut(index: number, request: unknown): unknown {
    const result = carryOut(this.machine, this.node, index, request);
    this.reach(index);
    return result;
  }

  /** Returns a snapshot of the state machine, prefixed with the last applied index. */
  snapshot(): string {
    return `${this.lastApplied} ${this.machine.snapshot()}`;
  }

  restore(snapshot: string): void {
    const end = snapshot.indexOf(' ');
    this.machine.restore(snapshot.slice(end + 1));
    this.reach(Number(snapshot.slice(0, end)));
  }

  /** See {@link Rsm.readAt}. */
  readAt(index: number, question: unknown, done: (answer: unknown) => void): void {
    const answer = (): void => done(this.machine.read?.(question));
    if (index <= this.lastApplied) return answer();
    this.pendingReads.set(index, [...(this.pendingReads.get(index) ?? []), answer]);
  }

  private reach(index: number): void {
    const { pendingReads } = this;
    this.lastApplied = index;
    if (pendingReads.size === 0) return;
    for (const waiting of [...pendingReads.keys()].toSorted((a, b) => a - b)) {
      if (waiting > index) return;
      for (const answer of pendingReads.get(waiting)!) answer();
      pendingReads.delete(waiting);
    }
  }
}

/** Formats a request for an error message, even if it cannot be converted to JSON. */
function formatRequest(request: unknown): string {
  try {
    return JSON.stringify(request) ?? 'nothing';
  } catch {
    return String(request);
  }
}

function isPromise(result: unknown): boolean {
  return typeof result === 'object' && result !== null && 'then' in result;
}
