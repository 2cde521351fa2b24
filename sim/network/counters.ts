/** Counts the calls and one-way messages of one type. */
export interface TypeCounter {
  sent: number;
}

/** Network traffic counters. An RPC counts once, so its reply is not a separate message. */
export class Counters {
  /** Calls and one-way messages sent, lost ones included. */
  messages = 0;
  calls = 0;
  /** Like `messages`, but with replies. `lost` is a part of this number. */
  sentWithReplies = 0;
  /** Total bytes of call arguments, one-way messages and delivered replies. */
  bytes = 0;
  /** Requests, replies and one-way messages that got lost. */
  lost = 0;
  /** Requests that were, or may have been, executed after their caller had given up. */
  late = 0;
  /** Calls whose reply arrived after the network profile's default timeout, without any pause. */
  answeredLate = 0;
  /** Messages that were duplicated, whether or not both copies arrived. */
  duplicated = 0;
  /** Messages that a fault held up. */
  held = 0;
  corrupted = 0;
  /** Messages that had no handler, or whose handler returned {@link UNKNOWN}. */
  unknown = 0;

  private readonly types = new Map<string, TypeCounter>();

  /** Calls and one-way messages by type, in the order in which types were first used. */
  get byType(): ReadonlyMap<string, number> {
    return new Map([...this.types].map(([type, { sent }]) => [type, sent]));
  }

  /** Returns the counter for a type. Callers cache it to avoid a lookup per message. */
  ofType(type: string): TypeCounter {
    let counter = this.types.get(type);
    if (counter === undefined) this.types.set(type, (counter = { sent: 0 }));
    return counter;
  }

  sent(counter: TypeCounter, bytes: number): void {
    this.messages++;
    this.sentWithReplies++;
    this.bytes += bytes;
    counter.sent++;
  }
}
