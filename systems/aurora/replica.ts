import { type Env, LaterReply } from '../../sim/index.ts';
import {
  type AuroraEvent,
  type AuroraRequest,
  type DurablePoint,
  INITIAL_BALANCE,
  type RedoRecord,
  type Volume,
} from './contract.ts';
import { PageReader } from './page-reader.ts';

export interface ReplicaConfig extends Volume {
  readonly writers: readonly string[];
  readonly report: (event: AuroraEvent) => void;
}

/**
 * A writer's reply to the read replica's poll. `records` may include records that are not yet
 * durable, which are those with an LSN above `vdl`.
 */
export interface LogStream {
  readonly records: readonly RedoRecord[];
  readonly vdl: number;
  /** The point at which the writer's records start. Default: they start with the volume. */
  readonly start?: DurablePoint | undefined;
}

/**
 * A read replica (§4.2.4). It reads pages from the shared storage, and applies the writer's log on
 * top of them. It serves only whole mini-transactions, and never an older state than before.
 */
export class ReadReplica {
  private readonly env: Env;
  private readonly config: ReplicaConfig;
  /** The pages as of the point at which the applied records start. */
  private pages: PageReader;
  /** The values that the applied records have written, by account. */
  private readonly changed = new Map<string, unknown>();
  private applied = 0;
  /**
   * The highest LSN that any incarnation of this replica has applied. After a restart, the replica
   * serves no reads until it has reached this LSN again.
   */
  private shown: number;

  constructor(env: Env, config: ReplicaConfig) {
    this.env = env;
    this.config = config;
    this.pages = new PageReader(env, config, { vdl: 0, tails: config.groups.map(() => 0) });
    this.shown = env.disk.load('shown', 0);
    env.serve({
      transact: ({ steps }: AuroraRequest) => {
        if (!this.hasCaughtUp()) return undefined;
        config.report({ type: 'served', lsn: this.applied });
        return this.read(steps.map(({ key }) => key));
      },
    });
    this.poll();
  }

  /** Returns true if the replica has reapplied all records that it had applied before a restart. */
  protected hasCaughtUp(): boolean {
    return this.applied >= this.shown;
  }

  /** Reads accounts as of the applied LSN, even if it advances while their pages are loaded. */
  private read(keys: readonly string[]): LaterReply<unknown[]> {
    const { pages } = this;
    const changed = keys.map((key) => this.changed.get(key));
    const reply = new LaterReply<unknown[]>();
    pages.load(keys, () =>
      reply.answer(
        keys.map((key, i) => changed[i] ?? pages.pageWith(key).get(key) ?? INITIAL_BALANCE),
      ),
    );
    return reply;
  }

  private poll(): void {
    const { env, config } = this;
    const onReply = (stream: unknown): void => {
      if (stream !== undefined) this.apply(stream as LogStream);
    };
    // Accept a reply after the next poll too. Otherwise a slow link would stop the replica.
    const options = { timeoutMs: 10 * config.retryMs, backsOff: true };
    for (const writer of config.writers) {
      env.request(writer, 'log', { after: this.applied }, onReply, options);
    }
    env.setTimer(2 * config.retryMs, () => this.poll());
  }

  /**
   * Applies the records up to the volume durable LSN (VDL). The VDL is always the end of a
   * mini-transaction, so no mini-transaction is applied partially.
   */
  protected apply({ records, vdl, start }: LogStream): void {
    if (start !== undefined && start.vdl > this.applied) {
      this.pages = new PageReader(this.env, this.config, start);
      this.changed.clear();
      this.applied = start.vdl;
    }
    for (const { lsn, page, row = page, value } of records) {
      if (lsn <= this.applied || lsn > vdl) continue;
      this.changed.set(row, value);
      this.applied = lsn;
    }
    if (this.applied <= this.shown) return;
    this.shown = this.applied;
    this.env.disk.save('shown', String(this.shown));
    this.config.report({ type: 'applied', lsn: this.applied });
  }
}
