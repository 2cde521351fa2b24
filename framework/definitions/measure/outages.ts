/** Finds the intervals in which an operation was due and none completed. */
import { isCompleted, type WorkItem, type WorkRecord } from './work-record.ts';

/** An interval of virtual time, in µs. */
export interface IntervalUs {
  readonly fromUs: number;
  readonly untilUs: number;
}

/** Returns the outages up to `untilUs` in order, however short they are. */
export function outagesOf(record: WorkRecord): IntervalUs[] {
  const items = record.items
    .map((item) => ({
      dueUs: item.dueUs,
      endUs: Math.min(item.endUs, record.untilUs),
      isDone: isCompleted(item, record),
    }))
    .toSorted((a, b) => a.endUs - b.endUs);
  // After this loop, `dueUs` is the time since which this or a later item has been awaited.
  for (let i = items.length - 2; i >= 0; i--) {
    items[i]!.dueUs = Math.min(items[i]!.dueUs, items[i + 1]!.dueUs);
  }
  const outages: IntervalUs[] = [];
  let previous = { endUs: 0, isDone: true };
  for (const item of items) {
    // An outage continues while calls fail, but not through an idle time before a success.
    const continues = !previous.isDone && (!item.isDone || item.dueUs <= previous.endUs);
    const fromUs = continues ? outages.pop()!.fromUs : Math.max(previous.endUs, item.dueUs);
    outages.push({ fromUs, untilUs: item.endUs });
    previous = item;
  }
  return outages;
}

/** Returns the intervals in which one client was calling without a success. */
export function waitsOf(ofClient: readonly WorkItem[], record: WorkRecord): IntervalUs[] {
  const items = ofClient
    .filter(({ startUs, isInterrupted }) => startUs <= record.untilUs && isInterrupted !== true)
    .map((item) => ({ ...item, dueUs: item.startUs }));
  return outagesOf({ ...record, items });
}

/** Returns the longest of the outages that overlap a window, or undefined if none does. */
export function longestIn(
  outages: readonly IntervalUs[],
  window: IntervalUs,
): IntervalUs | undefined {
  let longest: IntervalUs | undefined;
  for (const one of outages) {
    if (overlaps(one, window) && lengthMs(one) > lengthMs(longest)) longest = one;
  }
  return longest;
}

export function overlaps(a: IntervalUs, b: IntervalUs): boolean {
  return a.untilUs > b.fromUs && a.fromUs < b.untilUs;
}

export function lengthMs(interval: IntervalUs | undefined): number {
  return interval === undefined ? 0 : (interval.untilUs - interval.fromUs) / 1000;
}
