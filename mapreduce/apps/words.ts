/** A word is a run of letters, as in the lab's word count, including any combining marks. */
const WORD = /\p{L}[\p{L}\p{M}]*/gu;

export function wordsOf(text: string): readonly string[] {
  return text.match(WORD) ?? [];
}
