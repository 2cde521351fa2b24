import type { Trace, TraceRecord } from '../../../sim/index.ts';
import { partitionPoint, lowerBound } from '../../common/lists.ts';

/** Indexes a recorded run by the events at which the stepper can stop. */
export class RunEvents {
  readonly trace: Trace;
  /** The names of the run's nodes, for validating and completing commands. */
  readonly nodes: ReadonlySet<string>;
  readonly types: ReadonlySet<string>;
  readonly last: number;
  readonly isShown: (record: TraceRecord) => boolean;
  /** Numbers of the events that stepping stops at. */
  private readonly stops: readonly number[];

  /** @param isShown selects the events at which stepping stops; `goto` can also reach the others */
  constructor(trace: Trace, isShown: (record: TraceRecord) => boolean) {
    this.trace = trace;
    const [nodes, types, stops] = [new Set<string>(), new Set<string>(), [] as number[]];
    let last = 0;
    for (const record of trace) {
      const { event, node, n, label } = record;
      if (node !== undefined) nodes.add(node);
      if (n !== undefined) types.add(label);
      if (stops.at(-1) !== event && isShown(record)) stops.push(event);
      last = event;
    }
    this.nodes = nodes;
    this.types = types;
    this.stops = stops;
    this.last = last;
    this.isShown = isShown;
  }

  /** Yields, in order, the later events at which stepping stops. */
  *after(event: number): Generator<number, undefined> {
    for (let i = lowerBound(this.stops, event + 1); i < this.stops.length; i++)
      yield this.stops[i] as number;
  }

  /** Returns the event that is `count` steps before `event`, or 0 for the start of the run. */
  before(event: number, count: number): number {
    return this.stops[lowerBound(this.stops, event) - count] ?? 0;
  }

  /** Returns true if the run has this event, including timers and wake-ups. */
  has(event: number): boolean {
    return this.trace.of(event).length > 0;
  }

  /** Returns the time of an event in µs, or 0 for the start of the run. */
  timeUs(event: number): number {
    return this.trace.of(event)[0]?.timeUs ?? 0;
  }
}

/** Returns the last event at or before a time, or 0 if there is none. */
export function lastEventAt(trace: Trace, timeUs: number): number {
  const end = partitionPoint(trace.length, (i) => trace.at(i).timeUs <= timeUs);
  return end === 0 ? 0 : trace.at(end - 1).event;
}
