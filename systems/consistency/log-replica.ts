/**
 * A replica of the linearizable or the sequentially consistent register. The first replica orders
 * operations in a log, which all replicas apply. Linearizable reads go through that log, whereas
 * sequentially consistent reads are served locally.
 */
import type { Env } from '../../sim/index.ts';
import { retryUntilReply } from '../parts/retry.ts';
import type { Numbered } from '../parts/stream.ts';
import { Waiters } from '../parts/waiters.ts';
import { connectReplicas } from './broadcast.ts';
import type { RegisterConfig } from './contract.ts';
import { atMostOnce, type SessionReply, type SessionRequest } from './session.ts';
import { Store } from './store.ts';

type Entry = Numbered & Pick<SessionRequest, 'client' | 'key' | 'value'>;
/** An operation's index in the log, or `obsolete` if its client has sent a later operation. */
type Position = number | 'obsolete';

type Respond = (reply: SessionReply) => void;

export class LogReplica {
  private readonly env: Env;
  private readonly config: RegisterConfig;
  private readonly store: Store;
  private readonly waiters = new Waiters();
  private readonly broadcast: (entry: Entry) => void;
  /** The index of the last log entry that this replica has applied. */
  private applied = 0;

  constructor(env: Env, config: RegisterConfig) {
    this.env = env;
    this.config = config;
    this.store = new Store(env);
    this.broadcast = connectReplicas<Entry>(env, config, (entry) => this.apply(entry));
    env.serve({
      read: atMostOnce<SessionReply>((request, respond) => this.read(request, respond)),
      write: atMostOnce<SessionReply>((request, respond) => {
        this.order(request, (index) => this.respondAt(index, request, respond));
      }),
      order: atMostOnce<Position>((request, respond) => respond(this.append(request)), 'obsolete'),
    });
  }

  protected read(request: SessionRequest, respond: Respond): void {
    if (this.config.strength === 'sequential') {
      // Read locally, but first apply the log up to the last index that the client has seen, so
      // that the client never goes back to an older state.
      this.respondAt(request.token[0] ?? 0, request, respond);
    } else {
      // Put the read in the log and wait for that entry. Every write that completed before the read
      // started has an earlier entry, so the read sees it.
      this.order(request, (index) => this.respondAt(index, request, respond));
    }
  }

  /** Adds an operation to the log, and passes its index to `done`. */
  protected order(request: SessionRequest, done: (index: number) => void): void {
    const sequencer = this.config.replicas[0]!;
    if (this.env.id === sequencer) return done(this.append(request));
    const onReply = (position: Position): void => {
      if (position !== 'obsolete') done(position);
    };
    retryUntilReply(this.env, [sequencer], 'order', request, onReply, this.config);
  }

  /** Replies with the key's value once this replica has applied the log up to `index`. */
  protected respondAt(index: number, { key }: SessionRequest, respond: Respond): void {
    this.waiters.when(
      () => this.applied >= index,
      () => respond({ value: this.store.valueOf(key), token: [this.applied] }),
    );
  }

  private append({ client, key, value }: SessionRequest): number {
    const entry = { sn: this.applied + 1, client, key, value };
    this.broadcast(entry);
    this.apply(entry);
    return entry.sn;
  }

  private apply({ sn, client, key, value }: Entry): void {
    this.applied = sn;
    if (value !== undefined) this.store.replace({ key, value, time: sn, writer: client });
    this.waiters.recheck();
  }
}
