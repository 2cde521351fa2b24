/**
 * Checks on where reads were served. They use the requests that reached the databases, and hold
 * only in the scenarios that call them, whose operations are far enough apart.
 */
import { type Tester, type Traffic } from '../../framework/authoring/index.ts';
import { cacheOf, STALE_VALUE_MS } from './contract.ts';
import type { MemcacheObserver, ObservedRead } from './observer.ts';

export const HIT_CHECK = 'a read of a cached key does not reach a database';
export const LOOK_ASIDE_CHECK = 'a read asks its cache server, and a miss asks a database';
export const SOURCE_CHECK = 'a read reports where its value came from';
export const LOCAL_CHECK = "a miss reads the region's own database once it has the last write";
export const CONFIRMED_CHECK = 'deletes are confirmed if nothing fails';
export const WARM_CHECK = 'a cold cluster fills its caches from the warm cluster';
export const GUTTER_CHECK = 'the gutter shields the database while a cache server is down';
export const STALENESS_CHECK = 'values are stale only briefly while a cache server is down';
export const STALE_VALUE_CHECK = 'a reader that accepts stale values gets a recent one at once';

/** The time in which a write's deletes reach all caches if nothing fails, in ms. */
export const SETTLE_MS = 1000;
/** The staleness that the handout allows while a cache server is down, in ms. */
const MAX_STALE_MS = { otherServers: 1000, gutter: 3000 };
/** The longest time that a read of a stale value may take, in ms. */
const PROMPT_MS = 20;
/** The margin around the lifetime of a stale value, in which either result is accepted, in ms. */
const MARGIN_MS = 200;

type AnyTester = Tester<unknown, unknown>;

/** Returns the last earlier read that left the key's current value in the cache server `cache`. */
function fillOf(
  observer: MemcacheObserver,
  { key, startMs, endMs }: ObservedRead,
  cache: string,
): ObservedRead | undefined {
  const settledMs = observer.committedAtMs(key, endMs) + SETTLE_MS;
  return observer.reads.findLast(
    (one) =>
      one.key === key && one.cache === cache && one.startMs >= settledMs && one.endMs < startMs,
  );
}

function expectNoSelect(t: AnyTester, check: string, read: ObservedRead, why: string): void {
  t.expectWithin(check, read.databases.length === 0, () => ({
    subject: { node: [read.client, ...read.databases], key: read.key },
    kind: 'a read reached the database',
    message: `${read.client} read ${read.key} from ${read.databases[0]}, although ${why}`,
  }));
}

/** Checks that in a run without writes, every read that follows a finished read is a hit. */
export function expectHitsOnceCached(t: AnyTester, observer: MemcacheObserver): void {
  for (const read of observer.reads) {
    const fill = fillOf(observer, read, read.cache);
    if (fill === undefined) continue;
    t.expectWithin(HIT_CHECK, read.source === 'cache', () => ({
      subject: { node: [read.client, fill.client], key: read.key },
      kind: 'a read missed',
      message: `${read.client} missed ${read.key}, although ${fill.client} had read it before`,
    }));
  }
}

/** Checks the hits and misses of a run without faults in which operations do not overlap. */
export function expectHits(t: AnyTester, observer: MemcacheObserver): void {
  for (const read of observer.reads) {
    const fill = fillOf(observer, read, read.cache);
    if (fill === undefined) continue;
    const why = `${fill.client} had read the same value in this cluster before`;
    expectNoSelect(t, HIT_CHECK, read, why);
  }
  for (const { client, key, config, source, databases, startMs, endMs } of observer.reads) {
    t.expect(SOURCE_CHECK, source === 'database' || databases.length === 0, () => ({
      kind: 'wrong source',
      message: `${client} reported the source "${source}" for ${key}, but read ${databases[0]}`,
    }));
    if (startMs < observer.committedAtMs(key, endMs) + SETTLE_MS) continue;
    const { database } = config.regions[config.region]!;
    const remote = databases.find((one) => one !== database);
    t.expectWithin(LOCAL_CHECK, remote === undefined, () => ({
      subject: { node: [client, remote!], key },
      kind: 'a read left its region',
      message: `${client} read ${key} from ${remote}, although ${database} had the last write`,
    }));
  }
  t.expectInTime(CONFIRMED_CHECK, observer.unconfirmedDeletes === 0, () => ({
    kind: 'unconfirmed delete',
    message: `${observer.unconfirmedDeletes} writes returned isDeleteConfirmed: false`,
  }));
}

/**
 * Checks that values come from the shared cache servers, and that reads fill those caches on
 * demand. It needs a run without faults or cold clusters, in which operations do not overlap.
 */
