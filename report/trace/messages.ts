import type { Trace, TraceRecord } from '../../sim/index.ts';

/** A message is slow if it takes this many times the 25th percentile latency of its type. */
const SLOW_FACTOR = 4;
/** A message that takes less than this many µs is never slow. */
const SLOW_US = 5_000;

/**
 * Returns the latency in µs from which a message counts as slow, given the latencies of its type.
 */
export function slowFrom(times: readonly number[]): number {
  const quarter = times.toSorted((a, b) => a - b)[times.length >> 2] ?? 0;
  return Math.max(SLOW_US, SLOW_FACTOR * quarter);
}

/** The label to show on a message's arrival for each thing that can happen to it in flight. */
const MISHAPS: Readonly<Partial<Record<TraceRecord['kind'], string>>> = {
  held: 'was held',
  corrupted: 'damaged',
  duplicated: 'duplicated',
};

/**
 * Indexes the messages of a trace: where each was sent, how long it took and what happened to it.
 */
export class Messages {
  private readonly sendings = new Map<string, TraceRecord>();
  private readonly losses = new Map<string, TraceRecord>();
  private readonly arrivals = new Map<string, TraceRecord>();
  /** For each message, what happened to it in flight and in which event. */
  private readonly mishaps = new Map<string, Map<string, number>>();
  /** The latency in µs from which a message counts as slow, by message type. */
  private readonly slowUs = new Map<string, number>();

  constructor(trace: Iterable<TraceRecord>) {
    const times = new Map<string, number[]>();
    for (const record of trace) {
      const key = messageOf(record);
      if (key === undefined) continue;
      if (record.kind === 'send') this.sendings.set(key, record);
      if (record.kind === 'lost') this.losses.set(key, record);
      if (isArrival(record)) this.arrivals.set(key, record);
      const mishap = MISHAPS[record.kind];
      if (mishap !== undefined) {
        const known = this.mishaps.get(key) ?? new Map<string, number>();
        this.mishaps.set(key, known.set(mishap, record.event));
      }
      const tookUs = isArrival(record) ? this.tookUs(record) : undefined;
      if (tookUs === undefined) continue;
      const same = times.get(record.label);
      if (same === undefined) times.set(record.label, [tookUs]);
      else same.push(tookUs);
    }
    for (const [label, all] of times) this.slowUs.set(label, slowFrom(all));
  }

  /** Returns the `send` record of the message that a record refers to. */
  sending(record: TraceRecord): TraceRecord | undefined {
    return this.sendings.get(messageOf(record) ?? '');
  }

  /** Returns the record of a message's loss, or otherwise the record of its arrival. */
  end(record: TraceRecord): TraceRecord | undefined {
    const message = messageOf(record) ?? '';
    return this.losses.get(message) ?? this.arrivals.get(message);
  }

  /** Describes anything unusual about an arriving message, such as `after 812 ms, was held`. */
  remarks(record: TraceRecord): string {
    const key = messageOf(record);
    if (key === undefined || !isArrival(record)) return '';
    const tookUs = this.tookUs(record) ?? 0;
    const slow =
      tookUs >= (this.slowUs.get(record.label) ?? Infinity)
        ? [`after ${Math.round(tookUs / 1000)} ms`]
        : [];
    // Skip what happens during this arrival, because that has its own note.
    const before = [...(this.mishaps.get(key) ?? [])].filter(([, event]) => event < record.event);
    return [...slow, ...before.map(([mishap]) => mishap)].join(', ');
  }

  private tookUs(record: TraceRecord): number | undefined {
    const sending = this.sending(record);
    return sending === undefined ? undefined : record.timeUs - sending.timeUs;
  }
}

/** Returns true if a record delivers a message. The record of a failed RPC does not. */
export function isArrival({ kind, from }: TraceRecord): boolean {
  return (kind === 'message' || kind === 'answer') && from !== undefined;
}

/** Returns the key of a record's message, made of its link, its type and its number. */
export function messageOf({ from, to, label, n }: TraceRecord): string | undefined {
  if (from === undefined || to === undefined || n === undefined) return undefined;
  return `${from}>${to} ${n} ${label}`;
}

/** The suffix of the message type of a reply. */
export const REPLY = '.reply';

/** Maximum number of causes to follow from a reply back to its request. */
const MAX_STEPS = 64;

/** Finds the arrival of the request that a reply belongs to, by following the reply's causes. */
export function requestOf(reply: TraceRecord, trace: Trace): TraceRecord | undefined {
  if (!reply.label.endsWith(REPLY)) return undefined;
  const method = reply.label.slice(0, -REPLY.length);
  let { cause } = reply;
  for (let step = 0; step < MAX_STEPS && cause > 0; step++) {
    const [event] = trace.of(cause);
    if (event === undefined) return undefined;
    const isRequest = event.kind === 'message' && event.label === method;
    if (isRequest && event.from === reply.to && event.to === reply.from) return event;
    if (event.cause === cause) return undefined;
    cause = event.cause;
  }
  return undefined;
}
