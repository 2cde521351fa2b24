import { NONE } from '../blocks/blocks.ts';

/** A log index that must hold an entry, but that no completed append wrote. */
export interface Hole {
  readonly index: number;
  /** The value that a read returned for this log index. Undefined if no read covered the index. */
  readonly found: { readonly value: unknown } | undefined;
  /**
   * The append that wrote this log entry must have been called before this time. The time is an
   * index into the time-ordered list of all calls and returns.
   */
  readonly deadline: number;
}

/** A pending append that may have written an entry that no completed append accounts for. */
export interface Filler {
  readonly operation: number;
  readonly value: unknown;
  readonly callAt: number;
}

/**
 * Finds, for each log index that no completed append wrote (a hole), a pending append that can have
 * written it. Returns the append for each hole, or else a hole that no pending append fits.
 *
 * A filler fits a hole if it was called before the hole's deadline and has the value that was read
 * there, if any. The holes that were read are filled first, lowest index first, each with the
 * fitting filler that was called *last*. This choice is safe: later holes have later deadlines, so
 * they can use any earlier filler instead. The remaining fillers go to the unread holes in call
 * order.
 *
 * @param holes - sorted by index, with non-decreasing deadlines
 */
export function fillHoles(
  holes: readonly Hole[],
  fillers: readonly Filler[],
): readonly number[] | { readonly empty: Hole } {
  const byCall = fillers.toSorted((a, b) => a.callAt - b.callAt);
  const byValue = Map.groupBy(byCall, ({ value }) => value);
  const taken = new Set<Filler>();
  const filled = holes.map(() => NONE);
  /**
   * Maps each value to the pending appends of that value that were called early enough to have
   * written the current log index. `count` is the number of those appends, and `left` lists the
   * ones that have not been matched with a log index yet.
   */
  const inTime = new Map<unknown, { count: number; readonly left: Filler[] }>();
  for (const [nth, { found, deadline }] of holes.entries()) {
    if (found === undefined) continue;
    const same = byValue.get(found.value) ?? [];
    const state = inTime.get(found.value) ?? { count: 0, left: [] };
    inTime.set(found.value, state);
    for (; state.count < same.length && same[state.count]!.callAt < deadline; state.count++) {
      state.left.push(same[state.count]!);
    }
    const filler = state.left.pop();
    if (filler === undefined) return { empty: holes[nth]! };
    taken.add(filler);
    filled[nth] = filler.operation;
  }
  const left = byCall.filter((filler) => !taken.has(filler)).values();
  for (const [nth, hole] of holes.entries()) {
    if (hole.found !== undefined) continue;
    const { value: filler } = left.next();
    if (filler === undefined || filler.callAt >= hole.deadline) return { empty: hole };
    filled[nth] = filler.operation;
  }
  return filled;
}
