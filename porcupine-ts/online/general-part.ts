import { describeOperation, describeState } from '../explain/describe.ts';
import { kindOf } from '../explain/violation.ts';
import type { Model } from '../model/model.ts';
import { INITIAL_STATE, NO_STATE, States } from '../search/states.ts';
import { ConfigurationSet } from './configuration-set.ts';
import type { OnlineOperation } from '../model/online-operation.ts';
import type { OnlineBudget, OnlineOutcome, OnlinePart } from '../model/online-part.ts';
import { clearBit, hasBit, OpenSlots, setBit } from './open-slots.ts';
import { Queue } from './queue.ts';
import type { StepProbe } from '../reading/step-probe.ts';

/**
 * The checker stores every model state that it has seen in a table. To free memory, it rebuilds the
 * table when there are this many times more stored states than possibilities that it still tracks.
 * A possibility is a model state and the set of operations that have taken effect.
 */
const STATES_SLACK = 4;
const STATES_MIN = 64;
/** Maximum number of possible states that an explanation lists. */
const STATES_NAMED = 3;

/**
 * Checks one partition of a history online for any model, using **just-in-time linearization**
 * (Lowe, "Testing for linearizability", 2017, section 5).
 *
 * The checker processes the calls and returns in order, and tracks every possible configuration: a
 * state, plus the in-progress operations that have taken effect. Operations take effect as late as
 * possible. When an operation x returns, each configuration without x is extended by every sequence
 * of in-progress operations that ends in x. Read-only operations take effect as soon as they are
 * legal. If no configuration is left, the partition is not linearizable.
 *
 * An operation's result determines when it can take effect, so the checker waits at a return until
 * all operations in progress there have returned or been abandoned. Processed events are discarded.
 */
export class GeneralPart<S, I, O> implements OnlinePart<I, O> {
  outcome: OnlineOutcome<I, O> = 'open';

  private readonly model: Model<S, I, O>;
  private readonly budget: OnlineBudget;
  private readonly slots: OpenSlots<I, O>;
  private readonly probe: StepProbe | undefined;
  private states: States<S, I, O>;
  /** The calls and returns that the checker has received but not processed yet. */
  private readonly queue = new Queue<QueuedEvent<I, O>>();
  private queuedCalls = 0;
  /**
   * Number of operations whose call has been processed, and that have neither returned nor been
   * abandoned.
   */
  private unsettled = 0;
  /**
   * The possible configurations (a state, and which open operations have taken effect) after the
   * events processed so far.
   */
  private current = new ConfigurationSet();
  /**
   * Two scratch sets that are used while the return of an operation is processed. Each entry is a
   * model state and the set of operations that have taken effect. `following` collects the entries
   * in which the returning operation has taken effect, and `visited` those in which it has not yet.
   */
  private following = new ConfigurationSet();
  private readonly visited = new ConfigurationSet();
  private maskBefore: Int32Array = new Int32Array(0);
  private maskAfter: Int32Array = new Int32Array(0);

  constructor(model: Model<S, I, O>, budget: OnlineBudget, probe?: StepProbe) {
    this.probe = probe;
    this.model = model;
    this.budget = budget;
    this.slots = new OpenSlots(
      ({ input, output }) => output !== undefined && model.isReadOnly?.(input, output) === true,
    );
    this.states = new States(model, this.slots.operations);
    this.current.reset(this.slots.optional);
    this.current.add(INITIAL_STATE, this.slots.optional, 0);
  }

  get held(): number {
    return this.slots.size + this.queuedCalls;
  }

  call(operation: OnlineOperation<I, O>): void {
    this.queue.push({ operation, isReturn: false });
    this.queuedCalls++;
    this.advance();
  }

  settle(operation: OnlineOperation<I, O>): void {
    if (this.slots.has(operation)) this.unsettled--;
    if (operation.return !== undefined) this.queue.push({ operation, isReturn: true });
    this.advance();
  }

  private advance(): void {
    while (this.outcome === 'open') {
      const event = this.queue.first();
      if (event === undefined) return;
      const { operation, isReturn } = event;
      if (isReturn) {
        if (this.unsettled > 0) return;
        this.passReturn(operation);
      } else {
        this.slots.take(operation);
        this.queuedCalls--;
        if (operation.open) this.unsettled++;
      }
      this.queue.shift();
    }
  }

  /**
   * Processes the return of an operation. Computes every way in which the operation can have taken
   * effect by now, and reports a violation if there is none.
   */
  private passReturn(operation: OnlineOperation<I, O>): void {
    const { slots, current, visited, following } = this;
    slots.settle();
    const target = slots.of(operation);
    const words = slots.optional.length;
    if (this.maskBefore.length < words) {
      this.maskBefore = new Int32Array(words);
      this.maskAfter = new Int32Array(words);
    }
    visited.reset(slots.optional);
    following.reset(slots.optional);
    for (let entry = 0; entry < current.size; entry++) {
      current.readMask(entry, this.maskAfter);
      this.arrive(current.stateAt(entry), target, 0);
    }
    let exceededLimit = this.exceededLimit();
    for (let entry = 0; entry < visited.size && exceededLimit === undefined; entry++) {
      this.extend(entry, target);
      exceededLimit = this.exceededLimit();
    }
    if (exceededLimit !== undefined) {
      this.outcome = exceededLimit;
      return;
    }
    if (following.size === 0) return this.refute(operation);
    slots.release(target);
    this.current = following;
    this.following = current;
    this.forgetCertain();
    this.forgetStates();
  }

