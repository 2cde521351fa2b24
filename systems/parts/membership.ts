import type { StateMachine } from '../../raft/index.ts';
import type { Env } from '../../sim/index.ts';
import { JsonMachine } from './json-machine.ts';
import { isOver, type Lease } from './lease.ts';
import { serveMachine, serveWithCheckQuorum, type ServiceClient } from './service.ts';

/** The settings of a group whose membership changes. */
export interface Group {
  /** The masters: the nodes that run the membership service. */
  readonly masters: readonly string[];
  /**
   * The duration of a member's lease: how long it may act without hearing from the membership
   * service, in ms.
   */
  readonly leaseMs: number;
  /** The time after which a member retransmits an unacknowledged message, in ms. */
  readonly repeatMs: number;
  /** True if several masters replace a leader that hears no majority of them. Default: false. */
  readonly checksQuorum?: boolean | undefined;
}

/** The members of a group. Every change starts a new epoch. */
export interface View {
  readonly epoch: number;
  /** The members' names, in the order in which they joined. */
  readonly members: readonly string[];
  /**
   * A joining member that is still receiving the group's state. Once it has the state, it is
   * appended to `members`.
   */
  readonly newcomer?: string | undefined;
}

export const NO_VIEW: View = { epoch: 0, members: [] };

/**
 * Returns the node name within a member name: "s1#2.0" gives "s1". A node gets a new member name
 * each time it joins, so that delayed messages from its earlier membership can be recognized. A
 * member that keeps its state on disk may use the plain node name.
 */
export function nodeOf(member: string): string {
  const end = member.indexOf('#');
  return end === -1 ? member : member.slice(0, end);
}

/** Returns the node's incarnation number within a member name: "s1#2.0" gives 2. */
export function lifeOf(member: string): number {
  return Number.parseInt(member.slice(member.indexOf('#') + 1), 10);
}

/**
 * Returns a unique member name, such as "s1#2.0". `ordinal` is the number of times that the node
 * has already joined since its last restart.
 */
export function nameOf(node: string, incarnation: number, ordinal: number): string {
  return `${node}#${incarnation}.${ordinal}`;
}

/** Returns true if both member names belong to one node, which has used `earlier` first. */
function succeeds(later: string, earlier: string): boolean {
  const ordinalOf = (member: string): number => Number(member.slice(member.lastIndexOf('.') + 1));
  const distance = lifeOf(later) - lifeOf(earlier) || ordinalOf(later) - ordinalOf(earlier);
  return nodeOf(later) === nodeOf(earlier) && distance > 0;
}

/** A request to the membership service. The reply is always the current view. */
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

/** Returns the rule that a request from the node `from` to a master breaks, if any. */
export function membershipProblem(
  from: string,
  { op, member }: Readonly<Record<string, unknown>>,
): string | undefined {
  if (op === 'remove') return 'only a master removes a member, once its lease has expired';
  if (typeof member !== 'string' || nodeOf(member) === from) return undefined;
  return `a node may join or renew only for itself, not for ${member}`;
}

/** The number of lease durations without a lease after which a member stops renewing blindly. */
const MAX_LAPSED_LEASES = 10;

/**
 * Calls `renew`, unless the member has long been without a lease and the master's replies still do
 * not arrive in time. Such a member cannot serve, but if its renewals reached the master, it would
 * never be removed and would block the group forever.
 */
export function renewIfReachable(master: ServiceClient, lease: Lease, renew: () => void): void {
  if (lease.lapsedMs < MAX_LAPSED_LEASES * lease.ms) renew();
  else master.ask({ op: 'look' }, renew);
}

/** Returns true if the members `others`, whose data is complete, have all the data of `member`. */
export type CanTakeOver = (others: readonly string[], member: string) => boolean;

const isAnyone: CanTakeOver = (others) => others.length > 0;

/** The replicated state of the membership service. */
interface State {
  view: View;
  /**
   * The members that have a full copy of the group's data. If only one is left, it is never
   * removed.
   */
  ready: readonly string[];
  /** The number of leases that each member has been granted, if they are counted. */
  renewals: Readonly<Record<string, number>>;
  /**
   * The members that have been removed. A late request to join must not bring one of them back with
   * its stale state.
   */
  removed: readonly string[];
}

/** The state machine of {@link serveMembership}. */
export class Membership extends JsonMachine<State> {
  /**
   * Replicated masters count renewals, because one can precede a removal that is already in their
   * log. A single master removes a member at once. Without the count, it need not save a renewal,
   * since it assumes after a restart that every member has just renewed.
   */
  countsRenewals = true;
  /** The local time of each member's last request. It is not part of the replicated state. */
  private readonly heardAt = new Map<string, number>();
  private readonly now: () => number;

