/**
 * A list of the time ranges in which some operations can take effect. Each range lasts from the
 * call until just before the return, or until `NEVER` if the operation is pending.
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
