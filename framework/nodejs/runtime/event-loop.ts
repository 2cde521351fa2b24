import { AsyncResource } from 'node:async_hooks';
import { CrashSignal, type Env, type Timer } from '../../../sim/index.ts';
import { hostNextTick, runMicrotasks } from './microtasks.ts';

/** The process that an event loop reports to. */
export interface LoopOwner {
  readonly env: Env;
  readonly monotonicMs: number;
  /** False once the process has exited or its node has crashed. */
  readonly isAlive: boolean;
  /** True if an event of this process's node is in progress. */
  readonly isRunning: boolean;
  /** Set if the process formats stack traces in its own way. */
  readonly launch: { readonly formatStack: ErrorConstructor['prepareStackTrace'] } | undefined;
  onUncaught(error: unknown): void;
  /** Returns false if the rejection should fail the run. */
  onRejection(reason: unknown, promise: unknown): boolean;
  /** Called when work is queued in an event that the loop did not start. */
  onUnsettled(): void;
  /** Called at the end of each event, when no ticks or microtasks are left. */
  onSettled(): void;
}

/** Node's default limit. The host's limit differs between threads, and a program can observe it. */
const STACK_FRAMES = 10;

const runNow = <T>(work: () => T): T => work();

/** A callback that is waiting in the event loop. */
export interface Scheduled {
  cancel(): void;
}

/** The callbacks that are due at one instant, in the order in which they were scheduled. */
interface TimerBucket {
  readonly callbacks: Set<() => void>;
  readonly timer: Timer;
}

/**
 * The event loop of one simulated process. As in Node.js, each callback is followed by all
 * `process.nextTick` callbacks and then by all microtasks, until both queues are empty.
 */
export class EventLoop {
  /** The number of timers, sockets and operations that keep the process from exiting. */
  references = 0;
  /** True once the process uses `AsyncLocalStorage`, so that callbacks must carry their context. */
  tracksContext = false;
  private readonly owner: LoopOwner;
  private readonly ticks: (() => void)[] = [];
  private readonly endOfEvent: (() => void)[] = [];
  /** Timers by due time in µs. One simulator timer per instant preserves Node's FIFO order. */
  private readonly buckets = new Map<number, TimerBucket>();
  private isInCallback = false;

  /** A program's settings on `Error`, which apply during its callbacks. Undefined for a library. */
  private readonly stackSettings:
    | Pick<ErrorConstructor, 'prepareStackTrace' | 'stackTraceLimit'>
    | undefined;

  constructor(owner: LoopOwner) {
    this.owner = owner;
    const { launch } = owner;
    this.stackSettings = launch && {
      prepareStackTrace: launch.formatStack,
      stackTraceLimit: STACK_FRAMES,
    };
  }

  /** Runs a callback and everything that it queues. Call it only from the top of an event. */
  run(callback: () => void): void {
    const { prepareStackTrace, stackTraceLimit } = Error;
    const own = this.stackSettings;
    if (own !== undefined) {
      Error.prepareStackTrace = own.prepareStackTrace;
      Error.stackTraceLimit = own.stackTraceLimit;
    }
    this.isInCallback = true;
    try {
      // A scope of its own keeps `AsyncLocalStorage.enterWith` from reaching later callbacks.
      this.captureContext()(() => this.call(callback));
      do {
        this.runTicks();
        runMicrotasks(this.onRejection);
        if (this.ticks.length === 0) this.flush();
      } while (this.ticks.length > 0);
      this.isInCallback = false;
      this.owner.onSettled();
    } finally {
      if (own !== undefined) {
        own.prepareStackTrace = Error.prepareStackTrace;
        own.stackTraceLimit = Error.stackTraceLimit;
      }
      Error.prepareStackTrace = prepareStackTrace;
      Error.stackTraceLimit = stackTraceLimit;
    }
  }

