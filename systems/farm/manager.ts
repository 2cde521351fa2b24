/**
 * The configuration manager (§3, §5.2). It grants leases, and removes machines whose leases have
 * expired. The paper stores the configuration in ZooKeeper. This implementation keeps it in the
 * manager's own state machine.
 */
import type { StateMachine } from '../../raft/index.ts';
import { type Membership, type MembershipRequest, nodeOf, type View } from '../parts/membership.ts';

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
}

export interface Configuration extends View {
  /** True once all members have stopped serving the previous configuration (§5.2, step 7). */
  readonly isCommitted: boolean;
}

/** Returns the replicas of a region in the first configuration. */
export function initialReplicasOf(
  { machines, regions, backups }: Layout,
  region: string,
): string[] {
  const first = regions.indexOf(region) * (backups + 1);
  return Array.from({ length: backups + 1 }, (_, i) => machines[(first + i) % machines.length]!);
}

/** Returns the replicas of a region that are still members. The first is the primary. */
export function replicasOf(layout: Layout, { members }: View, region: string): string[] {
  const left = members.map(nodeOf);
  return initialReplicasOf(layout, region).filter((machine) => left.includes(machine));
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

  doOp(request: MembershipRequest): Configuration {
    const view = this.membership.doOp(this.isRejected(request) ? { op: 'look' } : request);
    if (request.op === 'renew') {
      this.confirmed = { ...this.confirmed, [request.member]: request.epoch };
    }
    const isCommitted = view.members.every((member) => this.confirmed[member] === view.epoch);
    return { ...view, isCommitted };
  }

  /**
   * Returns true if the manager must ignore the request, because it would add a machine or remove a
   * region's last replica. Neither restriction is in the paper.
   */
  private isRejected(request: MembershipRequest): boolean {
    if (request.op !== 'remove') return request.op === 'join';
    const { epoch, members } = this.membership.view;
    const left = { epoch, members: members.filter((member) => member !== request.member) };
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
