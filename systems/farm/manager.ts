/**
 * The configuration manager (§3, §5.2). It grants leases, removes machines whose leases have
 * expired, and admits them again. The paper stores the configuration in ZooKeeper. This
 * implementation keeps it in the manager's own state machine.
 */
import type { StateMachine } from '../../raft/index.ts';
import {
  type Membership,
  type MembershipRequest,
  nameOf,
  nodeOf,
  type View,
} from '../parts/membership.ts';

/** The layout and the timeouts of the cluster, which all nodes know. */
export interface Layout {
  readonly machines: readonly string[];
  readonly managers: readonly string[];
  /** The names of the regions. */
  readonly regions: readonly string[];
  regionOf(key: string): string;
  /** The number of backups per region (f in the paper). */
  readonly backups: number;
  readonly leaseMs: number;
  /** The time after which a message without a reply is sent again. */
  readonly repeatMs: number;
  /** The time after which an application without a reply moves to another machine. */
  readonly giveUpMs: number;
  /** False to build the cluster from the classes of `without-rejoining.ts`. */
  readonly rejoins: boolean;
  /** True if a machine keeps its regions and logs across a crash (§2.1). */
  readonly isNonVolatile: boolean;
}

/** A machine that has kept its memory across a crash asks to `resume`, instead of to `join`. */
export type ManagerRequest = MembershipRequest | { readonly op: 'resume'; readonly member: string };

export interface Configuration extends View {
  /** True once all members have stopped serving the previous configuration (§5.2, step 7). */
  readonly isCommitted: boolean;
  /** True in the reply to a request to join or resume if that member has been removed. */
  readonly wasRemoved?: boolean;
}

/** Returns true for a member of the first configuration, as opposed to one that has rejoined. */
export function isFounder(member: string): boolean {
  return member === nameOf(nodeOf(member), 1, 0);
}

/** Returns the replicas of a region in the first configuration. */
export function initialReplicasOf(
  { machines, regions, backups }: Layout,
  region: string,
): string[] {
  const first = regions.indexOf(region) * (backups + 1);
  return Array.from({ length: backups + 1 }, (_, i) => machines[(first + i) % machines.length]!);
}

/**
 * Returns the replicas of a region that are members. The first is the primary. Machines that have
 * rejoined come last, so that a replica without data is never the primary.
 */
export function replicasOf(
  layout: Layout,
  { members }: Pick<View, 'members'>,
  region: string,
): string[] {
  const initial = initialReplicasOf(layout, region);
  const founders = initial.filter((machine) => members.includes(nameOf(machine, 1, 0)));
  const others = initial.filter((machine) => !founders.includes(machine));
  return [...founders, ...members.map(nodeOf).filter((machine) => others.includes(machine))];
}

/** Returns true if each region of a member also has a replica on one of the `others`. */
export function canTakeOver(layout: Layout, others: readonly string[], member: string): boolean {
  const isCovered = (region: string): boolean =>
    !initialReplicasOf(layout, region).includes(nodeOf(member)) ||
    replicasOf(layout, { members: others }, region).length > 0;
  return others.length > 0 && layout.regions.every(isCovered);
}

export class Manager implements StateMachine {
  private readonly layout: Layout;
  private readonly membership: Membership;
  /** The number of the configuration that each member last confirmed, by member name. */
  private confirmed: Readonly<Record<string, number>> = {};

  constructor(layout: Layout, membership: Membership) {
    this.layout = layout;
    this.membership = membership;
  }

  doOp(request: ManagerRequest): Configuration {
    if (request.op === 'resume') return this.resume(request.member);
    if (request.op === 'join' && this.mayAdmit(request.member)) this.admit(request.member);
    const view = this.membership.doOp(this.isRejected(request) ? { op: 'look' } : request);
    if (request.op === 'renew') {
      this.confirmed = { ...this.confirmed, [request.member]: request.epoch };
    }
    const isCommitted = view.members.every((member) => this.confirmed[member] === view.epoch);
    const wasRemoved = request.op === 'join' && this.membership.isObsolete(request.member);
    return { ...view, isCommitted, ...(wasRemoved && { wasRemoved }) };
  }

  /**
   * Gives a restarted machine the place of its earlier member. Its memory is up to date, because no
   * commit or recovery can skip a member. The change starts a new configuration, whose recovery
   * decides the transactions that the crash has interrupted. If the earlier member has been
   * removed, the memory is stale, and the machine must join without it.
   */
  private resume(member: string): Configuration {
    const { membership } = this;
    const earlier = membership.view.members.find((other) => nodeOf(other) === nodeOf(member));
    const wasRemoved = earlier === undefined || membership.isObsolete(member);
    if (!wasRemoved && earlier !== member) {
      membership.rename(earlier, member);
      this.forgetConfirmations(member);
    }
    return { ...this.doOp({ op: 'look' }), wasRemoved };
  }

  private admit(member: string): void {
    this.membership.admit(member);
    this.forgetConfirmations(member);
  }

  /** Forgets what the earlier members of this member's machine have confirmed. */
  private forgetConfirmations(member: string): void {
    this.confirmed = Object.fromEntries(
      Object.entries(this.confirmed).filter(([other]) => nodeOf(other) !== nodeOf(member)),
    );
  }

  /** Admits one machine at a time, and only after the machine's earlier member has been removed. */
  protected mayAdmit(member: string): boolean {
    const { membership } = this;
    if (membership.isObsolete(member)) return false;
    return membership.view.members.every(
      (other) => nodeOf(other) !== nodeOf(member) && membership.ready.includes(other),
    );
  }

  /**
   * Returns true if the manager must ignore the request, because its sender has not been admitted,
   * or because it would remove a region's last copy. The paper has no such restriction.
   */
  private isRejected(request: MembershipRequest): boolean {
    const { view, ready } = this.membership;
    if (request.op === 'join') return !view.members.includes(request.member);
    if (request.op !== 'remove') return false;
    const left = { members: ready.filter((member) => member !== request.member) };
    return this.layout.regions.some((region) => replicasOf(this.layout, left, region).length === 0);
  }

  snapshot(): string {
    return JSON.stringify([this.membership.snapshot(), this.confirmed]);
  }

  restore(snapshot: string): void {
    const [membership, confirmed] = JSON.parse(snapshot) as [string, Record<string, number>];
    this.membership.restore(membership);
    this.confirmed = confirmed;
  }
}
