import type { Operation } from '../history/operation.ts';
import type { Part } from '../history/partition.ts';
import { ILLEGAL, type Model } from '../model/model.ts';
import { contentKeyIfAny } from '../search/content-key.ts';

/** The maximum number of possible states to enumerate. With more, the enumeration gives up. */
const MAX_STATES = 64;
/** The maximum number of distinct inputs to apply. With more, the state enumeration gives up. */
const MAX_INPUTS = 64;

/**
 * Enumerates the possible states of an object at a position in the timeline. Starting from the
 * initial state, each operation that returned before that position may be applied any number of
 * times, in any order.
 */
export class StatesBefore<S, I, O> {
  private readonly model: Model<S, I, O>;
  private readonly part: Part<I, O>;
  /** Each operation's input as a string key, or undefined if it has none. */
  private readonly texts: readonly (string | undefined)[];

  constructor(model: Model<S, I, O>, part: Part<I, O>) {
    this.model = model;
    this.part = part;
    this.texts = part.operations.map(({ input }) => contentKeyIfAny(input));
  }

  /**
   * Returns the possible states at a timeline position, or undefined if there are too many.
   * @param after - the operations checked from there on; the model may merge states that they
   * cannot distinguish
   */
  at(position: number, after: readonly Operation<I, O>[]): S[] | undefined {
    const inputs = new Map<string, I>();
    const simplify = this.model.simplifyPending?.(after) ?? ((input: I): I => input);
    const { byReturn, returnAt } = this.part.timeline;
    for (const operation of byReturn) {
      if (returnAt[operation]! >= position) break;
      const { input } = this.part.operations[operation]!;
      const simpler = simplify(input);
      if (simpler === undefined) continue;
      const text = simpler === input ? this.texts[operation] : contentKeyIfAny(simpler);
      if (text === undefined) return undefined;
      inputs.set(text, simpler);
      if (inputs.size > MAX_INPUTS) return undefined;
    }
    const { model } = this;
    const states = [model.init()];
    const seen = new Set([this.keyOf(states[0]!)]);
    // The loop also visits states that are added while it runs.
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
