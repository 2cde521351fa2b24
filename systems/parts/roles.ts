import { type Env, usToMs, type World } from '../../sim/index.ts';
import { type Member, participate, type Participant } from './member.ts';
import {
  firstMembership,
  type Group,
  lifeOf,
  type Membership,
  nodeOf,
  serveMembership,
} from './membership.ts';

/** Options of {@link GroupWatch}. */
export interface GroupWatchOptions {
  /**
   * True if `GroupWatch` should add the membership service's nodes (the masters) to the simulation.
   * If false, the caller must add them and call `serve` on each. Default: true.
   */
  readonly addsMasters?: boolean | undefined;
}

/**
 * Gives a test scenario a global view of a group whose membership changes. Invariants use it to
 * find a member's neighbours. Fault injection uses it to crash members without destroying the last
 * copy of the group's data.
 */
export class GroupWatch<P extends Participant> {
  readonly group: Group;
  private readonly world: World;
  private readonly first: readonly string[];
  /** The membership service's state on each of its nodes, by node name. */
  private readonly masters = new Map<string, Membership>();
  /** For each node, a function that returns its current protocol instance. */
  private readonly participants = new Map<string, () => P>();

  /** @param first the nodes that are members in epoch 1 */
  constructor(
    world: World,
    group: Group,
    first: readonly string[],
    { addsMasters = true }: GroupWatchOptions = {},
  ) {
    this.world = world;
    this.group = group;
    this.first = first;
    if (!addsMasters) return;
    for (const id of group.masters) {
      world.addNode(id, (env) => this.serve(env), { isSynchronous: true });
    }
  }

  /** Runs a replica of the membership service on a node; see {@link serveMembership}. */
  serve(env: Env): void {
    this.masters.set(env.id, serveMembership(env, this.group, this.first));
  }

  /** Makes a node join the group and run the protocol instance that `make` creates. */
  join(env: Env, make: (member: Member) => P): void {
    this.participants.set(env.id, participate(env, this.group, make));
  }

  /** Returns a node's newest protocol instance. A node creates a new one each time it joins. */
  participantOn(node: string): P {
    return this.participants.get(node)!();
  }

  /** Returns the running members that are in the same epoch as this node, in the group's order. */
  besides(node: string): P[] {
    const { epoch } = this.participantOn(node).member.view;
    return [...this.participants.values()]
      .map((current) => current())
      .filter(({ member }) => member.view.epoch === epoch && member.place >= 0)
      .filter(({ member }) => this.isRunning(member.name))
      .toSorted((a, b) => a.member.place - b.member.place);
  }

  /**
   * Returns the node of the member at a position in the group, if that node can safely be crashed.
   * Returns undefined if there is no such member, or if no other running member has all the data.
   * @param place the member's position from 0, or -1 for the last member
   */
  expendable(place: number): string | undefined {
    const member = this.latestMaster()[1].view.members.at(place);
    if (member === undefined) return undefined;
    const node = nodeOf(member);
    return this.survivors().some((other) => other !== node) ? node : undefined;
  }

  /** Returns the running nodes that have the whole state and a lease that has not expired. */
  survivors(): string[] {
    const { world, group } = this;
    const [id, membership] = this.latestMaster();
    const now = usToMs(world.machine(id).clock.elapsed(world.kernel.now));
    return membership
      .alive(group.leaseMs, now)
      .filter((member) => this.isRunning(member))
      .map(nodeOf);
  }

  /**
   * Returns true if every member with a full copy of the data has crashed. This can happen even if
   * faults crash only the nodes that {@link expendable} returns. Delayed lease renewals can keep a
   * crashed member in the group while a running member is removed.
   */
  isStateLost(): boolean {
    const [, membership] = this.latestMaster();
    return !membership.alive(Infinity, 0).some((member) => this.isRunning(member));
  }

  /** Returns true if the member's node has not crashed since the member joined. */
  private isRunning(member: string): boolean {
    return this.world.machine(nodeOf(member)).currentIncarnation?.incarnation === lifeOf(member);
  }

  /** Returns the name and state of the membership service's node that has the newest view. */
  private latestMaster(): [id: string, membership: Membership] {
    const [latest] = [...this.masters].toSorted(([, a], [, b]) => b.view.epoch - a.view.epoch);
    // Until a master has started, the first view holds, and no lease has expired.
    return latest ?? [this.group.masters[0]!, firstMembership(this.first, () => Infinity)];
  }
}
