// Reduces an illegal history to the few results that contradict each other. Each attempt to drop
// some results is called a trial.

import type { Violation } from '../check-result.ts';
import type { Operation } from '../history/operation.ts';
import type { Part } from '../history/partition.ts';
import { buildTimeline } from '../history/timeline.ts';
import type { Model } from '../model/model.ts';
import { ddmin } from './ddmin.ts';
import { Relaxation, returnedByCall } from './relaxation.ts';
import { hasNoEffect } from '../reading/doubt.ts';
import { simplifyPart } from '../search/simplify-part.ts';
import { searchRelaxed } from './relaxed-search.ts';
import { StatesBefore } from './states-before.ts';
import { withoutStaleShortcuts } from '../model/built-in.ts';
import { readHistory } from '../reading/read-history.ts';
import { MALFORMED } from '../reading/unchecked.ts';

/** Options for {@link minimise}. */
export interface MinimiseOptions {
  /**
   * The maximum total number of steps that the minimiser may spend. Each attempt to drop results
   * costs half a step per operation, plus the steps of any linearizability search that it needs.
   * When the steps run out, the smallest contradiction so far is returned. A step takes at most
   * about a microsecond. Default: 2,000,000.
   */
  readonly maxSteps?: number | undefined;
}

/** The smallest contradiction found in an illegal history. */
export interface MinimalHistory<I, O> {
  /**
   * The operations whose results contradict each other, in call order. All indices in this type
   * refer to the original history.
   */
  readonly core: readonly number[];
  /**
   * The indices of the operations whose results are ignored. Each of them may have taken effect at
   * any time after its call, or never. In every case, the operations in `core` still contradict
   * each other.
   */
  readonly relaxed: readonly number[];
  /**
   * The indices of the operations that returned before any operation in `core` was called. The
   * operations in `core` contradict each other no matter which of these earlier operations took
   * effect, or in which order.
   */
  readonly before: readonly number[];
  /**
   * An illegal history that consists of the operations in `core`, `relaxed` and `before`. Those in
   * `relaxed` are pending, and those in `before` have no results.
   */
  readonly history: readonly Operation<I, O>[];
  /**
   * True if dropping any one result from `core` removes the contradiction, or makes it too
   * expensive to prove. False if the step budget ran out before every result was tried.
   */
  readonly isMinimal: boolean;
}

/** The default of {@link MinimiseOptions.maxSteps}. */
const MAX_STEPS = 2_000_000;
/** The step limit for one attempt to prove a smaller contradiction is never set lower than this. */
const TRIAL_STEPS_MIN = 25_000;
/**
 * The step limit for each attempt to prove a smaller contradiction is this multiple of the steps
 * that the first attempt took. Later attempts need more steps because they treat more operations as
 * pending.
 */
const TRIAL_FACTOR = 4;
/**
 * The minimiser first looks for a contradiction among the operations near the violation. It starts
 * with this many operations on each side.
 */
const WINDOW_FIRST = 4;
/**
 * The maximum number of operations that the minimiser tries to reduce. If a violation needs more,
 * it usually depends on most of them. For example, proving that a queue lost an element needs the
 * result of every dequeue.
 */
const MAX_WINDOW = 10_000;
/**
 * The enumeration of the earlier states lets operations repeat, so it can miss a contradiction. Up
 * to this many operations, a trial then also searches with the earlier operations pending.
 */
const MAX_SEARCHED_TWICE = 12;

/**
 * Finds a minimal set of operations in an illegal history whose results contradict each other,
 * using delta debugging (see {@link ddmin}). All other operations are relaxed rather than removed,
 * so the result still proves the violation (see {@link Relaxation}).
 *
 * Minimal means that no single result can be dropped. A different, smaller set may exist. The
 * result is deterministic.
 *
 * @param violation - the violation that `checkOperations` reported for this history and model
 */
