import pc from 'picocolors';
import type { Trace, TraceRecord } from '../../sim/index.ts';
import { toJson } from '../export/json.ts';
import { Messages } from '../trace/messages.ts';
import { fold } from './fold.ts';
import { LineForm } from './lines.ts';

/** Formats a range of events with all of their notes and full payloads. */
export function eventLines(trace: Trace, first: number, last: number, width: number): string[] {
  const records = eventRecords(trace, first, last);
  const form = new LineForm(records, width, new Messages(trace));
  return [
    form.header(),
    ...records.flatMap((record) => [...form.rows(record), ...more(record, width)]),
  ];
}

/** Returns the records of a range of events. */
export function eventRecords(trace: Trace, first: number, last: number): TraceRecord[] {
  return [...trace].filter(({ event }) => event >= first && event <= last);
}

/** Formats the details below a record: the event's cause, and the payload as JSON. */
function more({ event, cause, payload }: TraceRecord, width: number): string[] {
  const details = [
    ...(cause === event
      ? []
      : [cause === 0 ? 'scheduled during setup' : `caused by event ${cause}`]),
    ...(payload === undefined ? [] : [toJson(payload)]),
  ];
  return details.flatMap((text) => fold(text, width - 8).map((line) => pc.dim(`        ${line}`)));
}
