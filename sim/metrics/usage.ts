import type { Device } from './meter.ts';
import type { Metrics } from './metrics.ts';

/** The period in which a device works on one job, in µs. */
interface BusyPeriod {
  readonly fromUs: number;
  readonly untilUs: number;
}

/**
 * Measures how busy devices are. Queues report each job's start and end in advance, but the time is
 * only counted once it has passed, because a crash cancels the remaining work.
 */
export class Usage {
  private readonly metrics: Metrics;
  private readonly ahead = new Map<Device, BusyPeriod[]>();
  private readonly known = new Set<string>();

  constructor(metrics: Metrics) {
    this.metrics = metrics;
  }

  add(nowUs: number, device: Device, fromUs: number, untilUs: number): void {
    let periods = this.ahead.get(device);
    if (periods === undefined) {
      this.ahead.set(device, (periods = []));
      this.recordServers(device);
    }
    // Add finished jobs to the busy time and remove them, to keep the list short. Checking only the
    // front of the list is enough, because jobs finish roughly in order.
    while ((periods[0]?.untilUs ?? Infinity) <= nowUs) {
      this.count(device, periods.shift() as BusyPeriod);
    }
    periods.push({ fromUs, untilUs });
  }

  /** Counts the busy time up to `nowUs`, and keeps the rest for later. */
  settle(nowUs: number): void {
    for (const [device, periods] of this.ahead) {
      this.ahead.set(
        device,
        periods.flatMap(({ fromUs, untilUs }) => {
          const endUs = Math.min(untilUs, nowUs);
          if (endUs > fromUs) this.count(device, { fromUs, untilUs: endUs });
          return untilUs > nowUs ? [{ fromUs: Math.max(fromUs, nowUs), untilUs }] : [];
        }),
      );
    }
  }

  /** Counts a device's busy time up to `nowUs`, then discards the device and its remaining work. */
  drop(nowUs: number, device: Device): void {
    this.settle(nowUs);
    this.ahead.delete(device);
  }

  clear(): void {
    this.ahead.clear();
    this.known.clear();
  }

  private count({ part, node }: Device, { fromUs, untilUs }: BusyPeriod): void {
    this.metrics.span(fromUs, untilUs, 'world', 'busy', node, part);
  }

  /**
   * Records how many jobs a device can run in parallel (for a CPU, its cores). The number is
   * recorded once per machine, not again after each restart.
   */
  private recordServers({ part, node, servers }: Device): void {
    const name = `${part} ${node}`;
    if (this.known.has(name)) return;
    this.known.add(name);
    this.metrics.count(0, 'world', 'servers', node, part, servers);
  }
}
