import type { StateMachine } from '../../raft/index.ts';
import type { Env } from '../../sim/index.ts';
import { JsonMachine } from './json-machine.ts';
import { isOver } from './lease.ts';
import { serveMachine } from './service.ts';

/** The settings of a group whose membership changes. */
export interface Group {
  /** The nodes that store the membership. */
  readonly masters: readonly string[];
  /** How long a member may act without hearing from the masters, in ms. */
  readonly leaseMs: number;
  /** The time after which a member retransmits an unacknowledged message, in ms. */
  readonly repeatMs: number;
}

/** The members of a group. Every change starts a new epoch. */
export interface View {
  readonly epoch: number;
  /** The members' names, in the order in which they joined. */
  readonly members: readonly string[];
  /** A member that is still receiving the state. Afterwards it becomes the last member. */
  readonly newcomer?: string | undefined;
}

export const NO_VIEW: View = { epoch: 0, members: [] };

/**
 * Returns the node of a member. A node gets a new member name each time it joins, so that late
 * messages of an earlier member cannot be mistaken for its own. A member that keeps its state on
 * disk may simply have its node's name.
 */
export function nodeOf(member: string): string {
  const end = member.indexOf('#');
  return end === -1 ? member : member.slice(0, end);
}

/** Returns the incarnation of the node that created a member. */
export function lifeOf(member: string): number {
  return Number.parseInt(member.slice(member.indexOf('#') + 1), 10);
}

/** Returns the name of the `ordinal`-th member that an incarnation of a node has created. */
export function nameOf(node: string, incarnation: number, ordinal: number): string {
  return `${node}#${incarnation}.${ordinal}`;
}

/** A request to the masters. The reply is always the current view. */
export type MembershipRequest =
  | { readonly op: 'look' }
  | { readonly op: 'join'; readonly member: string }
  | {
      readonly op: 'renew';
      readonly member: string;
      readonly epoch: number;
      readonly isReady: boolean;
    }
  | { readonly op: 'remove'; readonly member: string; readonly renewals: number };

/** The replicated state of the masters. */
interface State {
  view: View;
  /** The members that have the whole state. If only one is left, it is never removed. */
  ready: readonly string[];
  /** The number of leases that each member has been granted. */
  renewals: Readonly<Record<string, number>>;
  /**
   * The members that have been removed. A late request to join must not bring one of them back with
   * its stale state.
   */
  removed: readonly string[];
}

/** The state machine of {@link serveMembership}. */
export class Membership extends JsonMachine<State> {
  /** The local time of each member's last request. It is not part of the replicated state. */
  private readonly heardAt = new Map<string, number>();
  private readonly now: () => number;

  /** @param first the members of epoch 1. They are ready, because the initial state is empty */
  constructor(first: readonly string[], now: () => number) {
    const renewals = Object.fromEntries(first.map((member) => [member, 0]));
    super({ view: { epoch: 1, members: first }, ready: first, renewals, removed: [] });
    this.now = now;
    this.hearAll();
  }

  doOp(request: MembershipRequest): View {
    if (request.op === 'join') this.join(request.member);
    if (request.op === 'remove') this.remove(request.member, request.renewals);
    else if (request.op !== 'look') this.hear(request.member);
    if (request.op === 'renew' && request.isReady && request.epoch === this.state.view.epoch) {
      this.becomeReady(request.member);
    }
    return this.state.view;
  }

  protected override onRestore(): void {
    this.hearAll();
  }

  /**
   * Returns requests that remove the members whose leases have expired. A lease counts as expired
   * only if a ready member has been heard from since then, because otherwise no member could take
   * over. The longest silence comes first, so the group keeps the member that was heard last.
   */
  silent(leaseMs: number): MembershipRequest[] {
    const { ready, renewals } = this.state;
    const isSilent = (member: string): boolean =>
      ready.some((other) => isOver(leaseMs, this.heard(member), this.heard(other)));
    return this.all()
      .filter(isSilent)
      .toSorted((a, b) => this.heard(a) - this.heard(b))
      .map((member) => ({ op: 'remove', member, renewals: renewals[member]! }));
  }

  /** The current view. */
  get view(): View {
    return this.state.view;
  }

  /** Returns the ready members whose leases have not expired at the local time `now`. */
  alive(leaseMs: number, now: number): readonly string[] {
    return this.state.ready.filter((member) => !isOver(leaseMs, this.heard(member), now));
  }

  private heard(member: string): number {
    return this.heardAt.get(member) ?? -Infinity;
  }

  private all(): readonly string[] {
    const { members, newcomer } = this.state.view;
    return newcomer === undefined ? members : [...members, newcomer];
  }

  /**
   * Treats every member as if it had just renewed its lease. This is the safe assumption when the
   * times of the last renewals are unknown, as after a restart.
   */
  private hearAll(): void {
    for (const member of this.all()) this.heardAt.set(member, this.now());
  }

  private change(view: Omit<View, 'epoch'>): void {
    this.state.view = { ...view, epoch: this.state.view.epoch + 1 };
  }

  private join(member: string): void {
    const { members, newcomer } = this.state.view;
    if (this.state.removed.includes(member)) return;
    if (newcomer === undefined && !members.includes(member)) {
      this.change({ members, newcomer: member });
    }
  }

  private hear(member: string): void {
    if (!this.all().includes(member)) return;
    const { renewals } = this.state;
    this.state.renewals = { ...renewals, [member]: (renewals[member] ?? 0) + 1 };
    this.heardAt.set(member, this.now());
  }

  private becomeReady(member: string): void {
    const { view, ready } = this.state;
    if (member === view.newcomer) this.change({ members: [...view.members, member] });
    else if (view.members.includes(member) && !ready.includes(member)) {
      this.state.ready = [...ready, member];
    }
  }

  /** Removes a member, unless it has renewed its lease since the request was made. */
  private remove(member: string, renewals: number): void {
    const { view, ready } = this.state;
    if (this.state.renewals[member] !== renewals) return;
    const others = ready.filter((other) => other !== member);
    const isNewcomer = member === view.newcomer;
    if (!isNewcomer && others.length === 0) return;
    const { [member]: _, ...left } = this.state.renewals;
    const removed = [...this.state.removed, member];
    this.state = { ...this.state, ready: others, renewals: left, removed };
    const members = view.members.filter((other) => other !== member);
    this.change({ members, newcomer: isNewcomer ? undefined : view.newcomer });
  }
}

/**
 * Runs a master, which grants leases and removes the members whose leases expire.
 * @param first the nodes whose first incarnations are the members of epoch 1
 * @param machineOf wraps the membership in a larger state machine. Default: the membership itself
 */
export function serveMembership(
  env: Env,
  { masters, leaseMs }: Group,
  first: readonly string[],
  machineOf: (membership: Membership) => StateMachine = (membership) => membership,
): Membership {
  const members = first.map((node) => nameOf(node, 1, 0));
  const membership = new Membership(members, () => env.monotonic());
  const replica = serveMachine(env, masters, machineOf(membership));
  const watch = (): void => {
    if (replica.isLeader()) {
      for (const request of membership.silent(leaseMs)) replica.submit(request, () => {});
    }
    env.setTimer(leaseMs / 4, watch);
  };
  watch();
  return membership;
}
