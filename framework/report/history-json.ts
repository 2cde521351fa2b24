/** Writes the operations of a run so that a check of the file tells the same values apart. */
import { withTags } from '../definitions/define/stored-values.ts';
import type { HistoryLine } from '../definitions/define/history.ts';

/** A result in which one of these is undefined says that nothing is stored, unlike one without. */
const RESULT_FIELDS = new Set(['value', 'values']);

/** Returns the line of `history.jsonl` for an operation. */
export function historyJson(line: HistoryLine): string {
  return JSON.stringify({ ...line, input: stored(line.input), output: stored(line.output) });
}

/** Replaces the values that JSON would lose, or would make equal to others. */
function stored(value: unknown, keepsUndefined: boolean = false): unknown {
  if (typeof value === 'bigint') return `${value}n`;
  if (typeof value !== 'object' || value === null)
    return value === 0 ? 0 : withTags(value, keepsUndefined);
  if (Array.isArray(value)) return value.map((item) => stored(item, true));
  return Object.fromEntries(
    Object.entries(value).map(([name, item]) => [name, stored(item, RESULT_FIELDS.has(name))]),
  );
}
