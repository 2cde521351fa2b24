// Lists the other readings of a history that has passed. Every check of a whole history uses them.

import type { Operation } from '../history/operation.ts';
import type { Model } from '../model/model.ts';
import { type Ambiguity, likeliestDoubt, withStricterReadings } from './doubt.ts';
import { readHistory, type ReadHistory } from './read-history.ts';
import { ambiguityOf, rereadings, unconfirmedWarnings, withoutGuesses } from './weak-guess.ts';

/**
 * A reading under which a history must pass too. One without a `history` is impossible and has
 * warnings, or is possible but `lost`, so that the history cannot pass.
 */
export type SecondReading<I, O> =
  | {
      readonly history: readonly Operation<I, O>[];
      /** @param involved - the indices of the operations that contradict each other */
      describe(involved: readonly number[]): Ambiguity;
    }
  | {
      readonly history: undefined;
      readonly warnings: readonly string[];
      readonly lost: Ambiguity | undefined;
    };

/**
 * Yields the history with the stricter reading of its doubtful operations, and then that of each
 * other way to parse its file.
 *
 * @param first - the result of `readHistory` for the recorded history
 */
export function* secondReadings<S, I, O>(
  model: Model<S, I, O>,
  recorded: readonly Operation<I, O>[],
  { operations, doubts }: ReadHistory<I, O>,
  isLenient: boolean = false,
): Generator<SecondReading<I, O>, void> {
  if (doubts.length > 0) {
    const history = withoutGuesses(withStricterReadings(operations, doubts));
    yield { history, describe: (involved) => likeliestDoubt(model, history, doubts, involved) };
  }
  for (const other of rereadings(recorded)) {
    if (other.history === undefined) {
      yield { history: undefined, warnings: unconfirmedWarnings(other), lost: other.lost };
      continue;
    }
    const read = readHistory(model, other.history, isLenient);
    const history =
      read.doubts.length === 0 ? other.history : withStricterReadings(read.operations, read.doubts);
    yield { history, describe: (involved) => ambiguityOf(other, involved) };
  }
}
