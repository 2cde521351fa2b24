/** Adds the field `replyTo` to the records of a trace that was saved before version 0.10.0. */
import type { TraceRecord } from '../../../sim/index.ts';
import { isUnpairedReply, messageOf, Messages, REPLY } from './messages.ts';

/** Pairs the replies in a run of the course's tests, where a reply has its request's number. */
export function pairRepliesByNumber(records: readonly TraceRecord[]): TraceRecord[] {
  const arrivals = new Map<string | undefined, number>();
  return records.map((record) => {
    const { kind, from, to, label, event } = record;
    if (kind === 'message')
      arrivals.set(messageOf({ ...record, from: to, to: from, label: label + REPLY }), event);
    if (!isUnpairedReply(record)) return record;
    return { ...record, replyTo: arrivals.get(messageOf(record)) };
  });
}

/**
 * Pairs the replies in a run of the simulator, which numbers replies separately. A reply stays
 * unpaired if it may belong to several requests, because a server can reply in any order.
 */
export function pairUnambiguousReplies(records: readonly TraceRecord[]): TraceRecord[] {
  const messages = new Messages(records);
  /** For each link and method, the requests and replies since no request was last waiting. */
  const open = new Map<string, { arrivals: number[]; replies: number }>();
  const incarnations = new Map<string | undefined, number | undefined>();
  return records.map((record) => {
    const { kind, from, to, label, event, incarnation } = record;
    if (kind === 'message' && messages.isDelivered(record)) {
      incarnations.set(to, incarnation);
      const key = `${to} ${incarnation} ${from} ${label}${REPLY}`;
      if (!open.has(key)) open.set(key, { arrivals: [], replies: 0 });
      open.get(key)!.arrivals.push(event);
    }
    const key = `${from} ${incarnations.get(from)} ${to} ${label}`;
    const link = isUnpairedReply(record) ? open.get(key) : undefined;
    if (link === undefined) return record;
    if (++link.replies === link.arrivals.length) open.delete(key);
    return link.arrivals.length === 1 ? { ...record, replyTo: link.arrivals[0] } : record;
  });
}
