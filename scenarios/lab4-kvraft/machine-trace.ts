/** Tells a trace what a state machine has applied or restored, and what that did to its keys. */
import type { KvView } from '../../kvsrv/index.ts';
import type { World } from '../../sim/index.ts';
import { subjectOfRecords } from '../../framework/definitions/judge/subject.ts';
import { sum } from '../../framework/common/sum.ts';
import {
  isUnchanged,
  traceLayerCall,
  tryView,
  viewOf,
  type ViewedItem,
} from '../../framework/definitions/recording/layer-call.ts';

/** The view of a shard may leave out the values. */
type Entry = { readonly value?: string; readonly version: number };

/** The keys of a whole server, or a shard with its status. */
interface Table {
  readonly entries?: ReadonlyMap<string, Entry> | undefined;
  readonly status?: string;
}

/** Says where a service keeps its keys. */
export interface ServiceData {
  /** Returns a server's tables, according to its `view()`. A group has one for each shard. */
  tablesOf(node: string, machine: object): readonly (Table | undefined)[] | undefined;
  /** Default: the service has no shards. */
  readonly shardOf?: (key: string) => number;
}

/** The data of lab 4, whose state machine has the view. */
export const UNSHARDED: ServiceData = {
  tablesOf: (_node, machine) => [viewOf<KvView>(machine)],
};

/** Copies of some keys, and the size and the status of each table. */
interface Reading {
  readonly entries: ReadonlyMap<string, unknown>;
  readonly tables: readonly { readonly size: number; readonly status: string | undefined }[];
  /** True if `entries` has all keys. */
  readonly isWhole: boolean;
}

/**
 * Beyond this many keys, they are not all read around a request without a field `key`, and a view
 * that copies them is not read around any request but a shard's move. A trace would otherwise take
 * time in proportion to the requests times the keys.
 */
const KEYS_MAX = 200;

const NO_KEYS: ReadonlyMap<string, Entry> = new Map();

/** Says how a trace shows the calls of a group of replicas. */
export interface CallTracing {
  /** The name of the group's log, which tells its entries from those of other groups. */
  readonly log: string;
  /** False if a test calls `submit` itself, so that no message or operation shows the request. */
  readonly isRoutine: boolean;
  readonly data: ServiceData;
}

export class MachineTrace {
  private readonly world: World;
  private readonly node: string;
  private readonly machine: object;
  private readonly tracing: CallTracing;
  /** True if the view returns a new table each time. Undefined until that matters. */
  private isCopying: boolean | undefined;
  /** The number of keys at the last reading. */
  private keyCount = 0;

  constructor(world: World, node: string, machine: object, tracing: CallTracing) {
    this.world = world;
    this.node = node;
    this.machine = machine;
    this.tracing = tracing;
  }

  /**
   * Runs a call of `doOp`, and records it even if a check fails during the call.
   * @param resultOf returns the result, which such a check keeps `run` from returning
   */
  applying(
    args: unknown,
    index: number | undefined,
    run: () => unknown,
    resultOf: () => unknown,
  ): unknown {
    const { log, isRoutine, data } = this.tracing;
    const { key, shard } = (args ?? {}) as { key?: unknown; shard?: unknown };
    const hasKey = typeof key === 'string';
    // A request of another form has its key among its strings.
    const named = hasKey ? [key] : stringsIn(args);
    const home = hasKey ? this.world.kernel.inspect(() => data.shardOf?.(key)) : undefined;
    const call = {
      ...{ name: 'applies', args, index, isRoutine },
      entry: index === undefined ? undefined : log + index,
      place: home === undefined ? undefined : { shard: home },
    };
    const limit = hasKey ? 0 : shard === undefined ? KEYS_MAX : Infinity;
    const isCostly = this.isCopying === true && this.keyCount > KEYS_MAX && limit < Infinity;
    const before = isCostly ? undefined : this.read(named, limit);
    try {
      return run();
    } finally {
      const isOwn = (id: string): boolean =>
        named.includes(id) || (shard !== undefined && data.shardOf?.(id) === shard);
      const items = this.world.kernel.inspect(() =>
        this.itemsSince(before, named, !hasKey)?.filter(
          (item) =>
            !isUnchanged(item) ||
            (item.kind === 'key' ? isOwn(`${item.id}`) : item.id === (home ?? shard)),
        ),
      );
      traceLayerCall(this.world, this.node, () => ({ ...call, items, result: resultOf() }));
    }
  }

