import { type Env, usToMs, type World } from '../../sim/index.ts';
import { type Member, participate, type Participant } from './member.ts';
import { type Group, lifeOf, type Membership, nodeOf, serveMembership } from './membership.ts';

/** Options of {@link GroupWatch}. */
export interface GroupWatchOptions {
  /** If false, the caller adds the masters and calls `serve` on each. Default: true. */
  readonly addsMasters?: boolean | undefined;
}

/**
 * Observes a group with changing membership for a scenario. Invariants use it to find a member's
 * neighbours, and fault selectors use it to crash members without destroying the last copy of the
 * state.
 */
export class GroupWatch<P extends Participant> {
  readonly group: Group;
  private readonly world: World;
  private readonly first: readonly string[];
  /** Each master's replica of the membership, by node. */
  private readonly masters = new Map<string, Membership>();
  /** Functions that return the current participant, by node. */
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

  /** Runs a master on a node; see {@link serveMembership}. */
  serve(env: Env): void {
    this.masters.set(env.id, serveMembership(env, this.group, this.first));
  }

  /** Runs a participant on a node; see {@link participate}. */
  join(env: Env, make: (member: Member) => P): void {
    this.participants.set(env.id, participate(env, this.group, make));
  }

  /** Returns the participant that was created last on a node. */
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
   * Returns the node of a member that a fault may crash. Returns undefined if there is no such
   * member, or if the group could not continue without it.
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
   * Returns true if every member that had the whole state has crashed. This can happen even if only
   * expendable members were crashed, because late messages from a dead member can keep it in the
   * group while a living member is removed.
   */
  isStateLost(): boolean {
    const [, membership] = this.latestMaster();
    return !membership.alive(Infinity, 0).some((member) => this.isRunning(member));
  }

  /** Returns false if the incarnation that created the member has crashed. */
  private isRunning(member: string): boolean {
    return this.world.machine(nodeOf(member)).life?.incarnation === lifeOf(member);
  }

  /** Returns the master with the newest view. */
  private latestMaster(): [id: string, membership: Membership] {
    return [...this.masters].toSorted(([, a], [, b]) => b.view.epoch - a.view.epoch)[0]!;
  }
}