export function minimise<S, I, O>(
  model: Model<S, I, O>,
  recorded: readonly Operation<I, O>[],
  violation: Violation<I, O>,
  options: MinimiseOptions = {},
): MinimalHistory<I, O> {
  const { operations: history, hasNaN } = readHistory(model, recorded);
  const part = partOf(model, history, violation);
  const usable = withoutStaleShortcuts(model);
  const trials = new Trials(
    hasNaN ? withoutDecide(usable) : usable,
    part,
    options.maxSteps ?? MAX_STEPS,
  );
  const kept =
    violation.kind === MALFORMED
      ? [part.indices.indexOf(violation.index)]
      : shrink(trials, part, violation);
  const { operations, indices } = trials.relaxation.keeping(kept);
  const core = new Set(kept.map((operation) => part.indices[operation]!));
  const start = trials.startOf(kept);
  const { returnAt } = part.timeline;
  const before = new Set(part.indices.filter((_, operation) => returnAt[operation]! < start));
  return {
    core: [...core],
    relaxed: Array.from(indices).filter((index) => !core.has(index) && !before.has(index)),
    before: [...before],
    history: operations.map((operation, place) => {
      const index = indices[place]!;
      return before.has(index) ? { ...operation, return: history[index]!.return } : operation;
    }),
    isMinimal: !trials.isExhausted,
  };
}

/** Returns the partition of the history, such as one key, that contains the violation. */
function partOf<S, I, O>(
  model: Model<S, I, O>,
  history: readonly Operation<I, O>[],
  { partition }: Violation<I, O>,
): Part<I, O> {
  const indices = Int32Array.from(history.keys()).filter(
    (index) =>
      model.partitionKey?.(history[index]!.input) === partition && !hasNoEffect(history[index]!),
  );
  const operations = Array.from(indices, (index) => history[index]!);
  return { key: partition, operations, indices, timeline: buildTimeline(operations) };
}

/** Returns a minimal set of operations whose results contradict each other, in call order. */
function shrink<I, O>(
  trials: Trials<I, O>,
  part: Part<I, O>,
  { operations, index }: Violation<I, O>,
): number[] {
  const { returnAt, callAt } = part.timeline;
  const returned = returnedByCall(part);
  const culprit = part.indices.indexOf(index);
  const named = new Set([...operations, index]);
  const isEvidence = (operation: number): boolean => named.has(part.indices[operation]!);
  const last = returned.filter(isEvidence).reduce((a, b) => Math.max(a, returnAt[b]!), 0);
  // Try dropping everything that returned after the operation that exposes the violation.
  const until = [returnAt[culprit]!, last]
    .map((end) => returned.filter((operation) => returnAt[operation]! <= end))
    .find((some) => trials.isIllegal(some));
  const scope = until ?? returned;
  const evidence = scope.filter(isEvidence);
  const start = firstWindow(trials, scope, evidence, isEvidence) ?? scope;
  if (start.length > MAX_WINDOW) {
    trials.giveUp();
    return [...start];
  }
  // Try to drop the results of reads before those of writes. A write whose result is dropped
  // becomes a pending write, which slows down every later linearizability check.
  const rank = (operation: number): number =>
    isEvidence(operation) ? 2 : trials.isReadOnly(operation) ? 0 : 1;
  const groups = [0, 1].map((wanted) => start.filter((operation) => rank(operation) === wanted));
  let kept = start;
  for (const group of groups) {
    const members = new Set(group);
    const others = kept.filter((operation) => !members.has(operation));
    kept = [...ddmin(group, (some) => trials.isIllegal([...some, ...others])), ...others];
  }
  const byRank = kept.toSorted((a, b) => rank(a) - rank(b) || callAt[a]! - callAt[b]!);
  return ddmin(byRank, (some) => trials.isIllegal(some)).toSorted(
    (a, b) => callAt[a]! - callAt[b]!,
  );
}

/**
 * Returns a small set of operations around the violation that is contradictory on its own. It tries
 * a window of neighbouring operations, and doubles the window until it is contradictory. Returns
 * undefined if no window is.
 */
function firstWindow<I, O>(
  trials: Trials<I, O>,
  scope: readonly number[],
  evidence: readonly number[],
  isEvidence: (operation: number) => boolean,
): readonly number[] | undefined {
  if (trials.isIllegal(evidence)) return evidence;
  const middle = scope.findLastIndex(isEvidence);
  for (let size = WINDOW_FIRST; size < Math.min(scope.length, MAX_WINDOW); size *= 2) {
    const window = scope.filter(
      (operation, place) => Math.abs(place - middle) <= size || isEvidence(operation),
    );
    if (trials.isIllegal(window)) return window;
  }
  return undefined;
}

