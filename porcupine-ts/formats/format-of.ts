import { withLineFeeds } from './lines.ts';
import type { HistoryFormat } from './parse-history.ts';
import { candidatesFor } from './recorded/field-names.ts';
import { startsLikeTextbook } from './textbook-line.ts';

/** Matches a Jepsen event line, on its own or within a log. */
const JEPSEN_LINE = /^(?:.*\bjepsen[ .].*|(?:\d+|:\w+)\s+:(?:invoke|info|ok|fail)\s.*)$/m;
/** Matches the start of an EDN map, after any comments, opening bracket, tag or discard mark. */
const EDN = /^\s*(?:;.*\s+)*(?:[[(]\s*(?:;.*\s+)*)?(?:#[\w./-]+\s*)?\{\s*:/;
const PORCUPINE_LINE = /^\s*\{:process \d+, :type :\w+, :f :(?:get|put|append), :key "/;
const JSON_START = /^\s*\[?\s*\{\s*"/;
/** Matches the first field that shows whether JSON objects are Jepsen events or operations. */
const JSON_MARKER = /"type"\s*:\s*":?(invoke|ok|fail|info)"|"(?:invoked|call|status|format)"\s*:/;
/** Matches a step of a transaction, such as `[:append 3 1]` or `["r", "x", null]`. */
const MICRO_OPERATION = /\[\s*[:"](append|r|w|read|write)[\s"]/g;
const TRANSACTION = /\[\s*\[\s*[:"](?:append|r|w|read|write)[\s"]/;

/** The format of a file is guessed from this many characters at its start. */
const SAMPLE_LENGTH = 20_000;

/** Guesses the format of a history file from its first characters. */
export function formatOf(text: string): HistoryFormat {
  const start = withLineFeeds(text.slice(0, SAMPLE_LENGTH));
  if (PORCUPINE_LINE.test(start)) return 'porcupine-kv';
  if (JSON_START.test(start))
    return JSON_MARKER.exec(start)?.[1] === undefined || hasIntervals(start) ? 'jsonl' : 'jepsen';
  if (EDN.test(start) || JEPSEN_LINE.test(start)) return 'jepsen';
  const lines = start.replace(/^\uFEFF/, '').split('\n');
  return lines.some(startsLikeTextbook) ? 'textbook' : 'jsonl';
}

/** Returns true if JSON objects have both times of an operation, and no event of Jepsen's. */
function hasIntervals(start: string): boolean {
  const names = Array.from(start.matchAll(/"(\w+)"\s*:/g), ([, name]) => name!);
  if (names.includes('f') || /:\s*":?invoke"/.test(start) || TRANSACTION.test(start)) return false;
  return (['call', 'return'] as const).every((role) => candidatesFor(role, names).length > 0);
}

/**
 * Returns the name of the transaction model that suits a history file, judging by its first write.
 * Returns undefined if the file does not start with transactions.
 */
export function transactionModelOf(text: string): 'list-append' | 'rw-register' | undefined {
  if (!TRANSACTION.test(text.slice(0, SAMPLE_LENGTH))) return undefined;
  for (const [, name] of text.matchAll(MICRO_OPERATION)) {
    if (name === 'append') return 'list-append';
    if (name === 'w' || name === 'write') return 'rw-register';
  }
  return /\[\s*[:"]r"?[\s,]+[^\s,]+[\s,]+\[/.test(text) ? 'list-append' : 'rw-register';
}
