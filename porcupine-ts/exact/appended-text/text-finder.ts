import { NONE } from '../blocks/blocks.ts';

/**
 * Finds which of a set of strings occur at a given offset in a longer string.
 *
 * The strings are sorted, and each one links to the longest other string that is a prefix of it. A
 * binary search finds the last string that sorts at or before the query. Every match is a prefix of
 * that string, so following the links finds all matches. For example, with "a", "ab" and "abc", the
 * query "abd" leads to "abc", and from there to the matches "ab" and "a".
 */
export class TextFinder {
  /** The distinct strings, sorted. */
  readonly texts: readonly string[];
  /** For each string, the index of the longest other string that is a prefix of it. */
  private readonly shorter: Int32Array;
  private readonly longestLength: number;

  constructor(texts: Iterable<string>) {
    this.texts = [...new Set(texts)].sort();
    this.shorter = new Int32Array(this.texts.length).fill(NONE);
    let longest = 0;
    for (const [number, text] of this.texts.entries()) {
      longest = Math.max(longest, text.length);
      this.shorter[number] = this.firstFrom(number - 1, text, 0);
    }
    this.longestLength = longest;
  }

  /** Returns the index of the longest string that occurs in `source` at `at`, or {@link NONE}. */
  longestAt(source: string, at: number): number {
    const { texts } = this;
    const rest = source.slice(at, at + this.longestLength);
    let low = 0;
    let high = texts.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (texts[middle]! <= rest) low = middle + 1;
      else high = middle;
    }
    return this.firstFrom(low - 1, source, at);
  }

  /**
   * Returns the next shorter match. Given the index of a string in `texts`, such as "abc", returns
   * the index of its longest proper prefix in `texts`, such as "ab", or {@link NONE}.
   */
  nextShorter(number: number): number {
    return this.shorter[number]!;
  }

  private firstFrom(start: number, source: string, at: number): number {
    let number = start;
    while (number !== NONE && !source.startsWith(this.texts[number]!, at)) {
      number = this.shorter[number]!;
    }
    return number;
  }
}
