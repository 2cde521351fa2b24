/** The web server's side of the look-aside cache (§2, §3.2.1, §3.3, §4.3 and §5). */
import { type Env, firstRequestNumber } from '../../sim/index.ts';
import { retryUntilReply } from '../parts/retry.ts';
import type { GetReply, Item } from './cache-server.ts';
import {
  cacheOf,
  type ReadOptions,
  type ReadResult,
  type Region,
  type WebServer,
  type WebServerConfig,
} from './contract.ts';

/**
 * How long a reader first sleeps when the cache replies 'wait' because another reader holds the
 * lease, in ms. The delay doubles with each attempt.
 */
const FIRST_WAIT_MS = 5;

export class LookAsideWebServer implements WebServer {
  protected readonly env: Env;
  protected readonly config: WebServerConfig;
  private readonly region: Region;
  protected readonly master: string;
  protected writes: number;

  constructor(env: Env, config: WebServerConfig) {
    this.env = env;
    this.writes = firstRequestNumber(env);
    this.config = config;
    this.region = config.regions[config.region]!;
    this.master = config.regions[0]!.database;
  }

  async read(key: string, options: ReadOptions = {}): Promise<ReadResult> {
    const longestWaitMs = Math.max(FIRST_WAIT_MS, this.config.tokenIntervalMs / 4);
    for (let waitMs = FIRST_WAIT_MS; ; waitMs = Math.min(2 * waitMs, longestWaitMs)) {
      const reply = await this.callOnce<GetReply>(this.cacheIn(this.config.cluster, key), 'get', {
        key,
        ...options,
      });
      if (reply === undefined) return await this.readThroughGutter(key);
      if (reply.status === 'hit') return { value: reply.value, source: 'cache' };
      if (reply.status === 'stale') return { value: reply.value, source: 'stale value' };
      if (reply.status === 'miss') return await this.fill(key, reply.token);
      await this.env.sleep(waitMs);
    }
  }

  async write(key: string, value: string): Promise<{ isDeleteConfirmed: boolean }> {
    const id = `${this.env.id}.${++this.writes}`;
    await this.withMarker(key, id, () => this.call(this.master, 'commit', { id, key, value }));
    // The invalidation daemon will delete the key from all caches later. Delete it from the local
    // cache now, so that this web server's next read sees the write.
    const reply = await this.callOnce(this.cacheIn(this.config.cluster, key), 'delete', { key });
    return { isDeleteConfirmed: reply !== undefined };
  }

  /**
   * Commits a write under a remote marker, which records that the local database replica lacks the
   * write. The region's daemon removes the marker once the write has been replicated (§5). If this
   * web server crashes before the commit, that never happens, so the marker starts as tentative.
   */
  protected async withMarker(key: string, id: string, commit: () => Promise<void>): Promise<void> {
    const { markerServer } = this.region;
    if (markerServer === undefined) return await commit();
    const incarnation = await this.call(markerServer, 'mark', { key, id, isTentative: true });
    await commit();
    await this.call(markerServer, 'confirm', { key, id, incarnation });
  }

  /**
   * Adds a value from the warm cluster to a cold cache server, and returns true if the server
   * stored it. A rejected value may be stale (§4.3).
   */
  protected async add(cache: string, item: Item): Promise<boolean> {
    return (await this.callOnce<boolean>(cache, 'add', item)) === true;
  }

  /**
   * Handles a cache miss by fetching the value and storing it in the cache. The lease token must be
   * issued before the database read, so that a concurrent delete invalidates the token.
   */
  private async fill(key: string, token: string): Promise<ReadResult> {
    const { cluster, warmCluster } = this.config;
    const cache = this.cacheIn(cluster, key);
    if (warmCluster !== undefined) {
      const warm = await this.callOnce<GetReply>(this.cacheIn(warmCluster, key), 'peek', { key });
      if (warm?.status === 'hit') {
        const isAdded = await this.add(cache, { key, value: warm.value });
        if (isAdded) return { value: warm.value, source: 'warm cluster' };
      }
    }
    const value = await this.select(key);
    await this.callOnce(cache, 'set', { key, value, token });
    return { value, source: 'database' };
  }

  private async readThroughGutter(key: string): Promise<ReadResult> {
    const { gutter } = this.region;
    const reply = await this.callOnce<Partial<Item>>(gutter, 'gutter_get', { key });
    if (reply?.value !== undefined) return { value: reply.value, source: 'gutter' };
    const value = await this.select(key);
    if (reply !== undefined) await this.callOnce(gutter, 'gutter_set', { key, value });
    return { value, source: 'database' };
  }

  /**
   * Reads a key from the local database. Reads from the master database instead if the key has a
   * remote marker, or if the marker server does not reply.
   */
  private async select(key: string): Promise<string | null> {
    const { markerServer, database } = this.region;
    const isLocal =
      markerServer === undefined ||
      (await this.callOnce(markerServer, 'is_marked', { key })) === false;
    return (await this.call<Item>(isLocal ? database : this.master, 'select', { key })).value;
  }

  protected cacheIn(cluster: number, key: string): string {
    return cacheOf(this.region.clusters[cluster]!, key);
  }

  /** Sends a request once. Returns undefined if it fails. */
  protected async callOnce<Reply>(
    node: string,
    method: string,
    request: object,
  ): Promise<Reply | undefined> {
    const options = { timeoutMs: this.config.repeatMs, backsOff: true };
    return (await this.env.call(node, method, request, options)) as Reply | undefined;
  }

  protected call<Reply>(node: string, method: string, request: object): Promise<Reply> {
    return new Promise((resolve) => {
      retryUntilReply<Reply>(this.env, [node], method, request, resolve, this.config);
    });
  }
}
