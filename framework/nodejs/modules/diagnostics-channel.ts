/** Simulates `node:diagnostics_channel`, with separate channels for each process. */
import type { AsyncLocalStorage } from 'node:async_hooks';
import host from 'node:diagnostics_channel';
import { perProcess } from '../runtime/current.ts';
import { requireFunction } from '../runtime/errors.ts';
import { refuseMissing, simulateModule } from '../runtime/unsupported.ts';

type Subscriber = (message: unknown, name: string | symbol) => void;
type Work = (...args: unknown[]) => unknown;
type Store = Pick<AsyncLocalStorage<unknown>, 'run'>;

/** The host's channels are not used, because it keeps one with subscribers alive forever. */
class Channel {
  readonly name: string | symbol;
  readonly #subscribers = new Set<Subscriber>();
  /** Each bound store, with the function that turns a message into its context. */
  readonly #stores = new Map<Store, Work>();

  constructor(name: string | symbol) {
    this.name = name;
  }

  get hasSubscribers(): boolean {
    return this.#subscribers.size + this.#stores.size > 0;
  }

  subscribe(subscriber: Subscriber): void {
    this.#subscribers.add(subscriber);
  }

  unsubscribe(subscriber: Subscriber): boolean {
    return this.#subscribers.delete(subscriber);
  }

  publish(message: unknown): void {
    for (const subscriber of this.#subscribers) subscriber(message, this.name);
  }

  bindStore(store: Store, transform: Work = (message) => message): void {
    this.#stores.set(store, transform);
  }

  unbindStore(store: Store): boolean {
    return this.#stores.delete(store);
  }

  runStores(message: unknown, work: Work, self?: unknown, ...args: unknown[]): unknown {
    let run = (): unknown => {
      this.publish(message);
      return Reflect.apply(work, self, args);
    };
    for (const [store, transform] of this.#stores) {
      const inner = run;
      run = () => store.run(transform(message), inner);
    }
    return run();
  }
}

const channels = perProcess(() => new Map<string | symbol, Channel>());

function channel(name: string | symbol): Channel {
  const own = channels();
  return own.getOrInsertComputed(name, () => new Channel(name));
}

const STAGES = ['start', 'end', 'asyncStart', 'asyncEnd', 'error'] as const;
type Stages<T> = Record<(typeof STAGES)[number], T>;

/** The message of all stages of one traced call. */
interface Context {
  result?: unknown;
  error?: unknown;
}

/** The host's class is not used, because it accepts only the host's channels. */
class TracingChannel {
  declare readonly start: Channel;
  declare readonly end: Channel;
  declare readonly asyncStart: Channel;
  declare readonly asyncEnd: Channel;
  declare readonly error: Channel;

  constructor(given: string | Stages<Channel>) {
    for (const stage of STAGES) {
      const value = typeof given === 'string' ? channel(`tracing:${given}:${stage}`) : given[stage];
      Object.defineProperty(this, stage, { value, enumerable: true });
    }
  }

  get hasSubscribers(): boolean {
    return STAGES.some((stage) => this[stage].hasSubscribers);
  }

  subscribe(subscribers: Partial<Stages<Subscriber>>): void {
    for (const stage of STAGES) if (subscribers[stage]) this[stage].subscribe(subscribers[stage]);
  }

  unsubscribe(subscribers: Partial<Stages<Subscriber>>): boolean {
    const given = STAGES.filter((stage) => subscribers[stage]);
    return given.map((stage) => this[stage].unsubscribe(subscribers[stage]!)).every(Boolean);
  }

  traceSync(work: Work, context: Context = {}, self?: unknown, ...args: unknown[]): unknown {
    if (!this.hasSubscribers) return Reflect.apply(work, self, args);
    return this.#trace(context, () => (context.result = Reflect.apply(work, self, args)));
  }

  tracePromise(work: Work, context: Context = {}, self?: unknown, ...args: unknown[]): unknown {
    if (!this.hasSubscribers) return Reflect.apply(work, self, args);
    const settle = (): void => {
      this.asyncStart.publish(context);
      this.asyncEnd.publish(context);
    };
    const fulfill = (result: unknown): unknown => {
      context.result = result;
      settle();
      return result;
    };
    const reject = (error: unknown): never => {
      this.#fail(context, error);
      settle();
      throw error;
    };
    return this.#trace(context, () =>
      Promise.resolve(Reflect.apply(work, self, args)).then(fulfill, reject),
    );
  }

  traceCallback(work: Work, position = -1, context: Context = {}, ...rest: unknown[]): unknown {
    const [self, ...args] = rest;
    if (!this.hasSubscribers) return Reflect.apply(work, self, args);
    const callback = args.at(position) as Work;
    requireFunction(callback);
    const finish = (receiver: unknown, results: unknown[]): unknown => {
      if (results[0]) this.#fail(context, results[0]);
      else context.result = results[1];
      return this.asyncStart.runStores(context, () => {
        try {
          return Reflect.apply(callback, receiver, results);
        } finally {
          this.asyncEnd.publish(context);
        }
      });
    };
    args.splice(position, 1, function (this: unknown, ...results: unknown[]) {
      return finish(this, results);
    });
    return this.#trace(context, () => Reflect.apply(work, self, args));
  }

  /** Runs the synchronous part of a call between the stages `start` and `end`. */
  #trace(context: Context, work: Work): unknown {
    return this.start.runStores(context, () => {
      try {
        return work();
      } catch (error) {
        this.#fail(context, error);
        throw error;
      } finally {
        this.end.publish(context);
      }
    });
  }

  #fail(context: Context, error: unknown): void {
    context.error = error;
    this.error.publish(context);
  }
}

refuseMissing('diagnostics_channel.Channel', host.Channel.prototype, Channel.prototype);

export const diagnosticsChannel: object = simulateModule('diagnostics_channel', host, {
  Channel,
  channel,
  tracingChannel: (given: string | Stages<Channel>) => new TracingChannel(given),
  hasSubscribers: (name: string) => channel(name).hasSubscribers,
  subscribe: (name: string, subscriber: Subscriber) => channel(name).subscribe(subscriber),
  unsubscribe: (name: string, subscriber: Subscriber) => channel(name).unsubscribe(subscriber),
});
