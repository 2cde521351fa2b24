/**
 * Chooses the part of a long run whose code is recorded. Each process records the start of the run
 * and one later window, each up to a limit. See ../tracer/code.go.
 */
import type { TestOutcome } from '../test-output.ts';
import type { RawRecord, RawTrace } from './raw-trace.ts';

export interface CodeWindow {
  readonly fromNs: number;
  readonly untilNs: number;
}

/** The events of a saved trace whose code a question needs. */
export interface CodeQuestion {
  readonly first: number;
  readonly last: number;
  /** If the code of all those events does not fit, the part that ends with this one is recorded. */
  readonly lastAsked: number;
  /** The name whose assignments are wanted. Default: all steps are. */
  readonly name?: string | undefined;
}

/** The first attempt records at most this much of the end of a run. */
const ENDING_NS = 6e9;
const ENDING_SWITCHES = 10_000;

/** A window should start this long before the failure, and ends this long after it. */
const BEFORE_NS = 1e9;
const AFTER_NS = 5e7;

/** A stalled run only repeats itself, so its recording may stop this long before its end. */
const NEAR_END_NS = 2e8;

/** More code than this may have more steps than a recording keeps. */
export const KEPT_BYTES = 6e6;

/** Returns true if some of a run's code was not recorded, or may be dropped from the recording. */
export function hasTooMuchCode(records: readonly RawRecord[]): boolean {
  const bytes = records.reduce((sum, one) => sum + (one.kind === 'code' ? one.steps.length : 0), 0);
  return bytes > KEPT_BYTES || records.some(({ kind }) => kind === 'code-limit');
}

/** Returns the end of a run. It is shorter if the run switches goroutines at a high rate. */
export function endingOf({ virtualMs = 0, switches = 1 }: Partial<TestOutcome> = {}): CodeWindow {
  const endNs = virtualMs * 1e6;
  const lengthNs = Math.min(ENDING_NS, Math.floor((endNs * ENDING_SWITCHES) / switches));
  return { fromNs: Math.max(0, endNs - lengthNs), untilNs: Number.MAX_SAFE_INTEGER };
}

/**
 * Estimates how long an end of the run fits into its budget, from records that have overfilled it.
 * @param endFromNs the start of the end that was too long
 */
export function fittingEndNs(records: readonly RawRecord[], endFromNs: number): number {
  const fullNs = records.at(-1)?.ns ?? endFromNs;
  // The end has at least a fifth of the whole budget, so a tenth of the records leaves room.
  const tenthNs = records.at(-Math.ceil(records.length / 10))?.ns ?? endFromNs;
  return Math.max(0, Math.floor(Math.min(fullNs - tenthNs, (fullNs - endFromNs) / 2)));
}

/**
 * Returns the records of a flood up to where the code of its end was recorded. Returns undefined
 * unless the trace has a gap, and those records reach almost to the end of the run.
 */
export function floodUntilLimit(
  records: readonly RawRecord[],
  endNs: number,
): RawRecord[] | undefined {
  const gap = records.find((record) => record.kind === 'gap');
  if (gap === undefined) return undefined;
  const limit = records.findIndex(({ kind, ns }) => kind === 'code-limit' && ns >= gap.untilNs);
  const recorded = records.slice(0, limit === -1 ? undefined : limit);
  return endNs - recorded.at(-1)!.ns <= NEAR_END_NS ? recorded : undefined;
}

/** Returns a window that ends at a failure, or undefined if the failure's code is recorded. */
export function windowAround(
  records: readonly RawRecord[],
  { fromNs }: CodeWindow,
  failureNs: number,
): CodeWindow | undefined {
  const earlier = records.filter(({ kind, ns }) => kind !== 'code' && ns <= failureNs);
  const limit = earlier.findLast(({ kind }) => kind === 'code-limit');
  const beforeNs = Math.min(BEFORE_NS, Math.max(0, records.at(-1)!.ns - fromNs) / 2);
  if (limit === undefined || (limit.ns < fromNs && fromNs + beforeNs <= failureNs))
    return undefined;
  // The number of other records estimates the amount of code. Half of the room is left spare.
  const first = earlier.findIndex(({ kind }) => kind === 'code-limit');
  const start = earlier.findIndex(({ ns }) => ns >= fromNs);
  const count = start === -1 || first < start ? first : (first - start) >> 1;
  return { fromNs: earlier.at(-1 - count)!.ns, untilNs: failureNs + AFTER_NS };
}

/**
 * Returns a shorter window if the records of a window end before a time, and otherwise undefined.
 * Half of the room is left spare, because the later part of a run may have more code.
 */
export function windowUntil(
  { records, isTruncated }: RawTrace,
  { fromNs }: CodeWindow,
  untilNs: number,
): CodeWindow | undefined {
  const limit = records.find(({ kind }) => kind === 'code-limit');
  const fullNs = (limit ?? (isTruncated ? records.at(-1) : undefined))?.ns ?? Infinity;
  if (fullNs >= untilNs) return undefined;
  return { fromNs: untilNs - Math.ceil(Math.max(0, fullNs - fromNs) / 2), untilNs };
}

/** Leaves out the code after a failure, which would displace the code before it. */
export function withCodeUntil(records: readonly RawRecord[], failureNs: number): RawRecord[] {
  return records.filter(({ kind, ns }) => !kind.startsWith('code') || ns <= failureNs + AFTER_NS);
}
