// Looks for signs that a custom `step` accepts what it means to reject. It may return false in the
// way of another library, or look for a result in the wrong place. Correct models can behave alike,
// so a sign that is not certain leads only to a warning.

import type { Operation } from '../history/operation.ts';
import { builtInOf } from '../model/built-in.ts';
import { shown } from '../model/excerpt.ts';
import { ModelError } from '../model/model-error.ts';
import { type AnyModel, ILLEGAL } from '../model/model.ts';
import type { OnlineOperation } from '../model/online-operation.ts';
import { isObject, isSameValue } from '../model/same-value.ts';
import { isRecord } from '../model/shape.ts';
import { isAcknowledgement, STATUS_FIELD } from './acknowledgement.ts';
import { type Ambiguity, ambiguityAt, unreadMessage } from './doubt.ts';

type AnyOperation = Operation<unknown, unknown>;

/** A truthy and a falsy value that no operation returns. */
const IMPOSSIBLE: readonly unknown[] = ['\0impossible', NaN];
/** A result in which every field is impossible. */
const NONSENSE: object = /* @__PURE__ */ new Proxy({}, { get: () => IMPOSSIBLE[0] });
/** The maximum number of a state's fields that are tried as the result. */
const MAX_FIELDS = 8;
/** The maximum number of similar steps that are examined, and of the kinds of operations. */
const MAX_SAMPLES = 32;
const THROWN: unique symbol = Symbol('thrown');

/** The warning for each state of `toModel` that may include a value that was meant to reject. */
export const doubtfulStates: WeakMap<object, string> = new WeakMap();

/** Returns true for the values with which a `step` might try to reject a result. */
export function looksLikeRejection(value: unknown): boolean {
  if (typeof value === 'string') return value === 'ILLEGAL' || value === 'illegal';
  if (!isObject(value)) return value === false || value === undefined || value === null;
  return (Array.isArray(value) ? value[0] : (value as { ok?: unknown }).ok) === false;
}

/** Repeats a sample of the steps that a custom model has accepted, with other results. */
export class StepProbe {
  private readonly model: AnyModel;
  /** For each `op`, the number of examined steps of each kind. */
  private readonly samples = new Map<unknown, Record<string, number>>();
  private usesIllegal: boolean;
  /** Describes a step that looks like a rejection, but only if the model never uses ILLEGAL. */
  private suspect: string | undefined;
  private rejection: string | undefined;
  private unread: string | undefined;
  /** The first completed read without a result, although `step` checks results of its kind. */
  private resultless: AnyOperation | undefined;

  /** Returns undefined for a built-in model. */
  static of(model: AnyModel): StepProbe | undefined {
    return builtInOf(model) === undefined ? new StepProbe(model) : undefined;
  }

