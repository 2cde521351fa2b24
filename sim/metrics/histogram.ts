import { nearestRank } from './rank.ts';

/**
 * Each value below this limit has its own bucket. Larger values share a bucket with values that
 * differ from them by less than one part in {@link PER_OCTAVE}.
 */
const EXACT = 256;

/** Number of buckets per power of two above `EXACT`. This gives two significant digits. */
const PER_OCTAVE = 128;

/** 2^0 to 2^53, computed by doubling because `**` may differ between JavaScript engines. */
const POWERS: readonly number[] = Array.from({ length: 54 }).reduce<number[]>(
  (powers) => [...powers, 2 * (powers.at(-1) ?? 0.5)],
  [],
);

const TWO_TO_32 = 4_294_967_296;

/** A non-empty bucket: its largest possible value, and the number of values in it. */
export type Bucket = readonly [value: number, count: number];

/** A histogram as plain data. */
export interface HistogramData {
  readonly count: number;
  /** The smallest recorded value, or 0 if the histogram is empty. */
  readonly min: number;
  readonly max: number;
  readonly sum: number;
  readonly buckets: readonly Bucket[];
}

/**
 * A histogram of integers from 0 to 2^53 - 1 with logarithmic buckets, modelled on HdrHistogram.
 * Values up to 255 are exact, and larger values have a relative error below 1/128 (0.8%). It only
 * uses integer arithmetic, so results are the same on every JavaScript engine.
 */
export class Histogram {
  count = 0;
  min = 0;
  max = 0;
  /** The sum of all recorded values. Exact as long as it is a safe integer. */
  sum = 0;
  private counts = new Uint32Array(EXACT);

  static from({ min, max, sum, buckets }: HistogramData): Histogram {
    const histogram = new Histogram();
    for (const [value, count] of buckets) histogram.record(value, count);
    // Restore the exact minimum, maximum and sum. The buckets only give approximations of them.
    histogram.min = min;
    histogram.max = max;
    histogram.sum = sum;
    return histogram;
  }

  /** Records a value. Throws a RangeError unless it is an integer from 0 to 2^53 - 1. */
  record(value: number, times: number = 1): void {
    if (!Number.isSafeInteger(value) || value < 0) {
      throw new RangeError(`histogram: expected a non-negative integer, got ${value}`);
    }
    if (times === 0) return;
    const i = bucketOf(value);
    if (i >= this.counts.length) this.grow(i + 1);
    this.counts[i] = (this.counts[i] as number) + times;
    this.min = this.count === 0 ? value : Math.min(this.min, value);
    this.max = Math.max(this.max, value);
    this.count += times;
    this.sum += value * times;
  }

  merge(other: Histogram): void {
    if (other.count === 0) return;
    if (other.counts.length > this.counts.length) this.grow(other.counts.length);
    other.counts.forEach((count, i) => (this.counts[i] = (this.counts[i] as number) + count));
    this.min = this.count === 0 ? other.min : Math.min(this.min, other.min);
    this.max = Math.max(this.max, other.max);
    this.count += other.count;
    this.sum += other.sum;
  }

  /**
   * Returns a quantile given in thousandths, so 500 is the median. The result is never below the
   * true value and at most 1/128 above it. Returns 0 if the histogram is empty.
   */
  quantile(perMille: number): number {
    const rank = nearestRank(this.count, perMille);
    let seen = 0;
    for (let i = 0; i < this.counts.length; i++) {
      seen += this.counts[i] as number;
      if (seen >= rank) return Math.max(this.min, Math.min(highestIn(i), this.max));
    }
    return 0;
  }

  toData(): HistogramData {
    const { count, min, max, sum } = this;
    const buckets: Bucket[] = [];
    this.counts.forEach((times, i) => {
      if (times > 0) buckets.push([highestIn(i), times]);
    });
    return { count, min, max, sum, buckets };
  }

  private grow(needed: number): void {
    const counts = new Uint32Array(Math.max(needed, 2 * this.counts.length));
    counts.set(this.counts);
    this.counts = counts;
  }
}

export function bucketOf(value: number): number {
  if (value < EXACT) return value;
  const shift = bitsOf(value) - 8;
  return shift * PER_OCTAVE + Math.floor(value / (POWERS[shift] as number));
}

export function highestIn(bucket: number): number {
  if (bucket < EXACT) return bucket;
  const shift = Math.floor(bucket / PER_OCTAVE) - 1;
  return (bucket - shift * PER_OCTAVE + 1) * (POWERS[shift] as number) - 1;
}

/** Returns the bit length of a positive integer. */
function bitsOf(value: number): number {
  if (value < TWO_TO_32) return 32 - Math.clz32(value);
  return 64 - Math.clz32(Math.floor(value / TWO_TO_32));
}
