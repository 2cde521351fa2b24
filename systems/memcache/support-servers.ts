/**
 * The gutter, a spare cache (§3.3), and the server that stores remote markers (§5). Faultlab
 * provides both. Neither saves anything to disk.
 */
import type { Env } from '../../sim/index.ts';
import type { Item } from './cache-server.ts';
import type { LogEntry } from './contract.ts';

/** The lifetime of a gutter entry, in ms. The paper says only that entries expire quickly. */
const GUTTER_TTL_MS = 2000;

/** The lifetime of a marker whose writer has not confirmed its commit, in ms. */
const TENTATIVE_TTL_MS = 1000;

/**
 * Runs the gutter, a spare cache that receives no deletes. Only expiry limits how stale its entries
 * can be.
 * @param onHit called for each request that finds an entry
 */
export function serveGutter(env: Env, onHit: (key: string) => void): void {
  const items = new Map<string, { value: string | null; expiresAtMs: number }>();
  env.serve({
    gutter_get({ key }: Item) {
      const item = items.get(key);
      if (item === undefined || env.monotonic() >= item.expiresAtMs) return {};
      onHit(key);
      return { value: item.value };
    },
    gutter_set({ key, value }: Item) {
      items.set(key, { value, expiresAtMs: env.monotonic() + GUTTER_TTL_MS });
      return true;
    },
  });
}

/**
 * Runs the server that stores a region's remote markers. A key is marked while a write to it from
 * this region has not yet reached the region's database replica.
 * @param markerOf returns the name of the marker that a write sets
 */
export function serveMarkers(env: Env, markerOf: (write: LogEntry) => string): void {
  /** The time at which each marker expires, in ms, by key and name. */
  const markers = new Map<string, Map<string, number>>();
  /**
   * The IDs of the writes that have reached the local database replica. A late `mark` request for
   * one of these writes must have no effect.
   */
  const replicated = new Set<string>();
  const mark = (write: LogEntry, untilMs: number): void => {
    if (replicated.has(write.id)) return;
    const [ofKey, name] = [markers.get(write.key) ?? new Map<string, number>(), markerOf(write)];
    markers.set(write.key, ofKey.set(name, Math.max(untilMs, ofKey.get(name) ?? 0)));
  };
  env.serve({
    mark(write: LogEntry & { readonly isTentative?: boolean }) {
      const { isTentative = false } = write;
      mark(write, isTentative ? env.monotonic() + TENTATIVE_TTL_MS : Infinity);
      return isTentative ? env.incarnation : true;
    },
    confirm(write: LogEntry & { readonly incarnation: number }) {
      // An earlier incarnation may have received the only `unmark` of this write.
      if (write.incarnation === env.incarnation) mark(write, Infinity);
      return true;
    },
    unmark(write: LogEntry) {
      replicated.add(write.id);
      markers.get(write.key)?.delete(markerOf(write));
      return true;
    },
    is_marked({ key }: LogEntry) {
      const ofKey = markers.get(key) ?? new Map<string, number>();
      for (const [name, untilMs] of ofKey) if (untilMs <= env.monotonic()) ofKey.delete(name);
      return ofKey.size > 0;
    },
  });
}
