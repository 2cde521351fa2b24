/** Reassembles what Node.js programs have written to TCP connections, from the segments. */
import type { TraceRecord } from '../../../sim/index.ts';

/** The data that a program has written at once, which TCP may have split. */
export interface TcpMessage {
  /** The first send of its first segment, which has the message's type as its label. */
  readonly sent: TraceRecord;
  data: string;
  /** The sequence numbers of the segments that have not arrived. */
  readonly missing: Set<number>;
  /** The last arrival of a segment that was missing until then. */
  arrival?: TraceRecord;
}

interface Segment {
  readonly socket?: string;
  readonly seq?: number;
  readonly data?: unknown;
}

/** A body belongs to an HTTP head that was written at most this long before it, in µs. */
const BODY_US = 1000;

export function isSegment({ payload }: TraceRecord): boolean {
  const { socket, ack } = (payload ?? {}) as { socket?: unknown; ack?: unknown };
  return socket !== undefined && ack !== undefined;
}

/**
 * Returns the message of each send and arrival of a segment with data.
 * @param isDelivered returns false for an arrival at which the segment was held or lost
 */
export function tcpMessages(
  records: readonly TraceRecord[],
  isDelivered: (arrival: TraceRecord) => boolean,
): Map<TraceRecord, TcpMessage> {
  const bySegment = new Map<string, TcpMessage>();
  const byRecord = new Map<TraceRecord, TcpMessage>();
  for (const record of records.filter(isSegment)) {
    const { socket, seq, data } = record.payload as Segment;
    if (typeof data !== 'string' || seq === undefined) continue;
    const stream = `${record.from} ${record.to} ${socket}`;
    let message = bySegment.get(`${stream} ${seq}`);
    if (message === undefined && record.kind === 'send') {
      const previous = bySegment.get(`${stream} ${seq - 1}`);
      const isContinued = previous !== undefined && continues(record, previous.sent);
      message = isContinued ? previous : { sent: record, data: '', missing: new Set() };
      message.data += data;
      message.missing.add(seq);
      bySegment.set(`${stream} ${seq}`, message);
    }
    if (message === undefined) continue;
    byRecord.set(record, message);
    if (isDelivered(record) && message.missing.delete(seq)) message.arrival = record;
  }
  return byRecord;
}

function continues({ label, event, timeUs }: TraceRecord, first: TraceRecord): boolean {
  const isBody = /^(HTTP \d|[A-Z]+ [/*])/.test(first.label) && timeUs - first.timeUs <= BODY_US;
  return label === 'tcp' && (event === first.event || isBody);
}
