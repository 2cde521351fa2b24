import type { Env } from '../../sim/index.ts';
import { callWithRetries } from '../parts/call.ts';
import type { GfsReply, GfsSettings } from './contract.ts';
import type { LocateRequest, Location } from './master.ts';
import { ATTEMPTS, FAILED, type Rpc, rpcOf } from './rpc.ts';

/** The result of a call. A call that returns an error has changed nothing. */
export interface GfsResult {
  readonly error?: 'invalid-path' | 'invalid-range' | 'not-found' | 'exists' | undefined;
  /** True if an HDFS append failed, and may have stored all, some or none of its record. */
  readonly isIncomplete?: boolean | undefined;
  readonly offset?: number | undefined;
  readonly blocks?: readonly string[] | undefined;
}

const MAX_CHUNKS = 4096;

/**
 * The lifetime of a cached primary, in leases. Until then, a path can lead to a file that another
 * client has renamed (§2.4).
 */
const CACHED_LEASES = 4;

/** The client library (§2.4). It retries until a call succeeds. Use it for one call at a time. */
export class GfsClient {
  protected readonly env: Env;
  protected readonly settings: GfsSettings;
  protected readonly rpc: Rpc;
  /** Identifies this incarnation of the client. */
  protected readonly name: string;
  private requests = 0;
  /**
   * The chunk location that the last successful mutation used. Later mutations of that chunk reuse
   * it instead of asking the master, until one of them fails or the entry expires.
   */
  private cached:
    | { readonly path: string; readonly location: Location; readonly expiresAt: number }
    | undefined;
  /** The locations that reads have used, by path and chunk index, and when each was requested. */
  private readonly readLocations = new Map<string, { location: Location; askedAt: number }>();

  constructor(env: Env, settings: GfsSettings) {
    this.env = env;
    this.settings = settings;
    // Retry longer than a primary does, so that a primary that is waiting for an unreachable
    // secondary has time to report the failure.
    this.rpc = rpcOf(env, settings, ATTEMPTS + 2);
    this.name = `${env.id}/${env.incarnation}`;
    env.receive({ data: () => {} });
  }

  async create(path: string): Promise<GfsResult> {
    return this.validate(path) ?? (await this.changeName({ path }));
  }

  async rename(path: string, to: string): Promise<GfsResult> {
    return this.validate(path) ?? this.validate(to) ?? (await this.changeName({ path, to }));
  }

  async stat(path: string): Promise<GfsResult> {
    return this.validate(path) ?? { error: (await this.locate({ path })).error };
  }

  /**
   * Appends a record at least once, and returns the offset at which all replicas have it (§3.3).
   */
  async append(path: string, blocks: readonly string[]): Promise<GfsResult> {
    const { chunkBlocks } = this.settings;
    const invalid = this.validate(path, 0, blocks.length, chunkBlocks / 4);
    if (invalid !== undefined) return invalid;
    for (let index: number | undefined; ;) {
      const { location, reply } = await this.mutate(path, index, blocks);
      if (location.error !== undefined) return { error: location.error };
      if (reply.isFull !== true) return { offset: location.index * chunkBlocks + reply.offset! };
      index = location.index + 1;
    }
  }

  /**
   * Writes `blocks` at an offset in the file. A write that spans several chunks is split into one
   * mutation per chunk, so it can interleave with other clients' writes (§3.1).
   */
  async write(path: string, offset: number, blocks: readonly string[]): Promise<GfsResult> {
    const { chunkBlocks } = this.settings;
    const invalid = this.validate(path, offset, blocks.length);
    if (invalid !== undefined) return invalid;
    for (let done = 0; done < blocks.length;) {
      const start = (offset + done) % chunkBlocks;
      const part = blocks.slice(done, done + chunkBlocks - start);
      const { location } = await this.mutate(
        path,
        Math.floor((offset + done) / chunkBlocks),
        part,
        start,
      );
      if (location.error !== undefined) return { error: location.error };
      done += part.length;
    }
    return {};
  }

  /**
   * Reads up to `size` blocks, or fewer if the file ends first.
   * @param replica the index of the replica to try first. Default: a random replica
   */
  async read(path: string, offset: number, size: number, replica?: number): Promise<GfsResult> {
    const { chunkBlocks, retryMs } = this.settings;
    const invalid = this.validate(path, offset, size);
    if (invalid !== undefined) return invalid;
    const blocks: string[] = [];
    let choice = replica ?? this.env.random.below(6);
    while (blocks.length < size) {
      const index = Math.floor((offset + blocks.length) / chunkBlocks);
      const start = (offset + blocks.length) % chunkBlocks;
      const wanted = Math.min(size - blocks.length, chunkBlocks - start);
      const { location, isCached } = await this.locateToRead(path, index);
      const { chunk, version, replicas, chunks, error } = location;
      if (error !== undefined) return { error };
      const server = replicas[choice % replicas.length];
      const request = { chunk, version, offset: start, size: wanted };
      const reply = server === undefined ? FAILED : await this.rpc(server, 'read', request);
      if (!reply.ok && version > 0) {
        this.readLocations.delete(`${index} ${path}`);
        choice++;
        await this.env.sleep(retryMs / 4);
        continue;
      }
      const found = reply.blocks ?? [];
      if (index + 1 < chunks) {
        blocks.push(...Array.from({ length: wanted }, (_, i) => found[i] ?? ''));
        continue;
      }
      const mayContinue = isCached && blocks.length + found.length < size;
      if (!mayContinue || (await this.confirmEnd(path, location)))
        return { blocks: [...blocks, ...found] };
    }
    return { blocks };
  }

