import type { Env, Random } from '../../sim/index.ts';
import { type Group, nodeOf, type View } from './membership.ts';
import { ServiceClient } from './service.ts';

/** Chooses the node to which a request is sent. Returns undefined if there are no members. */
export type Choose = (members: readonly string[], random: Random) => string | undefined;

export const firstMember: Choose = (members) => members[0];
export const lastMember: Choose = (members) => members.at(-1);
export const anyMember: Choose = (members, random) =>
  members.length === 0 ? undefined : random.pick(members);

/** A client's request to a store of strings. */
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

/** Abbreviates a value of the string workload to its last append, for a message label. */
export function lastAppend(value: string): string {
  const appends = value.trim().split(' ');
  return `${appends.length > 1 ? '... ' : ''}${appends.at(-1)}`;
}

/** The operations of a store of strings. */
export interface Texts {
  get(key: string): Promise<string>;
  append(key: string, text: string): Promise<string>;
}

/**
 * A request may pass through several members, so a client's timeout is this many times a member's.
 */
const TIMEOUT_FACTOR = 3;
/**
 * The size of each incarnation's range of request numbers. No incarnation makes this many requests.
 */
const REQUESTS = 1_000_000_000;

/**
 * A client of a group that stores strings. It has one request in progress at a time, and repeats it
 * until any member sends a `reply` message.
 */
export class GroupClient {
  private readonly env: Env;
  private readonly master: ServiceClient;
  private readonly repeatMs: number;
  private epoch = 0;
  /** The nodes of the members. */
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
    this.master = new ServiceClient(env, masters, TIMEOUT_FACTOR * repeatMs);
    this.repeatMs = TIMEOUT_FACTOR * repeatMs;
    // Members remember the numbers of earlier incarnations, and would ignore a reused number.
    this.number = (env.incarnation - 1) * REQUESTS;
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
    // A separate assignment makes whole runs 5% faster than setting the field in the literal.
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
   * Returns a promise-based interface to the store. Reads go to the member that `asked` chooses,
   * and appends go to the first member.
   */
  texts(asked: Choose, read: string, append: string): Texts {
    const call =
      (choose: Choose, type: string) =>
      (key: string, text?: string): Promise<string> =>
        new Promise((done) => this.ask(choose, type, key, text, done));
    return { get: call(asked, read), append: call(firstMember, append) };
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
      // A timer shorter than one tick of the clock would fire again without time passing.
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
