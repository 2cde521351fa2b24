import type { ShortTime } from './short-time.ts';

/** The visible interval of virtual time, in µs. */
export interface TimeWindow {
  readonly fromUs: number;
  readonly untilUs: number;
  /** Set if the time axis compresses idle periods. If undefined, the axis is to scale. */
  readonly short?: ShortTime;
}

/** The shortest time range that the user can zoom in to, in µs. */
export const SHORTEST_US = 10;

/** The margin before the first event and after the last, as a share of the run's length. */
const MARGIN = 0.02;

/** Returns a time window that shows a whole run, with a margin at both ends. */
export function wholeOf(endUs: number, short?: ShortTime): TimeWindow {
  const length = short?.placeOf(endUs) ?? endUs;
  const margin = Math.max(SHORTEST_US / 2, length * MARGIN);
  const whole = { fromUs: -margin, untilUs: endUs + margin };
  return short === undefined ? whole : { ...whole, short };
}

/** Returns a time window of the given `length` that is centred on `momentUs`. */
export function around(momentUs: number, length: number, bounds: TimeWindow): TimeWindow {
  const place = placeOf(momentUs, bounds);
  return placed(place - length / 2, place + length / 2, bounds);
}

/** Scales a window's length by a factor, keeping `momentUs` at the same position on screen. */
export function zoomed(
  window: TimeWindow,
  factor: number,
  momentUs: number,
  bounds: TimeWindow,
): TimeWindow {
  const wanted = lengthOf(window) * factor;
  const longest = lengthOf(bounds);
  const length = clamp(wanted, Math.min(SHORTEST_US, longest), longest);
  const from = placeOf(momentUs, bounds) - toX(momentUs, window, length);
  return placed(from, from + length, bounds);
}

/** Shifts a time window by the distance `by` along its axis, but not beyond `bounds`. */
export function panned(window: TimeWindow, by: number, bounds: TimeWindow): TimeWindow {
  return placed(placeOf(window.fromUs, bounds) + by, placeOf(window.untilUs, bounds) + by, bounds);
}

/**
 * Returns a time window that is shifted and resized as needed to fit inside `bounds`. Its length is
 * at least {@link SHORTEST_US}.
 */
export function within({ fromUs, untilUs }: TimeWindow, bounds: TimeWindow): TimeWindow {
  return placed(placeOf(fromUs, bounds), placeOf(untilUs, bounds), bounds);
}

/** Returns the time window between two axis positions, shifted as needed to fit inside `bounds`. */
function placed(from: number, until: number, bounds: TimeWindow): TimeWindow {
  const longest = lengthOf(bounds);
  const length = clamp(until - from, Math.min(SHORTEST_US, longest), longest);
  const { fromUs, untilUs, short } = bounds;
  const first = clamp(from, placeOf(fromUs, bounds), placeOf(untilUs, bounds) - length);
  if (short === undefined) return { fromUs: first, untilUs: first + length };
  return { fromUs: short.momentAt(first), untilUs: short.momentAt(first + length), short };
}

export function clamp(value: number, low: number, high: number): number {
  return Math.min(Math.max(value, low), high);
}

/**
 * Converts a time to a position on the axis. The two differ only if idle periods are compressed.
 */
export function placeOf(us: number, { short }: TimeWindow): number {
  return short === undefined ? us : short.placeOf(us);
}

/**
 * Converts a position on the axis to a time. The two differ only if idle periods are compressed.
 */
export function momentAt(place: number, { short }: TimeWindow): number {
  return short === undefined ? place : short.momentAt(place);
}

/** Returns the length of a time window in µs, counting idle periods at their compressed length. */
export function lengthOf(window: TimeWindow): number {
  return placeOf(window.untilUs, window) - placeOf(window.fromUs, window);
}

/** Returns the x coordinate of a time in a diagram that is `width` pixels wide. */
export function toX(us: number, window: TimeWindow, width: number): number {
  const from = placeOf(window.fromUs, window);
  return ((placeOf(us, window) - from) / (placeOf(window.untilUs, window) - from)) * width;
}

/** Returns the time at an x coordinate in a diagram that is `width` pixels wide. */
export function toUs(x: number, window: TimeWindow, width: number): number {
  const from = placeOf(window.fromUs, window);
  const place = from + (x / width) * (placeOf(window.untilUs, window) - from);
  return momentAt(place, window);
}
