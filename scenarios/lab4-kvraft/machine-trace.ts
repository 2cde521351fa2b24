/** Tells a trace what a state machine has applied or restored, and what that did to its keys. */
import type { KvView } from '../../kvsrv/index.ts';
import type { World } from '../../sim/index.ts';
import {
  isUnchanged,
  traceLayerCall,
  type ViewedItem,
} from '../../framework/harness/record/layer-call.ts';

/** The view of a shard may leave out the values. */
type Entries = ReadonlyMap<string, { readonly value?: string; readonly version: number }>;

/** Says where a service keeps its keys. */
export interface ServiceData {
  /** Returns a server's maps of keys, according to its `view()`. A group has one for each shard. */
  tablesOf(node: string, machine: object): readonly (Entries | undefined)[] | undefined;
  /** Default: the service has no shards. */
  readonly shardOf?: (key: string) => number;
}

/** The data of lab 4, whose state machine has the view. */
export const UNSHARDED: ServiceData = {
  tablesOf: (_node, machine) => [(machine as { view?(): KvView }).view?.().entries],
};

/** Copies of some entries, by the number of their table. */
type Reading = Map<number, Map<string, unknown>>;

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
    const own = typeof key === 'string' ? key : undefined;
    const home = own === undefined ? own : this.world.kernel.inspect(() => data.shardOf?.(own));
    const call = { name: 'applies', args, index, isRoutine };
    const entry = index === undefined ? undefined : log + index;
    const place = home === undefined ? undefined : { shard: home };
    const before = this.read(own);
    try {
      return run();
    } finally {
      const items = this.itemsSince(before, own, (table) => own !== undefined || table === shard);
      traceLayerCall(this.world, this.node, () => ({
        ...call,
        entry,
        place,
        items,
        result: resultOf(),
      }));
    }
  }

  /** Like {@link applying}, for a call of `restore`. */
  restoring(args: string, run: () => void): void {
    const before = this.read(undefined);
    try {
      run();
    } finally {
      const items = this.itemsSince(before, undefined, () => true);
      traceLayerCall(this.world, this.node, () => ({ name: 'restores the snapshot', args, items }));
    }
  }

  /**
   * @param key the only key to read, so that a request takes no time in proportion to all data
   * @param isNamed selects the tables whose items are listed even if they have not changed
   */
  private itemsSince(
    before: Reading | undefined,
    key: string | undefined,
    isNamed: (table: number) => boolean,
  ): ViewedItem[] | undefined {
    const after = before && this.read(key);
    return (
      after &&
      [...after].flatMap(([table, now]) => {
        const all = this.itemsOf(table, before.get(table) ?? new Map(), now, key);
        return isNamed(table) ? all : all.filter((item) => !isUnchanged(item));
      })
    );
  }

  private itemsOf(
    table: number,
    before: ReadonlyMap<string, unknown>,
    after: ReadonlyMap<string, unknown>,
    key: string | undefined,
  ): ViewedItem[] {
    const keys = key === undefined ? new Set([...before.keys(), ...after.keys()]) : [key];
    const items = [...keys].map((id) => ({
      kind: 'key',
      id,
      before: before.get(id),
      after: after.get(id),
    }));
    if (key !== undefined || this.tracing.data.shardOf === undefined) return items;
    const [old, now] = [before, after].map(({ size }) => ({ keys: size }));
    return [...items, { kind: 'shard', id: table, before: old, after: now }];
  }

  /** Returns undefined if the server has no view, or one that cannot be read. */
  private read(key: string | undefined): Reading | undefined {
    return this.world.kernel.inspect(() => {
      try {
        const tables = this.tracing.data.tablesOf(this.node, this.machine) ?? [];
        const only = key === undefined ? undefined : (this.tracing.data.shardOf?.(key) ?? 0);
        const reading: Reading = new Map();
        for (const [table, entries] of tables.entries())
          if (entries !== undefined && table === (only ?? table))
            reading.set(table, copyOf(entries, key === undefined ? entries.keys() : [key]));
        return reading.size === 0 ? undefined : reading;
      } catch {
        return undefined;
      }
    });
  }
}

function copyOf(entries: Entries, keys: Iterable<string>): Map<string, unknown> {
  const copy = new Map<string, unknown>();
  for (const key of keys) {
    const entry = entries.get(key);
    if (entry === undefined) continue;
    const { value, version } = entry;
    if (typeof version !== 'number') throw new TypeError(`key ${key} has no version`);
    copy.set(key, value === undefined ? { version } : { value, version });
  }
  return copy;
}
