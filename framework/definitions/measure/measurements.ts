/** Defines every measurement of a service, for the terminal, the JSON and the pages. */
import { percentile } from '../../common/percentile.ts';
import { lowerBound, partitionPoint } from '../../common/lists.ts';
import { sum } from '../../common/sum.ts';
import { lengthMs, longestIn, outagesOf, overlaps, waitsOf, type IntervalUs } from './outages.ts';
import {
  afterWarmUp,
  firstAnswerUs,
  isCompleted,
  latencyUs,
  type WorkItem,
  type WorkRecord,
} from './work-record.ts';

export const PERCENTILES = { p50: 50, p90: 90, p99: 99, p999: 99.9, max: 100 } as const;
export type PercentileName = keyof typeof PERCENTILES;

/** The percentiles of some durations, in ms. They are 0 if `count` is. */
export interface Percentiles extends Readonly<Record<PercentileName, number>> {
  readonly count: number;
  /** The percentiles that are only lower bounds, because operations were unfinished. */
  readonly atLeast?: readonly PercentileName[];
}

/** The time in which a fault that the user has named was in force. */
export interface FaultWindow extends IntervalUs {
  readonly fault: string;
  /** True for a latency, and for a loss that lets some messages through. */
  readonly slowsCalls: boolean;
}

/** Describes the longest outage that overlaps the window of a named fault. */
export interface Recovery {
  readonly fault: string;
  readonly outageMs: number;
  /** The starts of the fault and of that outage. Undefined if no outage overlaps the window. */
  readonly starts?: { readonly faultMs: number; readonly outageMs: number } | undefined;
  /** The time from the fault's start to the end of that outage. Undefined if it did not end. */
  readonly answeredAfterMs?: number | undefined;
  /** The time from the fault's end to the first answer, if a long outage lasted beyond that end. */
  readonly answeredAfterEndMs?: number | undefined;
  /** The length of an outage that started just after the fault's end, if there was a long one. */
  readonly outageAtEndMs?: number | undefined;
}

/** How a service fared in the measured time, as its clients saw it. */
export interface Measurements {
  readonly unit: WorkRecord['unit'];
  /** The start of the measured time: the end of an experiment's warm-up, or else 0. */
  readonly fromMs: number;
  /** The end of the measured time. For a job, that is its duration. */
  readonly untilMs: number;
  /** The time of the first answer, or 0 for a job. Undefined if there was no answer. */
  readonly startUpMs?: number | undefined;
  /** Completed operations per second, but no more than became due. */
  readonly throughput: number;
  /** The planned operations per second. Undefined if operations have no due times. */
  readonly requestedRate?: number | undefined;
  /** The number of operations that ended without an effect, or on which their client gave up. */
  readonly unsuccessful: number;
  /** True if a client missed the requested rate because it has only one call in flight. */
  readonly isClientBound: boolean;
  /** From the start of a call to its result. */
  readonly callTime: Percentiles;
  readonly callTimeByOperation: Readonly<Record<string, Percentiles>>;
  /** From an operation's due time to its result. Undefined if operations have no due times. */
  readonly latency?: Percentiles | undefined;
  /** The longest time in which an operation was due and none completed. */
  readonly outageMs: number;
  /** The longest wait of one client, counted only up to `untilMs`. Older results lack it. */
  readonly longestWaitMs?: number | undefined;
  /** Lists those of the two durations that the end of the measured time has cut short. */
  readonly atLeast?: readonly ('outageMs' | 'longestWaitMs')[] | undefined;
  readonly recoveries: readonly Recovery[];
  /** The messages with replies from the first answer to the last, per completed operation. */
  readonly messagesPerOperation?: number | undefined;
  /** The time at which faults without an end were lifted, so that a job could finish. */
  readonly liftedMs?: number | undefined;
}

/**
 * Two measurements that are closer than this share count as equal. A healthy run also has a few
 * operations in flight at its end.
 */
export const TOLERANCE = 0.05;

/** An outage follows the end of a fault if it starts within this time, in µs. */
const AT_END_US = 1_000_000;

/** An outage after a fault is notable if it exceeds this, and twice any without a fault, in ms. */
const MIN_OUTAGE_AT_END_MS = 20;

