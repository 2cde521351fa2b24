/**
 * The COPS client library. It tracks the client's causal dependencies (the context, §4.3), and runs
 * get transactions (§4.6).
 */
import { type Env, firstRequestNumber } from '../../sim/index.ts';
import { retryUntilReply } from '../parts/retry.ts';
import { type CopsClient, type CopsConfig, serverOf } from './contract.ts';
import type { Dependency, GetReply, PutReply, Write } from './messages.ts';

/**
 * The fraction of the time limit `transTimeMs` after which a client abandons an attempt of a get
 * transaction. The remaining time is a safety margin for clock drift.
 */
const USABLE_TRANS_TIME = 0.9;

export class ClientLibrary implements CopsClient {
  private readonly env: Env;
  private readonly config: CopsConfig;
  /**
   * The nearest dependencies: this client's last put, and the versions that it has read since. The
   * list can hold two versions of the same key. The two may be concurrent writes, so the higher
   * version cannot replace the lower one. Versions below the checkpoint are dropped (§5.1).
   */
  private nearest: Dependency[] = [];
  /** COPS-GT only: the highest version of each key in this client's causal past. */
  private readonly all = new Map<string, number>();
  private stableBelow = 0;
  private puts: number;

  constructor(env: Env, config: CopsConfig) {
    this.env = env;
    this.puts = firstRequestNumber(env);
    this.config = config;
  }

  async get(key: string): Promise<string | null> {
    return this.observe(await this.getByVersion(key));
  }

  async put(key: string, value: string): Promise<void> {
    for (const [one, version] of this.all) if (version < this.stableBelow) this.all.delete(one);
    const all = [...this.all].map(([one, version]) => ({ key: one, version }));
    const request = {
      client: this.env.id,
      number: ++this.puts,
      key,
      value,
      nearest: this.nearest,
      all,
    };
    const { version } = await this.send<PutReply>('put_after', request);
    this.nearest = [{ key, version }];
    this.dependOn(this.nearest);
  }

  async getTransaction(keys: readonly string[]): Promise<(string | null)[]> {
    for (;;) {
      const deadlineMs = this.env.monotonic() + USABLE_TRANS_TIME * this.config.transTimeMs;
      const first = await Promise.all(keys.map((key) => this.getByVersion(key)));
      const dependencies = first.flatMap((write) => write?.all ?? []);
      let isComplete = true;
      const second = keys.map(async (key, i) => {
        const versions = dependencies.filter((one) => one.key === key).map((one) => one.version);
        const needed = Math.max(0, ...versions);
        if (needed <= (first[i]?.version ?? 0)) return first[i] ?? null;
        const write = await this.getMissing(key, needed);
        isComplete &&= write !== null;
        return write;
      });
      const writes = await Promise.all(second);
      // Use the results only if the deadline has not passed, and otherwise start again. After the
      // deadline, servers and writers may have dropped dependencies that this transaction needs.
      if (isComplete && this.env.monotonic() < deadlineMs)
        return writes.map((one) => this.observe(one));
      this.env.probe('a get transaction restarted');
    }
  }

  /**
   * Fetches one key in the second round of a get transaction. It requests exactly the version that
   * the first round's results depend on, because a newer version could have further dependencies.
   */
  protected getMissing(key: string, version: number): Promise<Write | null> {
    this.env.probe('a get transaction needed a second round');
    return this.getByVersion(key, version);
  }

  protected async getByVersion(key: string, version?: number): Promise<Write | null> {
    return (await this.send<GetReply>('get_by_version', { key, version })).write;
  }

  /** Records a write that the client has read as a dependency of later puts. Returns its value. */
  protected observe(write: Write | null): string | null {
    if (write === null) return null;
    const { key, version, value, all } = write;
    const others = this.nearest.filter((one) => one.version !== version);
    this.nearest = [...others, { key, version }].filter((one) => one.version >= this.stableBelow);
    this.dependOn([{ key, version }, ...all]);
    return value;
  }

  private dependOn(dependencies: readonly Dependency[]): void {
    if (!this.config.hasTransactions) return;
    for (const { key, version } of dependencies) {
      this.all.set(key, Math.max(version, this.all.get(key) ?? 0));
    }
  }

  private send<Reply extends GetReply | PutReply>(
    method: string,
    request: { readonly key: string; readonly version?: number | undefined },
  ): Promise<Reply> {
    const { env, config } = this;
    return new Promise((resolve) => {
      const onReply = (reply: Reply): void => {
        this.stableBelow = Math.max(this.stableBelow, reply.stableBelow);
        resolve(reply);
      };
      retryUntilReply(env, [serverOf(config, request.key)], method, request, onReply, config);
    });
  }
}
