import type { HistoryFormat } from './parse-history.ts';

/** Matches a Jepsen event line, on its own or within a log. */
const JEPSEN_LINE = /^(?:.*\bjepsen[ .].*|(?:\d+|:\w+)\s+:(?:invoke|info|ok|fail)\s.*)$/m;
/** Matches the start of an EDN map, which may be tagged, inside a list or preceded by comments. */
const EDN = /^\s*(?:;.*\s+)*[[(]?\s*(?:#[\w.]+\s*)?\{\s*:/;
const PORCUPINE_LINE = /^\s*\{:process \d+, :type :\w+, :f :\w+, :key "/;

/** Guesses the format of a history file from its first characters. */
export function formatOf(text: string): HistoryFormat {
  const start = text.slice(0, 2000);
  if (PORCUPINE_LINE.test(start)) return 'porcupine-kv';
  if (/^\s*\{\s*"/.test(start)) return 'jsonl';
  return EDN.test(start) || JEPSEN_LINE.test(start) ? 'jepsen' : 'jsonl';
}
