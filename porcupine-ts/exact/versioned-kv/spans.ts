/**
 * The ranges of gaps in which operations can take effect, each from its call to its final gap. The
 * final gap is the one before the return, or `NEVER` if it is pending. `Timeline` defines gaps.
 */
export class Spans {
  /** Only the first `count` elements are valid, because the arrays are reused after `clear`. */
  readonly calls: number[] = [];
  readonly lasts: number[] = [];
  count: number = 0;

  /** Adds an operation. Operations must be added in call order. */
  push(call: number, last: number): void {
    this.calls[this.count] = call;
    this.lasts[this.count] = last;
    this.count++;
  }

  clear(): void {
    this.count = 0;
  }
}
