/**
 * The invalidation daemon, which the paper calls mcsqueal (§4.1). It reads the log of its own
 * region's database, and deletes each written key from the caches. The local database therefore
 * already has the new value when a reader misses the deleted key (§5).
 */
import type { Env } from '../../sim/index.ts';
import { retryUntilReply } from '../parts/retry.ts';
import { cacheOf, type LogEntry, type MemcacheConfig, type Region } from './contract.ts';

const POSITION_FILE = 'position';

export class InvalidationDaemon {
  protected readonly config: MemcacheConfig;
  private readonly env: Env;
  private readonly region: Region;

  constructor(env: Env, config: MemcacheConfig) {
    this.env = env;
    this.config = config;
    this.region = config.regions[config.region]!;
    this.follow(Number(env.disk.read(POSITION_FILE) ?? 0));
  }

  /** Returns the clusters from whose caches this daemon deletes keys. */
  protected clusters(): Region['clusters'] {
    return this.region.clusters;
  }

  /**
   * Deletes the keys of `entries` from the caches. Once the deletes are confirmed, saves
   * `position`, from which the daemon resumes reading the database log after a crash.
   */
  protected process(entries: readonly LogEntry[], position: number, done: () => void): void {
    this.invalidate(entries, () => {
      this.env.point('daemon:before-save');
      this.save(position);
      done();
    });
  }

  /**
   * Deletes the entries' keys from every cluster, and removes their remote markers. Calls `done`
   * once all of these requests have been confirmed.
   */
  protected invalidate(entries: readonly LogEntry[], done: () => void): void {
    const { env, config } = this;
    let sent = 0;
    let confirmed = 0;
    const send = (node: string, method: string, request: object): void => {
      sent++;
      const onReply = (): void => {
        if (this.isFinished(++confirmed, sent)) done();
      };
      retryUntilReply(env, [node], method, request, onReply, config);
    };
    const keys = new Set(entries.map(({ key }) => key));
    for (const cluster of this.clusters()) {
      for (const key of keys) send(cacheOf(cluster, key), 'delete', { key });
      env.point('daemon:after-one-cluster');
    }
    const { markerServer } = this.region;
    if (markerServer === undefined) return;
    for (const { key, id } of entries) send(markerServer, 'unmark', { key, id });
  }

  /**
   * Returns true if enough of the `sent` requests for a batch of log entries have been confirmed
   * for the daemon to continue with the next batch.
   */
  protected isFinished(confirmed: number, sent: number): boolean {
    return confirmed === sent;
  }

  protected save(position: number): void {
    this.env.disk.save(POSITION_FILE, String(position));
  }

  private follow(after: number): void {
    const onEntries = (entries: readonly LogEntry[]): void => {
      const position = after + entries.length;
      if (entries.length === 0) this.follow(after);
      else this.process(entries, position, () => this.follow(position));
    };
    retryUntilReply(this.env, [this.region.database], 'tail', { after }, onEntries, this.config);
  }
}
