/** Follows the state of the labs' nodes, for a user's invariants and for `cluster.inspect`. */
import { describeThrown } from '../../../../sim/index.ts';
import type {
  Component,
  InvariantViolation,
  NodeState,
  Step,
  World,
} from '../../../../sim/index.ts';
import { eventLabel, SimEvent, type Owner } from '../../../../sim/kernel/event.ts';
import { usToMs } from '../../../../sim/kernel/time.ts';
import { TICK_LABEL } from '../../../../sim/machine/lab-invariant.ts';
import { LazyField, MissingField, UnexposedError } from '../../../definitions/define/lazy-field.ts';
import type { StateFields, StateSource } from '../../../definitions/define/state-source.ts';
import {
  strictRecordWith,
  strictValue,
  WITH_VIEW,
} from '../../../definitions/define/strict-values.ts';
import { copyView } from './view-copy.ts';

export type State = NodeState & StateFields;

/** The virtual time between two ticks, at which unchanged states are reported again. */
const TICK_MS = 10;

/** A step of one node. Invariants get it together with their memory. */
export type Change = Omit<Step<State>, 'memory'>;

/** The field of a step that has changed, if an unchanged node is reported again. */
export type Cause = 'nodes' | 'timeMs';

/** Receives the states of one component of the nodes. */
export interface StateListener {
  /** The fields of the nodes' own `view()` that the states include. */
  readonly viewFields: readonly string[];
  /**
   * Returns a violation to fail the run.
   * @param group identifies the nodes that belong together
   * @param cause is undefined if the node itself has changed
   */
  changed(group: object, change: Change, cause?: Cause): InvariantViolation | undefined;
  /** Returns true if the result of the last call for a node may depend on a field of the step. */
  dependsOn(group: object, id: string, cause: Cause): boolean;
  /** Called instead of `changed` for a node that exposes nothing. */
  cannotRead(reason: string): void;
}

/** One incarnation of one component of a node. */
interface Exposed {
  readonly source: StateSource;
  readonly life: Owner;
  /** The fields that `inspect` has read last. The next read copies only what has changed. */
  inspected?: StateFields;
}

/** The nodes of a group, as one listener sees them. */
interface Group {
  readonly listener: StateListener;
  readonly name: string | undefined;
  readonly nodes: Map<string, Tracked>;
}

interface Tracked extends Exposed {
  readonly group: Group;
  fields: StateFields | undefined;
  view: StateFields | undefined;
  state: State | undefined;
  /** The last state that the listener got as `node`. */
  reported: State | undefined;
  /** The previous incarnation, until the first change has been reported. */
  crashed: Tracked | undefined;
}

/** The states of one run's nodes. Without listeners, nothing is read before `inspect`. */
export class LabStates {
  private readonly world: World;
  private readonly invariants: { listenersOf(component: Component): readonly StateListener[] };
  private readonly groups: Group[] = [];
  /** The components of each node's latest incarnation, by the node's name. */
  private readonly exposed = new Map<string, readonly Exposed[]>();

  constructor(world: World, invariants: LabStates['invariants']) {
    this.world = world;
    this.invariants = invariants;
  }

  /** Follows a component of a node until the node crashes. */
  expose(source: StateSource): void {
    const { id, component } = source;
    const { currentIncarnation: life } = this.world.machine(id);
    if (life === undefined) return;
    const others = (this.exposed.get(id) ?? []).filter(
      (one) => one.life === life && one.source.component !== component,
    );
    this.exposed.set(id, [...others, { source, life }]);
    for (const listener of this.invariants.listenersOf(component)) {
      const group = this.groupOf(listener, source.group);
      const unread = { fields: undefined, view: undefined, state: undefined, reported: undefined };
      const one: Tracked = { source, life, group, crashed: group.nodes.get(id), ...unread };
      group.nodes.set(id, one);
      this.world.addInspector(id, () => this.report(one, this.read(one)));
      // A crash may interrupt a handler, so its step shows the last complete state.
      const reportCrash = (): void =>
        this.report(one, one.reported && stateOf(one, one.fields!, one.view));
      life.crashListeners.add({ ownerDied: () => this.world.kernel.inspect(reportCrash) });
    }
  }

  /** Starts the ticks. A tick is not an event, so that it changes no digest. */
  followTime(): void {
    const { kernel } = this.world;
    if (kernel.beforeTime !== undefined) return;
    const tickUs = TICK_MS * 1000;
    let nextUs = kernel.now - (kernel.now % tickUs) + tickUs;
    kernel.beforeTime = (atUs) => {
      for (; nextUs <= atUs && !kernel.stopped; nextUs += tickUs) {
        kernel.now = nextUs;
        kernel.inspect(() => this.tick());
      }
    };
  }

