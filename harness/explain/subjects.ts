/** Finds out which data a failure is about, and which steps and messages mention it. */
import type { RunResult } from '../judge/result.ts';
import { subjectEntries, type SubjectEntry } from '../judge/subject.ts';
import type { Site, Step } from './recording.ts';
import type { RunEvent, RunIndex } from './run-index.ts';

/** One piece of data, such as an order's ID or a log index. */
export interface Datum {
  /** How a title names it, such as `"ann-14"` or `index 137`. */
  readonly name: string;
  isIn(step: Step, site: Site): boolean;
  isInPayload(text: string): boolean;
}

/** A longer quotation is usually a whole result, which contains the identifier that matters. */
const NAME_MAX = 24;

/**
 * Returns the data that the check has named, or else the identifiers in its message.
 * @returns alternatives, the most promising first
 */
export function dataOf(result: RunResult, index: RunIndex): Datum[][] {
  const entries = subjectEntries(result, index.nodes);
  const isNode = ([, value]: SubjectEntry): boolean => index.nodes.has(String(value));
  const data = dataNamed(entries.filter((entry) => !isNode(entry)));
  // A string identifies data better than a number does.
  const texts = dataNamed(
    entries.filter((entry) => !isNode(entry) && typeof entry[1] === 'string'),
  ).filter(({ name }) => name.length <= NAME_MAX);
  // In "ann has 100 instead of 150", the only identifier is a client's name.
  return [
    methodsNamed(result.reason ?? '', index),
    texts,
    data,
    dataNamed(entries.filter((entry) => isNode(entry) && index.isClient(String(entry[1])))),
  ];
}

/** Returns the nodes that a failure is about. */
export function nodesOf(result: RunResult, { nodes }: RunIndex): string[] {
  return subjectEntries(result, nodes)
    .map(([, value]) => String(value))
    .filter((name) => nodes.has(name));
}

/** A message such as `Clerk.Put never returned ErrMaybe` is about the code of that method. */
function methodsNamed(reason: string, { recording }: RunIndex): Datum[] {
  return [...new Set(reason.match(/\w+\.\w+|\w+(?=\(\))/g))]
    .filter((name) => recording.sites.some(({ within }) => within === name))
    .map((name) => ({ name, isIn: (_, { within }) => within === name, isInPayload: () => false }));
}

function dataNamed(entries: readonly SubjectEntry[]): Datum[] {
  // The number 0 identifies no data, because every counter starts there.
  const data = entries
    .filter(([, value]) => value !== 0)
    .map(([name, value]) =>
      typeof value === 'number' ? numberDatum(name, String(value)) : textDatum(escaped(value)),
    );
  return [...new Map(data.map((datum) => [datum.name, datum])).values()];
}

function escaped(text: string): string {
  return JSON.stringify(text).slice(1, -1);
}

function literally(text: string): string {
  return text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');
}

/** @param text as it appears inside a JSON string */
function textDatum(text: string): Datum {
  // A word must not be part of a longer one, and a short word must be the whole string.
  const edge = text.length < 3 ? ['"', '"'] : ['(?<![\\w-])', '(?![\\w-])'];
  const isWord = /^[\w:/-]+$/.test(text);
  const pattern = new RegExp(isWord ? edge.join(literally(text)) : literally(text));
  return {
    name: `"${text}"`,
    isIn: (step) => step.some((value) => typeof value === 'string' && pattern.test(value)),
    isInPayload: (payload) => pattern.test(payload),
  };
}

/** Small numbers are everywhere, so a number counts only where a field of its name is set to it. */
function numberDatum(name: string, number: string): Datum {
  const word = new RegExp(literally(name), 'i');
  const field = new RegExp(`${literally(name)}"?: ?${literally(number)}\\b`, 'i');
  return {
    name: `${name} ${number}`,
    isIn: (step, { kind, target = '' }) =>
      kind === 'assignment' && step[2] === number && step[1] !== number && word.test(target),
    isInPayload: (payload) => field.test(payload),
  };
}

const payloadTexts = new WeakMap<RunEvent, string>();

/** Returns the payloads of an event and of its notes as one text. */
export function payloadText(event: RunEvent): string {
  let text = payloadTexts.get(event);
  if (text === undefined) {
    const shown = [event.record, ...event.notes.filter(({ kind }) => kind !== 'save')];
    const payloads = shown.flatMap(({ payload, text: line }) => payload ?? line ?? []);
    text = payloads.length === 0 ? '' : jsonText(payloads);
    payloadTexts.set(event, text);
  }
  return text;
}

/** Like `JSON.stringify`, but accepts a bigint. */
export function jsonText(values: readonly unknown[]): string {
  return JSON.stringify(values, (_, value: unknown) =>
    typeof value === 'bigint' ? String(value) : value,
  );
}
