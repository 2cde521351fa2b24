/** Compares what the web servers read with the log of the master database. */
import type { CausalClerk, Tester } from '../../framework/authoring/index.ts';
import {
  cacheOf,
  type LogEntry,
  type ReadOptions,
  type ReadResult,
  type WebServer,
  type WebServerConfig,
} from './contract.ts';
import type { DatabaseListener } from './database.ts';

export const OWN_WRITES_CHECK = 'a web server reads its own writes';
export const COMMITTED_CHECK = 'every value read or written was committed by the master database';

interface Commit {
  readonly index: number;
  readonly value: string;
  readonly atMs: number;
}

/**
 * A web server's latest write to a key. A write counts only if the cache confirmed that it deleted
 * the key, because only then must the web server's later reads see the write.
 */
interface OwnWrite {
  readonly commit: Commit;
  /** The number of restarts of the region's marker server before the write started. */
  readonly markerRestarts: number;
}

/** A completed read of a client, with what the databases and the gutter saw of it. */
export interface ObservedRead {
  readonly client: string;
  readonly key: string;
  readonly config: WebServerConfig;
  /** The cache server that is responsible for the key in the client's cluster. */
  readonly cache: string;
  readonly startMs: number;
  readonly endMs: number;
  /** The number of the event in which the read returned. */
  readonly event: number;
  /** The source that the web server reported. */
  readonly source: ReadResult['source'];
  /** The databases that received a `select` of the key during the read, from any node. */
  readonly databases: readonly string[];
  /** For how long the value had been overwritten when the read started, in ms. 0 if it had not. */
  readonly staleMs: number;
}

export class MemcacheObserver implements DatabaseListener {
  /** The `select` requests that the databases have received, in order. */
  readonly selects: { readonly key: string; readonly database: string }[] = [];
  /** The reads of all clients except the auditors, in order of completion. */
  readonly reads: ObservedRead[] = [];
  /** The number of writes that returned `isDeleteConfirmed: false`. */
  unconfirmedDeletes: number = 0;
  /** The number of restarts of each region's marker server, by the region's index. */
  readonly markerRestarts: number[] = [];
  private readonly t: Tester<unknown, unknown>;
  private readonly commits = new Map<string, Commit[]>();
  private readonly gutterHits = new Map<string, number>();
  private logLength = 0;

  constructor(t: Tester<unknown, unknown>) {
    this.t = t;
  }

  onEntry({ key, value }: LogEntry, index: number): void {
    if (index <= this.logLength) return;
    this.logLength = index;
    const commit = { index, value, atMs: this.t.now() };
    this.commits.set(key, [...(this.commits.get(key) ?? []), commit]);
  }

  onSelect(key: string, database: string): void {
    this.selects.push({ key, database });
  }

  onGutterHit(key: string): void {
    this.gutterHits.set(key, (this.gutterHits.get(key) ?? 0) + 1);
  }

  /** Returns the time of the key's last commit before `ms`, or -Infinity if there is none. */
  committedAtMs(key: string, ms: number): number {
    return this.commits.get(key)?.findLast(({ atMs }) => atMs <= ms)?.atMs ?? -Infinity;
  }

  /**
   * Wraps a web server in a client that checks the results of its operations and counts its stale
   * reads.
   */
  watch(
    id: string,
    server: WebServer,
    config: WebServerConfig,
    options?: ReadOptions,
  ): CausalClerk {
    const { t } = this;
    const { region, warmCluster, holdOffMs } = config;
    // A cold cluster refuses to copy a key from the warm cluster for `holdOffMs` after a delete. A
    // web server in a cold cluster is guaranteed to read its own write only during that time. Check
    // only the first half of it, to leave a margin for clock drift.
    const promisedMs = warmCluster === undefined ? Infinity : holdOffMs / 2;
    const caches = config.regions[region]!.clusters[config.cluster]!;
    const ownWrites = new Map<string, OwnWrite>();
    const restarts = (): number => this.markerRestarts[region] ?? 0;
    return {
      read: async (key) => {
        const startMs = t.now();
        const [selects, gutterHits] = [this.selects.length, this.gutterHits.get(key)];
        const { value, source } = await server.read(key, options);
        const index = value === null ? 0 : (this.commitOf(id, key, value)?.index ?? Infinity);
        if (!id.startsWith('auditor')) {
          t.count(`reads from the ${source}`);
          const databases = this.selects
            .slice(selects)
            .flatMap((select) => (select.key === key ? [select.database] : []));
          const read = { client: id, key, config, cache: cacheOf(caches, key), source, databases };
          const staleMs = this.stalenessOf(key, index, startMs);
          if (staleMs > 0) t.count('stale reads');
          this.reads.push({ ...read, startMs, endMs: t.now(), event: t.world.events, staleMs });
        }
        const own = ownWrites.get(key);
        const isFromGutter = source === 'gutter' && this.gutterHits.get(key) !== gutterHits;
        if (own === undefined || isFromGutter || options?.acceptsStale === true) return value;
        if (own.markerRestarts !== restarts()) return value;
        if (t.now() - own.commit.atMs >= promisedMs) return value;
        t.expect(OWN_WRITES_CHECK, index >= own.commit.index, () => ({
          message:
            `${id} wrote ${key} = "${own.commit.value}", and then read the older ` +
            `value ${JSON.stringify(value)} from the ${source}`,
          kind: 'own write missed',
        }));
        return value;
      },
      write: async (key, value) => {
        const markerRestarts = restarts();
        const { isDeleteConfirmed } = await server.write(key, value);
        const commit = this.commitOf(id, key, value);
        if (!isDeleteConfirmed) this.unconfirmedDeletes++;
        if (!isDeleteConfirmed || commit === undefined) return;
        t.count('confirmed deletes');
        ownWrites.set(key, { commit, markerRestarts });
      },
    };
  }

  private commitOf(id: string, key: string, value: string): Commit | undefined {
    const commit = this.commits.get(key)?.findLast((one) => one.value === value);
    this.t.expect(COMMITTED_CHECK, commit !== undefined, () => ({
      message:
        `an operation of ${id} returned with ${key} = ${JSON.stringify(value)}, ` +
        'which the master database has not committed',
      kind: 'not committed',
    }));
    return commit;
  }

  private stalenessOf(key: string, index: number, startMs: number): number {
    const next = this.commits.get(key)?.find((commit) => commit.index > index);
    return Math.max(0, startMs - (next?.atMs ?? Infinity));
  }
}
