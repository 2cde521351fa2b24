import { diffArrays } from 'diff/lib/diff/array.js';
import type { TraceRecord } from '../../../sim/index.ts';
import { isSame } from './content-difference.ts';

/** One row of a diff of two record lists. A side is unset if that list lacks the record. */
export interface NoteEdit {
  readonly a?: TraceRecord;
  readonly b?: TraceRecord;
}

/** Lists that differ in more records are shown one after the other, to bound the quadratic time. */
const MAX_EDITS = 1000;

/** Aligns two lists of records along their longest common subsequence. */
export function noteEdits(a: readonly TraceRecord[], b: readonly TraceRecord[]): NoteEdit[] {
  const changes = diffArrays([...a], [...b], { comparator: isSame, maxEditLength: MAX_EDITS });
  if (changes === undefined)
    return [...a.map((one) => ({ a: one })), ...b.map((one) => ({ b: one }))];
  let [i, j] = [0, 0];
  return changes.flatMap(({ added, removed, value }) =>
    value.map(() => ({ ...(!added && { a: a[i++]! }), ...(!removed && { b: b[j++]! }) })),
  );
}
