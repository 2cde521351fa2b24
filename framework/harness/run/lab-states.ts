/** Follows the state of the labs' nodes, for a user's invariants and for `cluster.inspect`. */
import { describeThrown } from '../../../sim/index.ts';
import type { Component, NodeState, Step, World } from '../../../sim/index.ts';
import { KeyCopier } from '../define/key-copier.ts';
import { LazyField, MissingField, UnexposedError } from '../define/lazy-field.ts';
import type { StateFields, StateSource } from '../define/state-source.ts';
import { strictRecordWith, strictValue } from '../define/strict-values.ts';

export type State = NodeState & StateFields;

/** A change of one node's state. Invariants get it together with their memory. */
export interface Change extends Pick<Step<State>, 'node' | 'before' | 'beforeCrash'> {
  readonly nodes: () => readonly State[];
}

/** Receives the changes of the components that it wants. */
export interface StateListener {
  wants(component: Component): boolean;
  /** @param group identifies the nodes that belong together */
  changed(component: Component, group: object, change: Change): void;
  /** Called instead of `changed` for a node that exposes nothing. */
  cannotRead(component: Component, reason: string): void;
}

/** One incarnation of one component of a node. */
interface Tracked {
  readonly source: StateSource;
  readonly incarnation: number;
  readonly isUp: () => boolean;
  fields: StateFields | undefined;
  state: State | undefined;
  /** The last state that the listener got as `node`. */
  reported: State | undefined;
  /** The previous incarnation, until the first change has been reported. */
  crashed: Tracked | undefined;
}

/** The states of one run's nodes. If the listener wants none, nothing is read before `inspect`. */
export class LabStates {
  readonly keys: KeyCopier;
  /** The last event whose changes were reported. A run that misses a key reports no later one. */
  lastEvent = 0;
  private readonly world: World;
  private readonly listener: StateListener;
  /** The nodes of each group, by their names. */
  private readonly groups = new Map<string, Map<string, Tracked>>();

  constructor(world: World, listener: StateListener, copiesAllKeys: boolean) {
    this.world = world;
    this.listener = listener;
    this.keys = new KeyCopier(copiesAllKeys);
  }

  /** Follows a component of a node until the node crashes. */
  expose(source: StateSource): void {
    const { id, component, group: name = '' } = source;
    const machine = this.world.machine(id);
    const { life } = machine;
    if (life === undefined) return;
    const key = `${component} ${name}`;
    const group = this.groups.get(key) ?? new Map<string, Tracked>();
    this.groups.set(key, group);
    const isWanted = this.listener.wants(component);
    const tracked: Tracked = {
      source,
      incarnation: life.incarnation,
      isUp: () => machine.life === life,
      fields: undefined,
      state: undefined,
      reported: undefined,
      crashed: isWanted ? group.get(id) : undefined,
    };
    group.set(id, tracked);
    if (isWanted) this.world.addInspector(id, () => this.report(group, tracked));
  }

  /**
   * Returns the fields of all components of a node, or undefined while it is down.
   * @throws UsageError if the node exposes none of them
   */
  inspect(id: string): State | undefined {
    const parts = [...this.groups.values()]
      .flatMap((group) => group.get(id) ?? [])
      .filter((part) => part.isUp());
    if (parts.length === 0) return undefined;
    const keys = new KeyCopier(true);
    const all = this.world.kernel.inspect(() =>
      parts.map(({ source }) => fieldsOf(source, undefined, keys)),
    );
    const [first] = all;
    if (all.every((fields) => fields instanceof MissingField))
      throw new UnexposedError(`the state of ${id}`, (first as MissingField).reason);
    const fields = all.flatMap((own, i) =>
      own instanceof MissingField
        ? parts[i]!.source.fieldNames.map((name) => [name, own] as const)
        : Object.entries(own).map(([name, value]) => [name, evaluated(name, value)] as const),
    );
    return stateOf(parts[0]!, Object.fromEntries(fields));
  }

  /** Returns the same object for as long as the node's state stays the same. */
  private read(one: Tracked): State | undefined {
    const fields = fieldsOf(one.source, one.fields, this.keys);
    if (fields instanceof MissingField) {
      this.listener.cannotRead(one.source.component, fields.reason);
      return undefined;
    }
    if (fields !== one.fields || one.state!.isUp !== one.isUp()) one.state = stateOf(one, fields);
    one.fields = fields;
    return one.state;
  }

  /** A node may have changed in the event in which it crashed, so it is then read once more. */
  private latest(one: Tracked): State | undefined {
    return one.state?.isUp === one.isUp() ? one.state : this.read(one);
  }

  private report(group: Map<string, Tracked>, one: Tracked): void {
    if (this.keys.hasMissed || this.world.failure !== undefined) return;
    const { reported: before, crashed } = one;
    const node = this.read(one);
    if (node === undefined || node === before) return;
    this.lastEvent = this.world.kernel.event;
    one.reported = node;
    one.crashed = undefined;
    this.listener.changed(one.source.component, group, {
      node,
      before,
      beforeCrash: crashed && this.latest(crashed),
      nodes: () => strictValue([...group.values()].flatMap((peer) => this.latest(peer) ?? [])),
    });
  }
}

/** A view that cannot be read does not fail a run. */
function fieldsOf(
  source: StateSource,
  ...args: Parameters<StateSource['read']>
): StateFields | MissingField {
  try {
    return source.read(...args);
  } catch (error) {
    return new MissingField(`reading the view threw an error: ${describeThrown(error).message}`);
  }
}

function stateOf({ source: { id }, isUp, incarnation }: Tracked, fields: StateFields): State {
  return strictRecordWith({ id, isUp: isUp(), incarnation }, fields);
}

function evaluated(name: string, value: unknown): unknown {
  return value instanceof LazyField && !(value instanceof MissingField) ? value.read(name) : value;
}
