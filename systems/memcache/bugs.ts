import type { Bug } from '../../framework/authoring/index.ts';
import { CacheServer, type Item } from './cache-server.ts';
import type { LogEntry, Region } from './contract.ts';
import { InvalidationDaemon } from './daemon.ts';
import type { MemcacheLayers } from './reference.ts';
import { LookAsideWebServer } from './web-server.ts';

/** A cache that accepts every `set` request without checking its lease token. */
export class TokenIgnoringCache extends CacheServer {
  protected override isValid(): boolean {
    return true;
  }
}

class TokenKeepingCache extends CacheServer {
  protected override delete(key: string): void {
    const token = this.tokens.get(key);
    super.delete(key);
    if (token !== undefined) this.tokens.set(key, token);
  }
}

class NoHoldOffCache extends CacheServer {
  protected override isHeldOff(): boolean {
    return false;
  }
}

class UnlimitedTokenCache extends CacheServer {
  protected override mayIssueToken(): boolean {
    return true;
  }
}

class RepeatingTokenCache extends CacheServer {
  protected override tokenOf(n: number): string {
    return String(n);
  }
}

class NoRestartHoldOffCache extends CacheServer {
  protected override readonly restartedAtMs: number = -Infinity;
}

class NeverExpiringCache extends CacheServer {
  protected override isRecent(): boolean {
    return true;
  }
}

class FirstReplyDaemon extends InvalidationDaemon {
  protected override onConfirmed(): void {
    this.save(this.position);
  }
}

class BlockingDaemon extends InvalidationDaemon {
  private isBlocked = false;

  protected override follow(): void {
    this.isBlocked = this.buffers.size > 0;
    if (!this.isBlocked) super.follow();
  }

  protected override onConfirmed(): void {
    super.onConfirmed();
    if (this.isBlocked) this.follow();
  }
}

class GlobalDaemon extends InvalidationDaemon {
  protected override clusters(): Region['clusters'] {
    const { region, regions } = this.config;
    return region === 0 ? regions.flatMap(({ clusters }) => clusters) : [];
  }
}

class EarlySavingDaemon extends InvalidationDaemon {
  protected override invalidate(entries: readonly LogEntry[]): void {
    this.save(this.position + entries.length);
    super.invalidate(entries);
  }
}

class UnmarkedWebServer extends LookAsideWebServer {
  protected override withMarker(
    _key: string,
    _id: string,
    commit: () => Promise<void>,
  ): Promise<void> {
    return commit();
  }
}

class RejectionIgnoringWebServer extends LookAsideWebServer {
  protected override async add(cache: string, item: Item): Promise<boolean> {
    await super.add(cache, item);
    return true;
  }
}

class EarlyDeletingWebServer extends LookAsideWebServer {
  override async write(key: string, value: string): Promise<{ isDeleteConfirmed: boolean }> {
    const id = `${this.env.id}.${++this.writes}`;
    const reply = await this.callOnce(this.cacheIn(this.config.cluster, key), 'delete', { key });
    await this.withMarker(key, id, () => this.call(this.master, 'commit', { id, key, value }));
    return { isDeleteConfirmed: reply !== undefined };
  }
}

const NOT_FOREVER = 'no cache keeps an old value forever';

