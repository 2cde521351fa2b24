/** Tells a trace what a state machine has applied or restored, and what that did to its keys. */
import type { KvView } from '../../kvsrv/index.ts';
import type { World } from '../../sim/index.ts';
import {
  isUnchanged,
  traceLayerCall,
  type LayerCall,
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

/** Ends the record of a step. Call it even if a check has failed during the step. */
export type EndOfStep = (result?: unknown) => void;

export class MachineTrace {
  private readonly world: World;
  private readonly node: string;
  private readonly machine: object;
  private readonly data: ServiceData;

  constructor(world: World, node: string, machine: object, data: ServiceData) {
    this.world = world;
    this.node = node;
    this.machine = machine;
    this.data = data;
  }

  /** @param call the name, the request and the log entry of a call of `doOp` */
  applying(call: LayerCall): EndOfStep {
    const { key, shard } = (call.args ?? {}) as { key?: unknown; shard?: unknown };
    if (typeof key !== 'string') return this.step(call, undefined, (table) => table === shard);
    const own = this.world.kernel.inspect(() => this.data.shardOf?.(key));
    const place = own === undefined ? undefined : { shard: own };
    return this.step({ ...call, place }, key, () => true);
  }

  restoring(snapshot: string): EndOfStep {
    return this.step({ name: 'restores the snapshot', args: snapshot }, undefined, () => true);
  }

  /**
   * @param key the only key to read, so that a request takes no time in proportion to all data
   * @param isNamed selects the tables whose items are listed even if they have not changed
   */
  private step(
    call: LayerCall,
    key: string | undefined,
    isNamed: (table: number) => boolean,
  ): EndOfStep {
    const before = this.read(key);
    return (result) => {
      const after = this.read(key);
      const items =
        before &&
        after &&
        [...after].flatMap(([table, now]) => {
          const all = this.itemsOf(table, before.get(table) ?? new Map(), now, key);
          return isNamed(table) ? all : all.filter((item) => !isUnchanged(item));
        });
      traceLayerCall(this.world, this.node, () => ({ ...call, result, items }));
    };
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
    if (key !== undefined || this.data.shardOf === undefined) return items;
    const [old, now] = [before, after].map(({ size }) => ({ keys: size }));
    return [...items, { kind: 'shard', id: table, before: old, after: now }];
  }

  /** Returns undefined if the server has no view, or one that cannot be read. */
  private read(key: string | undefined): Reading | undefined {
    return this.world.kernel.inspect(() => {
      try {
        const tables = this.data.tablesOf(this.node, this.machine) ?? [];
        const only = key === undefined ? undefined : (this.data.shardOf?.(key) ?? 0);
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
