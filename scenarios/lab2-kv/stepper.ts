/**
 * Applies operations to sets of possible stores. Thirty timers that may have run out would make a
 * billion stores. So a timer fires only just before an operation that can tell the difference.
 */
import type { StoreOperation } from '../../kvsrv/index.ts';
import type { Operation, VersionedKvOutput } from '../../porcupine-ts/index.ts';
import { ILLEGAL, type Model } from '../../porcupine-ts/model/model.ts';
import { ALL_KEYS } from './declared-store.ts';
import { apply, isSame, type storeModel, type Operations } from './store-model.ts';
import { withoutTimes, type TimedInput, type Times } from './timed-input.ts';
import { isDue, isOverdue, shareKeys, TimedStore, type Effect, type Timer } from './timed-store.ts';

/** The maximum number of stores and choices that one operation may examine. */
const MAX_PER_OPERATION = 2000;
/** The same maximum for a whole search, which takes a few seconds. */
const MAX_PER_SEARCH = 500_000;

/** If more timers than this concern an operation, they probably fire roughly in order. */
const MAX_UNORDERED_TIMERS = 6;

export type Stores = readonly TimedStore[];
type Output = VersionedKvOutput | undefined;
export type StoresModel = Model<Stores, TimedInput, VersionedKvOutput>;

/**
 * Returns the timers that may fire next, before an operation.
 * @param due the timers whose earliest time has come
 * @param used the keys that the operation would use in this store
 */
type Firing = (store: TimedStore, due: Timer[], used: ReadonlySet<string>, times: Times) => Timer[];

/** Picks one overdue timer, or else those that change a key which the operation uses. */
export const likelyTimers: Firing = (store, due, used, times) => {
  const inOrder = due.toSorted((a, b) => earliestTime(a) - earliestTime(b));
  const overdue = inOrder.find((timer) => isOverdue(timer, times));
  if (overdue !== undefined) return [overdue];
  const visible = inOrder.filter(
    (timer) =>
      used.has(ALL_KEYS) || used.has(timer.key) || !used.isDisjointFrom(store.fire(timer).replaced),
  );
  const isCrowded = store.timers.length > MAX_UNORDERED_TIMERS && used.has(ALL_KEYS);
  return isCrowded ? visible.slice(0, 2) : visible;
};

/** Leaves out a timer only if neither the operation nor any due timer can depend on it. */
export const allTimers: Firing = (store, due, used, times) => {
  const keys = due.map((timer) => store.fire(timer).used);
  if (keys.some((one, i) => keys.some((other, j) => j < i && shareKeys(one, other)))) return due;
  const visible = due.filter((_, i) => shareKeys(keys[i]!, used));
  const overdue = visible.find((timer) => isOverdue(timer, times));
  return overdue === undefined ? visible : [overdue];
};

function earliestTime({ by, earliestMs }: Timer): number {
  return by.times.callMs + earliestMs;
}

/** The steps of a model, within the limits of a search. */
export class Stepper {
  /** True if a step has reached a limit. */
  hasOverflowed = false;
  private readonly used: Set<string>;
  private readonly plain: ReturnType<typeof storeModel>;
  private readonly operations: Operations;
  private readonly firing: Firing;
  private leftInSearch = MAX_PER_SEARCH;
  private leftInOperation = MAX_PER_OPERATION;

  /** @param used collects the keys that the steps use */
  constructor(
    plain: Stepper['plain'],
    operations: Operations,
    firing: Firing,
    used: Set<string> = new Set(),
  ) {
    this.used = used;
    this.plain = plain;
    this.operations = operations;
    this.firing = firing;
  }

  model(): StoresModel {
    return {
      name: this.plain.name,
      init: () => this.start(),
      step: (stores, input, output) => this.step(stores, input, output),
      stateKey: (stores) => stores.map(({ text }) => text).join('\n'),
    };
  }

  replay(order: readonly Operation<TimedInput, VersionedKvOutput>[]): Stores[] | undefined {
    const all = [this.start()];
    for (const { input, output } of order) {
      const next = this.step(all.at(-1)!, input, output);
      if (next === ILLEGAL) return undefined;
      all.push(next);
    }
    return all;
  }

