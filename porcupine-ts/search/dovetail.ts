// Shares the step budget among the searches of a history's independent parts, such as its keys.

import type { UnknownReason } from '../check-result.ts';
import type { SearchOutcome } from './partition-search.ts';

/** Number of steps in a search's first turn. Each later turn is twice as long. */
const FIRST_TURN_STEPS = 2048;

/** Maximum number of steps between two yields, which takes a few milliseconds. */
const STEPS_BETWEEN_YIELDS = 16_384;

/** A search that can be interrupted. */
export interface Search {
  /** Steps made so far. */
  readonly steps: number;
  advance(steps: number): SearchOutcome;
  release(): void;
}

/** How the searches of all parts ended. */
export interface DovetailResult<T extends Search> {
  /** The searches that were started and not decided, by part. */
  readonly open: ReadonlyMap<number, T>;
  /** Why some searches are undecided. Undefined if none are, or if `decided` asked to stop. */
  readonly stopped: UnknownReason | undefined;
  /** Steps over all searches. */
  readonly steps: number;
}

/**
 * Interleaves the searches of all parts in turns of doubling length, until all are decided, the
 * budget runs out or `decided` asks to stop.
 *
 * An easy illegal part is therefore found even if another part would take forever, at a small
 * constant cost in steps. A search is created on its first turn and released once it is decided, so
 * few are in memory at once.
 *
 * It yields its step count every few milliseconds, and stops if it is resumed with a reason.
 * Yielding does not affect the searches.
 *
 * @param starts - creates the search for each part
 * @param decided - called with each finished search before it is released; returns true to stop
 */
export function* dovetail<T extends Search>(
  starts: readonly (() => T)[],
  maxSteps: number,
  decided: (search: T, part: number, outcome: SearchOutcome) => boolean,
): Generator<number, DovetailResult<T>, UnknownReason | undefined> {
  let steps = 0;
  const open = new Map<number, T>();
  const undecided = new Set(starts.keys());
  for (let turn = FIRST_TURN_STEPS; undecided.size > 0; turn *= 2) {
    for (const part of undecided) {
      if (steps >= maxSteps) return { open, stopped: 'steps', steps };
      const search = open.get(part) ?? starts[part]!();
      const before = open.has(part) ? search.steps : 0;
      open.set(part, search);
      const limit = before + Math.min(turn, maxSteps - steps);
      let outcome: SearchOutcome = 'open';
      let stopped: UnknownReason | undefined;
      do {
        outcome = search.advance(Math.min(limit - search.steps, STEPS_BETWEEN_YIELDS));
        stopped = yield steps + search.steps - before;
      } while (outcome === 'open' && search.steps < limit && stopped === undefined);
      steps += search.steps - before;
      if (outcome !== 'open') {
        open.delete(part);
        undecided.delete(part);
        const stop = decided(search, part, outcome);
        search.release();
        if (stop) return { open, stopped: undefined, steps };
      }
      if (stopped !== undefined) return { open, stopped, steps };
    }
  }
  return { open, stopped: undefined, steps };
}
