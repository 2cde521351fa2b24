/** Keeps task durations sorted, so that the median is always available. */
export class Durations {
  private readonly sorted: number[] = [];

  /** The median duration, or undefined if there are none. For an even count, the upper median. */
  get median(): number | undefined {
    return this.sorted[this.sorted.length >> 1];
  }

  add(ms: number): void {
    let from = 0;
    let to = this.sorted.length;
    while (from < to) {
      const middle = (from + to) >> 1;
      if (this.sorted[middle]! <= ms) from = middle + 1;
      else to = middle;
    }
    this.sorted.splice(from, 0, ms);
  }
}
