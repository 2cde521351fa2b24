/** Finds the subject of a failure in its message, for a check that does not name one. */
import type { Subject } from '../../../sim/index.ts';
import type { HistoryLine } from '../define/history.ts';
import { subjectOfEntries, subjectOfRecords, type SubjectEntry } from './subject.ts';

/** Matches a word, including the punctuation inside a name such as `c0.1:0` or `/log0`. */
const WORD = /[\w/#]+(?:[.:-]\w+)*/g;

/** Matches a word that is a name and not English, such as `k4`, `/log` or `#15`. */
const NAME = /^[/#]\w|[a-z].*\d/i;

/** Matches a number with the noun before it, such as `epoch 10`. */
const NUMBERED = /\b(block|epoch|height|index|inode|offset|shard|slot|term|version|view) (\d+)\b/g;

/**
 * Returns the nodes, keys, names and numbered items that a message mentions. Returns undefined if
 * it mentions none.
 */
export function subjectOfMessage(
  message: string,
  nodes: readonly string[],
  history: readonly HistoryLine[],
): Subject | undefined {
  const keys = new Set(history.flatMap(({ input }) => subjectOfRecords([input])['key'] ?? []));
  const named = (message.match(WORD) ?? []).flatMap((word): SubjectEntry[] => {
    if (nodes.includes(word)) return [['node', word]];
    if (!NAME.test(word)) return [];
    return [[keys.has(word) ? 'key' : 'value', word]];
  });
  const numbered = [...message.matchAll(NUMBERED)].map(([, noun, number]): SubjectEntry => [
    noun!,
    Number(number),
  ]);
  const entries = [...named, ...numbered];
  return entries.length === 0 ? undefined : subjectOfEntries(entries);
}
