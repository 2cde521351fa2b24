/**
 * Looks for a linearization of a register history with repeated values, using a beam search.
 *
 * The general search tries the subsets of the overlapping writes, which is hopeless for 50 clients.
 * This search instead scans the returns in time order, and adds an operation to the order only if
 * it is about to return, or if it writes the value that a returning operation needs. An operation
 * can also be inserted just before a write that is already in the order, because that write
 * overwrites its effect.
 */
import type { Operation } from '../history/operation.ts';
import type { Part } from '../history/partition.ts';
import { NEVER, type Timeline } from '../history/timeline.ts';
import { type Candidate, RegisterMoves } from './register-moves.ts';
import { expectedValueOf, type ValueEffect } from './unique-values.ts';

/**
 * The initial beam width, which is the number of unfinished linearizations that the search keeps.
 * The width is multiplied by `WIDTH_FACTOR` whenever none of them can be extended.
 */
const MIN_WIDTH = 2;
const MAX_WIDTH = 2048;
const WIDTH_FACTOR = 4;
/**
 * When the beam search is stuck, it goes back in the history by this many return events and tries
 * again. If it gets stuck at the same point again, it goes back twice as far, and so on.
 */
const REWIND_RETURNS = 64;
/**
 * The search gives up after examining `MIN_WORK + n * WORK_PER_OPERATION` operations, where n is
 * the number of operations in the history.
 */
const MIN_WORK = 50_000_000;
const WORK_PER_OPERATION = 4000;

/**
 * Returns a linearization, or undefined if the search finds none. The search is incomplete, so
 * undefined does not prove that the history is illegal.
 */
export function orderRepeatedValues<I, O>(
  { operations, timeline }: Part<I, O>,
  initial: unknown,
  effectOf: (operation: Operation<I, O>) => ValueEffect,
): readonly number[] | undefined {
  const effects = operations.map(effectOf);
  const hasUnknownResult = (operation: number): boolean => {
    const effect = effects[operation]!;
    return effect.kind === 'cas' && effect.held === undefined;
  };
  if (timeline.byReturn.some(hasUnknownResult)) return undefined;
  const moves = new RegisterMoves(timeline, effects);
  const found = beamSearch(
    moves,
    moves.start(initial),
    callsBeforeEachReturn(timeline, effects),
    timeline,
  );
  return found && moves.linearizationOf(found);
}

/**
 * Returns, for each return, the operations that were called since the previous return. Pending
 * operations that no result can depend on are omitted.
 */
function callsBeforeEachReturn(
  { entries, returnAt, operationCount }: Timeline,
  effects: readonly ValueEffect[],
): number[][] {
  const observed = new Set(effects.map((effect) => expectedValueOf(effect)?.found));
  for (const effect of effects) if (effect.kind === 'cas') observed.add(effect.from);
  // If a compare-and-set failed, no pending write can be omitted, because any of them may have
  // caused the failure.
  const hasFailedCas = effects.some((effect) => effect.kind === 'cas' && effect.held === false);
  const isUsefulIfPending = (effect: ValueEffect): boolean =>
    effect.kind === 'cas' ||
    (effect.kind === 'write' && (hasFailedCas || observed.has(effect.value)));
  const calls: number[][] = [[]];
  for (const entry of entries) {
    if (entry >= operationCount) calls.push([]);
    else if (returnAt[entry] !== NEVER || isUsefulIfPending(effects[entry]!))
      calls.at(-1)!.push(entry);
  }
  return calls;
}

/**
 * Processes the returns in time order, keeping only the best few candidate orders (the beam). If
 * none of them can be extended, the search backtracks and retries with more candidates.
 */
function beamSearch(
  moves: RegisterMoves,
  start: Candidate,
  calls: readonly (readonly number[])[],
  { byReturn, operationCount }: Timeline,
): Candidate | undefined {
  /**
   * Snapshots of the unfinished linearizations in the beam. One is saved after every
   * `REWIND_RETURNS` return events, so that a stuck search can restart from an earlier point.
   */
  const checkpoints: (readonly Candidate[])[] = [];
  const maxWork = MIN_WORK + WORK_PER_OPERATION * operationCount;
  let beam: readonly Candidate[] = [start];
  let [width, failures, failedAt, work] = [MIN_WIDTH, 0, -1, 0];
  let hasDiscarded = false;
  for (let rank = 0; rank < byReturn.length; rank++) {
    if (rank % REWIND_RETURNS === 0) checkpoints[rank / REWIND_RETURNS] = beam;
    const next = distinct(beam.flatMap((each) => moves.pass(each, calls[rank]!, byReturn[rank]!)));
    for (const { unplaced } of next) work += unplaced.length;
    hasDiscarded ||= next.length > width;
    beam = next.slice(0, width);
    if (work > maxWork) return undefined;
    if (beam.length > 0) {
      if (rank > failedAt) [width, failures] = [MIN_WIDTH, 0];
      continue;
    }
    if (width >= MAX_WIDTH || !hasDiscarded) return undefined;
    [width, failedAt] = [width * WIDTH_FACTOR, Math.max(failedAt, rank)];
    const checkpoint = Math.max(0, Math.floor(rank / REWIND_RETURNS) - ++failures);
    beam = checkpoints[checkpoint]!;
    rank = checkpoint * REWIND_RETURNS - 1;
  }
  return beam[0];
}

/**
 * Sorts unfinished linearizations from the most to the least promising, and removes redundant ones.
 * A linearization is redundant if a better one has the same `hash`, which means that the two are
 * equivalent, and a `lateness` that is at least as high, which means that it leaves as much room to
 * insert operations.
 */
function distinct(candidates: Candidate[]): Candidate[] {
  const latenessOf = new Map<number, number>();
  return candidates
    .sort(
      (a, b) => b.score - a.score || b.current.start - a.current.start || b.lateness - a.lateness,
    )
    .filter(
      ({ hash, lateness }) =>
        lateness > (latenessOf.get(hash) ?? -1) && latenessOf.set(hash, lateness),
    );
}