/**
 * Runs trials, each of which checks whether a subset of the results is still contradictory.
 * Enforces a step limit per trial and a total budget.
 */
class Trials<I, O> {
  readonly relaxation: Relaxation<I, O>;
  private readonly model: Model<unknown, I, O>;
  private readonly part: Part<I, O>;
  private stepsLeft: number;
  private trialSteps = Infinity;
  private readonly statesBefore: StatesBefore<unknown, I, O>;
  /**
   * Records how the most recent contradiction was proved. The proof must account for the operations
   * that returned before the contradictory ones were called. True if it did so by trying every
   * state that those earlier operations can produce. False if it treated them as pending.
   */
  private hasStart = false;

  constructor(model: Model<unknown, I, O>, part: Part<I, O>, maxSteps: number) {
    this.relaxation = new Relaxation(part);
    this.model = model;
    this.part = part;
    this.stepsLeft = maxSteps;
    this.statesBefore = new StatesBefore(model, part);
  }

  /**
   * Returns the time at which the most recent proof of a contradiction starts. If the proof tried
   * every state that the earlier operations can produce, it starts at the first call among the
   * operations in `kept`. Otherwise it covers the whole history, and the result is 0. The time is
   * an index into the time-ordered list of calls and returns.
   */
  startOf(kept: readonly number[]): number {
    return this.hasStart ? this.firstCall(kept) : 0;
  }

  /**
   * Sets the remaining step budget to 0, so that minimising stops and reports `isMinimal: false`.
   */
  giveUp(): void {
    this.stepsLeft = 0;
  }

  /** True once the step budget is used up. */
  get isExhausted(): boolean {
    return this.stepsLeft <= 0;
  }

  /** Returns true if the operation's result shows that it changed nothing. */
  isReadOnly(operation: number): boolean {
    const { input, output } = this.part.operations[operation]!;
    return output !== undefined && this.model.isReadOnly?.(input, output) === true;
  }

  /**
   * Returns true if the results of these operations contradict each other, with all other results
   * ignored. Returns false if that cannot be proved within the step limit.
   */
  isIllegal(kept: readonly number[]): boolean {
    if (this.isExhausted || kept.length === 0) return false;
    const relaxed = this.relaxation.keeping(kept);
    this.stepsLeft -= relaxed.operations.length / 2;
    const decision = this.model.decide?.(relaxed);
    if (decision !== undefined) {
      if (decision.verdict === 'illegal') this.hasStart = false;
      return decision.verdict === 'illegal';
    }
    const start = this.firstCall(kept);
    const rest = this.relaxation.keeping(kept, start);
    const states = this.statesBefore.at(start, relaxed.operations);
    if (states?.every((state) => this.search({ ...this.model, init: () => state }, rest))) {
      this.hasStart = true;
      return true;
    }
    const maySearchAll = states === undefined || relaxed.operations.length <= MAX_SEARCHED_TWICE;
    const isIllegal = maySearchAll && this.search(this.model, relaxed);
    if (isIllegal) this.hasStart = false;
    return isIllegal;
  }

  private search(model: Model<unknown, I, O>, part: Part<I, O>): boolean {
    const limit = Math.min(this.trialSteps, this.stepsLeft);
    const { isIllegal, steps } = searchRelaxed(model, simplifyPart(model, part), limit);
    this.stepsLeft -= steps;
    if (this.trialSteps === Infinity) {
      this.trialSteps = Math.max(TRIAL_STEPS_MIN, TRIAL_FACTOR * steps);
    }
    return isIllegal;
  }

  private firstCall(kept: readonly number[]): number {
    const { callAt } = this.part.timeline;
    return kept.reduce((least, operation) => Math.min(least, callAt[operation]!), Infinity);
  }
}

function withoutDecide<S, I, O>({ decide: _decide, ...model }: Model<S, I, O>): Model<S, I, O> {
  return model;
}
