import type { Random } from '../random/random.ts';
import type { Disk } from '../disk/disk.ts';
import type {
  CallHandler,
  CallOptions,
  MessageHandler,
  ReplyToken,
  SendOptions,
} from '../network/endpoint.ts';
import type { LaterReply } from '../network/later-reply.ts';
import type { Channel, Received } from '../node/channel.ts';
import type { Condition, Mutex } from '../node/mutex.ts';
import type { Timer } from '../node/timer.ts';
import type { WaitGroup } from '../node/wait-group.ts';

/** A time interval that contains the current time, in ms. */
export interface Interval {
  readonly earliest: number;
  readonly latest: number;
}

/** A node's code. It is called at each start and restart, which begins a new incarnation. */
export type Program = (env: Env) => void | Promise<void>;

/** A handle for sending RPCs to another node, like the labs' ClientEnd. */
export interface Peer {
  readonly id: string;
  /**
   * Sends a request and waits for the reply. Resolves with undefined if the call failed (where
   * labrpc returns false). A failed request may or may not have been executed.
   */
  call(method: string, args: unknown, options?: CallOptions): Promise<unknown>;
  /**
   * Callback version of {@link call}, for synchronous nodes. `done` receives the reply, or
   * undefined, in a separate event.
   */
  request(
    method: string,
    args: unknown,
    done: (reply: unknown) => void,
    options?: CallOptions,
  ): void;
}

/** The argument and reply types of a served method, as seen by its callers. */
type Method<Served> = Served extends (args: infer Args, from: string) => infer Reply
  ? { args: Args; reply: Reply extends LaterReply<infer Later> ? Later : Awaited<Reply> }
  : never;

/**
 * A {@link Peer} with type-checked calls. `Served` is the type of the peer's handler object.
 * @example
 * interface Store { read(key: string): string }
 * const name: string | undefined = await env.peer<Store>('s0').call('read', 'name');
 */
export interface TypedPeer<Served> {
  readonly id: string;
  call<M extends keyof Served & string>(
    method: M,
    args: Method<Served[M]>['args'],
    options?: CallOptions,
  ): Promise<Method<Served[M]>['reply'] | undefined>;
  request<M extends keyof Served & string>(
    method: M,
    args: Method<Served[M]>['args'],
    done: (reply: Method<Served[M]>['reply'] | undefined) => void,
    options?: CallOptions,
  ): void;
}

/**
 * A node program's only interface to the outside. A node that uses the host's clocks, timers or
 * randomness instead fails with a {@link LeakError}.
 *
 * After this incarnation has crashed, every method only throws, to unwind the node's code.
 */
export interface Env {
  /** The node's name. `incarnation` is 1 at first and increases with every restart. */
  readonly id: string;
  readonly incarnation: number;
  /** Labels of the machine: region, zone, rack. */
  readonly labels: Readonly<Record<string, string>>;
  /** This incarnation's random stream, named `node/<id>/<incarnation>`. */
  readonly random: Random;
  /** The node's disk. Saved or synced data survives crashes. */
  readonly disk: Disk;

  /**
   * Returns this incarnation's random stream with the given name, such as `env.stream('backoff')`.
   * Streams are independent, so a draw that is added to one does not change the values of another.
   * With one stream per purpose, saved plans keep their meaning after such a change.
   */
  stream(name: string): Random;

  /**
   * Returns the time on this node's clock, in ms. This is the virtual time since the start of the
   * run, plus any error from the clock profile or from faults.
   */
  now(): number;
  /**
   * Returns the time elapsed on this node's clock since the start of the run, in ms. Like a real
   * monotonic clock, it drifts but never goes back. Timers use this clock, and deadlines should
   * too.
   */
  monotonic(): number;
  /**
   * Returns the current time with its error bound, like TT.now() in Spanner (OSDI 2012, §3). The
   * interval contains the true virtual time, inclusively, unless a fault has broken the bound.
   */
  interval(): Interval;
  /** Waits for `ms` on this node's clock. Resolves in a separate event. */
  sleep(ms: number): Promise<void>;
  /** Calls `fn` in a separate event after `ms` on this node's clock. */
  setTimer(ms: number, fn: () => void | Promise<void>): Timer;
  /**
   * Simulates `ms` of CPU work, queued behind the node's other work and steps. Resolves in a
   * separate event. The duration is in true time, so clock drift does not affect it. On ideal
   * hardware, a core is always free.
   */
  compute(ms: number): Promise<void>;
  /** Callback version of {@link compute}, for synchronous nodes. */
  work(ms: number, done: () => void): void;

