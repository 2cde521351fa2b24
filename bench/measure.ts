/** Runs one round of one side of a comparison, and resolves to the number of operations. */
export type Side = () => Promise<number>;

/** Two workloads that are measured alternately, so that machine load affects both equally. */
export interface Comparison {
  readonly name: string;
  /** The name of one operation, such as `timer`. */
  readonly unit: string;
  readonly ours: Side;
  readonly yardstick: Side;
}

export interface Measured {
  readonly name: string;
  readonly unit: string;
  /** Medians over all rounds, in ns per operation. */
  readonly oursNs: number;
  readonly yardstickNs: number;
  /**
   * Median of baseline time divided by Faultlab's time. 1 is equally fast, and 0.5 half as fast.
   */
  readonly ratio: number;
}

/** Number of initial rounds that are discarded while the JIT compiler warms up. */
const WARM_UP_ROUNDS = 3;

/** A clock, in ns. */
type Clock = () => bigint;

/** A clock of user CPU time, which other processes affect much less than wall time. */
export const processorTime: Clock = () => BigInt(process.cpuUsage().user) * 1000n;

export async function compare(
  comparison: Comparison,
  rounds: number,
  clock: Clock = process.hrtime.bigint,
): Promise<Measured> {
  const { name, unit, ours, yardstick } = comparison;
  const samples: { readonly ours: number; readonly yardstick: number }[] = [];
  for (let round = 0; round < rounds + WARM_UP_ROUNDS; round++) {
    // Alternate the order, so that neither side always inherits the other's garbage.
    const isOursFirst = round % 2 === 0;
    const early = await nsPerOperation(isOursFirst ? ours : yardstick, clock);
    const late = await nsPerOperation(isOursFirst ? yardstick : ours, clock);
    if (round < WARM_UP_ROUNDS) continue;
    samples.push(isOursFirst ? { ours: early, yardstick: late } : { ours: late, yardstick: early });
  }
  return {
    name,
    unit,
    oursNs: median(samples.map((sample) => sample.ours)),
    yardstickNs: median(samples.map((sample) => sample.yardstick)),
    ratio: median(samples.map((sample) => sample.yardstick / sample.ours)),
  };
}

export async function nsPerOperation(side: Side, clock: Clock): Promise<number> {
  const start = clock();
  const operations = await side();
  return Number(clock() - start) / operations;
}

/** Returns the median, which is the mean of the two middle values for an even count. */
export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = sorted.length >> 1;
  const upper = sorted[middle] ?? Number.NaN;
  return sorted.length % 2 === 1 ? upper : (upper + (sorted[middle - 1] ?? upper)) / 2;
}