  readAll(path: string, replica?: number): Promise<GfsResult> {
    return this.read(path, 0, MAX_CHUNKS * this.settings.chunkBlocks, replica);
  }

  /**
   * Writes or appends to one chunk: locates its primary, pushes the data, and asks the primary to
   * apply it (§3.1, steps 1 to 7). Retries until the mutation succeeds on all replicas.
   */
  private async mutate(
    path: string,
    index: number | undefined,
    blocks: readonly string[],
    offset?: number,
  ): Promise<{ location: Location; reply: GfsReply }> {
    for (;;) {
      const { cached, name: client } = this;
      const now = this.env.monotonic();
      const isCached =
        cached?.path === path &&
        now < cached.expiresAt &&
        (index ?? cached.location.index) === cached.location.index;
      const location = isCached
        ? cached.location
        : await this.locate({ path, index, isMutation: true });
      if (location.error !== undefined) return { location, reply: FAILED };
      const { chunk, version, replicas } = location;
      const attempt = ++this.requests;
      const pushed = await Promise.all(this.push(`${client}#${attempt}`, blocks, replicas));
      const request = { chunk, version, client, attempt, size: blocks.length, offset };
      const reply = pushed.every(({ ok }) => ok)
        ? await this.rpc(replicas[0]!, 'mutate', request)
        : FAILED;
      const expiresAt = isCached ? cached.expiresAt : now + CACHED_LEASES * this.settings.leaseMs;
      this.cached = reply.ok ? { path, location, expiresAt } : undefined;
      if (reply.ok) return { location, reply };
      if (!isCached) await this.env.sleep(this.settings.retryMs / 2);
    }
  }

  /** Sends each block to the first replica, which passes it along the chain (§3.2). */
  protected push(
    dataId: string,
    blocks: readonly string[],
    [first, ...rest]: readonly string[],
  ): Promise<GfsReply>[] {
    return blocks.map((block, part) => this.rpc(first!, 'push', { dataId, part, block, rest }, 1));
  }

  /**
   * Returns a chunk's location from the cache if possible, which keeps the master off the path of
   * most reads (§2.4). A cached location may name a replica that has since become stale (§2.7.1).
   */
  private async locateToRead(
    path: string,
    index: number,
  ): Promise<{ location: Location; isCached: boolean }> {
    const askedAt = this.env.monotonic();
    const entry = this.readLocations.get(`${index} ${path}`);
    if (entry !== undefined && this.isFresh(askedAt - entry.askedAt))
      return { location: entry.location, isCached: true };
    const location = await this.locate({ path, index });
    if (location.version > 0) this.readLocations.set(`${index} ${path}`, { location, askedAt });
    return { location, isCached: false };
  }

  /**
   * Returns true if the master confirms that a file still ends with a cached chunk. Otherwise
   * corrects the cache entry's number of chunks, or removes it if the file has been renamed.
   */
  private async confirmEnd(path: string, location: Location): Promise<boolean> {
    const chunks = await this.askMaster<number>('count', { path, chunk: location.chunk });
    if (chunks === location.chunks) return true;
    const key = `${location.index} ${path}`;
    if (chunks === 0) this.readLocations.delete(key);
    else this.readLocations.get(key)!.location = { ...location, chunks };
    return false;
  }

  protected isFresh(ageMs: number): boolean {
    return ageMs < (this.settings.locationCacheMs ?? 0);
  }

  protected locate(request: LocateRequest): Promise<Location> {
    return this.askMaster('locate', request);
  }

  private changeName(names: { path: string; to?: string }): Promise<GfsResult> {
    this.cached = undefined;
    this.readLocations.clear();
    return this.askMaster('name', { client: this.name, number: ++this.requests, ...names });
  }

  protected async askMaster<Reply>(method: string, request: object): Promise<Reply> {
    const { master, retryMs } = this.settings;
    return (await callWithRetries<Reply>(this.env, master, method, request, { retryMs }))!;
  }

  /** Returns the error for an invalid path or range, or undefined if both are valid. */
  protected validate(
    path: string,
    offset = 0,
    size = 1,
    maxSize: number = Infinity,
  ): GfsResult | undefined {
    if (!/^(\/(?!\.\.?(\/|$))[^/]+)+$/.test(path)) return { error: 'invalid-path' };
    const isInteger = Number.isInteger(offset) && Number.isInteger(size);
    const fits = size <= maxSize && offset + size <= MAX_CHUNKS * this.settings.chunkBlocks;
    return isInteger && offset >= 0 && size >= 1 && fits ? undefined : { error: 'invalid-range' };
  }
}
