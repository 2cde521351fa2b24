// The general search for a linearization of one part of a history, such as one key. It builds an
// order one operation at a time. The order so far is the prefix, and the operations that real-time
// order allows next are the candidates.

import { ModelError } from '../model/model-error.ts';
import type { DeadStates, Model } from '../model/model.ts';
import type { Part } from '../history/partition.ts';
import type { Timeline } from '../history/timeline.ts';
import { NONE } from './candidates.ts';
import { ConfigurationTable } from './configuration-table.ts';
import { LongestPrefix } from './longest-prefix.ts';
import type { MemoryBudget } from './memory-budget.ts';
import { classify, NO_PREDECESSOR, type OperationClasses } from './operation-classes.ts';
import { PartialLinearizations } from './partial-linearizations.ts';
import { Prefix } from './prefix.ts';
import { NO_READ, ReadOnlyOperations } from './read-only.ts';
import { INITIAL_STATE, NO_STATE, States } from './states.ts';

/** The state of a search. `open` means undecided so far, and `exhausted` means out of memory. */
export type SearchOutcome = 'open' | 'ok' | 'illegal' | 'exhausted';

/**
 * A long search gets faster if it tries only one of several operations that have the same input and
 * output. Finding those duplicates costs as much as 3 to 20 steps (1.3 µs) per operation, which is
 * not worthwhile for most searches. The search therefore looks for duplicates only after it has
 * taken this many steps per operation.
 */
const STEPS_UNCLASSIFIED = 16;

/** Options for a {@link PartitionSearch}. */
export interface SearchOptions {
  /** Whether to record {@link PartitionSearch.partialLinearizations}. Default: false. */
  readonly verbose?: boolean;
  /**
   * After this many steps per operation, the search starts to try only one of several operations
   * that have the same input and output. Default: 16.
   */
  readonly stepsUnclassified?: number;
}

/**
 * A resumable depth-first search for a linearization of one partition of a history, such as a key.
 *
 * The search repeatedly appends an operation that both real-time order and the model allow next,
 * and backtracks when there is none. It never visits the same model state with the same set of
 * linearized operations twice. Legal read-only operations are appended immediately, which is safe
 * because they do not change the state and only unblock other operations.
 *
 * The search also skips:
 * - search states that an already visited one makes redundant ({@link ConfigurationTable})
 * - an operation if an identical one returns earlier and can go next ({@link OperationClasses})
 * - pending operations that would have no effect
 * - states that the model reports as dead ends
 *
 * A **step** is one application of the model to a state and an operation.
 */
export class PartitionSearch<S, I, O> {
  /** Steps made so far. */
  steps: number = 0;
  readonly states: States<S, I, O>;
  readonly longest: LongestPrefix = new LongestPrefix();

  private readonly model: Model<S, I, O>;
  private readonly part: Part<I, O>;
  private readonly timeline: Timeline;
  private readonly prefix: Prefix;
  private readonly visited: ConfigurationTable;
  private readonly readOnly: ReadOnlyOperations;
  private readonly isDead: DeadStates<S, I, O> | undefined;
  /**
   * For each operation, the longest partial linearization found that contains it. Undefined unless
   * the `verbose` option is set.
   */
  private readonly partials: PartialLinearizations | undefined;
  private classes: OperationClasses | undefined;
  private readonly classifyAt: number;
  /**
   * For each operation, 1 if it is pending and so may be left out of the order, and otherwise 0.
   */
  private readonly optional: Uint8Array;
  /**
   * The backtracking stack, as two parallel arrays. For each choice that the search has made, they
   * hold the number of linearized operations and the model state before that choice.
   */
  private readonly choiceLength: number[] = [];
  private readonly choiceState: number[] = [];
  private state: number = INITIAL_STATE;
  /** The next operation that the search will try to append to the current partial linearization. */
  private cursor: number = NONE;
  private outcome: SearchOutcome = 'open';

  constructor(
    model: Model<S, I, O>,
    part: Part<I, O>,
    memory: MemoryBudget,
    { verbose = false, stepsUnclassified = STEPS_UNCLASSIFIED }: SearchOptions = {},
  ) {
    const { operations, timeline } = part;
    this.model = model;
    this.part = part;
    this.timeline = timeline;
    this.states = new States(model, operations, memory);
    const prefix = new Prefix(timeline);
    this.prefix = prefix;
    this.visited = new ConfigurationTable(prefix.mask.length, prefix.returnedWords, memory);
    this.readOnly = new ReadOnlyOperations(model, part);
    this.isDead = model.deadStates?.(operations);
    this.partials = verbose ? new PartialLinearizations(operations.length) : undefined;
    this.classifyAt = stepsUnclassified * operations.length;
    this.optional = Uint8Array.from(operations, (operation) =>
      operation.return === undefined ? 1 : 0,
    );
    this.enter();
  }

  /**
   * Indices of the linearized operations, in order. Pending ones appear only if they took effect.
   */
  get linearization(): number[] {
    return this.prefix.toArray();
  }

  /**
   * For each operation, the longest legal partial linearization found that contains it. The result
   * has no duplicates, and is sorted longest first.
   */
  get partialLinearizations(): number[][] {
    if (this.outcome === 'ok') return [this.linearization];
    this.partials?.offer(this.prefix);
    return this.partials?.toArrays() ?? [];
  }

