import { compact } from '../../harness/define/compact.ts';
import type { Moment } from '../../harness/explain/explanation.ts';
import { isNodeStart } from '../../harness/explain/run-index.ts';
import type { TraceRecord } from '../../sim/index.ts';
import { httpOf } from './http-text.ts';
import { wordsOf } from './words.ts';

/** The longest payload, in characters. */
const PAYLOAD_ROOM = 110;

/** Describes an event of a story, without its time and node: `receives put from c1 {key: "x"}`. */
export function momentWords({ event, notes }: Pick<Moment, 'event' | 'notes'>): string {
  const own = notes.filter(({ node }) => node === event.node);
  if (own.some(({ kind }) => kind === 'crash')) {
    return event.from === undefined ? 'crashes' : `${eventWords(event)}, and crashes`;
  }
  const operations = own.filter(({ kind }) => kind === 'invocation' || kind === 'completion');
  return [eventWords(event), ...operations.map((note) => wordsOf(note))].join(', ');
}

function eventWords(event: TraceRecord): string {
  const { kind, label, from, payload, incarnation = 1 } = event;
  if (isNodeStart(event)) return incarnation > 1 ? 'restarts' : 'starts';
  if (kind === 'start') return `starts the task "${label}"`;
  if (from === undefined || (kind !== 'message' && kind !== 'answer')) return wordsOf(event);
  // The label of an HTTP message already has its method and path, or its status.
  const data = segmentData(payload);
  // A head that is split between segments cannot be parsed.
  const isHead = typeof data === 'string' && /\bHTTP\/1\.\d\b|\r\n[\w-]+: /.test(data);
  const content = httpOf(payload)?.body ?? (isHead ? '' : data) ?? payload ?? '';
  // The size of a binary payload says nothing. The handler's lines show its values.
  const isBinary = typeof content === 'string' && content.includes('\0');
  const text = content === '' || isBinary ? '' : ` ${compact(content, PAYLOAD_ROOM)}`;
  return `receives ${label} from ${from}${text}`;
}

/** Returns the bytes of a TCP segment, whose other fields say nothing about the program. */
function segmentData(payload: unknown): unknown {
  const { socket, data } = (payload ?? {}) as { socket?: unknown; data?: unknown };
  return socket === undefined ? undefined : data;
}