/** @param faultTimes the times of all faults, including the random ones that have no window */
export function measure(
  record: WorkRecord,
  windows: readonly FaultWindow[] = [],
  faultTimes: readonly IntervalUs[] = [],
): Measurements {
  const { unit, items, fromUs, untilUs, requestedRate } = record;
  const clients = [...Map.groupBy(items, ({ client }) => client).values()];
  const due = clients
    .flatMap((own) => afterWarmUp(own, record))
    .filter(({ dueUs }) => dueUs <= untilUs);
  const done = items.filter((one) => isCompleted(one, record));
  const calls = measuredCalls(done, record, windows);
  const byName = Map.groupBy(calls, ({ name }) => name);
  const names = [...new Set(done.map(({ name }) => name))].toSorted();
  // The backlog of the warm-up must not raise the throughput above the load.
  const completed = Math.min(
    done.filter(({ endUs }) => endUs >= fromUs).length,
    items.filter(({ dueUs }) => dueUs >= fromUs).length,
  );
  const firstUs = unit === 'task' ? 0 : firstAnswerUs(record);
  const outages = outagesOf(record);
  const waits = clients.flatMap((own) => waitsOf(own, record));
  const longest = { outageMs: longestIn(outages, record), longestWaitMs: longestIn(waits, record) };
  const endsWithAnswer = done.some(({ endUs }) => endUs === untilUs);
  const isPaced = requestedRate !== undefined;
  return {
    unit,
    fromMs: fromUs / 1000,
    untilMs: untilUs / 1000,
    startUpMs: firstUs <= untilUs ? firstUs / 1000 : undefined,
    throughput: untilUs === fromUs ? 0 : (1e6 * completed) / (untilUs - fromUs),
    requestedRate,
    unsuccessful: due.filter(({ status, endUs }) => status !== 'ok' && endUs <= untilUs).length,
    isClientBound: isPaced && clients.some((own) => isSaturated(own, record)),
    callTime: percentilesOf(calls.map(callUs)),
    callTimeByOperation: Object.fromEntries(
      names.map((name) => [name, percentilesOf(byName.get(name)?.map(callUs) ?? [])]),
    ),
    latency: isPaced ? latencyOf(due, record) : undefined,
    outageMs: lengthMs(longest.outageMs),
    longestWaitMs: lengthMs(longest.longestWaitMs),
    atLeast: (['outageMs', 'longestWaitMs'] as const).filter(
      (key) => longest[key]?.untilUs === untilUs && !endsWithAnswer,
    ),
    recoveries: recoveriesOf(windows, [...windows, ...faultTimes], outages, record),
  };
}

/**
 * Returns the calls that start during a loss or latency, or else in the measured time. The slower
 * calls are, the fewer there are, so those of a healthy time would outnumber them. If that time is
 * too short to hold a call, those that overlap it count.
 */
function measuredCalls(
  done: readonly WorkItem[],
  record: WorkRecord,
  windows: readonly FaultWindow[],
): WorkItem[] {
  const slow = windows.filter(({ slowsCalls }) => slowsCalls);
  const spans = slow.length > 0 ? slow : [record];
  const reaching = (time: 'startUs' | 'endUs'): WorkItem[] =>
    done.filter((call) =>
      spans.some(({ fromUs, untilUs }) => fromUs <= call[time] && call.startUs <= untilUs),
    );
  const started = reaching('startUs');
  return started.length > 0 ? started : reaching('endUs');
}

function callUs({ startUs, endUs }: WorkItem): number {
  return endUs - startUs;
}

/**
 * Returns true if a client's mean call, without its slowest, is too long for its schedule. If the
 * measured time is too short to hold two calls, those that overlap it count, up to its end.
 */
function isSaturated(ofClient: readonly WorkItem[], { fromUs, untilUs }: WorkRecord): boolean {
  const overlapping = ofClient.filter(
    ({ startUs, endUs }) => startUs <= untilUs && endUs >= fromUs,
  );
  const whole = overlapping.filter(({ startUs, endUs }) => startUs >= fromUs && endUs <= untilUs);
  const isServed = overlapping.some(({ status, endUs }) => status === 'ok' && endUs <= untilUs);
  const timesUs = (whole.length < 2 && isServed ? overlapping : whole)
    .map(({ startUs, endUs }) => Math.min(endUs, untilUs) - startUs)
    .toSorted((a, b) => a - b)
    .slice(0, -1);
  return sum(timesUs, (us) => us) * ofClient.length > untilUs * timesUs.length;
}