  /**
   * Creates the membership of epoch 1.
   * @param first the initial members. They need no state transfer, because the group has no data
   *   yet
   */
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
   * Returns requests to remove the members whose leases have expired. A member is removed only if
   * members that can take over have contacted the master since the lease expired. Otherwise the
   * remaining copies might all be gone. The member that has been silent the longest is removed
   * first, so the most recently active member stays.
   */
  silent(leaseMs: number, canTakeOver: CanTakeOver = isAnyone): MembershipRequest[] {
    const { ready, renewals } = this.state;
    const isSilent = (member: string): boolean =>
      canTakeOver(
        ready.filter((other) => isOver(leaseMs, this.heard(member), this.heard(other))),
        member,
      );
    return this.all()
      .filter(isSilent)
      .toSorted((a, b) => this.heard(a) - this.heard(b))
      .map((member) => ({ op: 'remove', member, renewals: renewals[member]! }));
  }

  /** The current view. */
  get view(): View {
    return this.state.view;
  }

  /**
   * Returns the members that have a full copy of the data and an unexpired lease at the local time
   * `now`.
   */
  alive(leaseMs: number, now: number): readonly string[] {
    return this.state.ready.filter((member) => !isOver(leaseMs, this.heard(member), now));
  }

  /**
   * Adds a member at once. It counts as a copy of the data once it reports that it is ready. The
   * node's earlier members are forgotten, so the caller must reject them with {@link isObsolete}.
   */
  admit(member: string): void {
    const { members, newcomer } = this.state.view;
    this.state.removed = this.state.removed.filter((other) => nodeOf(other) !== nodeOf(member));
    this.change({ members: [...members, member], newcomer });
  }

  /** Gives a member a new name, in a new epoch. It keeps its position and its copy of the data. */
  rename(earlier: string, member: string): void {
    const { view, ready, renewals } = this.state;
    const renamed = (other: string): string => (other === earlier ? member : other);
    const { [earlier]: _, ...others } = renewals;
    this.state = { ...this.state, ready: ready.map(renamed), renewals: others };
    this.change({ members: view.members.map(renamed), newcomer: view.newcomer });
    this.hear(member);
  }

  /** The members that have a full copy of their data. */
  get ready(): readonly string[] {
    return this.state.ready;
  }

  /** Returns true if this member was removed, or if its node has since joined under a new name. */
  isObsolete(member: string): boolean {
    const { removed } = this.state;
    return (
      removed.includes(member) ||
      [...removed, ...this.all()].some((other) => succeeds(other, member))
    );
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
    const count = this.countsRenewals ? (renewals[member] ?? 0) + 1 : 0;
    this.state.renewals = { ...renewals, [member]: count };
    this.heardAt.set(member, this.now());
  }

  private becomeReady(member: string): void {
    const { view, ready } = this.state;
    if (member === view.newcomer) this.change({ members: [...view.members, member] });
    else if (view.members.includes(member) && !ready.includes(member)) {
      this.state.ready = [...ready, member];
    }
  }

  /**
   * Removes a member, unless it has renewed its lease since the removal was requested.
   * @param renewals the member's number of lease renewals when the removal was requested
   */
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

/** Returns the membership of epoch 1, which has the first incarnations of these nodes. */
export function firstMembership(nodes: readonly string[], now: () => number): Membership {
  return new Membership(
    nodes.map((node) => nameOf(node, 1, 0)),
    now,
  );
}

/**
 * Runs a master (a replica of the membership service), which grants leases and removes the members
 * whose leases expire.
 * @param first the nodes that are members in epoch 1
 * @param machineOf wraps the membership in a larger state machine. Default: the membership itself
 * @param canTakeOver default: every member has all the data
 */
export function serveMembership(
  env: Env,
  { masters, leaseMs, checksQuorum = false }: Group,
  first: readonly string[],
  machineOf: (membership: Membership) => StateMachine = (membership) => membership,
  canTakeOver?: CanTakeOver,
): Membership {
  const membership = firstMembership(first, () => env.monotonic());
  membership.countsRenewals = masters.length > 1;
  const serve = checksQuorum ? serveWithCheckQuorum : serveMachine;
  const replica = serve(env, masters, machineOf(membership));
  const watch = (): void => {
    if (replica.isLeader()) {
      for (const request of membership.silent(leaseMs, canTakeOver))
        replica.submit(request, () => {});
    }
    env.setTimer(leaseMs / 4, watch);
  };
  watch();
  return membership;
}
