import { checkOperations, checkOperationsAsync } from './check.ts';
import type { CheckOptions } from './check-options.ts';
import type { CheckResult } from './check-result.ts';
import { type Event, operationsOf } from './history/events.ts';
import type { Model } from './model/model.ts';

/**
 * Like {@link checkOperations}, for a history given as a chronological list of calls and returns.
 * An event's index serves as its timestamp, and a call without a return is pending.
 *
 * Indices in the result refer to the operations in call order, as returned by {@link operationsOf}.
 * An operation's `call` and `return` are the indices of its events.
 *
 * @throws HistoryError with the index of the invalid event
 */
export function checkEvents<S, I, O>(
  model: Model<S, I, O>,
  events: readonly Event<I, O>[],
  options: CheckOptions = {},
): CheckResult<I, O> {
  return checkOperations(model, operationsOf(events), options);
}

/** Like {@link checkEvents}, but yields to the event loop as {@link checkOperationsAsync} does. */
export async function checkEventsAsync<S, I, O>(
  model: Model<S, I, O>,
  events: readonly Event<I, O>[],
  options: CheckOptions = {},
): Promise<CheckResult<I, O>> {
  return checkOperationsAsync(model, operationsOf(events), options);
}
