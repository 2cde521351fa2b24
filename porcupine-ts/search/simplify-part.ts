import type { Part } from '../history/partition.ts';
import { timelineOf } from '../history/timeline.ts';
import type { Operation } from '../history/operation.ts';
import type { Model } from '../model/model.ts';

/**
 * Applies {@link Model.simplifyPending} to the pending operations of one partition. Each pending
 * operation doubles the search, so dropping those that no result depends on saves much time.
 */
export function simplifyPart<S, I, O>(model: Model<S, I, O>, part: Part<I, O>): Part<I, O> {
  const { operationCount, returnedCount } = part.timeline;
  if (model.simplifyPending === undefined || returnedCount === operationCount) return part;
  const simplify = model.simplifyPending(part.operations);
  return withPendingInputs(part, ({ input }) => simplify(input));
}

/**
 * Replaces the inputs of a partition's pending operations.
 * @param inputOf - returns undefined to leave an operation out
 */
export function withPendingInputs<I, O>(
  part: Part<I, O>,
  inputOf: (operation: Operation<I, O>) => I | undefined,
): Part<I, O> {
  const { operations, indices, timeline } = part;
  const { operationCount, entries } = timeline;
  const simpler: Operation<I, O>[] = [];
  const kept: number[] = [];
  const leftOut = [...(part.leftOut ?? [])];
  /** For each operation, its index in the simplified partition, or -1 if it is dropped. */
  const renumbered = new Int32Array(operationCount).fill(-1);
  for (const [number, operation] of operations.entries()) {
    const input = operation.return === undefined ? inputOf(operation) : operation.input;
    if (input === undefined) {
      leftOut.push(indices[number]!);
      continue;
    }
    renumbered[number] = kept.length;
    kept.push(indices[number]!);
    simpler.push(input === operation.input ? operation : { ...operation, input });
  }
  const left = entries
    .filter((entry) => renumbered[entry % operationCount] !== -1)
    .map(
      (entry) => renumbered[entry % operationCount]! + (entry < operationCount ? 0 : kept.length),
    );
  return {
    key: part.key,
    operations: simpler,
    indices: Int32Array.from(kept),
    leftOut,
    timeline: timelineOf(left, kept.length),
  };
}
