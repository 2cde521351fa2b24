/** The measurements that sweeps summarize, and that tables, CSV files and charts compare. */
import { Distribution } from './distribution.ts';
import {
  TOLERANCE,
  type Measurements,
  type PercentileName,
  type Percentiles,
} from '../../definitions/measure/measurements.ts';

/** One number of a run. */
export interface Quantity {
  /** The name in JSON and CSV. */
  readonly key: string;
  readonly label: string;
  /** Empty for a ratio. */
  readonly unit: 'ms' | '';
  /** Undefined if nothing was measured. */
  readonly value: number | undefined;
  /** True if the value is only a lower bound. */
  readonly isAtLeast: boolean;
  /** True for a counter, which a run omits if it is 0. */
  readonly isCounter?: true | undefined;
}

/** The median and the range of a quantity over the runs that have it. */
export interface Spread extends Omit<Quantity, 'value'> {
  readonly runs: number;
  readonly median: number;
  readonly min: number;
  readonly max: number;
}

/** Lists the quantities that a run has, in the order in which they are shown. */
export function quantitiesOf(measured: Measurements): Quantity[] {
  const { unit, throughput, callTime, latency, messagesPerOperation, startUpMs } = measured;
  const messages = quantity('messagesPerOperation', `messages/${unit}`, messagesPerOperation);
  const callMs = timeOf(callTime, 'p50');
  if (unit === 'task') {
    return [
      quantity('durationMs', 'duration', measured.untilMs, measured.liftedMs !== undefined),
      quantity('tasks', 'finished tasks', callTime.count),
      quantity('taskP50Ms', 'task p50', callMs),
      messages,
    ];
  }
  const byOperation = Object.entries(measured.callTimeByOperation);
  const latencyMs = timeOf(latency, 'p99');
  const { outageMs, longestWaitMs, atLeast } = measured;
  return [
    quantity('throughput', 'operations/s', throughput),
    quantity('callP50Ms', 'call p50', callMs),
    quantity('latencyP99Ms', 'latency p99', latencyMs, latency?.atLeast?.includes('p99')),
    quantity('outageMs', 'outage', outageMs, atLeast?.includes('outageMs')),
    quantity(
      'longestWaitMs',
      'wait within --time',
      longestWaitMs,
      atLeast?.includes('longestWaitMs'),
    ),
    messages,
    quantity('startUpMs', 'first answer', startUpMs),
    ...byOperation.map(([name, times]) =>
      quantity(`${name}.callP50Ms`, `${name} p50`, timeOf(times, 'p50')),
    ),
  ];
}

/** Returns a percentile in ms, or undefined if no time was measured. */
export function timeOf(times: Percentiles | undefined, name: PercentileName): number | undefined {
  return times?.count === 0 ? undefined : times?.[name];
}

export function quantity(
  key: string,
  label: string,
  value?: number,
  isAtLeast: boolean = false,
): Quantity {
  return { key, label, unit: key.endsWith('Ms') ? 'ms' : '', value, isAtLeast };
}

/** Returns true for the call time of one kind of operation. */
export function isOfKind({ key }: Spread): boolean {
  return key.endsWith('.callP50Ms');
}

/** Returns true if the kinds of operation differ by a quarter, and are thus worth showing. */
export function kindsDiffer(spreads: readonly Spread[]): boolean {
  const medians = spreads.filter(isOfKind).map(({ median }) => median);
  return Math.max(...medians) > 1.25 * Math.min(...medians);
}

/** The measurements of the runs of a sweep that passed. */
export interface MeasuredSweep extends Pick<Measurements, 'requestedRate'> {
  readonly spreads: readonly Spread[];
  /** True if the clients were the limit in most runs. */
  readonly isClientBound: boolean;
}

/** Finds the median and the range of each quantity of some runs. */
export class SpreadTally {
  /** For each quantity, its values, and the same values with Infinity for each lower bound. */
  private readonly seen = new Map<string, [Quantity, Distribution, Distribution]>();
  private runs = 0;

  add(ofRun: readonly Quantity[]): void {
    this.runs++;
    for (const one of ofRun) {
      if (!this.seen.has(one.key))
        this.seen.set(one.key, [one, new Distribution(), new Distribution()]);
      if (one.value === undefined) continue;
      const [, values, upper] = this.seen.get(one.key)!;
      values.add(one.value);
      upper.add(one.isAtLeast ? Infinity : one.value);
    }
  }

  spreads(): Spread[] {
    const measured = [...this.seen.values()].filter(([, values]) => values.size > 0);
    return measured.map(([{ key, label, unit, isCounter }, values, upper]) => {
      const zeros = isCounter === true ? this.runs - values.size : 0;
      if (zeros > 0) for (const one of [values, upper]) one.add(0, zeros);
      const [sorted, median] = [values.sorted(), values.interpolatedMedian()];
      const range = { min: sorted[0]![0], max: sorted.at(-1)![0] };
      const isAtLeast = upper.interpolatedMedian() - median > TOLERANCE * Math.abs(median);
      return { key, label, unit, runs: values.size, median, ...range, isAtLeast, isCounter };
    });
  }
}

/** Summarizes the measurements of a sweep's runs. */
export class MeasurementTally {
  private readonly quantities = new SpreadTally();
  private readonly rates = new Distribution();
  private clientBound = 0;

  add(measured: Measurements): void {
    if (measured.requestedRate !== undefined) this.rates.add(measured.requestedRate);
    if (measured.isClientBound) this.clientBound++;
    this.quantities.add(quantitiesOf(measured));
  }

  /** Returns undefined if no run was measured. */
  summary(): MeasuredSweep | undefined {
    const spreads = this.quantities.spreads();
    if (spreads.length === 0) return undefined;
    const { rates } = this;
    const requestedRate = rates.size === 0 ? undefined : rates.median();
    return { spreads, requestedRate, isClientBound: 2 * this.clientBound > rates.size };
  }
}