  /**
   * Runs for about `steps` steps, or until there is an outcome. It may overrun slightly to place a
   * batch of read-only operations.
   */
  advance(steps: number): SearchOutcome {
    const limit = this.steps + steps;
    while (this.outcome === 'open' && this.steps < limit) {
      if (this.cursor === NONE) this.backtrack();
      else this.tryCandidate(this.cursor);
    }
    return this.outcome;
  }

  /** Releases the search's memory. The outcome remains available. */
  release(): void {
    this.visited.release();
    this.states.release();
  }

  /**
   * Returns the completed operations that real-time order allows after the longest partial
   * linearization, but whose results the model rejects there. They are sorted by return time.
   */
  illegalCandidates(): number[] {
    const { longest, states } = this;
    const { byReturn, callAt, returnAt } = this.timeline;
    const placed = new Set(longest.order);
    const until = returnAt[byReturn[longest.front]!]!;
    return Array.from(byReturn.subarray(longest.front)).filter(
      (operation) =>
        !placed.has(operation) &&
        callAt[operation]! < until &&
        states.step(longest.state, operation) === NO_STATE,
    );
  }

  /**
   * Checks that the model is deterministic and does not mutate states, by repeating the model calls
   * that the search's verdict depends on.
   * @throws ModelError if the model now gives a different result or has mutated a state
   */
  assertPure(): void {
    this.states.assertUnchanged();
    this.assertRepeats(this.prefix.toArray(), this.state);
    if (this.longest.break >= 0) this.assertRepeats(this.longest.order, this.longest.state);
  }

  private assertRepeats(order: readonly number[], expected: number): void {
    let state = INITIAL_STATE;
    for (const operation of order) {
      state = this.states.step(state, operation);
      if (state === NO_STATE) break;
    }
    if (state === expected) return;
    throw new ModelError(this.model.name, 'step returned different results for the same arguments');
  }

  private tryCandidate(operation: number): void {
    this.cursor = this.prefix.candidates.after(operation, this.prefix.front);
    // Skip read-only operations, because they are added to the order as soon as they are legal.
    if (this.readOnly.has(operation) || this.hasEarlierTwin(operation)) return;
    this.steps++;
    const after = this.states.step(this.state, operation);
    if (after === NO_STATE) return;
    // Skip a pending operation that would not change the state here. It never has to take effect,
    // and applying it now would only prevent the search from applying it later.
    if (this.optional[operation] === 1 && after === this.state) return;
    this.choiceLength.push(this.prefix.length);
    this.choiceState.push(this.state);
    this.state = after;
    this.prefix.push(operation);
    this.enter();
  }

  /**
   * Returns true if an operation with the same input and output returns earlier and could also be
   * linearized next. The search then only needs to try that operation.
   */
  private hasEarlierTwin(operation: number): boolean {
    if (this.classes === undefined) return false;
    const twin = this.classes.predecessor[operation]!;
    return twin !== NO_PREDECESSOR && this.prefix.isCandidate(twin);
  }

  /**
   * Continues the search after an operation has been linearized. Appends all read-only operations
   * that are now legal. Then backtracks if the resulting search state has been visited before, or
   * if the model reports it as a dead end.
   */
  private enter(): void {
    if (this.steps >= this.classifyAt && this.classes === undefined) {
      this.classes = classify(this.part.operations, this.timeline);
    }
    this.placeReadOnly();
    if (this.prefix.complete) {
      this.outcome = 'ok';
      return;
    }
    if (this.isDead !== undefined) {
      const rank = this.readOnly.firstLeft(this.prefix);
      if (rank !== NO_READ && this.isDeadFor(rank)) {
        this.giveUp(rank);
        return;
      }
    }
    if (this.states.isFull) {
      this.outcome = 'exhausted';
      return;
    }
    const added = this.visited.add(this.prefix.front, this.state, this.prefix.mask);
    if (added === 'added') this.cursor = this.prefix.candidates.first(this.prefix.front);
    else if (added === 'present') this.giveUp(this.prefix.front);
    else this.outcome = 'exhausted';
  }

  private placeReadOnly(): void {
    const { prefix, readOnly, states, state } = this;
    let operation = prefix.candidates.firstReturned();
    while (operation !== NONE) {
      if (readOnly.has(operation)) {
        this.steps++;
        const after = states.step(state, operation);
        if (after === state) prefix.push(operation);
        else if (after !== NO_STATE) readOnly.refuse(this.part.operations[operation]!.input);
      }
      // Look up the next operation only now that the current one has been linearized, because
      // real-time order may now allow additional operations to come next.
      operation = prefix.candidates.nextReturned(operation);
    }
  }

  private isDeadFor(rank: number): boolean {
    const read = this.part.operations[this.timeline.byReturn[rank]!]!;
    return this.isDead!(this.states.get(this.state), read);
  }

  private backtrack(): void {
    this.giveUp(this.prefix.front);
  }

  /**
   * Backtracks, because no extension of the current order can include the operation
   * `timeline.byReturn[breakAt]`.
   */
  private giveUp(breakAt: number): void {
    this.longest.offer(this.prefix, this.state, breakAt);
    this.partials?.offer(this.prefix);
    if (this.choiceLength.length === 0) this.outcome = 'illegal';
    else this.undoChoice();
  }

  private undoChoice(): void {
    const length = this.choiceLength.pop()!;
    const operation = this.prefix.at(length);
    this.state = this.choiceState.pop()!;
    this.prefix.truncate(length);
    this.longest.truncated(length);
    this.partials?.truncated(length);
    this.cursor = this.prefix.candidates.after(operation, this.prefix.front);
  }
}
