/** One store with its running timers, and the effects that operations and timers have on it. */
import type { Entry, StoreOperation } from '../../kvsrv/index.ts';
import { runUserStep } from '../../framework/definitions/judge/user-step.ts';
import { ALL_KEYS, DeclaredStore } from './declared-store.ts';
import { callDeclared } from './operations.ts';
import { nextStore, storeText, type Entries } from './store-model.ts';
import type { TimedInput, Times } from './timed-input.ts';

/** A server may round its times to whole ms. */
const ROUNDING_MS = 1;

export interface Timer {
  readonly key: string;
  readonly earliestMs: number;
  readonly latestMs: number;
  /** The call that has started the timer. */
  readonly by: TimedInput;
  readonly operation: StoreOperation;
}

export interface Effect {
  readonly next: TimedStore;
  /** The keys that the step has read or written. */
  readonly used: ReadonlySet<string>;
}

/** The effect of a timer that fires. */
interface Expiry extends Effect {
  readonly timer: Timer;
  /** The earlier entry of each key that has changed, or undefined if the key was missing. */
  readonly replaced: ReadonlyMap<string, Entry | undefined>;
}

/** Returns true if a timer may have fired before an operation with these times takes effect. */
export function isDue({ by, earliestMs }: Timer, { returnMs, errorMs = 0 }: Times): boolean {
  return (returnMs ?? Infinity) - by.times.callMs + errorMs + ROUNDING_MS >= earliestMs;
}

/** Returns true if a timer must have fired before an operation with these times takes effect. */
export function isOverdue({ by, latestMs }: Timer, { callMs, errorMs }: Times): boolean {
  const elapsedMs = callMs - (by.times.returnMs ?? Infinity);
  return elapsedMs - (errorMs ?? Infinity) - ROUNDING_MS > latestMs;
}

export function shareKeys(a: ReadonlySet<string>, b: ReadonlySet<string>): boolean {
  return a.has(ALL_KEYS) || b.has(ALL_KEYS) || !a.isDisjointFrom(b);
}

export class TimedStore {
  readonly entries: Entries;
  /** The running timers, in the order of their keys. */
  readonly timers: readonly Timer[];
  /** The expiries whose keys have not been written since. They only serve to explain a failure. */
  readonly expired: readonly Omit<Expiry, keyof Effect>[];
  private cachedText: string | undefined = undefined;
  private expiries: Map<Timer, Expiry> | undefined = undefined;

  constructor(
    entries: Entries,
    timers: readonly Timer[] = [],
    expired: TimedStore['expired'] = [],
  ) {
    this.entries = entries;
    this.timers = timers;
    this.expired = expired;
  }

  /** A string that is the same for two stores only if they have the same future. */
  get text(): string {
    return (this.cachedText ??= storeText(this.entries) + this.timers.map(timerText).join(''));
  }

  /** Returns the store with new entries. The timer of a replaced entry is cancelled. */
  with(entries: Entries, started: readonly Timer[] = []): TimedStore {
    if (entries === this.entries && started.length === 0) return this;
    const isKept = (key: string): boolean =>
      entries.get(key) === this.entries.get(key) && !started.some((one) => one.key === key);
    const timers = [...this.timers.filter(({ key }) => isKept(key)), ...started];
    if (started.length > 0) timers.sort((a, b) => (a.key < b.key ? -1 : 1));
    const expired = this.expired.filter(({ timer }) => isKept(timer.key));
    return new TimedStore(entries, timers, expired);
  }

  /** Returns the effect of a call of `apply` that has changed a copy of the entries. */
  applied(copy: DeclaredStore, by: TimedInput, operation: StoreOperation): Effect {
    const changed = copy.toMap();
    const started = [...copy.timers]
      .filter(([key, { entry }]) => changed.get(key) === entry)
      .map(([key, { earliestMs, latestMs }]) => ({ key, earliestMs, latestMs, by, operation }));
    return { next: this.with(nextStore(by.op, this.entries, changed), started), used: copy.used };
  }

  /** Runs the user's `expire` for one of the running timers. */
  fire(timer: Timer): Expiry {
    let expiry = (this.expiries ??= new Map()).get(timer);
    if (expiry === undefined) this.expiries.set(timer, (expiry = this.expire(timer)));
    return expiry;
  }

  private expire(timer: Timer): Expiry {
    const { key, by, operation } = timer;
    const copy = new DeclaredStore(this.entries);
    const run = (): void => runUserStep(() => operation.expire!(copy, key));
    callDeclared(by.op, 'expire', run, () => `the key ${JSON.stringify(key)}`);
    const used = copy.used.add(key);
    const { entries, timers, expired } = this.with(nextStore(by.op, this.entries, copy.toMap()));
    const replaced = new Map<string, Entry | undefined>();
    for (const one of used.has(ALL_KEYS) ? [...used, ...this.entries.keys()] : used)
      if (entries.get(one) !== this.entries.get(one)) replaced.set(one, this.entries.get(one));
    const running = timers.filter((one) => one !== timer);
    const next = new TimedStore(entries, running, [...expired, { timer, replaced }]);
    return { next, used, timer, replaced };
  }
}

const timerTexts = new WeakMap<Timer, string>();

function timerText(timer: Timer): string {
  const { key, earliestMs, latestMs, by } = timer;
  if (!timerTexts.has(timer))
    timerTexts.set(timer, JSON.stringify([key, earliestMs, latestMs, by.op, by.times]));
  return timerTexts.get(timer)!;
}
