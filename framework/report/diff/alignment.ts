import type { Trace } from '../../../sim/index.ts';
import { CauseKeys } from './cause-keys.ts';
import { contentDifference, type ContentDifference } from './content-difference.ts';
import { EventIndex } from './event-index.ts';

/** Identifies one of the two compared runs. */
export type Side = 'a' | 'b';

/** One difference between two runs. Events are given by their index in an {@link EventIndex}. */
export type Difference =
  /** The event happened in only one run. */
  | { readonly kind: 'only'; readonly side: Side; readonly at: number }
  /** The event happened in both runs, at different times. */
  | { readonly kind: 'time'; readonly a: number; readonly b: number }
  /** Simultaneous events happened in a different order. */
  | { readonly kind: 'order'; readonly a: number; readonly b: number }
  /** The event happened in both runs, with a different payload or different effects. */
  | {
      readonly kind: 'content';
      readonly a: number;
      readonly b: number;
      readonly what: ContentDifference;
    };

/** The number of events in each category of a comparison. */
export interface Counts {
  /** Events in both runs with the same time and content. */
  readonly same: number;
  /** Events in both runs with the same content but different times. */
  readonly moved: number;
  /** Events in both runs with different content. */
  readonly changed: number;
  readonly onlyA: number;
  readonly onlyB: number;
}

/** Matches the events of two traces by their chains of causes; see {@link CauseKeys}. */
export class Alignment {
  readonly a: EventIndex;
  readonly b: EventIndex;

  constructor(a: Trace, b: Trace) {
    const keys = new CauseKeys();
    this.a = new EventIndex(a, keys);
    this.b = new EventIndex(b, keys);
  }

  /** Returns the index in run B of an event of run A, or undefined if B does not have it. */
  inB(a: number): number | undefined {
    return this.b.find(this.a.keys[a] ?? -1);
  }

  /** Returns the index in run A of an event of run B, or undefined if A does not have it. */
  inA(b: number): number | undefined {
    return this.a.find(this.b.keys[b] ?? -1);
  }

  /** Returns the first difference, or undefined if the traces are identical. */
  first(): Difference | undefined {
    const { a, b } = this;
    for (let i = 0; i < a.length || i < b.length; i++) {
      const isSame = a.keys[i] === b.keys[i];
      if (!isSame || a.timeUs(i) !== b.timeUs(i)) return this.differenceAt(i);
      const what = contentDifference(a.at(i), b.at(i));
      if (what !== undefined) return { kind: 'content', a: i, b: i, what };
    }
    return undefined;
  }

  /** Returns the first difference that is not merely one of timing or order. */
  firstInSubstance(): Difference | undefined {
    const [inA, onlyB] = [this.firstOfA(), this.firstOnlyB()];
    if (inA === undefined || onlyB === undefined) return inA ?? onlyB;
    return this.timeUs(onlyB) < this.timeUs(inA) ? onlyB : inA;
  }

  count(): Counts {
    const counts = { same: 0, moved: 0, changed: 0, onlyA: 0, onlyB: 0 };
    const { a, b } = this;
    let matched = 0;
    for (let i = 0; i < a.length; i++) {
      const j = this.inB(i);
      if (j === undefined) {
        counts.onlyA++;
        continue;
      }
      matched++;
      if (contentDifference(a.at(i), b.at(j)) !== undefined) counts.changed++;
      else if (a.timeUs(i) !== b.timeUs(j)) counts.moved++;
      else counts.same++;
    }
    return { ...counts, onlyB: b.length - matched };
  }

  /** Returns the time of a difference in µs. If the runs disagree, returns the earlier time. */
  timeUs(difference: Difference): number {
    if (difference.kind !== 'only') {
      return Math.min(this.a.timeUs(difference.a), this.b.timeUs(difference.b));
    }
    return this[difference.side].timeUs(difference.at);
  }

  /** Classifies the difference at an index where the runs have different events or times. */
  private differenceAt(i: number): Difference {
    const { a, b } = this;
    if (a.keys[i] === b.keys[i]) return { kind: 'time', a: i, b: i };
    const [inA, inB] = [this.inA(i), this.inB(i)];
    const isSimultaneous = a.timeUs(i) === b.timeUs(i);
    // Only run B has this event, and it displaces the other events of the same instant. Report the
    // extra event, because it is the cause of that difference in order.
    if (isSimultaneous && inB !== undefined && inA === undefined)
      return { kind: 'only', side: 'b', at: i };
    if (a.timeUs(i) <= b.timeUs(i)) {
      if (inB === undefined) return { kind: 'only', side: 'a', at: i };
      if (a.timeUs(i) !== b.timeUs(inB)) return { kind: 'time', a: i, b: inB };
      if (inA !== undefined && isSimultaneous && a.timeUs(inA) !== b.timeUs(i)) {
        return { kind: 'time', a: inA, b: i };
      }
      return { kind: 'order', a: i, b: i };
    }
    if (inA === undefined) return { kind: 'only', side: 'b', at: i };
    return { kind: 'time', a: inA, b: i };
  }

  private firstOnlyB(): Difference | undefined {
    for (let at = 0; at < this.b.length; at++) {
      if (this.inA(at) === undefined) return { kind: 'only', side: 'b', at };
    }
    return undefined;
  }

  private firstOfA(): Difference | undefined {
    const { a, b } = this;
    for (let i = 0; i < a.length; i++) {
      const j = this.inB(i);
      if (j === undefined) return { kind: 'only', side: 'a', at: i };
      const what = contentDifference(a.at(i), b.at(j));
      if (what !== undefined) return { kind: 'content', a: i, b: j, what };
    }
    return undefined;
  }
}
