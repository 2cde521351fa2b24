import { hashString } from './digest.ts';
import type { EventKindName } from '../trace/record.ts';

/**
 * Returns the number of an event kind. The numbers are part of the digest, so never change them.
 * This runs for every event, and a switch is faster than a lookup with a variable key.
 */
export function kindNumber(kind: EventKindName): number {
  switch (kind) {
    case 'timer':
      return 2;
    case 'message':
      return 4;
    case 'answer':
      return 5;
    case 'wake':
      return 3;
    case 'start':
      return 1;
    case 'invoke':
      return 6;
    case 'action':
      return 7;
  }
}

/** An event's name and its precomputed hash. Create one with {@link eventLabel}. */
export interface EventLabel {
  readonly label: string;
  readonly labelHash: number;
  /** For a message event, the name of the link that carries the message, such as `s0>s1`. */
  readonly place?: string;
}

/** Limits the label cache, because labels built from data could otherwise exhaust memory. */
const MAX_KEPT_LABELS = 4096;

const labels = new Map<string, EventLabel>();

/** Returns the label for a name. Labels are cached, so that each name is hashed only once. */
export function eventLabel(label: string): EventLabel {
  let known = labels.get(label);
  if (known === undefined) {
    known = { label, labelHash: hashString(label) };
    if (labels.size < MAX_KEPT_LABELS) labels.set(label, known);
  }
  return known;
}

/**
 * The kernel's view of the node incarnation whose code an event runs. A restart creates a new
 * owner, and the events of a dead owner are silently dropped.
 */
export interface Owner {
  readonly id: string;
  readonly incarnation: number;
  /** Hash of id and incarnation, for the digest. */
  readonly hash: number;
  /**
   * True if the node's code queues no microtasks, so the step loop can skip draining them. It
   * becomes false once the node exchanges a promise with the simulator, because a user may have
   * added `async` code to a lab that is declared synchronous.
   */
  synchronous: boolean;
  alive: boolean;
  /**
   * Number of this incarnation's pending events. When it crashes, the kernel adds this number to
   * its count of dead entries in the event queue.
   */
  queued: number;
  /** None of this incarnation's timers is queued for a later time, in µs. The kernel sets it. */
  horizonUs?: number;
  /** Number of the event in which this incarnation crashed, or -1 while it is alive. */
  diedIn: number;
  /**
   * Time in µs until which the node is busy, so that its events must wait. Infinity while the node
   * is paused.
   */
  readyAt: number;
  /** Returns how long the next step keeps the node busy, in µs. Undefined if steps take no time. */
  stepUs: ((subject: unknown) => number) | undefined;
  /**
   * Events that are due but must wait because the node is busy or paused, in the order in which
   * they will run.
   */
  readonly parked: SimEvent[];
  park(event: SimEvent): void;
  /** Returns true if the event may run immediately, ahead of the parked events. */
  passes(event: SimEvent): boolean;
  /** Removes and returns the first parked event that can run now, if any. */
  nextInLine(): SimEvent | undefined;
  /** Cancels one of this incarnation's events, when the node's own code cancels a timer. */
  cancel(event: SimEvent): void;
  /** Optional callback that runs after each of this incarnation's events and its microtasks. */
  afterwards: (() => void) | undefined;
  /** Called before `afterwards`, which must be set too. Replacing that hook leaves this one. */
  inspector?: (() => void) | undefined;
  /** True if the event queue already has an entry that will run the next event in `parked`. */
  hasTurnQueued: boolean;
  /** If `result` is a promise, reports its rejection as an error of this incarnation. */
  watch(result: unknown): void;
  /**
   * Called with an uncaught error from the node's code. Returns true if the error only ended the
   * node's process and the run continues. If it returns false or is undefined, the run fails.
   */
  endsBy?: ((error: unknown) => boolean) | undefined;
}

/** The function that an event runs. Node code may return a promise. */
export type Work<S = undefined> = (subject: S) => unknown;

/** One entry in the event queue. It also serves as the timer handle that node programs receive. */
export class SimEvent {
  readonly kind: EventKindName;
  /** The incarnation whose code the event runs. Undefined for world events, such as faults. */
  readonly owner: Owner | undefined;
  /** Number of the event that scheduled this one, or 0 if it was scheduled during setup. */
  readonly cause: number;
  /** The name shown in traces, such as an RPC method, a timer name or a fault id. */
  readonly name: EventLabel;
  /** Hash of the payload, for the digest. */
  readonly payloadHash: number;
  /** Extra trace data for a message: its sender, sequence number and payload. */
  readonly detail: EventDetail | undefined;
  /** The function to run. Undefined once the event has run or was cancelled. */
  run: Work<unknown> | undefined;
  /** The argument for `run`. Passing it is cheaper than allocating a closure per message. */
  readonly subject: unknown;

  constructor(
    kind: EventKindName,
    owner: Owner | undefined,
    cause: number,
    name: EventLabel,
    payloadHash: number,
    detail: EventDetail | undefined,
    run: Work<unknown>,
    subject: unknown,
  ) {
    this.kind = kind;
    this.owner = owner;
    this.cause = cause;
    this.name = name;
    this.payloadHash = payloadHash;
    this.detail = detail;
    this.run = run;
    this.subject = subject;
  }

  /** Cancels the event if it has not run yet. */
  cancel(): void {
    this.owner?.cancel(this);
  }
}

/** Trace data about an event, in addition to its label. */
export interface EventDetail {
  readonly from?: string;
  readonly to?: string;
  /** Sequence number of the message among those of its type on its link, starting at 0. */
  readonly n?: number;
  /** See {@link TraceRecord.replyTo}. */
  readonly replyTo?: number | undefined;
  readonly payload?: unknown;
  readonly text?: string;
}
