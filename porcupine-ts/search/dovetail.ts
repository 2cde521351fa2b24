// Shares the step budget among the searches of a history's independent parts, such as its keys.

import type { UnknownReason } from '../check-result.ts';
import type { SearchOutcome } from './partition-search.ts';

/**
 * The searches of all partitions take turns. This is the number of steps in a search's first turn,
 * and each later turn is twice as long as the one before.
 */
const FIRST_TURN_STEPS = 2048;

/**
 * The generator yields to its caller after at most this many search steps, which take a few
 * milliseconds.
 */
const STEPS_BETWEEN_YIELDS = 16_384;

/** A linearizability search that can be run a few steps at a time. */
export interface Search {
  /** The number of steps that this search has taken so far. */
  readonly steps: number;
  advance(steps: number): SearchOutcome;
  release(): void;
}

/** The result of running the linearizability searches for all partitions of a history. */
export interface DovetailResult<T extends Search> {
  /** The searches that were started but did not finish, by the index of their partition. */
  readonly open: ReadonlyMap<number, T>;
  /**
   * The limit or abort that ended the searches early. Undefined if every search finished, or if the
   * `decided` callback asked to stop.
   */
  readonly stopped: UnknownReason | undefined;
  /** The total number of steps that all searches took. */
  readonly steps: number;
}

/**
 * Runs the searches for all partitions of a history in turns of doubling length. Stops when all
 * searches have finished, the step budget runs out, or `decided` returns true.
 *
 * Taking turns means that an obvious violation in one partition is found even if the search of
 * another partition would take forever. The cost is a small constant factor in steps. Each search
 * is created on its first turn and released once it finishes, so few are in memory at once.
 *
 * The generator yields its step count every few milliseconds, which does not affect the searches.
 * To stop it early, pass a reason such as `time` to `next`.
 *
 * @param starts - creates the search for each partition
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