export const bugs: readonly Bug<MemcacheLayers>[] = [
  {
    id: 'MC1',
    title: 'A cache server accepts a set request without a valid lease token',
    guarantee: NOT_FOREVER,
    lesson:
      'A slow reader can fetch a value before a write, and cache it after the write has deleted ' +
      "the key from the cache. Unless the cache checks the reader's lease token, the old value " +
      'stays until the next write.',
    scenarios: ['memcache/stale-set'],
    seam: 'contract',
    layers: { makeCacheServer: (...args) => new TokenIgnoringCache(...args) },
  },
  {
    id: 'MC2',
    title: 'Deleting a key does not invalidate its lease token',
    guarantee: NOT_FOREVER,
    lesson:
      'A delete must invalidate the lease token even if the key is not cached. Otherwise a set ' +
      'request that is still in flight can store the old value.',
    scenarios: ['memcache/stale-set'],
    seam: 'contract',
    layers: { makeCacheServer: (...args) => new TokenKeepingCache(...args) },
  },
  {
    id: 'MC3',
    title: "The master region's invalidation daemon deletes keys from the caches of all regions",
    guarantee: NOT_FOREVER,
    lesson:
      "A delete can reach a remote cache before the write reaches that region's database " +
      "replica. The next cache miss then reads the replica's old value and caches it.",
    scenarios: ['memcache/lagging-replica'],
    seam: 'contract',
    layers: { makeInvalidationDaemon: (...args) => new GlobalDaemon(...args) },
  },
  {
    id: 'MC4',
    title: 'The invalidation daemon saves its log position before the caches confirm its deletes',
    guarantee: NOT_FOREVER,
    lesson:
      'If the daemon saves its position in the database log and then crashes, it skips the ' +
      'unconfirmed deletes, and stale values stay cached. Repeating a delete would be harmless.',
    scenarios: ['memcache/daemon-crash'],
    seam: 'contract',
    layers: { makeInvalidationDaemon: (...args) => new EarlySavingDaemon(...args) },
  },
  {
    id: 'MC5',
    title: 'A write outside the master region sets no remote marker',
    guarantee: 'a web server reads its own writes',
    lesson:
      'A write goes to the master database, but the next cache miss reads the local replica, ' +
      'which may not have the write yet. A remote marker on the key redirects that read to the ' +
      'master.',
    scenarios: ['memcache/lagging-replica', 'memcache/chaos'],
    seam: 'contract',
    layers: { makeWebServer: (...args) => new UnmarkedWebServer(...args) },
  },
  {
    id: 'MC6',
    title: 'A cold cluster copies a key from a warm cluster right after the key was deleted',
    guarantee: NOT_FOREVER,
    lesson:
      'The delete that follows a write may reach the warm cluster later than the cold cluster. ' +
      'In between, the cold cluster can copy the old value from the warm cluster.',
    scenarios: ['memcache/cold-cluster'],
    seam: 'contract',
    layers: { makeCacheServer: (...args) => new NoHoldOffCache(...args) },
  },
  {
    id: 'MC7',
    title: 'Every cache miss gets a new lease token, without a rate limit',
    guarantee: 'concurrent misses of one key cause one database read',
    lesson:
      'Without a rate limit on lease tokens, every reader that misses a hot key queries the ' +
      'database. Each new token also invalidates the previous one, so under constant load no ' +
      'reader manages to fill the cache.',
    scenarios: ['memcache/herd'],
    seam: 'contract',
    class: 'performance',
    layers: { makeCacheServer: (...args) => new UnlimitedTokenCache(...args) },
  },
  {
    id: 'MC8',
    title: 'A cache server reuses lease tokens after a restart',
    guarantee: NOT_FOREVER,
    lesson:
      'A delayed set with a lease token from before the restart can match a newly issued token, ' +
      'and store an old value.',
    scenarios: ['memcache/old-token'],
    seam: 'contract',
    layers: { makeCacheServer: (...args) => new RepeatingTokenCache(...args) },
  },
  {
    id: 'MC9',
    title: 'A restarted cache server immediately accepts values copied from a warm cluster',
    guarantee: NOT_FOREVER,
    lesson:
      'For a short time after a delete (the hold-off), a cold cache rejects values copied from a ' +
      'warm cluster. A restarted cache does not know which keys were just deleted, so it must ' +
      'apply the hold-off to all keys.',
    scenarios: ['memcache/cold-restart'],
    seam: 'contract',
    layers: { makeCacheServer: (...args) => new NoRestartHoldOffCache(...args) },
  },
  {
    id: 'MC10',
    title: 'The invalidation daemon advances in the log after only one cache confirms a delete',
    guarantee: NOT_FOREVER,
    lesson:
      'The daemon saves its position in the database log too early, while other deletes are ' +
      'still unconfirmed. It retries those only from memory, so a crash loses them, and stale ' +
      'values stay cached.',
    scenarios: ['memcache/lost-delete'],
    seam: 'contract',
    layers: { makeInvalidationDaemon: (...args) => new FirstReplyDaemon(...args) },
  },
  {
    id: 'MC11',
    title: "A web server returns the warm cluster's value although the cold cache rejected it",
    guarantee: 'a web server reads its own writes',
    lesson:
      'A cold cache rejects a value copied from the warm cluster if the key was just deleted. ' +
      'The value may be stale, so the web server must read the database instead.',
    scenarios: ['memcache/cold-writer'],
    seam: 'contract',
    layers: { makeWebServer: (...args) => new RejectionIgnoringWebServer(...args) },
  },
  {
    id: 'MC12',
    title: 'The invalidation daemon reads no further writes until every cache has confirmed',
    guarantee: 'a failed cache server does not keep values stale in the other caches',
    lesson:
      'One dead cache server then stops all invalidation in its region. The daemon must buffer ' +
      'the deletes for that server, and keep sending to the others.',
    class: 'liveness',
    scenarios: ['memcache/dead-cache'],
    seam: 'contract',
    layers: { makeInvalidationDaemon: (...args) => new BlockingDaemon(...args) },
  },
  {
    id: 'MC13',
    title: 'A deleted value stays available as a stale value forever',
    guarantee: 'a stale value was deleted only a short time ago',
    lesson:
      'A key that is rarely read may have been deleted hours ago. A reader that accepts a ' +
      'slightly old value must then wait for the holder of the lease like any other.',
    scenarios: ['memcache/stale-values'],
    seam: 'contract',
    layers: { makeCacheServer: (...args) => new NeverExpiringCache(...args) },
  },
  {
    id: 'MC14',
    title: 'A web server deletes the key before it commits the write',
    guarantee: 'a web server reads its own writes',
    lesson:
      'Between the delete and the commit, another reader can cache the old value with a valid ' +
      "lease token. The writer reads that value until the daemon's delete arrives.",
    scenarios: ['memcache/races'],
    seam: 'contract',
    layers: { makeWebServer: (...args) => new EarlyDeletingWebServer(...args) },
  },
];
