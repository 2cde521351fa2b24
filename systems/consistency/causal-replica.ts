/**
 * The causal+ register. A replica accepts writes without asking any other replica. The other
 * replicas apply a write only after all writes that the accepting replica had applied before it.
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

/** A write on its way to the other replicas. `sn` counts the writes of the replica `writer`. */
export interface CausalUpdate extends Numbered, Version {
  /** The vector of writes that the writer had applied before this one. */
  readonly dependencies: Token;
}

export class CausalReplica {
  protected readonly store: Store;
  /** The Lamport clock. It is at least the time of every applied write. */
  protected clock: number = 0;
  private readonly env: Env;
  private readonly replicas: readonly string[];
  private readonly waiters = new Waiters();
  private readonly broadcast: (update: CausalUpdate) => void;
  /** The number of applied writes, by the index of the replica that accepted them. */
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
