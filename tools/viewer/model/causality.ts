import type { RunData } from './run-data.ts';

/** The causal past and future of an event, according to Lamport's happened-before relation. */
export interface Cone {
  /**
   * The relation of each event to the event being examined: {@link PAST}, {@link FUTURE}, or 0 if
   * the two are concurrent.
   */
  readonly of: Uint8Array;
  /** For each node, the time in µs of its last event in the causal past, or -Infinity if none. */
  readonly pastUntilUs: Float64Array;
  /** For each node, the time in µs of its first event in the causal future, or Infinity if none. */
  readonly futureFromUs: Float64Array;
}

export const PAST = 1;
export const FUTURE = 2;

/** Indexes the events of a run, to look up each event's cause, its effects and its node. */
export class Causality {
  /** For each event, the index of its first trace record, or -1 if the event was not recorded. */
  readonly recordOf: Int32Array;
  /** For each event, the index of its node in the timeline, or -1 if it ran on no node. */
  readonly laneOf: Int16Array;
  private readonly data: RunData;
  private readonly lanes: number;
  /** The effects of event `e` are the elements of `effects` from `starts[e]` to `starts[e + 1]`. */
  private readonly starts: Uint32Array;
  private readonly effects: Uint32Array;

  /** @param laneOfNode each node's index in the timeline, indexed by the string ID of its name */
  constructor(data: RunData, laneOfNode: Int16Array, lanes: number) {
    this.data = data;
    this.lanes = lanes;
    const last = data.length === 0 ? 0 : (data.event[data.length - 1] as number);
    this.recordOf = new Int32Array(last + 1).fill(-1);
    this.laneOf = new Int16Array(last + 1).fill(-1);
    this.starts = new Uint32Array(last + 2);
    for (let i = 0; i < data.length; i++) {
      const event = data.event[i] as number;
      if (this.recordOf[event] !== -1) continue;
      this.recordOf[event] = i;
      this.laneOf[event] = laneOfNode[data.node[i] as number] ?? -1;
      const cause = data.cause[i] as number;
      if (cause < event) this.starts[cause + 1] = (this.starts[cause + 1] as number) + 1;
    }
    for (let e = 0; e <= last; e++) {
      this.starts[e + 1] = (this.starts[e + 1] as number) + (this.starts[e] as number);
    }
    this.effects = new Uint32Array(this.starts[last + 1] as number);
    const filled = this.starts.slice();
    for (let e = 0; e <= last; e++) {
      const cause = this.causeOf(e);
      if (cause === undefined) continue;
      const at = filled[cause] as number;
      this.effects[at] = e;
      filled[cause] = at + 1;
    }
  }

  /** The sequence number of the run's last event. */
  get last(): number {
    return this.recordOf.length - 1;
  }

  /** Returns the event that scheduled `event`, or undefined if the trace has no such event. */
  causeOf(event: number): number | undefined {
    const i = this.recordOf[event] ?? -1;
    if (i < 0) return undefined;
    const cause = this.data.cause[i] as number;
    return cause < event ? cause : undefined;
  }

  /** Returns the events in the trace that `event` scheduled directly. */
  effectsOf(event: number): readonly number[] {
    const { starts } = this;
    return Array.from(this.effects.subarray(starts[event] ?? 0, starts[event + 1] ?? 0));
  }

  /** Returns an event followed by its cause, the cause of that, and so on. */
  chainOf(event: number): number[] {
    const chain = [event];
    for (;;) {
      const cause = this.causeOf(chain[chain.length - 1] as number);
      if (cause === undefined || cause === 0) return chain;
      chain.push(cause);
    }
  }

  /**
   * Computes the causal past and future of an event. A cause always has a lower number than its
   * effects, so one backward pass finds the past and one forward pass finds the future.
   */
  coneOf(event: number): Cone {
    const of = new Uint8Array(this.last + 1);
    const pastUntilUs = new Float64Array(this.lanes).fill(-Infinity);
    const futureFromUs = new Float64Array(this.lanes).fill(Infinity);
    this.markPast(event, of, pastUntilUs);
    this.markFuture(event, of, futureFromUs);
    of[event] = PAST | FUTURE;
    return { of, pastUntilUs, futureFromUs };
  }

  private markPast(event: number, of: Uint8Array, untilUs: Float64Array): void {
    // For each node, the latest of its events found so far that happened before `event`.
    const latest = new Float64Array(this.lanes).fill(-1);
    of[event] = PAST;
    for (let e = event; e >= 0; e--) {
      const lane = this.laneOf[e] as number;
      const isPast = of[e] === PAST || (lane >= 0 && e <= (latest[lane] as number));
      if (!isPast || this.recordOf[e] === -1) continue;
      of[e] = PAST;
      if (lane >= 0) {
        latest[lane] = Math.max(latest[lane] as number, e);
        const us = this.data.timeUs[this.recordOf[e] as number] as number;
        untilUs[lane] = Math.max(untilUs[lane] as number, us);
      }
      const cause = this.causeOf(e);
      if (cause !== undefined && this.recordOf[cause] !== -1) of[cause] = PAST;
    }
  }

  private markFuture(event: number, of: Uint8Array, fromUs: Float64Array): void {
    const earliest = new Float64Array(this.lanes).fill(Infinity);
    for (let e = event; e <= this.last; e++) {
      if (this.recordOf[e] === -1) continue;
      const lane = this.laneOf[e] as number;
      const cause = this.causeOf(e);
      const isFuture =
        e === event ||
        (cause !== undefined && cause >= event && ((of[cause] as number) & FUTURE) !== 0) ||
        (lane >= 0 && e >= (earliest[lane] as number));
      if (!isFuture) continue;
      of[e] = (of[e] as number) | FUTURE;
      if (lane < 0) continue;
      earliest[lane] = Math.min(earliest[lane] as number, e);
      const us = this.data.timeUs[this.recordOf[e] as number] as number;
      fromUs[lane] = Math.min(fromUs[lane] as number, us);
    }
  }
}