  /**
   * Returns the fields of all components of a node, or undefined while it is down. Its `view` has
   * the fields that the invariants have listed.
   * @throws UsageError if the node exposes none of them
   */
  inspect(id: string): State | undefined {
    const parts = this.exposed.get(id)?.filter(({ life }) => life.alive) ?? [];
    if (parts.length === 0) return undefined;
    const { kernel } = this.world;
    const all = parts.map((part) => {
      const own = kernel.inspect(() => fieldsOf(part.source, part.inspected));
      if (!(own instanceof MissingField)) part.inspected = own;
      return own;
    });
    const [first] = all;
    if (all.every((fields) => fields instanceof MissingField))
      throw new UnexposedError(`the state of ${id}`, (first as MissingField).reason);
    const fields = all.flatMap((own, i) =>
      own instanceof MissingField
        ? parts[i]!.source.fieldNames.map((name) => [name, own] as const)
        : Object.entries(own).map(([name, value]) => [name, evaluated(name, value)] as const),
    );
    const listed = parts.flatMap(({ source }) => {
      const names = this.invariants.listenersOf(source.component).flatMap((one) => one.viewFields);
      return Object.entries(kernel.inspect(() => this.viewOf(source, names)));
    });
    // A lazy field stays out of the recorded result, which a replay without invariants compares.
    const view = new LazyField(() => strictRecordWith({}, Object.fromEntries(listed), WITH_VIEW));
    return stateOf(parts[0]!, {
      ...Object.fromEntries(fields),
      ...(listed.length > 0 && { view }),
    });
  }

  private groupOf(listener: StateListener, name: string | undefined): Group {
    const known = this.groups.find((one) => one.listener === listener && one.name === name);
    if (known === undefined) this.groups.push({ listener, name, nodes: new Map() });
    return known ?? this.groups.at(-1)!;
  }

  private tick(): void {
    for (const { nodes } of this.groups)
      for (const one of nodes.values()) this.repeat(one, 'timeMs');
  }

  /** Reports a node again that has handled no event, if the listener has read what has changed. */
  private repeat(one: Tracked, cause: Cause): void {
    const { group, reported: before, source, life } = one;
    if (!before || !group.listener.dependsOn(group, source.id, cause)) return;
    if (life.alive && one.view !== undefined) one.reported = this.latest(one);
    this.notify(one, before, cause);
  }

  private report(one: Tracked, node: State | undefined): void {
    const { reported: before } = one;
    if (node === undefined || node === before) return;
    one.reported = node;
    this.notify(one, before);
    // The state of a node that is down is its past, which says nothing about the others' present.
    for (const peer of one.group.nodes.values())
      if (peer !== one && peer.life.alive) this.repeat(peer, 'nodes');
  }

  private notify(one: Tracked, before: State | undefined, cause?: Cause): void {
    const { kernel } = this.world;
    if (kernel.failure !== undefined) return;
    const { group, crashed, life, reported: node } = one;
    one.crashed = undefined;
    const nodes: State[] = [];
    for (const peer of group.nodes.values()) {
      const state = peer === one ? node : this.latest(peer);
      if (state !== undefined) nodes.push(state);
    }
    const change = {
      node: node!,
      before,
      beforeCrash: crashed && this.latest(crashed),
      nodes: strictValue(nodes),
      timeMs: this.world.now(),
      clockOf: this.clockOf,
    };
    const violation = group.listener.changed(group, change, node === before ? cause : undefined);
    if (violation === undefined) return;
    const fail = (): void => kernel.fail('violation', violation.rule, violation, life);
    if (cause !== 'timeMs') return fail();
    // The tick that ends a run becomes its last event, which reports and viewers can point to.
    const [label, detail] = [eventLabel(TICK_LABEL), { to: life.id }];
    kernel.step(new SimEvent('timer', undefined, 0, label, 0, detail, fail, undefined), kernel.now);
  }

  private readonly clockOf = ({ id }: NodeState): number =>
    usToMs(this.world.machine(id).clock.elapsed(this.world.kernel.now));

  /** Returns the same object for as long as the node's state stays the same. */
  private read(one: Tracked, fields = fieldsOf(one.source, one.fields)): State | undefined {
    const { source, life, group } = one;
    if (fields instanceof MissingField) {
      group.listener.cannotRead(fields.reason);
      return undefined;
    }
    const { viewFields } = group.listener;
    const view = viewFields.length === 0 ? undefined : this.viewOf(source, viewFields, one.view);
    if (fields !== one.fields || view !== one.view || one.state!.isUp !== life.alive)
      one.state = stateOf(one, fields, view);
    one.fields = fields;
    one.view = view;
    return one.state;
  }

  /**
   * A node may have changed in the event in which it crashed, so it is then read once more. The
   * view of a running node may depend on its clock, so it is always read again.
   */
  private latest(one: Tracked): State | undefined {
    if (one.state?.isUp !== one.life.alive) return this.read(one);
    return one.life.alive && one.view !== undefined ? this.read(one, one.fields) : one.state;
  }

  /** Copies fields of a view. Their getters may read the node's clock, but not change the run. */
  private viewOf(source: StateSource, names: readonly string[], old?: StateFields): StateFields {
    const { kernel } = this.world;
    const { isLogging } = kernel;
    kernel.isLogging = true;
    const view = copyView(source, names, old);
    kernel.isLogging = isLogging;
    return view;
  }
}

/** A view that cannot be read does not fail a run. */
function fieldsOf(source: StateSource, old?: StateFields): StateFields | MissingField {
  try {
    return source.read(old);
  } catch (error) {
    return new MissingField(`reading the view threw an error: ${describeThrown(error).message}`);
  }
}

function stateOf({ source, life }: Exposed, own: StateFields, view?: StateFields): State {
  const fields = view === undefined ? own : { ...own, view: strictRecordWith({}, view, WITH_VIEW) };
  const common = { id: source.id, isUp: life.alive, incarnation: life.incarnation };
  return strictRecordWith(common, fields, source.view && WITH_VIEW);
}

function evaluated(name: string, value: unknown): unknown {
  return value instanceof LazyField && !(value instanceof MissingField) ? value.read(name) : value;
}
