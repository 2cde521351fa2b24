import { searchableText, textMatcher } from '../../../framework/explain/questions/text-search.ts';
import { wordsOf } from '../../../framework/explain/trace/words.ts';
import { fieldsText } from '../../../framework/common/value-text.ts';
import type { RunData } from './run-data.ts';

/** The maximum number of results. */
const MAX_RESULTS = 50_000;

/**
 * Returns the records that contain a text, which is matched as by `replay --grep`. If the query is
 * the number of an event, it returns that event instead.
 */
export function searchRecords(data: RunData, query: string): number[] {
  const wanted = query.trim();
  if (wanted === '') return [];
  const number = /^#?(\d+)$/.exec(wanted);
  if (number !== null) {
    const event = Number(number[1]);
    const i = data.firstOf(event);
    if (data.event[i] === event) return [i];
  }
  const isMatch = textMatcher(wanted);
  // Protocols repeat most messages, so each distinct record is searched once.
  const known = new Map<string, boolean>();
  const found: number[] = [];
  for (let i = 0; i < data.length && found.length < MAX_RESULTS; i++) {
    const key = [
      data.kindId(i),
      data.node[i],
      data.label[i],
      data.payloadId(i),
      data.textId(i),
    ].join();
    if (!known.has(key)) known.set(key, isMatch(textOf(data, i)));
    if (known.get(key)! || (IN_WORDS.has(data.kindAt(i)) && isMatch(wordsOf(data.record(i)))))
      found.push(i);
  }
  return found;
}

/**
 * The kinds of trace record whose generated description must be searched too, because it contains
 * words, such as "lost", that are in none of the record's fields.
 */
const IN_WORDS: ReadonlySet<string> = new Set(['lost', 'held', 'duplicated', 'corrupted', 'late']);

/** Returns a record as the timeline words it, as the event's details do, and as JSON. */
function textOf(data: RunData, i: number): string {
  const { kind, node = '', label, text = '', payload } = data.record(i);
  const values =
    payload === undefined
      ? []
      : [searchableText(payload), fieldsText(payload), data.payloadText(i)];
  return `${kind}\n${text}\n${node} ${label} ${values.join('\n')}`;
}
