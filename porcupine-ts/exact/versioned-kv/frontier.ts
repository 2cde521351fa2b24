import { NEVER } from '../../history/timeline.ts';
import { Intervals } from './intervals.ts';
import type { Spans } from './spans.ts';

/** A time before the first call of the history. Version 0 exists from this time on. */
export const START: number = -1;

/**
 * The constraints that a history puts on when one version of a key was created and replaced. Each
 * time in this type is the number of a gap between two consecutive calls or returns (see
 * `Timeline`).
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
   * Only versions 0 and 1 can have this limit, which comes from puts that returned ErrVersion in a
   * model where that error implies that the key exists:
   *
   * - Version 0 (no key) must have been replaced before any such put returned.
   * - Version 1 must have been replaced before any such put that specified version 1 returned.
   *
   * The other constraints from rejected puts are in {@link refusals}.
   */
  readonly leftBy: number;
  /**
   * The time ranges of the puts that may have created the next version, in call order. If a put at
   * this version returned OK, the list contains only that put. Otherwise it contains the puts whose
   * effect is unknown. A put is left out if a get read the next version and saw a different value
   * than the put's.
   */
  readonly writers: Spans;
  /**
   * The time ranges of the completed puts that specified this version and may have been rejected,
   * in call order. A rejection is legal only while the key has another version. Each of these puts
   * must therefore have been called before this version was created, or have returned after it was
   * replaced. That also holds for a put with an unknown result that in fact succeeded, so such a
   * put can be listed both here and in {@link writers}.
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
  /** The version of the key that is being examined. Versions are examined in ascending order. */
  version: number = 0;
  /**
   * The times at which the current version can have been created. Each time is a gap between two
   * consecutive calls or returns. The set is never empty.
   */
  gaps: Intervals = new Intervals();
  /**
   * A scratch array for the rejected puts at one version, which are sorted by call time. Element i
   * is the earliest return time among put i and all puts after it.
   */
  private readonly firstLastFrom: number[] = [];
  /**
   * Scratch sets for computing when the key's next version can have been created. They hold the
   * times that are consistent with the rejected puts, the times at which a put that may have
   * written the version was in progress, and the intersection of the two.
   */
  private readonly allowed: Intervals = new Intervals();
  private readonly writable: Intervals = new Intervals();
  private next: Intervals = new Intervals();

  constructor() {
    this.gaps.add(START, START);
  }

  /**
   * Tests whether the key can stay at its current version until the end of the history. Returns the
   * earliest creation time of that version for which this is possible, or undefined if there is
   * none. If such a time exists, and no operation requires a later version, the history is
   * linearizable.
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
