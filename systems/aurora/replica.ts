import type { Env } from '../../sim/index.ts';
import {
  type AuroraEvent,
  type AuroraRequest,
  INITIAL_BALANCE,
  type RedoRecord,
} from './contract.ts';

export interface ReplicaConfig {
  readonly writers: readonly string[];
  readonly retryMs: number;
  readonly report: (event: AuroraEvent) => void;
}

/**
 * A writer's reply to the read replica's poll. `records` may include records that are not yet
 * durable, which are those with an LSN above `vdl`.
 */
export interface LogStream {
  readonly records: readonly RedoRecord[];
  readonly vdl: number;
}

/**
 * A read replica (§4.2.4). It serves only whole mini-transactions, and never serves an older state
 * than it has served before.
 */
export class ReadReplica {
  private readonly env: Env;
  private readonly config: ReplicaConfig;
  private readonly pages = new Map<string, unknown>();
  private applied = 0;
  /**
   * The highest LSN that any incarnation of this replica has applied. After a restart, the replica
   * serves no reads until it has reached this LSN again.
   */
  private shown: number;

  constructor(env: Env, config: ReplicaConfig) {
    this.env = env;
    this.config = config;
    this.shown = env.disk.load('shown', 0);
    env.serve({
      transact: ({ steps }: AuroraRequest) => {
        if (!this.hasCaughtUp()) return undefined;
        config.report({ type: 'served', lsn: this.applied });
        return steps.map(({ key }) => this.pages.get(key) ?? INITIAL_BALANCE);
      },
    });
    this.poll();
  }

  /** Returns true if the replica has reapplied all records that it had applied before a restart. */
  protected hasCaughtUp(): boolean {
    return this.applied >= this.shown;
  }

  private poll(): void {
    const { env, config } = this;
    for (const writer of config.writers) {
      env.request(writer, 'log', { after: this.applied }, (stream) => {
        if (stream !== undefined) this.apply(stream as LogStream);
      });
    }
    env.setTimer(2 * config.retryMs, () => this.poll());
  }

  /**
   * Applies the records up to the volume durable LSN (VDL). The VDL is always the end of a
   * mini-transaction, so no mini-transaction is applied partially.
   */
  protected apply({ records, vdl }: LogStream): void {
    for (const { lsn, page, value } of records) {
      if (lsn <= this.applied || lsn > vdl) continue;
      this.pages.set(page, value);
      this.applied = lsn;
    }
    if (this.applied <= this.shown) return;
    this.shown = this.applied;
    this.env.disk.save('shown', String(this.shown));
    this.config.report({ type: 'applied', lsn: this.applied });
  }
}
