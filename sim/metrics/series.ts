/** Initial bucket width, in µs. */
const WIDTH_US = 100_000;

/** Maximum number of buckets. Longer runs get wider buckets instead. */
const MAX_BUCKETS = 512;

/** How several values in one bucket are combined. */
export type Fold = 'sum' | 'max';

/** A series as plain data: the value of each bucket, from the start of the run. */
export interface SeriesData {
  readonly fold: Fold;
  readonly widthMs: number;
  /** One value per bucket up to the last bucket used. Empty buckets are 0. */
  readonly values: readonly number[];
}

/**
 * A time series over virtual time, with 100 ms buckets. Whenever the run outgrows 512 buckets, the
 * bucket width doubles, so memory use is bounded.
 */
export class Series {
  readonly fold: Fold;
  private widthUs = WIDTH_US;
  private values: number[] = [];

  constructor(fold: Fold) {
    this.fold = fold;
  }

  add(atUs: number, value: number): void {
    const i = this.reach(atUs);
    this.values[i] = this.folded(this.values[i] as number, value);
  }

  /** Adds to each bucket the number of µs that it overlaps with a non-empty time range. */
  addSpan(fromUs: number, untilUs: number): void {
    const last = this.reach(untilUs - 1);
    const { widthUs, values } = this;
    for (let i = Math.floor(fromUs / widthUs); i <= last; i++) {
      const inside = Math.min(untilUs, (i + 1) * widthUs) - Math.max(fromUs, i * widthUs);
      values[i] = this.folded(values[i] as number, inside);
    }
  }

  toData(): SeriesData {
    return { fold: this.fold, widthMs: this.widthUs / 1000, values: [...this.values] };
  }

  /** Returns the index of the bucket for a time, growing or widening the series if needed. */
  private reach(atUs: number): number {
    while (atUs >= MAX_BUCKETS * this.widthUs) this.widen();
    const i = Math.floor(atUs / this.widthUs);
    while (this.values.length <= i) this.values.push(0);
    return i;
  }

  private widen(): void {
    this.widthUs *= 2;
    const halved: number[] = [];
    for (let i = 0; i < this.values.length; i += 2) {
      halved.push(this.folded(this.values[i] as number, this.values[i + 1] ?? 0));
    }
    this.values = halved;
  }

  private folded(a: number, b: number): number {
    return this.fold === 'sum' ? a + b : Math.max(a, b);
  }
}