  /**
   * Takes the entry at index `entry` of `visited`, which is a model state and the set of operations
   * that have taken effect. Tries to apply each remaining in-progress operation to that state.
   */
  private extend(entry: number, target: number): void {
    const { slots, visited, maskBefore, maskAfter } = this;
    const state = visited.stateAt(entry);
    visited.readMask(entry, maskBefore);
    for (const slot of slots.used) {
      // Skip read-only operations, because `arrive` applies each of them as soon as it is legal.
      if (slots.readOnly[slot] === 1 || !slots.mayFollow(maskBefore, slot)) continue;
      this.budget.steps++;
      const after = this.step(state, slot);
      if (after === NO_STATE) continue;
      // Skip an abandoned operation that would have no effect here. An abandoned operation never
      // has to take effect, and applying it now would only prevent it from being applied later.
      if (after === state && slots.isOptional(slot)) continue;
      maskAfter.set(maskBefore);
      setBit(maskAfter, slot);
      this.arrive(after, target, entry + 1);
    }
  }

  private step(state: number, slot: number): number {
    const { states, slots, probe } = this;
    const after = states.step(state, slot);
    if (after !== NO_STATE)
      probe?.observe(states.get(state), slots.operations[slot]!, states.get(after));
    return after;
  }

  /**
   * Records that the checker can reach `state` by applying the operations in the bit mask
   * `maskAfter`. It first adds to the mask all read-only operations that are legal in `state`. If
   * the mask includes the returning operation (bit `target`), the result is stored in `following`.
   * Otherwise it is stored in `visited`, so that more operations are applied to it.
   */
  private arrive(state: number, target: number, replaceFrom: number): void {
    const { slots, maskAfter } = this;
    for (const slot of slots.used) {
      if (slots.readOnly[slot] !== 1 || hasBit(maskAfter, slot)) continue;
      this.budget.steps++;
      if (this.step(state, slot) !== NO_STATE) setBit(maskAfter, slot);
    }
    if (hasBit(maskAfter, target)) {
      // Clear the returning operation's bit, because another operation will reuse that bit.
      clearBit(maskAfter, target);
      this.following.add(state, maskAfter, 0);
    } else {
      this.visited.add(state, maskAfter, replaceFrom);
    }
  }

  /** Returns `steps` or `memory` if the check has exceeded that limit, and otherwise undefined. */
  private exceededLimit(): 'steps' | 'memory' | undefined {
    const { steps, maxSteps, maxConfigurations } = this.budget;
    if (steps > maxSteps) return 'steps';
    return this.visited.size + this.following.size > maxConfigurations ? 'memory' : undefined;
  }

  private refute(operation: OnlineOperation<I, O>): void {
    const { current, slots, model } = this;
    const possible = new Set<number>();
    for (let entry = 0; entry < current.size; entry++) possible.add(current.stateAt(entry));
    const words = Array.from(possible, (state) => describeState(model, this.states.get(state)));
    const possibleStates = words.slice(0, STATES_NAMED).join(' or ');
    const omittedStateCount =
      words.length > STATES_NAMED ? ` (or ${words.length - STATES_NAMED} more)` : '';
    this.outcome = {
      kind: `${kindOf(operation.input)} fits nowhere`,
      reason:
        `${describeOperation(model, operation)} cannot be linearized. The operations that ` +
        `returned before it lead to state ${possibleStates}${omittedStateCount}, ` +
        'and no order of the concurrent operations reaches a state that allows it',
      culprit: operation,
      operations: Array.from(slots.used, (slot) => slots.operations[slot]!),
    };
  }

  /**
   * Stops tracking each abandoned operation that has taken effect in every linearization that is
   * still possible.
   */
  private forgetCertain(): void {
    const { slots, current, maskBefore } = this;
    if (slots.optional.every((bits) => bits === 0)) return;
    current.intersect(maskBefore);
    for (const slot of slots.used) {
      if (!slots.isOptional(slot) || !hasBit(maskBefore, slot)) continue;
      current.clearOptional(slot);
      slots.release(slot);
    }
  }

  /**
   * Frees memory by rebuilding the table of model states, once most states in the table can no
   * longer occur.
   */
  private forgetStates(): void {
    const { states, current } = this;
    if (states.size < STATES_MIN || states.size < STATES_SLACK * current.size) return;
    states.assertUnchanged();
    this.states = new States(this.model, this.slots.operations);
    current.renumber((state) => this.states.numberOf(states.get(state)), this.maskBefore);
  }
}

interface QueuedEvent<I, O> {
  readonly operation: OnlineOperation<I, O>;
  readonly isReturn: boolean;
}
