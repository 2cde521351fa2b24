/** The size limits that apply to every history format. */
import { HistoryError } from '../history/history-error.ts';

/** Maximum number of non-blank lines, and of events. More would not fit in Node's default heap. */
export const MAX_LINES = 2_000_000;

/** Maximum length of a line in characters. Parsing a line takes several times its size. */
export const MAX_LINE_LENGTH: number = 32 << 20;

/** Maximum nesting depth of a value. Values are compared and printed recursively. */
export const MAX_DEPTH = 100;

/** Returns true if arrays and objects are nested more than `depth` levels deep in a value. */
export function isNestedDeeper(value: unknown, depth: number): boolean {
  if (typeof value !== 'object' || value === null) return false;
  if (depth === 0) return true;
  const children: unknown[] = Array.isArray(value) ? value : Object.values(value);
  return children.some((child) => isNestedDeeper(child, depth - 1));
}

/** Creates the error for a file that has more than {@link MAX_LINES} lines or events. */
export function tooManyError(unit: 'lines' | 'events', line: number): HistoryError {
  const problem = `more than ${MAX_LINES} ${unit}; split the history into files by key`;
  return new HistoryError(problem, { line });
}
