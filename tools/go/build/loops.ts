/** Inserts hooks where Go code can repeat itself: in loops and before `goto` statements. */

/** A `for` statement. */
export interface Loop {
  /** The offset of the keyword `for`. */
  readonly start: number;
  /** The offset after the brace that opens the body. */
  readonly bodyStart: number;
  /** A `counting` loop has a range, or a bound such as `i < n`. An `open` loop may never end. */
  readonly kind: 'counting' | 'open';
}

/** Text to insert into source code, and the offset at which to insert it. */
export type Insertion = readonly [offset: number, text: string];

/** Matches a `goto` statement. A name in Go may contain the letters and digits of any script. */
const JUMP = /(?<![\p{L}\p{Nd}_])goto\s+[\p{L}\p{Nd}_]+/gu;

/** Returns the insertions that run a statement before each `goto`, which may jump backwards. */
export function beforeEachJump(code: string, statement: string): Insertion[] {
  return [...code.matchAll(JUMP)].flatMap(({ 0: jump, index }): Insertion[] => [
    [index, `{ ${statement} `],
    [index + jump.length, ' }'],
  ]);
}

/** Applies insertions. Those with the same offset keep their order. */
export function withInsertions(source: string, insertions: readonly Insertion[]): string {
  let result = '';
  let from = 0;
  for (const [offset, text] of insertions.toSorted(([a], [b]) => a - b)) {
    result += source.slice(from, offset) + text;
    from = offset;
  }
  return result + source.slice(from);
}
