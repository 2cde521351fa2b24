import type { Env } from '../sim/index.ts';
import type { Apply, ApplyMessage } from './contract.ts';

/** Options for how `applier` delivers Raft's apply messages to a service. */
export interface ApplierOptions {
  /** True if Raft is synchronous, in which case `apply` does not return a promise. */
  readonly isSynchronous: boolean;
  /** Returns the service's delay before it handles each message, in ms. Default: no delay. */
  readonly pauseMs?: (() => number) | undefined;
}

interface Queued {
  readonly message: ApplyMessage;
  /** Called once the service has handled the message. */
  readonly taken: () => void;
  next?: Queued;
}

/**
 * Creates the queue from Raft to its service. Messages are delivered in order, each in a separate
 * event. They are never delivered from inside a Raft call, because the service may call Raft back.
 */
export function applier(
  env: Env,
  deliver: (message: ApplyMessage) => void,
  { isSynchronous, pauseMs }: ApplierOptions = { isSynchronous: false },
): Apply {
  // The queue is a linked list, not an array. A restarted server queues its whole log at once, and
  // each `shift` of such a long array would take linear time.
  let first: Queued | undefined;
  let last: Queued | undefined;
  const deliverNext = (): void => {
    const { message, taken } = first!;
    deliver(message);
    // Remove the message only after the service has handled it. If the queue were empty during
    // `deliver`, a message added by the service's call into Raft would start a second loop.
    first = first!.next;
    const isLast = first === undefined;
    taken();
    if (!isLast) next();
  };
  const next = (): void => {
    if (pauseMs === undefined) env.spawn('apply', deliverNext);
    else env.setTimer(pauseMs(), deliverNext);
  };
  const add = (message: ApplyMessage, taken: () => void): void => {
    const queued = { message, taken };
    const isAlone = first === undefined;
    if (isAlone) first = queued;
    else last!.next = queued;
    last = queued;
    if (isAlone) next();
  };
  return (message, taken = nothing) => {
    if (!isSynchronous) return new Promise((resolve) => add(message, resolve));
    add(message, taken);
    return undefined;
  };
}

function nothing(): void {}