  private constructor(model: AnyModel) {
    this.model = model;
    this.usesIllegal = /ILLEGAL(?!['"`])/.test(String(model.step));
  }

  /** @param hasUnchecked - true if the check already reports its missing results */
  warnings(hasUnchecked: boolean): string[] {
    const rejection = this.rejection ?? (this.usesIllegal ? undefined : this.suspect);
    return [rejection, hasUnchecked ? undefined : this.unread].flatMap((text) =>
      text === undefined ? [] : `model ${this.model.name}: ${text}`,
    );
  }

  /**
   * Describes the first completed read that lacks its result, if there is one.
   * @param history - the checked operations. Default: each operation has its own `index`
   */
  gap(history?: readonly AnyOperation[]): Ambiguity | undefined {
    const { resultless: read } = this;
    if (read === undefined) return undefined;
    const index = history?.indexOf(read) ?? (read as OnlineOperation<unknown, unknown>).index;
    const unread = { index, input: read.input, output: undefined, expected: 'a result' };
    return ambiguityAt(index, read, unreadMessage(read, unread));
  }

  /**
   * Takes note of a step from `before` to `after`.
   * @throws ModelError if `step` has certainly rejected the result without `ILLEGAL`
   */
  observe(before: unknown, operation: AnyOperation, after: unknown): void {
    const { input, output } = operation;
    if (isObject(after)) this.rejection ??= doubtfulStates.get(after);
    const isSuspect = looksLikeRejection(after) || isBareRejection(after);
    if (isSuspect && this.isSampled(input, after === before ? 'same' : 'new')) {
      this.assertNoRejection(before, operation, after);
      this.examineRejection(before, operation, after);
    }
    if (operation.return === undefined || !this.isSampled(input, typeof output)) return;
    const isResultless = output === undefined && isSameValue(after, before);
    if ((isResultless ? this.resultless : this.unread) !== undefined) return;
    if (!this.isUnread(before, operation)) return;
    if (isResultless) return void (this.resultless = operation);
    this.unread =
      `${shown(input)} returned ${shown(output)}, which step seems to accept unchecked. ` +
      'Record the result in the form that step reads';
  }

  private isSampled(input: unknown, kind: string): boolean {
    const { samples } = this;
    const op = (input as { readonly op?: unknown } | undefined)?.op;
    if (samples.size < MAX_SAMPLES && !samples.has(op)) samples.set(op, {});
    const counts = samples.get(op);
    return counts !== undefined && (counts[kind] = (counts[kind] ?? 0) + 1) <= MAX_SAMPLES;
  }

  /**
   * Throws if `step` returns false, null or nothing for this result and for impossible ones, but a
   * state for another result.
   */
  private assertNoRejection(
    before: unknown,
    { input, output }: AnyOperation,
    after: unknown,
  ): void {
    if (!isBareRejection(after) || output === undefined) return;
    const stepWith = (value: unknown): unknown => this.step(before, input, filled(output, value));
    if (!IMPOSSIBLE.map(stepWith).every((one) => isBareRejection(one) && one !== before)) return;
    // If the value is also a real state, the operation may reach it unless its result says that it
    // has failed. Only a result that repeats the state then shows that `step` compares the two.
    const pending = this.step(before, input, undefined);
    const mayBeState =
      after === this.model.init() ||
      partsOf(input).includes(after) ||
      (this.usesIllegal && after === pending);
    const guesses = mayBeState ? [] : [true, false, ...partsOf(pending)];
    const isRight = (value: unknown): boolean => {
      const next = stepWith(value);
      return isAccepted(next) && !isBareRejection(next) && (!mayBeState || Boolean(value));
    };
    if (![...partsOf(before).slice(0, MAX_FIELDS), ...guesses.slice(0, MAX_FIELDS)].some(isRight))
      return;
    const problem = isObject(after)
      ? doubtfulStates.get(after)!
      : `step returned ${shown(after)} for ${shown(input)} with the result ${shown(output)}, but ` +
        'a state for another result. To reject a result, return ILLEGAL';
    throw new ModelError(this.model.name, problem);
  }

  private examineRejection(before: unknown, { input, output }: AnyOperation, after: unknown): void {
    const describe = (): string =>
      `step returned ${shown(after)} for ${shown(input)}, which counts as the next state. ` +
      'To reject a result, return ILLEGAL';
    if (this.wrapsRejection(before, after, input, output)) this.rejection ??= describe();
    const stepWith = (value: unknown): unknown => this.step(before, input, filled(output, value));
    const others = IMPOSSIBLE.map(stepWith);
    if (!others.every(looksLikeRejection)) return;
    // An operation such as a release is illegal the second time.
    this.step(after, input, output);
    // The operation may write this value, but the input of a read often has an empty `value` too.
    const isArgument = partsOf(input).includes(after);
    if (!isArgument) this.suspect ??= describe();
    // A step that ignores its result, such as a delete, also treats all impossible results alike.
    const acceptsOther = partsOf(before)
      .slice(0, MAX_FIELDS)
      .some((value) => (!isArgument || Boolean(value)) && stepWith(value) === before);
    const isOtherType =
      after === false && !isArgument && typeof (this.model.init() ?? after) !== 'boolean';
    const pending = this.step(before, input, undefined);
    const acceptsPending = !isArgument && isAccepted(pending) && !looksLikeRejection(pending);
    if (!others.includes(before) && (acceptsOther || acceptsPending || isOtherType))
      this.rejection ??= describe();
  }

  /** Returns true for `[false, state]` or `{ok: false}`, unless the model's states look alike. */
  private wrapsRejection(
    before: unknown,
    after: unknown,
    input: unknown,
    output: unknown,
  ): boolean {
    if (!isObject(after) || after === before || [input, output].flatMap(partsOf).includes(after))
      return false;
    // A state may store an argument that is false.
    if (partsOf(input).includes(false)) return false;
    if (isObject(before) && partsOf(after).includes(before)) return true;
    const states: unknown[] = [before, this.model.init()];
    return !states.some((one) => (Array.isArray(after) ? Array.isArray(one) : 'ok' in Object(one)));
  }

  /** Returns true if `step` checks some result of this operation, but not the one that it has. */
  private isUnread(state: unknown, { input, output }: AnyOperation): boolean {
    if (isRecord(output) ? !this.missesFields(state, input, output) : isAcknowledgement(output))
      return false;
    if (this.step(state, input, NONSENSE) !== ILLEGAL) return false;
    // A missing result may stand for an absent value, which the model then compares with its state.
    if (output === undefined) return this.step(IMPOSSIBLE[0], input, output) !== ILLEGAL;
    return IMPOSSIBLE.every((value) => isAccepted(this.step(state, input, filled(output, value))));
  }

  /** Returns true if `step` looks only for fields that a result lacks, apart from its status. */
  private missesFields(state: unknown, input: unknown, output: object): boolean {
    const isPayload = (name: PropertyKey): boolean => !STATUS_FIELD.test(String(name));
    if (!Object.keys(output).some(isPayload)) return false;
    const names: PropertyKey[] = [];
    const get = (_: object, name: PropertyKey): unknown => {
      names.push(name);
      return Reflect.get(output, name);
    };
    this.step(state, input, new Proxy(output, { get }));
    return names.some(isPayload) && !names.some((name) => name in output);
  }

  private step(state: unknown, input: unknown, output: unknown): unknown {
    try {
      const after = this.model.step(state, input, output);
      this.usesIllegal ||= after === ILLEGAL;
      return after;
    } catch {
      return THROWN;
    }
  }
}

/** Returns a result of the same form as `output`, with `value` in each of its fields. */
function filled(output: unknown, value: unknown): unknown {
  const fill = (field: unknown): unknown => (Array.isArray(field) ? [value].flat() : value);
  if (!isRecord(output)) return fill(output);
  return Object.fromEntries(Object.entries(output).map(([name, field]) => [name, fill(field)]));
}

/** Returns true for false, null and undefined, and for a state of `toModel` that has only one. */
function isBareRejection(after: unknown): boolean {
  if (!isObject(after)) return after === false || after === null || after === undefined;
  return doubtfulStates.has(after) && (after as unknown[]).every(isBareRejection);
}

function isAccepted(after: unknown): boolean {
  return after !== ILLEGAL && after !== THROWN;
}

function partsOf(value: unknown): unknown[] {
  return isObject(value) ? [value, ...(Object.values(value) as unknown[])] : [value];
}
