/** Simulates `node:diagnostics_channel`, with separate channels for each process. */
import host from 'node:diagnostics_channel';
import { perProcess } from '../runtime/current.ts';
import { simulateModule } from '../runtime/unsupported.ts';

type Subscriber = (message: unknown, name: string | symbol) => void;

/** The host's channels are not used, because it keeps one with subscribers alive forever. */
class Channel {
  readonly name: string | symbol;
  readonly #subscribers = new Set<Subscriber>();

  constructor(name: string | symbol) {
    this.name = name;
  }

  get hasSubscribers(): boolean {
    return this.#subscribers.size > 0;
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

  runStores(message: unknown, work: () => unknown, self: unknown, ...args: unknown[]): unknown {
    this.publish(message);
    return Reflect.apply(work, self, args);
  }
}

const channels = perProcess(() => new Map<string | symbol, Channel>());

function channel(name: string | symbol): Channel {
  const own = channels();
  if (!own.has(name)) own.set(name, new Channel(name));
  return own.get(name)!;
}

const STAGES = ['start', 'end', 'asyncStart', 'asyncEnd', 'error'];

/** Returns an instance of the host's `TracingChannel` class that uses simulated channels. */
function tracingChannel(name: string | object): unknown {
  const stages =
    typeof name === 'string'
      ? Object.fromEntries(STAGES.map((stage) => [stage, channel(`tracing:${name}:${stage}`)]))
      : name;
  // Newer versions of Node.js define the stages as getters, so they cannot be assigned.
  return Object.create(TRACING_PROTOTYPE, Object.getOwnPropertyDescriptors(stages));
}

const TRACING_PROTOTYPE = Object.getPrototypeOf(host.tracingChannel('faultlab')) as object;

export const diagnosticsChannel: object = simulateModule('diagnostics_channel', host, {
  Channel,
  channel,
  tracingChannel,
  hasSubscribers: (name: string) => channel(name).hasSubscribers,
  subscribe: (name: string, subscriber: Subscriber) => channel(name).subscribe(subscriber),
  unsubscribe: (name: string, subscriber: Subscriber) => channel(name).unsubscribe(subscriber),
});
