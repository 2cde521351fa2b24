import { lowerBound } from '../../../framework/common/lists.ts';
import { buildTimeline } from '../../../porcupine-ts/history/timeline.ts';
import type { Axis } from '../time/axis.ts';
import { clockText } from '../time/clock-text.ts';
import { lengthText } from '../time/ticks.ts';
import type { TimeWindow } from '../time/time-window.ts';
import type { HistoryData } from './history-data.ts';

/** The `time` axis is to scale. The `rank` axis spaces all calls and returns equally. */
export type AxisKind = 'time' | 'rank';

/**
 * A horizontal axis for a history, with the coordinates of all calls and returns. The user can zoom
 * in until ten coordinate units fill the screen.
 */
export interface HistoryAxis extends Axis {
  readonly kind: AxisKind;
  /** The coordinate of each operation's call. */
  readonly from: Float64Array;
  /** The coordinate of each operation's return, or NaN if it is pending. */
  readonly until: Float64Array;
}

/**
 * A history's two axes: one to scale in time, and one that spaces calls and returns equally. Also
 * holds the order of the calls and returns, which is used to convert between the axes.
 */
export interface Axes {
  readonly time: HistoryAxis;
  readonly rank: HistoryAxis;
  /**
   * For each operation, the position of its call in the sorted list of all calls and returns.
   * `returnAt` has the position of its return, which is past the end for a pending operation.
   */
  readonly callAt: Int32Array;
  readonly returnAt: Int32Array;
  /** Number of calls and returns. */
  readonly count: number;
  /**
   * Returns a timestamp's position in the sorted list of calls and returns. The position is
   * fractional if the timestamp lies between two of them.
   */
  positionOf(stamp: number): number;
}

const RANK_UNITS = 10;
/** If a timestamp is at least this large, labels show offsets from the first timestamp. */
const STAMP_MAX = 1_000_000;
/** The margin before the first event and after the last, as a fraction of the axis. */
const MARGIN = 0.02;
const THIN = '\u202F';

export function axesOf(data: HistoryData): Axes {
  const timeline = buildTimeline(
    Array.from(data.calls, (call, i) => {
      const end = data.returns[i] as number;
      return { clientId: 0, input: 0, call, ...(Number.isNaN(end) ? {} : { return: end }) };
    }),
  );
  const { entries, callAt, returnAt } = timeline;
  const stampAt = (calls: Float64Array, returns: Float64Array): Float64Array =>
    Float64Array.from(entries, (entry) =>
      entry < data.length ? (calls[entry] as number) : (returns[entry - data.length] as number),
    );
  const stamps = stampAt(data.calls, data.returns);
  const times = data.times === undefined ? stamps : stampAt(data.times.calls, data.times.returns);
  const positions = Float64Array.from(entries, (_, i) => (i + 1) * RANK_UNITS);
  const scale = data.times === undefined ? scaleOf(stamps) : { origin: 0, factor: 1 };
  const units = times.map((value) => (value - scale.origin) * scale.factor);
  const words =
    data.times === undefined ? stampWords(scale) : { label: clockText, distance: lengthText };
  return {
    time: { ...axisOf('time', units, callAt, returnAt), ...words },
    rank: { ...axisOf('rank', positions, callAt, returnAt), ...RANK_WORDS },
    callAt,
    returnAt,
    count: entries.length,
    positionOf: (stamp) => positionIn(stamps, stamp),
  };
}

/** Converts a coordinate from one axis to another. */
export function moved(unit: number, from: Axis, to: Axis): number {
  return unitAt(to, positionIn(from.events, unit));
}

/**
 * Returns the axis coordinate of a position in the sorted list of calls and returns. The position
 * may be fractional.
 */
export function unitAt({ events, bounds }: Axis, position: number): number {
  if (events.length === 0) return 0;
  const last = events.length - 1;
  if (position <= 0) return (events[0] as number) + position * edge(bounds);
  if (position >= last) return (events[last] as number) + (position - last) * edge(bounds);
  const whole = Math.floor(position);
  const [before, after] = [events[whole] as number, events[whole + 1] as number];
  return before + (position - whole) * (after - before);
}

/**
 * Returns the spacing of positions before the first event or after the last, in axis units. It is
 * half of the axis's margin.
 */
function edge({ fromUs, untilUs }: TimeWindow): number {
  return ((untilUs - fromUs) * MARGIN) / 2;
}

function positionIn(sorted: Float64Array, value: number): number {
  const at = lowerBound(sorted, value);
  const after = sorted[at];
  const before = sorted[at - 1];
  if (after === undefined || before === undefined) return after === value ? at : at - 0.5;
  return at - 1 + (value - before) / (after - before);
}

function axisOf(
  kind: AxisKind,
  events: Float64Array,
  callAt: Int32Array,
  returnAt: Int32Array,
): Omit<HistoryAxis, 'label' | 'distance'> {
  const first = events[0] ?? 0;
  const last = events.at(-1) ?? 0;
  const margin = Math.max(RANK_UNITS, (last - first) * MARGIN);
  return {
    kind,
    events,
    least: kind === 'rank' ? RANK_UNITS : 1,
    from: Float64Array.from(callAt, (position) => events[position] as number),
    until: Float64Array.from(returnAt, (position) => events[position] ?? NaN),
    bounds: { fromUs: first - margin, untilUs: last + 1.5 * margin },
  };
}

interface Scale {
  readonly origin: number;
  readonly factor: number;
}

/** Chooses an origin and a factor that map the timestamps onto at least a million axis units. */
function scaleOf(stamps: Float64Array): Scale {
  const first = stamps[0] ?? 0;
  const last = stamps.at(-1) ?? 0;
  const length = last - first;
  let factor = 1;
  for (let units = length; units > 0 && units < 1_000_000; units *= 10) factor *= 10;
  for (let units = length; units > 1e12; units /= 10) factor /= 10;
  const isSmall = first >= 0 && last < STAMP_MAX && first <= Math.max(1, length);
  return { origin: isSmall ? 0 : first, factor };
}

function stampWords({ origin, factor }: Scale): Pick<Axis, 'label' | 'distance'> {
  const text = (units: number, step: number): string => {
    const exact = step / factor;
    const decimals = exact >= 1 ? 0 : Math.min(9, Math.ceil(-Math.log10(exact) - 1e-9));
    return grouped((units / factor).toFixed(decimals));
  };
  return {
    label: (unit, step) => `${origin === 0 ? '' : '+'}${text(unit, step)}`,
    distance: (units) => {
      const value = units / factor;
      return grouped(String(Number(value.toPrecision(6))));
    },
  };
}

const RANK_WORDS: Pick<Axis, 'label' | 'distance'> = {
  label: (unit, step) => {
    const rank = unit / RANK_UNITS;
    if (step < RANK_UNITS && !Number.isInteger(rank)) return '';
    return `#${grouped(String(Math.round(rank)))}`;
  },
  distance: (units) => `${grouped(String(Math.round(units / RANK_UNITS)))} events`,
};

/** Separates the digits before the decimal point into groups of three, as in `1 234 567`. */
function grouped(text: string): string {
  const [whole = '', fraction] = text.split('.');
  const head = whole.replace(/\B(?=(\d{3})+$)/g, THIN);
  return fraction === undefined ? head : `${head}.${fraction}`;
}
