/** Simulates `node:timers`, `node:timers/promises` and the timer globals on the node's clock. */
import { promisify } from 'node:util';
import { currentProcess, perProcess } from '../runtime/current.ts';
import {
  abortError,
  allowType,
  requireFunction,
  requireType,
  validSignal,
} from '../runtime/errors.ts';
import { LoopReference, type Scheduled } from '../runtime/event-loop.ts';
import type { SimulatedProcess } from '../runtime/simulated-process.ts';

type TimerCallback = (...args: unknown[]) => void;

/** Node.js replaces a longer delay with 1 ms. */
const MAX_DELAY_MS = 2 ** 31 - 1;
/** The duration of one turn of the event loop. It lets time pass while code polls in a loop. */
const IMMEDIATE_MS = 0.01;

/** The timers that have been converted to a number, which `clearTimeout` also accepts. */
const numbered = perProcess(() => ({ last: 0, timers: new Map<number, Timeout>() }));

/** A timeout or an interval. The fields that start with `_` are those of Node's timers. */
export class Timeout {
  _destroyed = false;
  _idleTimeout: number;
  _onTimeout: TimerCallback | null;
  _repeat: number | null;
  readonly #owner: SimulatedProcess = currentProcess();
  readonly #reference = new LoopReference(this.#owner.loop);
  readonly #callback: () => void;
  #scheduled: Scheduled | undefined;
  #isCleared = false;
  #id: number | undefined;

  constructor(callback: TimerCallback, ms: number, args: unknown[], repeats: boolean) {
    requireFunction(callback);
    this._idleTimeout = ms;
    this._onTimeout = callback;
    this._repeat = repeats ? ms : null;
    this.#callback = this.#owner.loop.inContext(
      () => this._onTimeout && Reflect.apply(this._onTimeout, this, args),
    );
    this.refresh();
  }

  refresh(): this {
    if (this.#isCleared) return this;
    this.#scheduled?.cancel();
    this.#scheduled = this.#owner.loop.schedule(this._idleTimeout, () => this.#fire());
    this.#setPending(true);
    return this;
  }

  close(): this {
    this.#isCleared = true;
    this._onTimeout = null;
    this.#scheduled?.cancel();
    this.#setPending(false);
    return this;
  }

  ref(): this {
    this.#reference.setReferenced(true);
    return this;
  }

  unref(): this {
    this.#reference.setReferenced(false);
    return this;
  }

  hasRef(): boolean {
    return this.#reference.isReferenced;
  }

  [Symbol.dispose](): void {
    this.close();
  }

  [Symbol.toPrimitive](): number {
    const table = numbered(this.#owner);
    this.#id ??= ++table.last;
    if (!this._destroyed) table.timers.set(this.#id, this);
    return this.#id;
  }

  #setPending(isPending: boolean): void {
    this._destroyed = !isPending;
    this.#reference.setActive(isPending);
    if (!isPending && this.#id !== undefined) numbered(this.#owner).timers.delete(this.#id);
  }

  #fire(): void {
    if (this.#owner.hasEnded) return;
    this.#scheduled = undefined;
    try {
      this.#callback();
    } finally {
      // The callback may have refreshed the timer.
      if (this.#scheduled === undefined) {
        if (this._repeat && this._onTimeout && this._idleTimeout >= 0) this.refresh();
        else this.#setPending(false);
      }
    }
  }
}

class Immediate extends Timeout {
  override hasRef(): boolean {
    return !this._destroyed && super.hasRef();
  }
}

/** Emits Node's warning for a delay above the maximum. */
function warnOfOverflow(ms: number): void {
  const text = `${ms} does not fit into a 32-bit signed integer.\nTimeout duration was set to 1.`;
  process.emitWarning(Object.assign(new Error(text), { name: 'TimeoutOverflowWarning' }));
}

const badDelayWarnings = perProcess(() => new Set<string>());

/** Emits Node's warning for a delay that is negative or NaN, once per process. */
function warnOfBadDelay(ms: number): void {
  const [name, problem] =
    ms < 0
      ? ['TimeoutNegativeWarning', 'a negative number']
      : ['TimeoutNaNWarning', 'not a number'];
  if (badDelayWarnings().has(name)) return;
  badDelayWarnings().add(name);
  const text = `${ms} is ${problem}.\nTimeout duration was set to 1.`;
  process.emitWarning(Object.assign(new Error(text), { name }));
}

function delayOf(ms: unknown = 1): number {
  const number = Number(ms);
  if (!(number >= 0)) warnOfBadDelay(number);
  if (number > MAX_DELAY_MS) warnOfOverflow(number);
  return number >= 1 && number <= MAX_DELAY_MS ? Math.trunc(number) : 1;
}

export function setTimeout(callback: TimerCallback, ms?: number, ...args: unknown[]): Timeout {
  return new Timeout(callback, delayOf(ms), args, false);
}

function setInterval(callback: TimerCallback, ms?: number, ...args: unknown[]): Timeout {
  return new Timeout(callback, delayOf(ms), args, true);
}

function setImmediate(callback: TimerCallback, ...args: unknown[]): Timeout {
  return new Immediate(callback, IMMEDIATE_MS, args, false);
}

function clear(timer: unknown): void {
  if (timer instanceof Timeout) timer.close();
  else if (typeof timer === 'number' || typeof timer === 'string')
    numbered().timers.get(Number(timer))?.close();
}

interface WaitOptions {
  readonly signal?: AbortSignal;
  readonly ref?: boolean;
}

function validOptions(options: WaitOptions): WaitOptions {
  requireType(options, 'options', 'object');
  allowType(options.ref, 'options.ref', 'boolean');
  validSignal(options.signal);
  return options;
}

function wait(ms: number, value: unknown, options: WaitOptions = {}): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const { signal, ref } = validOptions(options);
    if (signal?.aborted === true) return reject(abortError(signal));
    const abort = (): void => {
      timer.close();
      reject(abortError(signal!));
    };
    const finish = (): void => {
      signal?.removeEventListener('abort', abort);
      resolve(value);
    };
    const timer = new Timeout(finish, ms, [], false);
    if (ref === false) timer.unref();
    signal?.addEventListener('abort', abort, { once: true });
  });
}

