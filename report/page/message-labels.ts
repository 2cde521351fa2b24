import { Trace, type TraceColumns } from '../../sim/index.ts';
import type { MessageWords, Revealed, Said, Sent, View } from '../../harness/define/view.ts';
import { REPLY, requestOf } from '../trace/messages.ts';
import { Shown } from '../trace/shown.ts';

/** The labels of a run's messages, by the index of each message's `send` record. */
export interface RunLabels {
  readonly said: ReadonlyMap<number, Said>;
  /** Warnings about label functions that failed on a message. */
  readonly remarks: readonly string[];
}

/** Labels every sent message with the functions of the system's `messages` view. */
export function labelMessages(
  columns: TraceColumns,
  revealed: readonly Revealed[],
  views: readonly View[],
): RunLabels {
  const said = new Map<number, Said>();
  const misfits = new Map<string, string>();
  const words = new Map(
    views.flatMap((view) => (view.kind === 'messages' ? Object.entries(view.words) : [])),
  );
  if (words.size === 0) return { said, remarks: [] };
  const trace = Trace.from(columns);
  const shown = new Shown(revealed, views);
  /** The latest request for each link and message type. */
  const asked = new Map<string, unknown>();
  for (let i = 0; i < trace.length;) {
    const event = columns.numbers.event[i]!;
    const records = trace.of(event);
    shown.follow(event, records);
    for (const record of records) {
      const place = i++;
      const { from = '', to = '', label } = record;
      if (record.kind === 'message') asked.set(`${from} ${to} ${label}${REPLY}`, record.payload);
      const say = record.kind === 'send' ? words.get(record.label) : undefined;
      if (say === undefined || !isReadable(record.payload)) continue;
      // Fall back to the latest request, because batched replies have no causal chain to their own.
      const request = requestOf(record, trace)?.payload ?? asked.get(`${to} ${from} ${label}`);
      const answer = ask(say, record.payload, { from, to, request, sender: shown.of(from) });
      if (typeof answer === 'string') misfits.set(label, answer);
      else said.set(place, answer);
    }
  }
  const remarks = [...misfits].map(([type, why]) => `Cannot label ${type} messages: ${why}.`);
  return { said, remarks };
}

/** Returns false for missing content, and for binary strings from programs in other languages. */
function isReadable(content: unknown): boolean {
  return content !== undefined && !(typeof content === 'string' && content.includes('\0'));
}

/** Calls a label function. Returns the label, or a string that describes why it failed. */
function ask(say: MessageWords, content: unknown, sent: Sent): Said | string {
  try {
    const answer = say(content as never, sent as never) ?? '';
    const said = typeof answer === 'string' ? { short: answer } : answer;
    // The code under test may use other field names, which shows up as `undefined` or `NaN`.
    const text = `${said.short} ${said.told ?? ''}`;
    return /\b(undefined|NaN)\b/.test(text) ? `"${text.trim()}"` : said;
  } catch (error) {
    return String(error);
  }
}
