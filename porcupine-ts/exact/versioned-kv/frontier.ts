import { NEVER } from '../../history/timeline.ts';
import { Intervals } from './intervals.ts';
import type { Spans } from './spans.ts';

/** A time before the first call of the history. Version 0 exists from this time on. */
export const START: number = -1;

/**
 * The constraints on the lifetime of version v of a key. The lifetime lasts from T_v, the time at
 * which v was created, to T_{v+1}. Times are gaps: the intervals between consecutive calls and
 * returns (see `Timeline`).
 */
export interface VersionSummary {
  /**
   * The time by which this version must have been created, which is just before the first return of
   * a get that observed it. `NEVER` if no get observed it.
   */
  readonly seenBy: number;
  /**
   * The time until which this version must have lasted, which is the latest call of a get that
   * observed it. For version 0, a put that returned ErrNoKey counts too. `START` if there is none.
   */
  readonly keptUntil: number;
  /**
   * The time by which this version must have been replaced, or `NEVER` if there is no such limit.
   * The puts in {@link refusals} are not considered here. The limit is just before the first return
   * of one of these operations:
   *
   * - For version 0, any put that returned ErrVersion, if that implies that the key exists.
   * - For version 1, such a put that specified version 1, because the key was then past version 1.
   */
  readonly leftBy: number;
  /**
   * The puts that may have created the next version, in call order. If a put returned OK, it is the
   * only one. Otherwise these are the puts with an unknown effect, except those whose value differs
   * from the value that a get read at the next version.
   */
  readonly writers: Spans;
  /**
   * The completed puts that specified this version and may have been rejected, in call order. A put
   * can be rejected only if it was called before this version was created, or returned after this
   * version was replaced. A put may also be in {@link writers}: if it succeeded, then it replaced
   * this version before it returned, and so meets the same condition.
   */
  readonly refusals: Spans;
}

/**
 * The set of times at which the current version v of a key can have been created, given the
 * constraints on it and on all earlier versions. A time is a gap between two consecutive calls or
 * returns.
 *
 * The set contains a time if and only if the history up to version v - 1 has a linearization that
 * creates v at that time. Versions are processed in order, each as soon as all its operations are
 * known, so this works both online and on a finished history. A step takes time proportional to the
 * operations on this version and the previous one, regardless of the number of clients.
 *
 * Gaps are integers from 0 up to, but not including, `NEVER`.
 */
export class Frontier {
  /** The version of the key that the check has reached. */
  version: number = 0;
  /**
   * The times at which the current version can have been created. Each time is a gap between two
   * consecutive calls or returns. The set is never empty.
   */
  gaps: Intervals = new Intervals();
  /**
   * A reusable buffer. For each rejected put, it holds the earliest return among that put and all
   * rejected puts that were called later.
   */
  private readonly firstLastFrom: number[] = [];
  /**
   * Reusable buffers for the possible creation times of the next version: the times that the
   * rejected puts allow, the times that the possible writers allow, and their intersection.
   */
  private readonly allowed: Intervals = new Intervals();
  private readonly writable: Intervals = new Intervals();
  private next: Intervals = new Intervals();

  constructor() {
    this.gaps.add(START, START);
  }

  /**
   * Tests whether the current version can be the key's final version. Returns the earliest creation
   * time that allows this, or undefined if there is none. If there is such a time, and no operation
   * requires a later version, the history is linearizable.
   */
  restingGap({ seenBy, leftBy, refusals }: VersionSummary): number | undefined {
    if (leftBy !== NEVER) return undefined;
    const lastCall = refusals.count === 0 ? START : refusals.calls[refusals.count - 1]!;
    const gap = this.gaps.firstFrom(lastCall);
    return gap !== undefined && gap <= seenBy ? gap : undefined;
  }

  /**
   * Advances to the next version. Returns false, and changes nothing, if the next version cannot
   * have been created at any time. The history is then linearizable only if the current version is
   * the last.
   */
  advance(summary: VersionSummary): boolean {
    this.allowByRefusals(summary);
    const { writers, keptUntil } = summary;
    this.writable.clear();
    for (let index = 0; index < writers.count; index++) {
      this.writable.add(Math.max(writers.calls[index]!, keptUntil), writers.lasts[index]!);
    }
    this.next.intersect(this.allowed, this.writable);
    if (this.next.count === 0) return false;
    [this.gaps, this.next] = [this.next, this.gaps];
    this.version++;
    return true;
  }

  /**
   * Computes the times at which the next version can have been created, considering only the
   * rejected puts. Suppose that the current version was created at time t. A put that specified it
   * and was called after t can be rejected only once the next version exists. The next version must
   * therefore be created between t and the earliest return of such a put.
   */
  private allowByRefusals({ seenBy, leftBy, refusals }: VersionSummary): void {
    const { firstLastFrom, allowed, gaps } = this;
    let bound = leftBy;
    firstLastFrom[refusals.count] = bound;
    for (let index = refusals.count - 1; index >= 0; index--) {
      bound = Math.min(bound, refusals.lasts[index]!);
      firstLastFrom[index] = bound;
    }
    allowed.clear();
    let refusal = 0;
    for (let index = 0; index < gaps.count; index++) {
      const high = Math.min(gaps.highs[index]!, seenBy);
      let from = gaps.lows[index]!;
      while (from <= high) {
        while (refusal < refusals.count && refusals.calls[refusal]! <= from) refusal++;
        allowed.add(from, firstLastFrom[refusal]!);
        if (refusal === refusals.count) return;
        from = refusals.calls[refusal]!;
      }
    }
  }
}
