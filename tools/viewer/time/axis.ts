import type { TimeWindow } from './time-window.ts';

/** The horizontal axis of a diagram. It measures virtual time or another ordered quantity. */
export interface Axis {
  /** The positions of all events, in ascending order. */
  readonly events: Float64Array;
  readonly bounds: TimeWindow;
  /** The resolution of the axis. Positions that are closer together have the same label. */
  readonly least: number;
  /** Formats an axis position, with just enough digits to distinguish positions `step` apart. */
  label(us: number, step: number): string;
  /** Formats the distance between two positions. */
  distance(us: number): string;
}
