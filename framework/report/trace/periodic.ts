/** Finds the messages that only repeat earlier ones, such as idle heartbeats and their replies. */
import type { TraceRecord } from '../../../sim/index.ts';
import { toJson } from '../json.ts';
import { eventGroups } from './event-groups.ts';
import { isArrival, messageOf } from '../../explain/trace/messages.ts';

/** A message is periodic once its link has carried the same content this often in a row. */
const REPEATS_MIN = 3;

/**
 * Returns a test for the records of periodic messages. Such a message has the same content as the
 * last few of its type on its link, and its arrival does nothing but send messages.
 */
export function periodicMessages(trace: Iterable<TraceRecord>): (record: TraceRecord) => boolean {
  const latest = new Map<string, { readonly content: string; readonly repeats: number }>();
  const periodic = new Set<string | undefined>();
  for (const { event, notes } of eventGroups(trace)) {
    if (event === undefined || !isArrival(event)) continue;
    const link = `${event.from}>${event.to} ${event.label}`;
    const content = toJson(event.payload ?? null);
    const before = latest.get(link);
    const repeats = before?.content === content ? before.repeats + 1 : 1;
    latest.set(link, { content, repeats });
    const isIdle = notes.every(({ kind }) => kind === 'send');
    if (repeats >= REPEATS_MIN && isIdle) periodic.add(messageOf(event));
  }
  periodic.delete(undefined);
  return (record) =>
    (record.kind === 'send' || isArrival(record)) && periodic.has(messageOf(record));
}