  /** Returns `stores` itself if nothing changes, and `ILLEGAL` also if a limit is reached. */
  step(stores: Stores, given: TimedInput, output: Output): Stores | typeof ILLEGAL {
    // An operation that has returned ErrMaybe may take effect after its return.
    const input =
      output === undefined ? { ...given, times: { callMs: given.times.callMs } } : given;
    const allowed = Math.min(MAX_PER_OPERATION, this.leftInSearch + 1);
    this.leftInOperation = allowed;
    const after = stores.flatMap((store) => this.successors(store, input, output));
    // The search has its own limit of steps, each of which examines one store.
    this.leftInSearch = Math.max(0, this.leftInSearch - (allowed - this.leftInOperation - 1));
    if (this.leftInOperation < 0) this.hasOverflowed = true;
    if (this.leftInOperation < 0 || after.length === 0) return ILLEGAL;
    if (after.length === stores.length && after.every((one, i) => one === stores[i])) return stores;
    const distinct = new Map(after.map((store) => [store.text, store]));
    return [...distinct.values()].toSorted((a, b) => (a.text < b.text ? -1 : 1));
  }

  /** Returns the distinct results of an operation that is declared with `apply`. */
  resultsOf(store: TimedStore, input: TimedInput): unknown[] {
    const results = this.choices(store, input).map(({ output }) => output);
    return [...new Map(results.map((one) => [JSON.stringify(one), one])).values()];
  }

  private start(): Stores {
    this.leftInSearch = MAX_PER_SEARCH;
    return [new TimedStore(this.plain.init())];
  }

  /** Returns the stores in which an operation can leave this one, after any timers have fired. */
  private successors(start: TimedStore, input: TimedInput, output: Output): TimedStore[] {
    const { times } = input;
    const [changed, unchanged]: [TimedStore[], TimedStore[]] = [[], []];
    const [reached, texts] = [[start], new Set<string>()];
    for (const store of reached) {
      if (this.leftInOperation < 0) break;
      const [after, used] = this.withoutFiring(store, input, output);
      const due = store.timers.filter((timer) => isDue(timer, times));
      const firing = due.length === 0 ? due : this.firing(store, due, used, times);
      for (const keys of [used, ...due.map((timer) => store.fire(timer).used)])
        for (const key of keys) this.used.add(key);
      for (const { next } of firing.map((timer) => store.fire(timer))) {
        if (!texts.has(next.text)) reached.push(next);
        texts.add(next.text);
      }
      if (firing.some((timer) => isOverdue(timer, times))) continue;
      for (const next of after) (next === store ? unchanged : changed).push(next);
    }
    // If the operation changes nothing and needs no expiry, all timers can still fire later.
    return [...(unchanged[0] === start ? [start] : unchanged), ...changed];
  }

  /** Returns the stores after an operation with this result, and the keys that it uses. */
  private withoutFiring(
    store: TimedStore,
    input: TimedInput,
    output: Output,
  ): [TimedStore[], Set<string>] {
    const choices = this.choices(store, input);
    if (choices.length > 0) {
      const legal = choices.filter((one) => output === undefined || isSame(output, one.output));
      return [legal.map(({ next }) => next), new Set(choices.flatMap(({ used }) => [...used]))];
    }
    this.leftInOperation--;
    const entries = this.plain.step(store.entries, withoutTimes(input), output);
    return [entries === ILLEGAL ? [] : [store.with(entries)], new Set([input.key])];
  }

  /** Returns an effect for each way in which `apply` can choose, or none if there is no `apply`. */
  private choices(
    store: TimedStore,
    input: TimedInput,
    chosen: readonly number[] = [],
  ): (Effect & { readonly output: unknown })[] {
    const applied = apply(this.operations, store.entries, input, chosen);
    if (applied === undefined) return [];
    const { copy, output } = applied;
    const count = copy.optionCounts[chosen.length];
    if (count !== undefined && this.leftInOperation >= 0) {
      const ofOption = (_: unknown, i: number) => this.choices(store, input, [...chosen, i]);
      return Array.from({ length: count }, ofOption).flat();
    }
    this.leftInOperation--;
    return [{ ...store.applied(copy, input, this.operations[input.op] as StoreOperation), output }];
  }
}
