import type { Reply, Request } from '../parts/group-client.ts';

/** The value of a key, and the index of the operation that wrote it. */
export interface Version {
  readonly value: string;
  readonly index: number;
}

/** A serializable copy of the store, which is saved to disk and sent to a new configuration. */
export interface State {
  readonly next: number;
  readonly versions: readonly (readonly [key: string, version: Version])[];
  readonly replies: readonly (readonly [client: string, reply: Reply])[];
}

const EMPTY: State = { next: 0, versions: [], replies: [] };
const UNWRITTEN: Version = { value: '', index: -1 };

/** The state machine that Grove replicates: a map from keys to strings that clients append to. */
export class Store {
  /** The index of the next operation. */
  next: number;
  private readonly versions: Map<string, Version>;
  /** The last reply to each client, so that a retransmitted write is not executed again. */
  private readonly replies: Map<string, Reply>;

  constructor({ next, versions, replies }: State = EMPTY) {
    this.next = next;
    this.versions = new Map(versions);
    this.replies = new Map(replies);
  }

  get state(): State {
    return { next: this.next, versions: [...this.versions], replies: [...this.replies] };
  }

  read(key: string): Version {
    return this.versions.get(key) ?? UNWRITTEN;
  }

  /**
   * Appends the request's text to its key, as operation number `index`. The reply holds the key's
   * previous value.
   */
  write(index: number, client: string, { number, key, text = '' }: Request): Reply {
    this.next = index + 1;
    const last = this.replies.get(client);
    if (last !== undefined && number <= last.number) return last;
    const { value } = this.read(key);
    const reply = { number, value };
    this.versions.set(key, { value: value + text, index });
    this.replies.set(client, reply);
    return reply;
  }
}