  nextTick(callback: () => void): void {
    // In an event that this loop did not start, such as the reply to an `env.call`, only the host's
    // own tick queue can run the callback ahead of the microtasks.
    if (!this.isInCallback && this.ticks.length === 0) {
      this.owner.onUnsettled();
      hostNextTick(() => this.owner.isRunning && this.runTicks());
    }
    this.ticks.push(this.inContext(callback));
  }

  /** Calls `callback` after the ticks and microtasks of the current callback. */
  atEndOfEvent(callback: () => void): void {
    if (!this.isInCallback) this.owner.onUnsettled();
    this.endOfEvent.push(callback);
  }

  /** Calls the functions that were passed to {@link atEndOfEvent}. */
  flush(): void {
    while (this.endOfEvent.length > 0) this.call(this.endOfEvent.shift()!);
  }

  /** Runs `callback` after `ms`. The caller decides whether that keeps the process alive. */
  schedule(ms: number, callback: () => void): Scheduled {
    // Code that catches the crash signal must stall here. An error could make it retry forever.
    if (!this.owner.isAlive) return { cancel() {} };
    const { env, monotonicMs } = this.owner;
    const dueUs = Math.round((monotonicMs + ms) * 1000);
    const bucket = this.buckets.get(dueUs) ?? {
      callbacks: new Set(),
      timer: env.setTimer(ms, () => {
        this.buckets.delete(dueUs);
        for (const due of bucket.callbacks) this.run(due);
      }),
    };
    this.buckets.set(dueUs, bucket);
    const entry = (): void => callback();
    bucket.callbacks.add(entry);
    return {
      cancel: () => {
        bucket.callbacks.delete(entry);
        if (bucket.callbacks.size > 0 || this.buckets.get(dueUs) !== bucket) return;
        this.buckets.delete(dueUs);
        if (this.owner.isAlive) bucket.timer.cancel();
      },
    };
  }

  /** Simulates a short operation of the operating system, and calls `callback` when it is done. */
  operation(callback: () => void, ms: number = 0.05): void {
    const bound = this.inContext(callback);
    this.references++;
    this.schedule(ms, () => {
      this.references--;
      bound();
    });
  }

  /** Binds a callback to the current asynchronous context, if the process uses contexts. */
  inContext(callback: () => void): () => void {
    return this.tracksContext ? AsyncResource.bind(callback) : callback;
  }

  /** Returns a function that runs its argument in the asynchronous context of this call. */
  captureContext(): <T>(work: () => T) => T {
    if (!this.tracksContext) return runNow;
    const resource = new AsyncResource('simulated');
    return (work) => resource.runInAsyncScope(work);
  }

  private runTicks(): void {
    const { ticks } = this;
    // Take whole batches, because `shift` is slow on the long queues that streams create.
    while (ticks.length > 0) for (const tick of ticks.splice(0)) this.call(tick);
  }

  private call(callback: () => void): void {
    if (!this.owner.isAlive) return;
    try {
      callback();
    } catch (error) {
      if (error !== CrashSignal.instance) this.owner.onUncaught(error);
    }
  }

  private readonly onRejection = (reason: unknown, promise: unknown): boolean =>
    !this.owner.isAlive ||
    reason === CrashSignal.instance ||
    this.owner.onRejection(reason, promise);
}

/** Counts a timer, socket or server as a reason to keep the process alive, unless it is unref'd. */
export class LoopReference {
  private readonly loop: EventLoop;
  private isActive = false;
  isReferenced = true;

  constructor(loop: EventLoop) {
    this.loop = loop;
  }

  setActive(isActive: boolean): void {
    if (this.isReferenced) this.loop.references += Number(isActive) - Number(this.isActive);
    this.isActive = isActive;
  }

  setReferenced(isReferenced: boolean): void {
    if (this.isActive) this.loop.references += Number(isReferenced) - Number(this.isReferenced);
    this.isReferenced = isReferenced;
  }
}
