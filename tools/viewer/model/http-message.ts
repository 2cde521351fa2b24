/** Joins the TCP segments of an HTTP message. */
import { httpOf, type HttpText } from '../../../framework/explain/trace/http-text.ts';
import type { RunData } from './run-data.ts';

export interface HttpMessage extends HttpText {
  /** The number of TCP segments that carried the message. */
  readonly segments: number;
}

interface Segment {
  readonly data: string;
  readonly socket: string;
  readonly seq: number;
}

/** The other segments of a message are looked for within this many trace records. */
const SEARCH_RECORDS = 2000;

/** Returns the HTTP message that the TCP segment in a trace record is part of, if there is one. */
export function httpMessageAt(data: RunData, record: number): HttpMessage | undefined {
  const own = segmentAt(data, record);
  if (own === undefined) return undefined;
  const texts = new Map([[own.seq, own.data]]);
  const end = Math.min(data.length, record + SEARCH_RECORDS);
  for (let i = Math.max(0, record - SEARCH_RECORDS); i < end; i++) {
    if (data.from[i] !== data.from[record] || data.kindAt(i) !== 'send') continue;
    const segment = segmentAt(data, i);
    if (segment?.socket === own.socket) texts.set(segment.seq, segment.data);
  }
  // A segment starts a message if it would parse once its head was complete.
  const isStart = (seq: number): boolean =>
    httpOf({ data: `${texts.get(seq)}\r\n\r\n` }) !== undefined;
  let first = own.seq;
  while (texts.has(first) && !isStart(first)) first--;
  const parts = [texts.get(first) ?? ''];
  for (let seq = first + 1; texts.has(seq) && !isStart(seq); seq++) parts.push(texts.get(seq)!);
  const http = httpOf({ data: parts.join('') });
  return http && { ...http, segments: parts.length };
}

function segmentAt(data: RunData, record: number): Segment | undefined {
  const segment = data.payloadAt(record) as Partial<Segment> | null | undefined;
  const isSegment = typeof segment?.data === 'string' && typeof segment.seq === 'number';
  return isSegment ? (segment as Segment) : undefined;
}
