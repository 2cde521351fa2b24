import { type Env, firstRequestNumber, type Random } from '../../sim/index.ts';
import { type Group, nodeOf, type View } from './membership.ts';
import { ServiceClient } from './service.ts';

/** Chooses the node to which a request is sent. Returns undefined if there are no members. */
export type Choose = (members: readonly string[], random: Random) => string | undefined;

/** Chooses the first member of a group. Returns undefined if the group is empty. */
export const firstMember: Choose = (members) => members[0];
/** Chooses the last member of a group. Returns undefined if the group is empty. */
export const lastMember: Choose = (members) => members.at(-1);
/** Chooses a random member of a group. Returns undefined if the group is empty. */
export const anyMember: Choose = (members, random) =>
  members.length === 0 ? undefined : random.pick(members);

/** A client's request to read, or append to, a value in a replicated key/value store. */
export interface Request {
  /** The request's number. A retry keeps it, so that servers can detect duplicates. */
  number: number;
  readonly key: string;
  /** The string to append. Undefined for a read. */
  readonly text?: string;
}

/** The reply to a {@link Request}. For an append, `value` is the value before the append. */
export interface Reply {
  readonly number: number;
  readonly value: string;
}

/**
 * Shortens a value for a message label in a diagram. The value is a list of space-separated
 * appends, and only the last is kept: "a b c" becomes "... c".
 */
export function lastAppend(value: string): string {
  const appends = value.trim().split(' ');
  return `${appends.length > 1 ? '... ' : ''}${appends.at(-1)}`;
}

/** A key/value store with string values. Both methods return the value before the operation. */
export interface Texts {
  get(key: string): Promise<string>;
  append(key: string, text: string): Promise<string>;
}

/**
 * The ratio of a client's retry timeout to a server's retransmission timeout. The client waits
 * longer because its request may pass through several servers.
 */
const TIMEOUT_FACTOR = 3;

/**
 * A client of a replicated key/value store whose set of servers can change. It has one request in
 * progress at a time, and resends it until any server sends a `reply` message.
 */
export class GroupClient {
  private readonly env: Env;
  private readonly master: ServiceClient;
  private readonly repeatMs: number;
  private epoch = 0;
  /** The node names of the group's members in the newest known view. */
  private members: readonly string[] = [];
  private number: number;
  /** Receives the result of the current request. Undefined if no request is in progress. */
  private done: ((value: string) => void) | undefined;
  /** Sends the current request to a member of the newest known view. */
  private send: () => void = () => {};
  private sentAt = 0;
  private isWatched = false;

  constructor(env: Env, { masters, repeatMs }: Group) {
    this.env = env;
    this.master = new ServiceClient(env, masters, TIMEOUT_FACTOR * repeatMs, true);
    this.repeatMs = TIMEOUT_FACTOR * repeatMs;
    this.number = firstRequestNumber(env);
    env.receive({
      reply: ({ number, value }: Reply) => {
        const { done } = this;
        if (number !== this.number || done === undefined) return;
        this.number++;
        this.done = undefined;
        done(value);
      },
    });
  }

  /**
   * Starts a request.
   * @param type the type of the message to the member
   * @param text the string to append, or undefined for a read
   * @param done receives the value from the reply
   */
  ask(
    choose: Choose,
    type: string,
    key: string,
    text: string | undefined,
    done: (value: string) => void,
  ): void {
    const { env, number } = this;
    const request: Partial<Request> = text === undefined ? { key } : { key, text };
    // Assign `number` here rather than in the object literal above, because that was measured to
    // make simulations 5% faster.
    request.number = number;
    this.done = done;
    this.send = () => {
      const to = choose(this.members, env.random);
      if (to !== undefined) env.send(to, type, request);
    };
    this.sentAt = env.monotonic();
    this.send();
    if (this.epoch === 0) this.lookUp();
    if (!this.isWatched) this.watch(this.repeatMs);
  }

  /**
   * Returns a promise-based interface to the store. Appends go to the group's first member.
   * @param chooseReader chooses the member that serves a read
   * @param read the message type of a read
   * @param append the message type of an append
   */
  texts(chooseReader: Choose, read: string, append: string): Texts {
    const call =
      (choose: Choose, type: string) =>
      (key: string, text?: string): Promise<string> =>
        new Promise((done) => this.ask(choose, type, key, text, done));
    return { get: call(chooseReader, read), append: call(firstMember, append) };
  }

  /**
   * Sets the client's single retry timer. When it fires, it resends the current request if that
   * request is overdue.
   */
  private watch(ms: number): void {
    const { env, repeatMs } = this;
    this.isWatched = true;
    env.setTimer(ms, () => {
      this.isWatched = this.done !== undefined;
      if (!this.isWatched) return;
      const left = this.sentAt + repeatMs - env.monotonic();
      // If the request is not overdue yet, wait for the remaining time. Less than 1 ms counts as
      // overdue, because such a short timer could fire again and again without the clock advancing.
      if (left >= 1) return this.watch(left);
      this.sentAt = env.monotonic();
      this.send();
      this.lookUp();
      this.watch(repeatMs);
    });
  }

  /** Fetches the current view, and resends the request at once if the view has changed. */
  private lookUp(): void {
    this.master.ask<View>({ op: 'look' }, ({ epoch, members }) => {
      if (epoch <= this.epoch) return;
      this.epoch = epoch;
      this.members = members.map(nodeOf);
      if (this.done !== undefined) this.send();
    });
  }
}