function latencyOf(items: readonly WorkItem[], record: WorkRecord): Percentiles {
  const isOpen = ({ status, endUs }: WorkItem): boolean =>
    status === 'pending' || endUs > record.untilUs;
  const lower = percentilesOf(items.map((one) => latencyUs(one, record)));
  const upper = percentilesOf(
    items.map((one) => (isOpen(one) ? Infinity : latencyUs(one, record))),
  );
  const names = Object.keys(PERCENTILES) as PercentileName[];
  return { ...lower, atLeast: names.filter((name) => upper[name] > (1 + TOLERANCE) * lower[name]) };
}

function percentilesOf(timesUs: readonly number[]): Percentiles {
  const sorted = Float64Array.from(timesUs).sort();
  const ms = Object.entries(PERCENTILES).map(([name, at]) => [name, percentile(sorted, at) / 1000]);
  return { count: sorted.length, ...(Object.fromEntries(ms) as Record<PercentileName, number>) };
}

function recoveriesOf(
  windows: readonly FaultWindow[],
  faultTimes: readonly IntervalUs[],
  outages: readonly IntervalUs[],
  record: WorkRecord,
): Recovery[] {
  if (windows.length === 0) return [];
  // An outage belongs to the end of a fault only if no other change of the faults can explain it.
  const starts = faultTimes.map(({ fromUs }) => fromUs).toSorted((a, b) => a - b);
  const ends = faultTimes.map(({ untilUs }) => untilUs).toSorted((a, b) => a - b);
  const follows = (outage: IntervalUs, { untilUs }: FaultWindow): boolean =>
    outage.fromUs >= untilUs &&
    outage.fromUs < untilUs + AT_END_US &&
    (starts[lowerBound(starts, untilUs)] ?? Infinity) >= outage.untilUs &&
    (ends[partitionPoint(ends.length, (i) => ends[i]! <= untilUs)] ?? Infinity) > outage.fromUs;
  const usual = outages.filter((one) =>
    windows.every((window) => !overlaps(one, window) && !follows(one, window)),
  );
  const notableMs = Math.max(MIN_OUTAGE_AT_END_MS, 2 * lengthMs(longestIn(usual, record)));
  return windows.flatMap((window) => {
    const during = recoveryOf(window, outages, record, notableMs);
    const following = outages.filter((one) => follows(one, window));
    const outageAtEndMs = lengthMs(longestIn(following, record));
    // Without a fault-free time for comparison, the outage may be an ordinary one.
    if (usual.length === 0 || outageAtEndMs <= notableMs) return during ?? [];
    return { fault: window.fault, outageMs: 0, ...during, outageAtEndMs };
  });
}

function recoveryOf(
  window: FaultWindow,
  outages: readonly IntervalUs[],
  record: WorkRecord,
  notableMs: number,
): Recovery | undefined {
  const outage = longestIn(outages, window);
  if (outage === undefined) return undefined;
  const answeredMs = (afterUs: number, sinceUs: number): number | undefined => {
    const answeredUs = record.items
      .filter((one) => isCompleted(one, record) && one.endUs >= afterUs)
      .reduce((us, { endUs }) => Math.min(us, endUs), Infinity);
    return answeredUs === Infinity ? undefined : (answeredUs - sinceUs) / 1000;
  };
  const { fault, fromUs, untilUs } = window;
  const outlasts = outages.some(
    (one) => one.fromUs < untilUs && one.untilUs > untilUs + 1000 * notableMs,
  );
  const answeredAfterEndMs = outlasts ? answeredMs(untilUs, untilUs) : undefined;
  return {
    fault,
    outageMs: lengthMs(outage),
    starts: { faultMs: fromUs / 1000, outageMs: outage.fromUs / 1000 },
    answeredAfterMs: answeredMs(outage.untilUs, fromUs),
    ...(answeredAfterEndMs !== undefined && { answeredAfterEndMs }),
  };
}
