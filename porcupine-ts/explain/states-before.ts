import type { Operation } from '../history/operation.ts';
import type { Part } from '../history/partition.ts';
import { ILLEGAL, type Model } from '../model/model.ts';
import { contentKeyIfAny } from '../model/content-key.ts';

/** The enumeration of an object's possible states gives up if it finds more states than this. */
const MAX_STATES = 64;
/**
 * The enumeration of an object's possible states gives up if the earlier operations have more
 * distinct inputs than this.
 */
const MAX_INPUTS = 64;

/**
 * Enumerates the possible states of an object at a position in the timeline. Starting from the
 * initial state, each operation that was called before that position may be applied any number of
 * times, in any order.
 */
export class StatesBefore<S, I, O> {
  private readonly model: Model<S, I, O>;
  private readonly part: Part<I, O>;
  /**
   * Each operation's input encoded as a string, for finding equal inputs. Undefined if the input is
   * not plain data.
   */
  private readonly texts: readonly (string | undefined)[];

  constructor(model: Model<S, I, O>, part: Part<I, O>) {
    this.model = model;
    this.part = part;
    this.texts = part.operations.map(({ input }) => contentKeyIfAny(input));
  }

  /**
   * Returns the states that the object can have at `position`, which is an index into the
   * time-ordered list of calls and returns. Returns undefined if there are too many states.
   * @param relaxed - the history to check, in which the earlier operations are pending. The model
   * may merge states that none of its operations can tell apart.
   */
  at(position: number, relaxed: readonly Operation<I, O>[]): S[] | undefined {
    const { model } = this;
    const inputs = new Map<string, I>();
    const simplify = model.simplifyPending?.(relaxed) ?? ((input: I): I => input);
    const add = (operation: number): boolean => {
      const { input } = this.part.operations[operation]!;
      const simpler = simplify(input);
      if (simpler === undefined) return true;
      const text = simpler === input ? this.texts[operation] : contentKeyIfAny(simpler);
      return text !== undefined && inputs.set(text, simpler).size <= MAX_INPUTS;
    };
    const { byReturn, callAt, returnAt, operationCount } = this.part.timeline;
    for (const operation of byReturn) {
      if (returnAt[operation]! >= position) break;
      if (!add(operation)) return undefined;
    }
    const states = [model.init()];
    if (inputs.size === 0) return states;
    // An operation that is still running may have enabled one that has returned. For example, a
    // compare-and-set may have succeeded because of a slow write.
    for (let operation = 0; operation < operationCount; operation++) {
      const isRunning = callAt[operation]! < position && returnAt[operation]! >= position;
      if (isRunning && !add(operation)) return undefined;
    }
    const seen = new Set([this.keyOf(states[0]!)]);
    // This is a breadth-first search: the loop also visits the states that its body adds to
    // `states`.
    for (const state of states) {
      for (const input of inputs.values()) {
        const next = model.step(state, input, undefined);
        if (next === ILLEGAL) continue;
        const key = this.keyOf(next);
        if (key === undefined || states.length === MAX_STATES) return undefined;
        if (!seen.has(key)) states.push(next);
        seen.add(key);
      }
    }
    return states;
  }

  private keyOf(state: S): unknown {
    return this.model.stateKey?.(state) ?? contentKeyIfAny(state);
  }
}
