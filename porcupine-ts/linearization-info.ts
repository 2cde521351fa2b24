// Converts the result of a check to plain data for a viewer. The result has one part for each
// partition of the history, such as each key.

import { type Annotation, validAnnotations } from './annotation.ts';
import type { CheckResult, CheckVerdict, PartResult, UnknownReason } from './check-result.ts';
import { describeCall, describeMetadata, describeState } from './explain/describe.ts';
import type { Operation } from './history/operation.ts';
import { operationsOf, type AnyHistory } from './history/recorded.ts';
import { ILLEGAL, type Model } from './model/model.ts';
import { ModelError } from './model/model-error.ts';
import { withoutStaleShortcuts } from './model/built-in.ts';
import { readHistory } from './reading/read-history.ts';

/**
 * Everything needed to visualise a checked history, as plain JSON with the model's descriptions
 * already applied. Operations are identified by their index in the history.
 */
export interface LinearizationInfo {
  /** Name of the model. */
  readonly model: string;
  readonly verdict: CheckVerdict;
  /** Why the check did not finish. Set if and only if the verdict is `unknown`. */
  readonly reason?: UnknownReason;
  /** The number of search steps that the check took. A step applies the model once. */
  readonly steps: number;
  readonly operations: readonly DescribedOperation[];
  readonly parts: readonly DescribedPart[];
  readonly annotations: readonly Annotation[];
}

/** An operation, described for display. */
export interface DescribedOperation {
  readonly clientId: string | number;
  readonly call: number;
  /** Timestamp of the return. Absent if the operation is pending. */
  readonly return?: number;
  /** Input and output on one line. */
  readonly description: string;
  /** The metadata on one line; absent if there is none. */
  readonly metadata?: string;
}

/** One partition of the history, such as one key, in the form that the viewer displays. */
export interface DescribedPart {
  /** The partition key. Absent if the model does not partition. */
  readonly key?: string;
  readonly verdict: CheckVerdict;
  /** The history indices of the operations in this partition, in ascending order. */
  readonly operations: readonly number[];
  /** Why this partition is not linearizable. Set if and only if the verdict is `illegal`. */
  readonly violation?: DescribedViolation;
  /** The distinct states that the linearizations pass through, starting with the initial state. */
  readonly states: readonly string[];
  /**
   * The longest legal orders that were found for this partition (see {@link PartResult}). A
   * partition that is not linearizable has at least one such order, which may be empty.
   */
  readonly partialLinearizations: readonly DescribedLinearization[];
}

/** Why a partition of the history, such as one key, is not linearizable. */
export interface DescribedViolation {
  /** The index of the operation that exposes the violation, such as a stale read. */
  readonly operation: number;
  /** The indices of all operations that the explanation of the violation mentions. */
  readonly operations: readonly number[];
  readonly kind: string;
  readonly reason: string;
}

/** A complete linearization or a legal prefix of one. */
export interface DescribedLinearization {
  readonly operations: readonly number[];
  /**
   * For each operation in this order, the model's state after it, as an index into
   * `DescribedPart.states`. It is -1 if the state was omitted to stay within {@link InfoLimits}.
   */
  readonly states: readonly number[];
  /**
   * The operations that real-time order allows at the end of this order, but whose results the
   * model rejects there.
   */
  readonly illegalNext: readonly number[];
}

/**
 * Limits on the size of the data for the viewer. Without limits, the size can be quadratic in the
 * length of the history, because every state of a growing list is stored, and because a long search
 * can find many partial linearizations.
 */
export interface InfoLimits {
  /**
   * The maximum total number of operations in the partial linearizations of one partition. The
   * longest partial linearizations are kept, and at least one is always kept. Default: no limit.
   */
  readonly places?: number;
  /**
   * The maximum total length of the state descriptions of one partition, in characters. Default: no
   * limit.
   */
  readonly stateCharacters?: number;
}

/**
 * Converts the result of a verbose check to plain JSON for display.
 *
 * @param history - the history that was checked; for events, the result of {@link operationsOf}
 * @param result - the result of a check with `verbose: true`
 * @param annotations - notes to display; default: none
 * @param limits - size limits; default: none
 * @throws TypeError if the result is not verbose, or an annotation is malformed
 */