async function* intervals(ms: number, value: unknown, options: WaitOptions = {}): AsyncGenerator {
  const { signal, ref } = validOptions(options);
  let due = 0;
  let wake: (() => void) | undefined;
  const timer = setInterval(() => {
    due++;
    wake?.();
  }, ms);
  if (ref === false) timer.unref();
  signal?.addEventListener('abort', () => wake?.(), { once: true });
  try {
    for (;;) {
      if (signal?.aborted === true) throw abortError(signal);
      if (due === 0) await new Promise<void>((resolve) => (wake = resolve));
      for (; due > 0; due--) yield value;
    }
  } finally {
    timer.close();
  }
}

const sleep = (ms?: number, value?: unknown, options?: WaitOptions): Promise<unknown> =>
  wait(delayOf(ms), value, options);
const nextTurn = (value?: unknown, options?: WaitOptions): Promise<unknown> =>
  wait(IMMEDIATE_MS, value, options);

Object.assign(setTimeout, { [promisify.custom]: sleep });
Object.assign(setImmediate, { [promisify.custom]: nextTurn });

export const timerPromises: object = {
  setTimeout: sleep,
  setImmediate: nextTurn,
  setInterval: intervals,
  scheduler: {
    wait: (ms: number, options?: WaitOptions) => sleep(ms, undefined, options),
    yield: () => nextTurn(),
  },
};

export const timers: object = {
  setTimeout,
  setInterval,
  setImmediate,
  clearTimeout: clear,
  clearInterval: clear,
  clearImmediate(timer: unknown) {
    if (timer instanceof Immediate) timer.close();
  },
};

/** Implements `AbortSignal.timeout`. */
export function timeoutSignal(ms: number): AbortSignal {
  const controller = new AbortController();
  const message = 'The operation was aborted due to timeout';
  setTimeout(() => controller.abort(new DOMException(message, 'TimeoutError')), ms).unref();
  return controller.signal;
}
