import { Trace, type TraceColumns } from '../../../sim/index.ts';
import type { MessageWords, MessageLabel, Sent, View } from '../../pack/view.ts';
import type { Revealed } from '../../definitions/define/revealed.ts';
import { requestOf } from '../../explain/trace/messages.ts';
import { Shown } from '../trace/shown.ts';

/** The labels of a run's messages, by the index of each message's `send` record. */
export interface RunLabels {
  readonly labels: ReadonlyMap<number, MessageLabel>;
  /** Warnings about label functions that failed on a message. */
  readonly remarks: readonly string[];
}

/** Labels every sent message with the functions of the system's `messages` view. */
export function labelMessages(
  columns: TraceColumns,
  revealed: readonly Revealed[],
  views: readonly View[],
): RunLabels {
  const labels = new Map<number, MessageLabel>();
  const problems = new Map<string, string>();
  const words = new Map(
    views.flatMap((view) => (view.kind === 'messages' ? Object.entries(view.words) : [])),
  );
  if (words.size === 0) return { labels, remarks: [] };
  const trace = Trace.from(columns);
  const shown = new Shown(revealed, views);
  for (let i = 0; i < trace.length;) {
    const event = columns.numbers.event[i]!;
    const records = trace.of(event);
    shown.follow(event, records);
    for (const record of records) {
      const place = i++;
      const { from = '', to = '', label } = record;
      const labelOf = record.kind === 'send' ? words.get(record.label) : undefined;
      if (labelOf === undefined || !isReadable(record.payload)) continue;
      const request = requestOf(record, trace)?.payload;
      const result = tryLabel(labelOf, record.payload, {
        from,
        to,
        request,
        sender: shown.of(from),
      });
      if (typeof result === 'string') problems.set(label, result);
      else labels.set(place, result);
    }
  }
  const remarks = [...problems].map(([type, why]) => `Cannot label ${type} messages: ${why}.`);
  return { labels, remarks };
}

/** Returns false for missing content, and for binary strings from programs in other languages. */
function isReadable(content: unknown): boolean {
  return content !== undefined && !(typeof content === 'string' && content.includes('\0'));
}

/** Calls a label function. Returns the label, or a string that describes why it failed. */
function tryLabel(labelOf: MessageWords, content: unknown, sent: Sent): MessageLabel | string {
  try {
    const result = labelOf(content as never, sent as never) ?? '';
    const label = typeof result === 'string' ? { short: result } : result;
    // The code under test may use other field names, which shows up as `undefined` or `NaN`.
    const text = `${label.short} ${label.told ?? ''}`;
    return /\b(undefined|NaN)\b/.test(text) ? `"${text.trim()}"` : label;
  } catch (error) {
    return String(error);
  }
}