  /** Like {@link applying}, for a call of `restore`. Its record lists every key. */
  restoring(args: string, run: () => void): void {
    const before = this.read([], Infinity);
    try {
      run();
    } finally {
      const items = this.itemsSince(before, [], true);
      const call = { name: 'restores the snapshot', args, items, hasAllKeys: true };
      traceLayerCall(this.world, this.node, () => call);
    }
  }

  /** Reads the same keys again, and lists them with the shards. */
  private itemsSince(
    before: Reading | undefined,
    named: readonly string[],
    withSizes: boolean,
  ): ViewedItem[] | undefined {
    const after = before && this.read(named, before.isWhole ? Infinity : 0);
    if (before === undefined || after === undefined) return undefined;
    const keys = [...new Set([...before.entries.keys(), ...after.entries.keys()])];
    const shards = this.tracing.data.shardOf === undefined ? [] : after.tables;
    const phraseOf = ({ size, status }: Reading['tables'][number]): string =>
      withSizes && status !== 'absent'
        ? `${status} with ${size} ${size === 1 ? 'key' : 'keys'}`
        : `${status}`;
    return [
      ...keys.map((id) => ({
        kind: 'key',
        id,
        before: before.entries.get(id),
        after: after.entries.get(id),
      })),
      ...shards.map((now, id) => {
        const old = before.tables[id];
        return { kind: 'shard', id, before: old && phraseOf(old), after: phraseOf(now) };
      }),
    ];
  }

  /**
   * Reads the named keys, and all others if there are at most `limit`. Returns undefined if the
   * server has no view, or one that cannot be read.
   */
  private read(named: readonly string[], limit: number): Reading | undefined {
    const { data } = this.tracing;
    return tryView(this.world, () => {
      const viewed = data.tablesOf(this.node, this.machine) ?? [];
      // A key would seem to be absent if its table is not shown.
      const isShown = viewed.every((one) => one?.entries !== undefined || one?.status === 'absent');
      if (viewed.length === 0 || !isShown) return undefined;
      const maps = viewed.map((one) => one!.entries ?? NO_KEYS);
      const tables = maps.map((map, i) => ({
        size: map.size ?? [...map.keys()].length,
        status: viewed[i]!.status,
      }));
      this.keyCount = sum(tables, ({ size }) => size);
      if (this.keyCount > KEYS_MAX)
        this.isCopying ??= data
          .tablesOf(this.node, this.machine)
          ?.some((one, i) => one?.entries instanceof Map && one.entries !== maps[i]);
      const isWhole = limit > 0 && this.keyCount <= limit;
      const entries = new Map<string, unknown>();
      for (const key of named) entries.set(key, copyOf(maps[data.shardOf?.(key) ?? 0]?.get(key)));
      for (const map of isWhole ? maps : [])
        for (const key of map.keys()) entries.set(key, copyOf(map.get(key)));
      return { entries, tables, isWhole };
    });
  }
}

/** @throws TypeError for an entry of another form, which would read as an empty one */
function copyOf(entry: Entry | undefined): Entry | undefined {
  if (entry === undefined) return undefined;
  const { value, version } = entry;
  if (typeof version !== 'number') throw new TypeError('the entry has no version');
  return value === undefined ? { version } : { value, version };
}

function stringsIn(request: unknown): string[] {
  return Object.values(subjectOfRecords([request]))
    .flat()
    .filter((value) => typeof value === 'string');
}
