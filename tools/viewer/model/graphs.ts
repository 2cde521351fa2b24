import { lowerBound } from '../../../framework/common/lists.ts';
import { fates, type Flights } from './flights.ts';
import type { RunData } from './run-data.ts';
import { percentile } from '../../../framework/common/percentile.ts';
import type { PageWork } from '../../../framework/report/page/page-work.ts';
import { niceStep } from '../time/ticks.ts';
import { lengthOf, momentAt, placeOf, type TimeWindow } from '../time/time-window.ts';

/** One line of a graph. */
export interface GraphLine {
  readonly name: string;
  /** An index into the palette's hues. */
  readonly hue: number;
  /** True if its dots are hollow, so that colour is not the only difference. */
  readonly isHollow?: boolean;
  /** Returns the value to plot for a time interval, or null if the interval has no data. */
  readonly in: (fromUs: number, untilUs: number) => number | null;
}

/** A plot of counts or measurements over time. */
export interface Graph {
  readonly title: string;
  /** Rates are stacked, and durations are dots on a logarithmic scale. */
  readonly unit: '/s' | 'ms';
  readonly lines: readonly GraphLine[];
}

/**
 * The visible time range, divided into buckets of equal width for plotting. The buckets' boundaries
 * stay at the same times when the user pans.
 */
export interface Steps {
  /** The duration of a bucket, in µs. A bucket that includes a compressed idle period is longer. */
  readonly stepUs: number;
  /** The position on the time axis at which each bucket starts, in ascending order. */
  readonly places: readonly number[];
  readonly fromUs: readonly number[];
  readonly untilUs: readonly number[];
}

/** The minimum width of one time bucket of a graph, in px. */
const STEP_PX = 6;

/** Returns the graphs of a run's messages and operations, without those that would be empty. */
export function graphsOf(flights: Flights, { work, about }: RunData): Graph[] {
  // A window has only a part of the messages.
  return [...workGraphs(work), ...(about.window === undefined ? messageGraphs(flights) : [])];
}

export function stepsOf(window: TimeWindow, width: number): Steps {
  const stepUs = niceStep(Math.max(1, (lengthOf(window) * STEP_PX) / Math.max(1, width)));
  const first = Math.max(0, Math.floor(placeOf(window.fromUs, window) / stepUs));
  const end = Math.ceil(placeOf(window.untilUs, window) / stepUs);
  const count = Math.max(1, end - first);
  const places = Array.from({ length: count }, (_, i) => (first + i) * stepUs);
  const edges = [...places, (first + count) * stepUs].map((place) => momentAt(place, window));
  return { stepUs, places, fromUs: edges.slice(0, -1), untilUs: edges.slice(1) };
}

function messageGraphs(flights: Flights): Graph[] {
  if (flights.length === 0) return [];
  const lost = fates.indexOf('lost');
  const rate = (isLost: boolean): GraphLine['in'] =>
    rateIn(
      flights.untilUs
        .filter((_us, i) => flights.ended[i]! >= 0 && (flights.fate[i] === lost) === isLost)
        .sort(),
    );
  const lines = [
    { name: 'arrived', hue: 0, in: rate(false) },
    { name: 'lost', hue: 6, in: rate(true) },
  ];
  return [{ title: 'Messages', unit: '/s', lines }];
}

/** The hues of `OK`, and then of the other outcomes. Any further outcomes share the last line. */
const OUTCOME_HUES = [2, 4, 1, 3, 6];

function workGraphs({ unit, endUs, outcomes, callUs, latencyUs }: PageWork): Graph[] {
  if (endUs.length === 0) return [];
  const byOutcome = Map.groupBy([...outcomes.keys()], (i) => outcomes[i]!);
  const frequent = [...byOutcome].toSorted(([, a], [, b]) => b.length - a.length);
  const names = [...new Set(['OK', ...frequent.map(([name]) => name)])];
  const lines = OUTCOME_HUES.slice(0, names.length).map((hue, i): GraphLine => {
    const own = i === OUTCOME_HUES.length - 1 ? names.slice(i) : [names[i]!];
    const ends = endUs.filter((_us, at) => own.includes(outcomes[at]!));
    return { name: own.length > 1 ? 'others' : own[0]!, hue, in: rateIn(ends) };
  });
  const isJob = unit === 'task';
  const rates: Graph = { title: isJob ? 'Tasks' : 'Operations', unit: '/s', lines };
  if (callUs.every((us) => (us ?? 0) === 0)) return [rates];
  const call = isJob ? 'task' : 'call';
  const times: GraphLine[] = [
    { name: `${call} p50`, hue: 2, in: percentileIn(endUs, callUs, 50) },
    {
      name: `${latencyUs ? 'latency' : call} p99`,
      hue: 6,
      isHollow: true,
      in: percentileIn(endUs, latencyUs ?? callUs, 99),
    },
  ];
  return [rates, { title: isJob ? 'Duration' : 'Latency', unit: 'ms', lines: times }];
}

/** Plots a percentile, in ms, of the durations of the work that ends in an interval. */
function percentileIn(
  endUs: readonly number[],
  tookUs: readonly (number | null)[],
  percent: number,
): GraphLine['in'] {
  return (fromUs, untilUs) => {
    const took = tookUs.slice(lowerBound(endUs, fromUs), lowerBound(endUs, untilUs));
    const sorted = Float64Array.from(took.filter((us) => us !== null)).sort();
    return sorted.length === 0 ? null : percentile(sorted, percent) / 1000;
  };
}

function rateIn(sortedUs: ArrayLike<number>): GraphLine['in'] {
  return (fromUs, untilUs) =>
    (1e6 * (lowerBound(sortedUs, untilUs) - lowerBound(sortedUs, fromUs))) /
    Math.max(1, untilUs - fromUs);
}
