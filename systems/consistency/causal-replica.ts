/**
 * A replica of the causal+ register. It accepts a write without contacting other replicas, and
 * sends the write to them in the background. They apply it only after its dependencies, which are
 * all the writes that this replica had applied before.
 */
import type { Env } from '../../sim/index.ts';
import type { Numbered } from '../parts/stream.ts';
import { Waiters } from '../parts/waiters.ts';
import { connectReplicas } from './broadcast.ts';
import type { RegisterConfig } from './contract.ts';
import {
  atMostOnce,
  covers,
  type SessionReply,
  type SessionRequest,
  type Token,
} from './session.ts';
import { Store, type Version } from './store.ts';

/**
 * A write that the replica `writer` has accepted and sends to the other replicas. `sn` numbers that
 * replica's writes from 1.
 */
export interface CausalUpdate extends Numbered, Version {
  /** A vector clock of the writes that the accepting replica had applied before this write. */
  readonly dependencies: Token;
}

export class CausalReplica {
  protected readonly store: Store;
  /** This replica's Lamport clock. It is never less than the timestamp of any applied write. */
  protected clock: number = 0;
  private readonly env: Env;
  private readonly replicas: readonly string[];
  private readonly waiters = new Waiters();
  private readonly broadcast: (update: CausalUpdate) => void;
  /**
   * A vector clock: `applied[i]` is the number of writes from replica `i` that this one applied.
   */
  private readonly applied: number[];

  constructor(env: Env, config: RegisterConfig) {
    this.env = env;
    this.replicas = config.replicas;
    this.store = new Store(env);
    this.applied = config.replicas.map(() => 0);
    this.broadcast = connectReplicas<CausalUpdate>(env, config, (update) => this.onUpdate(update));
    const handle = atMostOnce<SessionReply>((request, respond) => {
      this.whenApplied(request.token, () => respond(this.execute(request)));
    });
    env.serve({ read: handle, write: handle });
  }

  protected onUpdate(update: CausalUpdate): void {
    this.whenApplied(update.dependencies, () => this.apply(update));
  }

  protected apply(update: CausalUpdate): void {
    this.applied[this.replicas.indexOf(update.writer)] = update.sn;
    this.install(update);
    this.waiters.recheck();
  }

  /**
   * Stores a version unless its key has a newer one. Also advances the Lamport clock, so that later
   * local writes are ordered after this version.
   */
  protected install(version: Version): void {
    this.clock = Math.max(this.clock, version.time);
    this.store.merge(version);
  }

  private execute({ key, value }: SessionRequest): SessionReply {
    if (value !== undefined) {
      const writer = this.env.id;
      const sn = this.applied[this.replicas.indexOf(writer)]! + 1;
      const update = {
        sn,
        key,
        value,
        time: ++this.clock,
        writer,
        dependencies: [...this.applied],
      };
      this.broadcast(update);
      this.apply(update);
    }
    return { value: this.store.valueOf(key), token: [...this.applied] };
  }

  private whenApplied(token: Token, run: () => void): void {
    this.waiters.when(() => covers(this.applied, token), run);
  }
}
