import { nearestRank } from '../../../sim/metrics/rank.ts';

/**
 * Counts how often each value occurs. The counts are exact, and need one entry per distinct value.
 */
export class Distribution {
  // Each count is a mutable object, so that adding a value takes one map lookup instead of two.
  // That matters with millions of values.
  private readonly counts = new Map<number, { times: number }>();
  private seen = 0;

  add(value: number, times: number = 1): void {
    const cell = this.counts.get(value);
    if (cell !== undefined) cell.times += times;
    else if (times > 0) this.counts.set(value, { times });
    this.seen += times;
  }

  /** The number of values added. */
  get size(): number {
    return this.seen;
  }

  get total(): number {
    let total = 0;
    for (const [value, { times }] of this.counts) total += value * times;
    return total;
  }

  /** Returns each value with its count, in ascending order of value. */
  sorted(): [value: number, count: number][] {
    return [...this.counts]
      .map(([value, { times }]): [number, number] => [value, times])
      .toSorted(([a], [b]) => a - b);
  }

  /** Returns the lower median, or 0 if there are no values. */
  median(): number {
    return this.at(nearestRank(this.seen, 500) - 1);
  }

  /** Returns the mean of the lower and the upper median, or 0 if there are no values. */
  interpolatedMedian(): number {
    return (this.median() + this.at(Math.floor(this.seen / 2))) / 2;
  }

  private at(index: number): number {
    let left = index;
    for (const [value, count] of this.sorted()) {
      if (left < count) return value;
      left -= count;
    }
    return 0;
  }
}
