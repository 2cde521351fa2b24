import type { TraceRecord } from '../../../sim/index.ts';
import { fieldsText } from '../../common/value-text.ts';
import { toJson } from '../json.ts';
import { ellipsized } from '../fold.ts';
import type { EventWithNotes } from '../trace/event-groups.ts';

/** Describes how an event that happened in both runs differs. */
export type ContentDifference =
  /** The event has a different payload, or reached a different incarnation of its node. */
  | { readonly kind: 'event'; readonly a: TraceRecord; readonly b: TraceRecord }
  /** The event had different effects, such as the messages that it sent. */
  | { readonly kind: 'notes' };

/**
 * Compares an event of one run with its counterpart, and returns undefined if they match. Message
 * numbers are ignored, because one extra message shifts all later numbers.
 */
export function contentDifference(
  a: EventWithNotes,
  b: EventWithNotes,
): ContentDifference | undefined {
  if (!isSame(a.event, b.event)) return { kind: 'event', a: a.event, b: b.event };
  const isAlike =
    a.notes.length === b.notes.length &&
    a.notes.every((note, i) => isSame(note, b.notes[i] as TraceRecord));
  return isAlike ? undefined : { kind: 'notes' };
}

/** Returns true if two records are equal apart from their times and numbers. */
export function isSame(a: TraceRecord, b: TraceRecord): boolean {
  return (
    a.kind === b.kind &&
    a.node === b.node &&
    a.label === b.label &&
    a.from === b.from &&
    a.to === b.to &&
    a.incarnation === b.incarnation &&
    a.text === b.text &&
    // A fault's text describes its payload.
    ((a.kind === 'fault' && a.text !== undefined) ||
      a.payload === b.payload ||
      toJson(a.payload) === toJson(b.payload))
  );
}

/** The number of characters for a value that differs. */
const VALUE_ROOM = 100;

/** A shortened text starts this many characters before its first difference. */
const CONTEXT = 20;

/** The first part in which two things differ: its name, which may be `''`, and its two values. */
export interface DifferingPart {
  readonly name: string;
  readonly texts: readonly [a: string, b: string];
}

/** Returns what distinguishes two records of the same kind for which {@link isSame} is false. */
export function partOfRecords(a: TraceRecord, b: TraceRecord): DifferingPart {
  const name = (['node', 'incarnation', 'from', 'to', 'text'] as const).find(
    (one) => a[one] !== b[one],
  );
  return name === undefined
    ? partOfValues(a.payload, b.payload)
    : partOfValues({ [name]: a[name] }, { [name]: b[name] });
}

/** Returns the first field in which two values differ, with texts that differ too. */
export function partOfValues(a: unknown, b: unknown): DifferingPart {
  const path = pathOf(a, b);
  const [one, other] = [a, b].map((value) =>
    path.reduce((inner, name) => (inner as Record<string, unknown>)[name], value),
  );
  const short = [fieldsText(one, VALUE_ROOM), fieldsText(other, VALUE_ROOM)] as const;
  if (short[0] !== short[1]) return { name: path.join('.'), texts: short };
  const whole = fromDifference(
    one === undefined ? 'absent' : toJson(one),
    other === undefined ? 'absent' : toJson(other),
  );
  const [inA, inB] = whole.map((text) => ellipsized(text, VALUE_ROOM));
  return { name: path.join('.'), texts: [inA!, inB!] };
}

/** Leaves out most of the start that two strings share. */
export function fromDifference(a: string, b: string): [string, string] {
  let same = 0;
  while (same < a.length && a[same] === b[same]) same++;
  const start = same - CONTEXT;
  return start > 0 ? [`…${a.slice(start)}`, `…${b.slice(start)}`] : [a, b];
}

/**
 * Returns the path to the first field in which two values differ, or [] if they differ as a whole.
 */
export function pathOf(a: unknown, b: unknown): string[] {
  if (!isObject(a) || !isObject(b) || Array.isArray(a) !== Array.isArray(b)) return [];
  const names = new Set([...Object.keys(a), ...Object.keys(b)]);
  for (const name of names) {
    if (toJson(a[name]) !== toJson(b[name])) return [name, ...pathOf(a[name], b[name])];
  }
  return [];
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !ArrayBuffer.isView(value);
}

/** Returns true if two records are the same step, which may differ in its content. */
export function isSameStep(a: TraceRecord, b: TraceRecord): boolean {
  return a.kind === b.kind && a.label === b.label && a.from === b.from && a.to === b.to;
}
