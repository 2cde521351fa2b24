import type { TraceRecord } from '../../../sim/index.ts';
import { isSame } from './content-difference.ts';

/** One row of a diff of two record lists. A side is unset if that list lacks the record. */
export interface NoteEdit {
  readonly a?: TraceRecord;
  readonly b?: TraceRecord;
}

/** Longer lists are compared by position, because the full diff takes quadratic time and memory. */
const MAX_LCS_LENGTH = 500;

/** Aligns two lists of records along their longest common subsequence. */
export function noteEdits(a: readonly TraceRecord[], b: readonly TraceRecord[]): NoteEdit[] {
  if (a.length > MAX_LCS_LENGTH || b.length > MAX_LCS_LENGTH) return compareByPosition(a, b);
  const width = b.length + 1;
  // The length of the longest common subsequence of each pair of suffixes.
  const pairs = new Int32Array((a.length + 1) * width);
  const at = (i: number, j: number): number => pairs[i * width + j] ?? 0;
  for (let i = a.length - 1; i >= 0; i--) {
    for (let j = b.length - 1; j >= 0; j--) {
      const isPair = isSame(a[i] as TraceRecord, b[j] as TraceRecord);
      pairs[i * width + j] = isPair ? at(i + 1, j + 1) + 1 : Math.max(at(i + 1, j), at(i, j + 1));
    }
  }
  const edits: NoteEdit[] = [];
  for (let [i, j] = [0, 0]; i < a.length || j < b.length;) {
    const [one, other] = [a[i], b[j]];
    if (one !== undefined && other !== undefined && isSame(one, other)) {
      edits.push({ a: one, b: other });
      i++;
      j++;
    } else if (one !== undefined && (other === undefined || at(i + 1, j) >= at(i, j + 1))) {
      edits.push({ a: one });
      i++;
    } else if (other !== undefined) {
      edits.push({ b: other });
      j++;
    }
  }
  return edits;
}

function compareByPosition(a: readonly TraceRecord[], b: readonly TraceRecord[]): NoteEdit[] {
  const edits: NoteEdit[] = [];
  for (let i = 0; i < Math.max(a.length, b.length); i++) {
    const [one, other] = [a[i], b[i]];
    if (one !== undefined && other !== undefined && isSame(one, other)) {
      edits.push({ a: one, b: other });
      continue;
    }
    if (one !== undefined) edits.push({ a: one });
    if (other !== undefined) edits.push({ b: other });
  }
  return edits;
}