  /** Sends a one-way message, which may be lost. */
  send(to: string, type: string, payload: unknown, options?: SendOptions): void;
  /** Sends a request and waits for the reply. See {@link Peer.call}. */
  call(to: string, method: string, args: unknown, options?: CallOptions): Promise<unknown>;
  /** Callback version of {@link call}, for synchronous nodes. See {@link Peer.request}. */
  request(
    to: string,
    method: string,
    args: unknown,
    done: (reply: unknown) => void,
    options?: CallOptions,
  ): void;
  /** Returns a handle for calling another node. Pass a type argument to get type-checked calls. */
  peer(id: string): Peer;
  peer<Served>(id: string): TypedPeer<Served>;
  /** Registers RPC handlers by method name. A node's handlers can interleave at every `await`. */
  serve(handlers: Readonly<Record<string, CallHandler>>): void;
  /**
   * Delegates the reply to the current request to another node. Call it in a {@link serve} handler
   * before the first `await`. The handler's return value is then ignored. With a network profile
   * of style `labrpc`, the call still fails if this node crashes before the reply is sent.
   * @returns a token that the other node passes to {@link answer}
   * @throws Error if no request is being handled
   */
  passOn(): ReplyToken;
  /**
   * Replies to a request that another node delegated with {@link passOn}. The caller uses the first
   * reply that arrives.
   */
  answer(token: ReplyToken, reply: unknown): void;
  /** Registers handlers for one-way messages, by message type. */
  receive(handlers: Readonly<Record<string, MessageHandler>>): void;

  /**
   * Starts a concurrent task on this node, like a goroutine. The task starts in a separate event.
   */
  spawn(name: string, fn: () => void | Promise<void>): void;
  /**
   * Creates a channel between this node's tasks. With capacity 0, a sender waits for a receiver.
   */
  channel<T>(capacity?: number): Channel<T>;
  /** Receives from the first channel that is ready. Without `timeoutMs`, waits indefinitely. */
  select<T>(
    channels: readonly Channel<T>[],
    timeoutMs?: number,
  ): Promise<Received<T> & { readonly channel?: Channel<T> }>;
  mutex(): Mutex;
  condition(mutex: Mutex): Condition;
  waitGroup(): WaitGroup;

  /**
   * Increments a counter that `--metrics` reports. Does not affect the run.
   * @param by a non-negative integer; default 1
   * @throws RangeError if `by` is not a non-negative integer
   */
  count(name: string, by?: number): void;
  /**
   * Records a size or duration that `--metrics` reports. Does not affect the run. The value is
   * rounded to an integer, so use small units such as bytes or µs.
   * @param value a non-negative number
   * @throws RangeError if `value` is negative or not a finite number
   */
  measure(name: string, value: number): void;
  /**
   * Writes a line to the trace. Does not affect the run.
   * @param text the line, or a function that returns any number of lines and is only called when
   * tracing is on. The function may read the clock. If it throws, or makes an env call that would
   * change the run, the trace gets the error instead
   */
  log(text: string | (() => string | readonly string[])): void;
  /**
   * Records that the code reached a notable situation. A scenario can require a probe to be hit.
   */
  probe(name: string): void;
  /**
   * Publishes part of this node's state, for example `env.show({ term, role: 'leader' })`. A field
   * keeps its value until it is published again or the node crashes. Traces display the fields, and
   * invariants run whenever a field that they watch changes.
   */
  show(fields: object): void;
  /**
   * Marks a named place at which a `crash-point` fault can crash this node. Such a fault can also
   * crash the node at an incarnation's n-th call of any env method.
   */
  point(name: string): void;
  /**
   * Returns true if the code should take an unusual but legal path here, as with FoundationDB's
   * BUGGIFY. Always false unless a `buggify` fault is active. With such a fault, each `name` is
   * enabled in a quarter of the runs, and an enabled name returns true on a quarter of the calls.
   */
  buggify(name: string): boolean;
}
