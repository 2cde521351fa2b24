/** A set of integers as disjoint closed intervals in ascending order. */
export class Intervals {
  /** Only the first `count` elements are valid, because the arrays are reused after `clear`. */
  readonly lows: number[] = [];
  readonly highs: number[] = [];
  count: number = 0;

  /** Adds the interval [low, high], which may be empty. Calls must have ascending `low`. */
  add(low: number, high: number): void {
    if (low > high) return;
    const last = this.count - 1;
    if (last >= 0 && low <= this.highs[last]!) {
      if (high > this.highs[last]!) this.highs[last] = high;
      return;
    }
    this.lows[this.count] = low;
    this.highs[this.count] = high;
    this.count++;
  }

  clear(): void {
    this.count = 0;
  }

  /** Replaces this set with the intersection of `a` and `b`. */
  intersect(a: Intervals, b: Intervals): void {
    this.clear();
    let i = 0;
    let j = 0;
    while (i < a.count && j < b.count) {
      this.add(Math.max(a.lows[i]!, b.lows[j]!), Math.min(a.highs[i]!, b.highs[j]!));
      if (a.highs[i]! < b.highs[j]!) i++;
      else j++;
    }
  }

  /** Returns the smallest element that is at least `bound`. */
  firstFrom(bound: number): number | undefined {
    for (let index = 0; index < this.count; index++) {
      if (this.highs[index]! >= bound) return Math.max(this.lows[index]!, bound);
    }
    return undefined;
  }
}
