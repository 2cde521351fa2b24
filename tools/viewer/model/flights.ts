import { lowerBound } from '../../../framework/common/lists.ts';
import { MessageIndex, type Incident } from '../../../framework/explain/trace/message-index.ts';
import { slowFrom } from '../../../framework/explain/trace/messages.ts';
import type { RunData } from './run-data.ts';

/** The possible outcomes of a message. */
export const fates = [
  'delivered',
  'lost',
  'duplicated',
  'delayed',
  'held',
  'damaged',
  'in flight',
] as const;
export type Fate = (typeof fates)[number];

/** The messages of a run in the order in which they were sent, stored as one array per field. */
export class Flights {
  readonly length: number;
  /** For each message, the index of the trace record in which it was sent. */
  readonly sent: Int32Array;
  /**
   * For each message, the index of the trace record of its arrival or loss, or -1 if it has none.
   */
  readonly ended: Int32Array;
  readonly fromUs: Float64Array;
  readonly untilUs: Float64Array;
  /** The index of each message's outcome in {@link fates}. */
  readonly fate: Uint8Array;
  /** Maps the index of a trace record to the message that arrives or is lost in that record. */
  private readonly byEnd = new Map<number, number>();
  /**
   * The messages are grouped into fixed-size blocks. This holds, for each block, the latest time at
   * which a message in that block or an earlier block ends. It allows a binary search by time.
   */
  private readonly latest: Float64Array;

  constructor(data: RunData) {
    const rows = flightsOf(data);
    this.length = rows.length;
    this.sent = Int32Array.from(rows, ({ sent }) => sent);
    this.ended = Int32Array.from(rows, ({ ended }) => ended);
    this.fromUs = Float64Array.from(rows, ({ sent }) => data.timeUs[sent] as number);
    this.untilUs = Float64Array.from(rows, ({ untilUs }) => untilUs);
    this.fate = Uint8Array.from(rows, ({ fate }) => fates.indexOf(fate));
    markSlow(data, this);
    this.latest = new Float64Array(rows.length >> BLOCK_BITS);
    let latest = -Infinity;
    for (let i = 0; i < rows.length; i++) {
      latest = Math.max(latest, this.untilUs[i] as number);
      if ((i + 1) % (1 << BLOCK_BITS) === 0) this.latest[i >> BLOCK_BITS] = latest;
      const { arrival, ended } = rows[i]!;
      if (ended >= 0) this.byEnd.set(ended, i);
      if (arrival >= 0 && arrival !== ended) this.byEnd.set(arrival, i);
    }
  }

  fateOf(i: number): Fate {
    return fates[this.fate[i] as number] as Fate;
  }

  /**
   * Returns the index of the message that arrives or is lost in a trace record, if there is one.
   */
  endedBy(record: number): number | undefined {
    return this.byEnd.get(record);
  }

  /**
   * Returns the indexes of the messages sent in a trace record: one per copy, if it was duplicated.
   */
  begunBy(record: number): number[] {
    const found: number[] = [];
    for (let i = lowerBound(this.sent, record); this.sent[i] === record; i++) found.push(i);
    return found;
  }

  /** Returns a range of indexes that contains all messages in flight during an interval. */
  during(fromUs: number, untilUs: number): [first: number, end: number] {
    const end = lowerBound(this.fromUs, untilUs);
    // Binary-search for the first block that can have a message still in flight at `fromUs`.
    const first = lowerBound(this.latest, fromUs) << BLOCK_BITS;
    return [Math.min(first, end), end];
  }
}

const BLOCK_BITS = 7;

/** One copy of a message: the indexes of its trace records (-1 if absent), and its outcome. */
interface Row {
  readonly sent: number;
  readonly arrival: number;
  readonly ended: number;
  readonly untilUs: number;
  readonly fate: Fate;
}

function flightsOf(data: RunData): Row[] {
  const index = new MessageIndex<number>();
  const crashes: number[] = [];
  for (let i = 0; i < data.length; i++) {
    if (data.kindAt(i) === 'crash') crashes.push(i);
    const n = data.n[i] as number;
    if (n < 0 || data.from[i] === 0 || data.to[i] === 0) continue;
    const key = `${data.from[i]} ${data.to[i]} ${data.label[i]} ${n}`;
    index.add(key, data.kindAt(i), data.event[i] as number, i);
  }
  const rows: Row[] = [];
  for (const { sent, incidents, ends } of index.all) {
    if (ends.length === 0) rows.push(unended(data, sent, crashes));
    ends.forEach(({ isLost, record: ended, arrival = -1 }, copy) => {
      const fate = isLost ? 'lost' : copy > 0 ? 'duplicated' : fateOnDelivery(incidents);
      rows.push({ sent, arrival, ended, untilUs: data.timeUs[ended]!, fate });
    });
  }
  return rows;
}

/**
 * Describes a message whose end has no record. A crash drops the events of its node, so a reply is
 * lost without a record if its caller has crashed since it sent the request.
 */
function unended(data: RunData, sent: number, crashes: readonly number[]): Row {
  const request = data.replyTo[sent]!;
  const called = request < 0 ? Infinity : data.cause[data.firstOf(request)]!;
  const crash = crashes.find((i) => data.node[i] === data.to[sent] && data.event[i]! >= called);
  const row = { sent, arrival: -1, ended: -1 };
  const lastUs = data.about.window?.untilUs ?? data.endUs;
  if (crash === undefined || data.timeUs[crash]! > lastUs)
    return { ...row, untilUs: lastUs, fate: 'in flight' };
  return { ...row, untilUs: data.timeUs[Math.max(sent, crash)]!, fate: 'lost' };
}

function fateOnDelivery(incidents: readonly Incident<number>[]): Fate {
  const last = incidents.findLast(({ kind }) => kind !== 'duplicated');
  return last === undefined ? 'delivered' : last.kind === 'held' ? 'held' : 'damaged';
}

/** Marks delivered messages as delayed if they took much longer than others of their type. */
function markSlow(data: RunData, flights: Flights): void {
  const arrived = fates.indexOf('delivered');
  const plain = Array.from(flights.fate.keys()).filter((i) => flights.fate[i] === arrived);
  const tookUs = (i: number): number =>
    (flights.untilUs[i] as number) - (flights.fromUs[i] as number);
  const byType = Map.groupBy(plain, (i) => data.label[flights.sent[i] as number] as number);
  for (const same of byType.values()) {
    const slowUs = slowFrom(same.map(tookUs));
    for (const i of same) if (tookUs(i) >= slowUs) flights.fate[i] = fates.indexOf('delayed');
  }
}