export function expectLookAside(t: AnyTester, observer: MemcacheObserver, traffic: Traffic): void {
  for (const [i, { client, key, cache, startMs, endMs, databases }] of observer.reads.entries()) {
    const requests = traffic.messages({ from: client, to: cache, sinceMs: Math.floor(startMs) });
    t.expectWithin(
      LOOK_ASIDE_CHECK,
      requests.some(({ timeUs }) => timeUs <= 1000 * endMs),
      () => ({
        subject: { node: [client, cache], key },
        kind: 'the cache server was not asked',
        message: `${client} read ${key} without a request to its cache server, ${cache}`,
      }),
    );
    const isFirst = observer.reads.findIndex((one) => one.key === key && one.cache === cache) === i;
    t.expectWithin(LOOK_ASIDE_CHECK, !isFirst || databases.length > 0, () => ({
      subject: { node: [client, cache], key },
      kind: 'the cache was not filled on demand',
      message: `${client} was the first in its cluster to read ${key}, but no database was asked`,
    }));
  }
}

/** Checks that a cold cluster copies the values that are older than the hold-off. */
export function expectWarmCopies(t: AnyTester, observer: MemcacheObserver): void {
  for (const read of observer.reads) {
    const { warmCluster, regions, region, holdOffMs } = read.config;
    if (warmCluster === undefined) continue;
    const changedMs = Math.max(0, observer.committedAtMs(read.key, read.endMs));
    if (read.startMs < changedMs + SETTLE_MS + holdOffMs) continue;
    const warm = cacheOf(regions[region]!.clusters[warmCluster]!, read.key);
    if (fillOf(observer, read, warm) === undefined) continue;
    expectNoSelect(t, WARM_CHECK, read, `${warm} had the value and the hold-off was over`);
  }
}

/** Checks that a value which was just read from a database is not read from there again. */
export function expectGutterHits(t: AnyTester, { reads }: MemcacheObserver, downMs: number): void {
  for (const read of reads) {
    const fill = reads.find(
      ({ key, databases, startMs, endMs }) =>
        key === read.key &&
        databases.length > 0 &&
        startMs > Math.max(downMs, read.endMs - 1500) &&
        endMs < read.startMs,
    );
    if (fill !== undefined)
      expectNoSelect(t, GUTTER_CHECK, read, `${fill.client} had just read it`);
  }
}

/** Checks the staleness of all reads of a run in which the cache servers `dead` have failed. */
export function expectFresh(t: AnyTester, { reads }: MemcacheObserver, dead: unknown[]): void {
  for (const { client, key, cache, event, staleMs } of reads) {
    const limitMs = dead.includes(cache) ? MAX_STALE_MS.gutter : MAX_STALE_MS.otherServers;
    t.expectInTime(STALENESS_CHECK, staleMs <= limitMs, () => ({
      kind: 'a value stayed stale',
      subject: { node: [client, cache], key, event },
      message:
        `${client} read a value of ${key} that had been overwritten ${Math.round(staleMs)} ms ` +
        `earlier. The limit for its cache server, ${cache}, is ${limitMs} ms`,
    }));
  }
}

/** Checks that `client` gets stale values while they are recent, and that no other client does. */
export function expectStaleValues(t: AnyTester, observer: MemcacheObserver, client: string): void {
  for (const read of observer.reads) {
    const { key, startMs, endMs, staleMs } = read;
    const limitMs = MARGIN_MS + (read.client === client ? STALE_VALUE_MS : 0);
    t.expect(STALE_VALUE_CHECK, staleMs <= limitMs, () => ({
      kind: 'a stale value is too old',
      subject: { node: read.client, key, event: read.event },
      message:
        `${read.client} read a value of ${key} that had been overwritten ${Math.round(staleMs)} ` +
        `ms earlier. The limit for this reader is ${limitMs} ms`,
    }));
    const writtenMs = observer.committedAtMs(key, startMs);
    const wasCached = observer.reads.some((one) => one.key === key && one.endMs < writtenMs);
    if (read.client !== client || !wasCached) continue;
    if (startMs - writtenMs > STALE_VALUE_MS - MARGIN_MS) continue;
    t.expect(STALE_VALUE_CHECK, endMs - startMs <= PROMPT_MS, () => ({
      kind: 'a reader waited',
      message:
        `${client} accepts stale values, but waited ${Math.round(endMs - startMs)} ms for ` +
        `${key}, which had been deleted ${Math.round(startMs - writtenMs)} ms earlier`,
    }));
  }
}
