/** Reliable requests between workers. Faultlab provides this part to every implementation. */
import type { Env } from '../../sim/index.ts';

/**
 * The name of one session of a node, such as `w0#3`. A worker gets a new address after a crash, and
 * after the membership service has declared it dead. The number is the version of the membership
 * view in which the session started.
 */
export type Address = string;

/** A membership view: a versioned list of the addresses of the live nodes. */
export interface View {
  readonly version: number;
  readonly members: readonly Address[];
}

/** A request or its reply. */
export interface Envelope {
  readonly from: Address;
  readonly to: Address;
  readonly number: number;
  readonly method: string;
  readonly isReply: boolean;
  readonly body: object;
}

/** Handles a request. It must call `reply` once, now or later. */
export type Handler = (body: never, reply: (body: object) => void, from: Address) => void;

export const DRIVER: Address = 'driver#0';
const RETRANSMIT_MS = 80;

export function nodeOf(address: Address): string {
  return address.slice(0, address.indexOf('#'));
}

/**
 * A node's RPC endpoint, which lasts until the node crashes or is declared dead. Once a session has
 * ended, none of its callbacks is called again.
 */
export class Session {
  readonly env: Env;
  readonly address: Address;
  /** The number of distinct requests that this session has handled, including those from itself. */
  handled = 0;
  private view: View = { version: 0, members: [DRIVER] };
  private isOver = false;
  private nextNumber = 0;
  private readonly handlers = new Map<string, Handler>();
  private readonly listeners: (() => void)[] = [];
  private readonly pending = new Map<number, { to: Address; done(body?: object): void }>();
  /** The cached reply to each received request, or undefined while its handler has not replied. */
  private readonly replies = new Map<string, Envelope | undefined>();

  constructor(env: Env, address: Address) {
    this.env = env;
    this.address = address;
  }

  /** Returns the live workers, without the driver. */
  workers(): readonly Address[] {
    return this.view.members.slice(1);
  }

  /**
   * Returns true if this node knows that the worker at `address` has crashed or been declared dead.
   * A dead address never becomes live again.
   */
  isDead(address: Address): boolean {
    const { version, members } = this.view;
    return !members.includes(address) && Number(address.split('#')[1]) <= version;
  }

  /** Calls `listener` whenever a worker has joined or died. */
  onChange(listener: () => void): void {
    this.listeners.push(listener);
  }

  /** Registers request handlers, by method. */
  serve(handlers: Readonly<Record<string, Handler>>): void {
    for (const [method, handler] of Object.entries(handlers)) this.handlers.set(method, handler);
  }

  /** Calls `fn` after `ms`, unless the session has ended by then. */
  setTimer(ms: number, fn: () => void): void {
    this.env.setTimer(ms, () => {
      if (!this.isOver) fn();
    });
  }

  /**
   * Sends a request, which is handled at most once. Requests may overtake each other.
   * @param done receives the reply in a later event, or undefined if the receiver has died
   */
  request<Reply extends object>(
    to: Address,
    method: string,
    body: object,
    done: (reply: Reply | undefined) => void = () => {},
  ): void {
    if (this.isDead(to)) return this.setTimer(0, () => done(undefined));
    const number = this.nextNumber++;
    this.pending.set(number, { to, done });
    const transmit = (): void => {
      if (!this.pending.has(number)) return;
      this.send({ from: this.address, to, number, method, isReply: false, body });
      if (to !== this.address) this.setTimer(RETRANSMIT_MS, transmit);
    };
    transmit();
  }

  /** Handles a message from the network. Only the code in directory.ts calls this. */
  deliver(envelope: Envelope): void {
    const { from, to, number, method, isReply, body } = envelope;
    if (to !== this.address || this.isDead(from)) return;
    if (isReply) return this.settle(number, body);
    const key = `${from} ${number}`;
    if (this.replies.has(key)) {
      const earlier = this.replies.get(key);
      return earlier && this.send(earlier);
    }
    const handler = this.handlers.get(method);
    if (handler === undefined) {
      throw new Error(`${to} has no handler for "${method}"; register one with session.serve`);
    }
    this.replies.set(key, undefined);
    this.handled++;
    const reply = (result: object): void => {
      const response = { from: to, to: from, number, method, isReply: true, body: result };
      this.replies.set(key, response);
      this.send(response);
    };
    handler(body as never, reply, from);
  }

  /** Installs a newer membership view. Only the code in directory.ts calls this. */
  adopt(view: View): void {
    this.view = view;
    this.isOver = !view.members.includes(this.address);
    if (this.isOver) return;
    for (const listener of this.listeners) listener();
    for (const [number, { to }] of [...this.pending]) {
      if (this.isDead(to)) this.settle(number, undefined);
    }
  }

  private settle(number: number, body: object | undefined): void {
    const request = this.pending.get(number);
    this.pending.delete(number);
    request?.done(body);
  }

  private send(envelope: Envelope): void {
    if (envelope.to === this.address) this.setTimer(0, () => this.deliver(envelope));
    else this.env.send(nodeOf(envelope.to), envelope.isReply ? 'reply' : 'request', envelope);
  }
}
