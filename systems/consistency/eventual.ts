/**
 * The eventually consistent register, with the partial quorums of Bailis et al., §2.2. A client
 * sends each operation to all replicas, and waits only for a read or write quorum. Replicas that
 * miss a write get it later through anti-entropy. If the quorums overlap (R + W > N), a read
 * returns the last completed write.
 */
import { type Env, firstRequestNumber } from '../../sim/index.ts';
import type { RegisterClient, RegisterConfig } from './contract.ts';
import { isNewer, Store, type Version } from './store.ts';

/**
 * A message between a client and a replica. `number` matches a reply to its request. `version` is
 * set in a write request and in the reply to a read.
 */
export interface QuorumMessage {
  readonly number: number;
  readonly key?: string;
  readonly version?: Version | undefined;
}

export class EventualReplica {
  private readonly store: Store;

  constructor(env: Env, { replicas, gossipMs }: RegisterConfig) {
    const store = (this.store = new Store(env));
    env.receive({
      store({ number, version }: QuorumMessage, client) {
        store.merge(version!);
        env.send(client, 'stored', { number });
      },
      fetch({ number, key }: QuorumMessage, client) {
        env.send(client, 'fetched', { number, version: store.versions.get(key!) });
      },
      gossip({ versions }: { versions: readonly Version[] }) {
        for (const version of versions) store.merge(version);
      },
    });
    const peers = replicas.filter((peer) => peer !== env.id);
    const gossip = (round: number): void => {
      const peer = peers[round % peers.length]!;
      env.send(peer, 'gossip', { versions: this.versionsFor(peer) });
      env.setTimer(gossipMs, () => gossip(round + 1));
    };
    env.setTimer(gossipMs, () => gossip(0));
  }

  /**
   * Returns the versions to gossip to a peer. All stored versions are included, because any earlier
   * gossip message may have been lost.
   */
  protected versionsFor(_peer: string): Version[] {
    return [...this.store.versions.values()];
  }
}

export class QuorumClient implements RegisterClient {
  protected readonly env: Env;
  protected readonly config: RegisterConfig;
  /**
   * This client's Lamport clock. It is never less than the timestamp of any version it has seen.
   */
  private clock = 0;
  private number: number;
  private onReply: (reply: QuorumMessage, replica: string) => void = () => {};

  constructor(env: Env, config: RegisterConfig) {
    this.env = env;
    this.number = firstRequestNumber(env);
    this.config = config;
    const receive = (reply: QuorumMessage, replica: string): void => {
      if (reply.number === this.number) this.onReply(reply, replica);
    };
    env.receive({ stored: receive, fetched: receive });
  }

  async read(key: string): Promise<string | null> {
    let newest: Version | undefined;
    for (const { version } of await this.askAll('fetch', { key }, this.config.readQuorum)) {
      if (version !== undefined && isNewer(version, newest)) newest = version;
    }
    this.clock = Math.max(this.clock, newest?.time ?? 0);
    return newest?.value ?? null;
  }

  async write(key: string, value: string): Promise<void> {
    // The read advances the clock past every completed write, so that this write wins over them.
    if (this.readsBeforeWriting()) await this.read(key);
    // A restart resets the clock, so each incarnation needs its own name to keep versions distinct.
    const { id, incarnation } = this.env;
    const writer = incarnation === 1 ? id : `${id}.${incarnation}`;
    const version = { key, value, time: ++this.clock, writer };
    await this.askAll('store', { version }, this.config.writeQuorum);
  }

  /** Returns true if the quorums overlap. Otherwise a read could miss a completed write anyway. */
  protected readsBeforeWriting(): boolean {
    const { readQuorum, writeQuorum, replicas } = this.config;
    return readQuorum + writeQuorum > replicas.length;
  }

  /** Sends a request to all replicas until `quorum` of them have replied. Returns the replies. */
  protected askAll(type: string, request: object, quorum: number): Promise<QuorumMessage[]> {
    const { env, config } = this;
    const number = ++this.number;
    const replies = new Map<string, QuorumMessage>();
    return new Promise((resolve) => {
      const send = (): void => {
        for (const replica of config.replicas) {
          if (!replies.has(replica)) env.send(replica, type, { ...request, number });
        }
        const retry = env.setTimer(config.repeatMs, send);
        this.onReply = (reply, replica) => {
          if (replies.set(replica, reply).size < quorum) return;
          retry.cancel();
          resolve([...replies.values()]);
        };
      };
      send();
    });
  }
}

/**
 * A client that takes timestamps from its own Lamport clock alone. That saves a round trip, but
 * orders the writes correctly only if each key has a single writer.
 */
export class SingleWriterClient extends QuorumClient {
  protected override readsBeforeWriting(): boolean {
    return false;
  }
}
