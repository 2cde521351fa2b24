/**
 * The model of a store in which keys expire, or operations choose. Its state is the set of all
 * stores that the results so far allow.
 *
 * The checker first tries only the likely expiries. Each store that it reaches in that way is
 * possible, so a pass is certain. Before it reports a violation, it tries all that could matter.
 */
import type { VersionedKvOutput } from '../../porcupine-ts/index.ts';
import type { Decision } from '../../porcupine-ts/model/decision.ts';
import { ILLEGAL } from '../../porcupine-ts/model/model.ts';
import type { versionedKvModel } from '../../porcupine-ts/models/versioned-kv.ts';
import { UserCodeError } from '../../framework/common/user-code-error.ts';
import { callText, valueText } from '../../framework/common/value-text.ts';
import { explainViolation, narrowed } from '../../framework/definitions/judge/explain-violation.ts';
import {
  checkByGroups,
  LAST,
  lastOperation,
  type TimedOperation,
  type WatchedModel,
} from './key-groups.ts';
import { likelyOrder } from './likely-order.ts';
import { describeKvCall, OPERATIONS, type CallArgs } from './operations.ts';
import { allTimers, likelyTimers, Stepper, type Stores, type StoresModel } from './stepper.ts';
import { storeModel, type Operations } from './store-model.ts';
import { withoutTimes, type TimedInput, type Times } from './timed-input.ts';
import { isDue, isOverdue, type TimedStore } from './timed-store.ts';
import { describeWrongTime } from './wrong-time.ts';

/** The model of one check, which has its own limits. */
export class PossibleStores {
  readonly model: StoresModel;
  /** Returns true if the model has dropped some stores, so that a violation proves nothing. */
  readonly hasOverflowed: () => boolean;
  private readonly operations: Operations;
  private readonly plain: ReturnType<typeof storeModel>;
  /** The last order that has been replayed, which the checker would replay again. */
  private replayed: { order: readonly TimedOperation[]; stores: Stores[] | undefined } | undefined;

  /** @param ofKey the model of the operations on one key */
  constructor(ofKey: typeof versionedKvModel, operations: Operations = OPERATIONS) {
    this.operations = { ...operations, [LAST]: lastOperation };
    this.plain = storeModel(ofKey, this.operations);
    const { model, hasOverflowed } = this.undivided();
    this.model = { ...model, decide: (part) => this.decideByGroups(part.operations) };
    this.hasOverflowed = hasOverflowed;
  }

  /** Returns the stores before and after each operation, if it finds the order to be legal. */
  storesAlong(order: readonly TimedOperation[]): Stores[] | undefined {
    const last = this.replayed?.order;
    if (last?.length !== order.length || last.some((one, i) => one !== order[i])) {
      const stores = this.stepper(likelyTimers).replay(order) ?? this.stepper().replay(order);
      this.replayed = { order, stores };
    }
    return this.replayed!.stores;
  }

  private stepper(firing = allTimers, used?: Set<string>): Stepper {
    return new Stepper(this.plain, this.operations, firing, used);
  }

  /** Returns a model that searches all of its operations together. */
  private undivided(): WatchedModel<Stores> {
    const { plain } = this;
    const used = new Set<string>();
    const all = this.stepper(allTimers, used);
    const model: StoresModel = {
      ...all.model(),
      findOrder: (part) => likelyOrder(this.stepper(likelyTimers, used).model(), part.operations),
      isLegalSequence: (order) => this.storesAlong(order) !== undefined,
      describeState: (stores) =>
        [...new Set(stores.map(({ entries }) => plain.describeState!(entries)))].join(' or '),
      describeOperation: (input, output) => plain.describeOperation!(withoutTimes(input), output),
      describeMismatch: (stores, input, output) => this.describeMismatch(stores, input, output),
    };
    return { model, used, hasOverflowed: () => all.hasOverflowed };
  }

  private decideByGroups(operations: readonly TimedOperation[]): Decision | undefined {
    try {
      const found = checkByGroups(operations, () => this.undivided());
      if (found === undefined) return undefined;
      if ('order' in found) {
        const isLegal = this.storesAlong(found.order.map((i) => operations[i]!)) !== undefined;
        return isLegal ? { verdict: 'ok', order: found.order } : undefined;
      }
      const { model, indices, result } = found.illegal;
      const own = indices.map((i) => operations[i]!);
      const violation = result.violation!;
      const causes = narrowed(model, own, violation).operations;
      return {
        verdict: 'illegal',
        kind: violation.kind,
        reason: explainViolation(model, own, violation, labelOf(violation.operation.input)),
        culprit: indices[violation.index]!,
        operations: [...causes, violation.index].map((i) => indices[i]!),
      };
    } catch (error) {
      // A declaration may fail in a group that still lacks some of its keys.
      if (error instanceof UserCodeError) return undefined;
      throw error;
    }
  }

  private describeMismatch(
    stores: Stores,
    input: TimedInput,
    output: VersionedKvOutput | undefined,
  ): string {
    const isLegal = (store: TimedStore): boolean =>
      this.stepper(likelyTimers).step([store], input, output) !== ILLEGAL;
    const wrongTime = output !== undefined && describeWrongTime(stores, input.times, isLegal);
    if (typeof wrongTime === 'string') return wrongTime;
    const store = withoutOverdue(stores[0]!, input.times);
    const results = this.stepper().resultsOf(store, input);
    if (results.length > 1) return `the result would be one of ${valueText(results)}`;
    const mismatch = this.plain.describeMismatch!(store.entries, withoutTimes(input), output);
    const isOnly = stores.length === 1 && !store.timers.some((one) => isDue(one, input.times));
    return isOnly ? mismatch : `in one of the possible states, ${mismatch}`;
  }
}

/** Formats a call without the times in its input. */
export function labelOf(input: TimedInput): string {
  const { args } = input as unknown as CallArgs;
  return args === undefined ? callText(withoutTimes(input)) : describeKvCall(input.op, args);
}

/** Returns the store after the timers that must have fired by these times. */
function withoutOverdue(store: TimedStore, times: Times): TimedStore {
  const overdue = store.timers.find((timer) => isOverdue(timer, times));
  return overdue === undefined ? store : withoutOverdue(store.fire(overdue).next, times);
}
