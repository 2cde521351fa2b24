/**
 * Matches the sends of a trace with their arrivals and losses. The text reports, the exports and
 * the viewer all use this index, so they agree on what happened to each message.
 */
import type { TraceRecord } from '../../../sim/index.ts';

/** Something that happened to a message in flight. */
export interface Incident<R> {
  readonly kind: 'held' | 'corrupted' | 'duplicated';
  readonly event: number;
  readonly record: R;
}

/** The delivery or loss of one copy of a message. */
export interface MessageEnd<R> {
  readonly isLost: boolean;
  readonly event: number;
  /** The record of the delivery or the loss. */
  readonly record: R;
  /** The record in which the copy reached its receiver. Undefined if it was lost on the way. */
  readonly arrival: R | undefined;
}

/** One sent message. `R` is the caller's reference to a trace record. */
export interface IndexedMessage<R> {
  readonly sent: R;
  readonly incidents: Incident<R>[];
  /** One entry per copy that was delivered or lost. A duplicated message can have two. */
  readonly ends: MessageEnd<R>[];
}

/** The messages of a trace. Pass the records to {@link add} in the order of the trace. */
export class MessageIndex<R> {
  /** The messages in the order in which they were sent. */
  readonly all: IndexedMessage<R>[] = [];
  private readonly byKey = new Map<string, IndexedMessage<R>>();

  get(key: string | undefined): IndexedMessage<R> | undefined {
    return key === undefined ? undefined : this.byKey.get(key);
  }

  /** @param key identifies the record's message by its link, its type and its number */
  add(key: string, kind: TraceRecord['kind'], event: number, record: R): void {
    if (kind === 'send') {
      const message = { sent: record, incidents: [], ends: [] };
      this.all.push(message);
      this.byKey.set(key, message);
      return;
    }
    const message = this.byKey.get(key);
    if (message === undefined) return;
    const { ends, incidents } = message;
    if (kind === 'message' || kind === 'answer') {
      ends.push({ isLost: false, event, record, arrival: record });
    } else if (kind === 'lost') {
      const arrival = retractArrival(ends, event);
      ends.push({ isLost: true, event, record, arrival });
    } else if (kind === 'held' || kind === 'corrupted' || kind === 'duplicated') {
      if (kind === 'held') retractArrival(ends, event);
      incidents.push({ kind, event, record });
    }
  }
}

/**
 * Removes and returns a message's arrival in this event, if there is one. The trace records an
 * arrival before the network decides to hold or drop the message, so that arrival is no delivery.
 */
function retractArrival<R>(ends: MessageEnd<R>[], event: number): R | undefined {
  const last = ends.at(-1);
  return last?.event === event && !last.isLost ? ends.pop()?.record : undefined;
}

/** Returns true if a copy of the message was neither delivered nor lost when the trace ended. */
export function isInFlight({ incidents, ends }: IndexedMessage<unknown>): boolean {
  // A message that is lost on the way is lost with all of its copies.
  if (ends.some(({ isLost, arrival }) => isLost && arrival === undefined)) return false;
  return ends.length < (incidents.some(({ kind }) => kind === 'duplicated') ? 2 : 1);
}
