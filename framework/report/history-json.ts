/** Writes the operations of a run so that a check of the file tells the same values apart. */
import { withTags } from '../definitions/define/stored-values.ts';
import type { HistoryLine } from '../definitions/define/history.ts';

/** Returns the line of `history.jsonl` for an operation. */
export function historyJson(line: HistoryLine): string {
  return JSON.stringify({ ...line, input: stored(line.input), output: stored(line.output) });
}

/** Replaces the values that JSON would lose, or would make equal to others. */
function stored(value: unknown): unknown {
  if (typeof value === 'bigint') return `${value}n`;
  if (typeof value !== 'object' || value === null) return value === 0 ? 0 : withTags(value);
  if (value instanceof Map || value instanceof Set)
    return { $js: value instanceof Map ? 'Map' : 'Set', items: stored([...value]) };
  if (Array.isArray(value)) return value.map(stored);
  if ('toJSON' in value) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, item]) => [
      name,
      // A result with such a field says that the key is absent, unlike one that lacks the field.
      name === 'value' && item === undefined ? null : stored(item),
    ]),
  );
}
