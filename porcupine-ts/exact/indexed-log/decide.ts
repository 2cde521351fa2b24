import type { Operation } from '../../history/operation.ts';
import type { Part } from '../../history/partition.ts';
import type { Decision } from '../../model/decision.ts';
import { IndexedLog, type LogEffect } from './indexed-log.ts';

/**
 * Decides whether the history of a log is linearizable, given that appends return their index. The
 * indices allow only one order: the appends sorted by index, with the reads between them. This
 * function builds that order, and checks it against real time with `placeBlocks`. If an entry must
 * exist but no completed append returned its index, the entry is attributed to a pending append.
 *
 * Returns undefined if a completed append has an unknown index.
 *
 * For n operations whose reads return m entries in total, this function takes O(n log n + m) time.
 *
 * @param effectOf - returns effects with one-based indices
 * @param firstIndex - the number of the first index, as used in messages
 */
export function decideIndexedLog<I, O>(
  part: Part<I, O>,
  effectOf: (operation: Operation<I, O>) => LogEffect,
  firstIndex: number,
): Decision | undefined {
  const log = new IndexedLog(part, part.operations.map(effectOf), firstIndex);
  if (!log.qualifies()) return undefined;
  return log.decide(log.findEntries() ?? log.fillBlock());
}