export function linearizationInfo<S, I, O>(
  model: Model<S, I, O>,
  given: AnyHistory<I, O>,
  result: CheckResult<I, O>,
  annotations: readonly Annotation[] = [],
  limits: InfoLimits = {},
): LinearizationInfo {
  const history = readHistory(model, operationsOf(given, model.name)).operations;
  const own = withoutStaleShortcuts(model);
  const { parts, reason, steps, verdict } = result;
  if (parts === undefined) throw new TypeError('the check must be verbose: pass verbose: true');
  return {
    model: model.name,
    verdict,
    ...(reason === undefined ? {} : { reason }),
    steps,
    operations: history.map((operation) => describe(own, operation)),
    parts: parts.map((part) => describePart(own, history, part, limits)),
    annotations: validAnnotations(annotations),
  };
}

function describe<S, I, O>(model: Model<S, I, O>, operation: Operation<I, O>): DescribedOperation {
  const { clientId, call, return: end } = operation;
  const metadata = describeMetadata(model, operation.metadata);
  return {
    clientId,
    call,
    ...(end === undefined ? {} : { return: end }),
    description: describeCall(model, operation),
    ...(metadata === undefined ? {} : { metadata }),
  };
}

function describePart<S, I, O>(
  model: Model<S, I, O>,
  history: readonly Operation<I, O>[],
  part: PartResult<I, O>,
  limits: InfoLimits,
): DescribedPart {
  const { key, verdict, operations, violation } = part;
  const states = new StateTexts(model, limits.stateCharacters);
  const partialLinearizations = ordersOf(part, limits).map((order) => {
    let state = model.init();
    const after = order.map((index) => {
      const { input, output } = history[index]!;
      const next = model.step(state, input, output);
      if (next === ILLEGAL) {
        throw new ModelError(model.name, 'step returned different results for the same arguments');
      }
      state = next;
      return states.numberOf(state);
    });
    const illegalNext = candidatesAfter(history, operations, order).filter((index) => {
      const { input, output } = history[index]!;
      return model.step(state, input, output) === ILLEGAL;
    });
    return { operations: order, states: after, illegalNext };
  });
  return {
    ...(key === undefined ? {} : { key }),
    verdict,
    operations,
    ...(violation === undefined
      ? {}
      : {
          violation: {
            operation: violation.index,
            operations: violation.operations,
            kind: violation.kind,
            reason: violation.reason,
          },
        }),
    states: states.texts,
    partialLinearizations,
  };
}

/**
 * Returns a part's longest partial linearizations, as many as fit within the limit on their total
 * length. For an illegal part, it returns at least one.
 */
function ordersOf<I, O>(
  { verdict, partialLinearizations }: PartResult<I, O>,
  { places = Infinity }: InfoLimits,
): readonly (readonly number[])[] {
  if (verdict === 'illegal' && partialLinearizations.length === 0) return [[]];
  let left = places;
  return partialLinearizations.filter((order, number) => {
    left -= order.length;
    return left >= 0 || number === 0;
  });
}

/** Collects distinct state descriptions, starting with the initial state. */
class StateTexts<S> {
  private readonly numbers = new Map<string, number>();
  private readonly model: Pick<Model<S, unknown, unknown>, 'init' | 'describeState'>;
  private left: number;

  constructor(
    model: Pick<Model<S, unknown, unknown>, 'init' | 'describeState'>,
    characters: number = Infinity,
  ) {
    this.model = model;
    this.left = characters;
    this.numberOf(model.init());
  }

  get texts(): string[] {
    return [...this.numbers.keys()];
  }

  /** Returns the index of a state's description, or -1 once the character limit is reached. */
  numberOf(state: S): number {
    if (this.left < 0) return -1;
    const text = describeState(this.model, state);
    // Charge every state description to the character limit, even one that is already stored. The
    // limit then also bounds the time that is spent on formatting states.
    this.left -= text.length;
    const number = this.numbers.get(text) ?? this.numbers.size;
    this.numbers.set(text, number);
    return number;
  }
}

/**
 * Returns the operations that real-time order allows to be linearized next. An operation qualifies
 * if it was called before every other remaining operation returned.
 */
function candidatesAfter(
  history: readonly Operation<unknown, unknown>[],
  operations: readonly number[],
  order: readonly number[],
): number[] {
  const placed = new Set(order);
  const left = operations.filter((index) => !placed.has(index));
  let firstReturn = Infinity;
  for (const index of left) {
    firstReturn = Math.min(firstReturn, history[index]!.return ?? Infinity);
  }
  return left.filter((index) => history[index]!.call <= firstReturn);
}
