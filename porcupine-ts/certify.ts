// Verifies the linearization that was found for one part of a history, such as one key.

import type { Operation, OperationList } from './history/operation.ts';
import { NEVER, type Timeline } from './history/timeline.ts';
import { ModelError } from './model/model-error.ts';
import { ILLEGAL, type Model } from './model/model.ts';
import type { StepProbe } from './reading/step-probe.ts';

/**
 * Verifies that `order` is a linearization of one partition of a history, such as one key. The
 * order must contain every completed operation, respect real-time order, and be legal in the model.
 *
 * Every `ok` verdict goes through this check, whether it comes from the search or from a model's
 * `decide`.
 *
 * @param order - indices into the part's operations
 * @throws ModelError if the order is not a linearization
 */
export function certify<S, I, O>(
  model: Model<S, I, O>,
  part: { readonly operations: OperationList<I, O>; readonly timeline: Timeline },
  order: ArrayLike<number>,
  probe?: StepProbe,
): void {
  const isInvalidInThisWay = orderProblem(part.timeline, order);
  if (isInvalidInThisWay !== undefined) {
    throw new ModelError(model.name, `decide returned an order that ${isInvalidInThisWay}`);
  }
  // The model's `isLegalSequence` only returns true or false. If it is missing or returns false,
  // `replay` runs the model step by step and reports the illegal step.
  const sequence = (): Operation<I, O>[] =>
    Array.from(order, (index) => part.operations.at(index)!);
  if (model.isLegalSequence?.(sequence()) !== true) replay(model, part.operations, order, probe);
}

/**
 * Replays an order through the model from its initial state.
 *
 * The search has already found every step legal. If the model now disagrees, it is not
 * deterministic, and none of its verdicts can be trusted.
 *
 * @param order - indices into `operations`
 * @throws ModelError if the model rejects a step
 */
export function replay<S, I, O>(
  model: Model<S, I, O>,
  operations: OperationList<I, O>,
  order: ArrayLike<number>,
  probe?: StepProbe,
): void {
  let state = model.init();
  for (let place = 0; place < order.length; place++) {
    const index = order[place]!;
    const operation = operations.at(index)!;
    const { input, output } = operation;
    const after = model.step(state, input, output);
    if (after === ILLEGAL) {
      const otherPossibleCause =
        model.decide === undefined ? '' : ', or decide returned an invalid order';
      throw new ModelError(
        model.name,
        `step returned different results for the same state and operation ` +
          `(${JSON.stringify(input)})${otherPossibleCause}`,
      );
    }
    probe?.observe(state, operation, after);
    state = after;
  }
}

/**
 * Describes how a proposed linearization omits an operation or violates real-time order. Returns
 * undefined if the linearization has no such problem.
 */
function orderProblem(
  { operationCount, returnedCount, callAt, returnAt }: Timeline,
  order: ArrayLike<number>,
): string | undefined {
  const placed = new Uint8Array(operationCount);
  let returned = 0;
  let lastCall = -1;
  for (let place = 0; place < order.length; place++) {
    const operation = order[place]!;
    if (placed[operation] !== 0) return 'repeats an operation or contains an unknown index';
    placed[operation] = 1;
    if (returnAt[operation]! < lastCall) return 'contradicts real-time order';
    if (callAt[operation]! > lastCall) lastCall = callAt[operation]!;
    if (returnAt[operation] !== NEVER) returned++;
  }
  return returned === returnedCount ? undefined : 'omits a completed operation';
}
