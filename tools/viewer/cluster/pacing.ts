import { lowerBound } from '../../../framework/common/lists.ts';
import type { RunData } from '../model/run-data.ts';
import type { DrawnMessage } from './messages.ts';
import type { Note } from './narration.ts';

/** The minimum time for which a message is on screen, in seconds of playback. */
const FLIGHT_S = 1.1;
const BACKGROUND_FLIGHT_S = 0.25;
/** The playback time, in seconds, that is reserved for reading each sentence of the narration. */
const READING_S = 0.3;
/**
 * Sets the playback speed of idle periods: a completely idle run would play in this many seconds.
 */
const IDLE_RUN_S = 14;
/**
 * While the cluster is idle, one second of virtual time takes at most this many seconds to play.
 */
const MAX_IDLE_SLOWDOWN = 400;
/** An idle period between two events takes at most this many seconds to play. */
const MAX_GAP_S = 1.4;

/**
 * Maps the records of a run to playback positions, which are measured in seconds of animation. Each
 * event plays as early as possible, provided that every message stays on screen long enough to be
 * read. An election that takes 1 ms can therefore play for longer than a whole idle second.
 */
export class Pacing {
  /** The duration of the whole animation, in seconds of playback. */
  readonly length: number;
  private readonly data: RunData;
  private readonly positions: Float64Array;

  /** @param spanUs the idle virtual time that plays in {@link IDLE_RUN_S} seconds */
  constructor(
    data: RunData,
    messages: readonly DrawnMessage[],
    notes: readonly Note[],
    spanUs: number,
  ) {
    this.data = data;
    this.positions = new Float64Array(data.length);
    const perUs = Math.min(IDLE_RUN_S / Math.max(1, spanUs), MAX_IDLE_SLOWDOWN / 1e6);
    const arrivals = new Map(messages.map((message) => [message.ended, message]));
    const holds = new Map(notes.map(({ record, isMinor }) => [record, isMinor ? 0.02 : READING_S]));
    for (const { fate, isBackground, sent } of messages) {
      const last = data.firstOf(data.event[sent]! + 1) - 1;
      if (fate === 'lost' && !isBackground) holds.set(last, FLIGHT_S * 0.6);
    }
    let position = 0;
    let us = 0;
    for (let i = 0; i < data.length; i++) {
      if (data.event[i] !== data.event[i - 1]) {
        const idle = Math.min(MAX_GAP_S, (data.timeUs[i]! - us) * perUs);
        position += Math.max(idle, holds.get(i - 1) ?? 0);
        us = data.timeUs[i]!;
        const message = arrivals.get(i);
        if (message !== undefined) {
          position = Math.max(position, this.positions[message.sent]! + flightSeconds(message));
        }
      }
      this.positions[i] = position;
    }
    this.length = position + Math.max(0.01, Math.min(MAX_GAP_S, (data.endUs - us) * perUs));
  }

  positionOf(record: number): number {
    return this.positions[record] ?? this.length;
  }

  /** Returns the last trace record that has happened at a playback position. */
  recordAt(position: number): number {
    return Math.max(0, lowerBound(this.positions, position + 1e-9) - 1);
  }

  /** Returns the virtual time at a playback position, in µs. */
  timeAt(position: number): number {
    const { fromUs, untilUs, from, until } = this.gapAfter(this.recordAt(position));
    const share = until > from ? Math.min(1, Math.max(0, (position - from) / (until - from))) : 0;
    return fromUs + share * (untilUs - fromUs);
  }

  /**
   * Returns the playback position, in seconds, at which all events up to virtual time `us` are
   * over.
   */
  positionAt(us: number): number {
    if (us >= this.data.endUs) return this.length;
    const record = this.data.firstAt(Math.floor(us) + 1) - 1;
    if (record < 0) return 0;
    const { fromUs, untilUs, from, until } = this.gapAfter(record);
    return from + ((us - fromUs) / (untilUs - fromUs)) * (until - from);
  }

  /**
   * Returns the playback position at which to pause after a trace record. It is slightly later than
   * the record itself, so that the messages sent in that event are already on screen.
   */
  restAfter(record: number): number {
    const { from, until } = this.gapAfter(record);
    return from + Math.min(FLIGHT_S * 0.45, (until - from) * 0.9);
  }

  /** Returns the playback positions between which a message is drawn. */
  spanOf(message: DrawnMessage): readonly [from: number, until: number] {
    const from = this.positionOf(message.sent);
    // A message may have no end in the trace, such as a reply whose caller crashed or timed out.
    const until =
      message.ended < 0 ? from + flightSeconds(message) : this.positionOf(message.ended);
    // Keep a lost message on screen after the moment of its loss, so that the user can notice it.
    return [from, message.fate === 'lost' ? Math.max(until, from + flightSeconds(message)) : until];
  }

  private gapAfter(record: number): Record<'from' | 'until' | 'fromUs' | 'untilUs', number> {
    const { timeUs, endUs } = this.data;
    return {
      from: this.positions[record] ?? 0,
      until: this.positionOf(record + 1),
      fromUs: timeUs[record] ?? 0,
      untilUs: timeUs[record + 1] ?? endUs,
    };
  }
}

function flightSeconds({ isBackground }: DrawnMessage): number {
  return isBackground ? BACKGROUND_FLIGHT_S : FLIGHT_S;
}
