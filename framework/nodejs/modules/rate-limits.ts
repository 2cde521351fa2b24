/** Simulates `util.debounce` and `util.throttle`, whose originals use the host's timers. */
import host from 'node:util';
import { currentProcess } from '../runtime/current.ts';
import { abortError, codedError } from '../runtime/errors.ts';
import { Timeout } from './timers.ts';

type Target = (...args: unknown[]) => unknown;
type Call = PromiseWithResolvers<unknown> & { readonly args: unknown[] };

/** The functions of `node:util` that its type declarations lack. */
const newer = host as unknown as Record<'debounce' | 'throttle' | 'markPromiseAsHandled', Target>;

/** The calls that wait for their turn, and the timer that ends the wait. */
class Backlog {
  calls: Call[] = [];
  timer: Timeout | undefined;
  #isReferenced = true;
  readonly #signal: AbortSignal | undefined;

  constructor(signal: AbortSignal | undefined) {
    this.#signal = signal;
    signal?.addEventListener('abort', () => this.cancel(signal.reason), { once: true });
  }

  /** Starts the timer, or starts it again. */
  wait(ms: number, onTimeout: () => void): void {
    this.stop();
    const fire = (): void => {
      this.timer = undefined;
      onTimeout();
    };
    this.timer = new Timeout(fire, Math.max(ms, 1), [], false);
    this.#reference(this.#isReferenced);
  }

  stop(): void {
    this.timer?.close();
    this.timer = undefined;
  }

  cancel(reason?: unknown): void {
    this.stop();
    const error = abortError({ reason } as AbortSignal);
    for (const call of this.calls.splice(0)) call.reject(error);
  }

  /**
   * Returns the function that the program calls instead of `target`.
   * @param accept decides what happens to a new call
   * @param members the wrapper's further methods and getters
   */
  wrap(target: Target, accept: (call: Call) => void, members: object): Target {
    const wrapper: Target = (...args) => {
      const call = { ...Promise.withResolvers(), args };
      if (this.#signal?.aborted === true) call.reject(abortError(this.#signal));
      else accept(call);
      return call.promise;
    };
    const referencing = (isReferenced: boolean) => (): Target => {
      this.#reference(isReferenced);
      return wrapper;
    };
    Object.assign(wrapper, { ref: referencing(true), unref: referencing(false) });
    return Object.defineProperties(wrapper, {
      name: { value: target.name },
      length: { value: target.length },
      pending: { get: () => this.calls.at(-1)?.promise ?? null },
      pendingCount: { get: () => this.calls.length },
      ...Object.getOwnPropertyDescriptors(members),
    });
  }

  #reference(isReferenced: boolean): void {
    this.#isReferenced = isReferenced;
    if (isReferenced) this.timer?.ref();
    else this.timer?.unref();
  }
}

interface DebounceOptions {
  readonly leading?: boolean;
  readonly rejectOnCancel?: boolean;
  readonly signal?: AbortSignal;
}

export function debounce(target: Target, waitMs: number, options?: DebounceOptions): Target {
  // The host's function validates the arguments, and starts no timer until its result is called.
  newer.debounce(target, waitMs, options);
  const backlog = new Backlog(options?.signal);
  /** Calls the target with the latest arguments, and gives all calls its result. */
  const settle = (calls: readonly Call[]): void => {
    if (calls.length === 0) return;
    try {
      const result = target.apply(wrapper, calls.at(-1)!.args);
      for (const call of calls) call.resolve(result);
    } catch (error) {
      for (const call of calls) call.reject(error);
    }
  };
  const accept = (call: Call): void => {
    const isLeading = options?.leading === true && backlog.timer === undefined;
    const superseded = backlog.calls.at(-1);
    if (superseded !== undefined) newer.markPromiseAsHandled(superseded.promise);
    if (options?.rejectOnCancel === true) {
      const error = codedError('ABORT_ERR', 'The debounced call was superseded');
      backlog.calls.pop()?.reject(Object.assign(error, { name: 'AbortError' }));
    }
    backlog.wait(waitMs, () => settle(backlog.calls.splice(0)));
    if (isLeading) settle([call]);
    else backlog.calls.push(call);
  };
  const wrapper = backlog.wrap(target, accept, {
    cancel: (reason?: unknown) => backlog.cancel(reason),
    flush() {
      if (backlog.calls.length > 0) backlog.stop();
      settle(backlog.calls.splice(0));
    },
  });
  return wrapper;
}

interface ThrottleOptions {
  readonly concurrency?: number;
  readonly maxPending?: number;
  readonly overflow?: 'queue' | 'drop';
  readonly signal?: AbortSignal;
  readonly strict?: boolean;
}

/** Counts the calls in a fixed window of time, or in a sliding one. */
class Window {
  /** The times of the calls that count, in ms. */
  starts: number[] = [];
  readonly #limit: number;
  readonly #lengthMs: number;
  readonly #isSliding: boolean;

  constructor(limit: number, lengthMs: number, isSliding: boolean) {
    this.#limit = limit;
    this.#lengthMs = lengthMs;
    this.#isSliding = isSliding;
  }

  /** Returns the time until the next call may start, in ms. */
  waitMs(): number {
    const oldestMs = nowMs() - this.#lengthMs;
    while (this.starts[0]! <= oldestMs) this.starts.splice(0, this.#isSliding ? 1 : Infinity);
    return this.starts.length < this.#limit ? 0 : this.starts[0]! - oldestMs;
  }
}

const nowMs = (): number => Math.floor(currentProcess().monotonicMs);

export function throttle(
  target: Target,
  limit: number,
  intervalMs: number,
  options: ThrottleOptions = {},
): Target {
  newer.throttle(target, limit, intervalMs, options);
  const { concurrency = Infinity, maxPending = Infinity, overflow, signal, strict } = options;
  const backlog = new Backlog(signal);
  const window = new Window(limit, intervalMs, strict === true);
  let active = 0;
  const hasRoom = (): boolean => active < concurrency && window.waitMs() === 0;
  const hasImmediateCapacity = (): boolean =>
    signal?.aborted !== true && backlog.calls.length === 0 && hasRoom();
  const finish = (): void => {
    active--;
    startDue();
  };
  const startDue = (): void => {
    while (backlog.calls.length > 0 && hasRoom()) {
      const call = backlog.calls.shift()!;
      window.starts.push(nowMs());
      active++;
      const result = Promise.try(() => target.apply(wrapper, call.args));
      call.resolve(result);
      result.then(finish, finish);
    }
    if (backlog.calls.length > 0 && active < concurrency && backlog.timer === undefined)
      backlog.wait(window.waitMs(), startDue);
  };
  const accept = (call: Call): void => {
    if (!hasImmediateCapacity() && (overflow === 'drop' || backlog.calls.length >= maxPending)) {
      newer.markPromiseAsHandled(call.promise);
      const message = 'The call was dropped by the throttled function';
      return call.reject(codedError('ERR_THROTTLED', message));
    }
    if (backlog.calls.push(call) === 1) startDue();
  };
  const wrapper = backlog.wrap(target, accept, {
    hasImmediateCapacity,
    cancel(reason?: unknown) {
      window.starts = [];
      backlog.cancel(reason);
    },
    get activeCount() {
      return active;
    },
  });
  return wrapper;
}
