import type { Attempt, Violation } from '../check-result.ts';
import type { Evidence } from '../model/decision.ts';
import type { Part } from '../history/partition.ts';
import type { Model } from '../model/model.ts';
import type { PartitionSearch } from '../search/partition-search.ts';
import { describeOperation, describeState } from './describe.ts';

/**
 * Converts a violation that a model-specific algorithm found in one partition to the public
 * `Violation` type, whose operation indices refer to the whole history.
 */
export function provenViolation<I, O>(part: Part<I, O>, evidence: Evidence): Violation<I, O> {
  const { kind, reason, culprit, operations } = evidence;
  return {
    ...locationOf(part, culprit),
    operations: toHistoryIndices(part, operations),
    kind,
    reason,
  };
}

/**
 * Builds the violation for a search that found no linearization. It reports the earliest-returning
 * operation that no legal order could include.
 */
export function searchedViolation<S, I, O>(
  model: Model<S, I, O>,
  part: Part<I, O>,
  search: PartitionSearch<S, I, O>,
): Violation<I, O> {
  const { longest, states } = search;
  const culprit = part.timeline.byReturn[longest.break]!;
  const operation = part.operations[culprit]!;
  const candidates = search.illegalCandidates();
  const attempt: Attempt = {
    prefix: toHistoryIndices(part, longest.order),
    state: describeState(model, states.get(longest.state)),
    candidates: toHistoryIndices(part, candidates),
  };
  const involved = candidates.includes(culprit) ? candidates : [...candidates, culprit];
  // Start the message with the key, unless there is none or it is the default empty key.
  const where = (part.key ?? '') === '' ? '' : `key ${JSON.stringify(part.key)}: `;
  return {
    ...locationOf(part, culprit),
    operations: toHistoryIndices(part, involved),
    // Do not reword this string. It is part of the failure signature in saved regressions.
    kind: `${kindOf(operation.input)} fits nowhere`,
    reason:
      `${where}${describeOperation(model, operation)} cannot be linearized. The longest ` +
      `valid sequence without it has ${longest.order.length} of ${part.operations.length} ` +
      `operations and ends in state ${attempt.state}`,
    attempt,
  };
}

function locationOf<I, O>(
  { key, operations, indices, leftOut = [] }: Part<I, O>,
  culprit: number,
): Pick<Violation<I, O>, 'partition' | 'partitionOperations' | 'index' | 'operation'> {
  return {
    partition: key,
    partitionOperations: operations.length + leftOut.length,
    index: indices[culprit]!,
    operation: operations[culprit]!,
  };
}

function toHistoryIndices(
  { indices }: Part<unknown, unknown>,
  locals: readonly number[],
): number[] {
  return locals.map((local) => indices[local]!);
}

/** Returns the `op` field of an input, or a generic name if it has none. */
export function kindOf(input: unknown): string {
  const { op } = (input ?? {}) as { op?: unknown };
  return typeof op === 'string' ? op : 'an operation';
}
