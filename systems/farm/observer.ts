import type { EventInvariant, Tester, TransactionState } from '../../harness/index.ts';
import type { World } from '../../sim/index.ts';
import { type Membership, nodeOf } from '../parts/membership.ts';
import type { FarmEvent, Outcome } from './contract.ts';
import { type Layout, replicasOf } from './manager.ts';
import type { Region } from './region.ts';
import type { Server } from './server.ts';

/**
 * Collects the state that the checks need. The observer reads the membership, the servers and the
 * region replicas directly, because Faultlab provides them. It uses only the reported outcomes and
 * the contract of the coordinator, so it works with any coordinator.
 */
export class FarmObserver {
  readonly layout: Layout;
  readonly servers: Map<string, Server> = new Map();
  /** The first outcome that was reported for each attempt. */
  readonly outcomes: Map<string, Outcome> = new Map();
  /** The manager's state. Undefined until the manager has started. */
  membership: Membership | undefined = undefined;
  private readonly world: World;

  constructor(world: World, layout: Layout) {
    this.world = world;
    this.layout = layout;
  }

  onEvent({ tx, outcome }: FarmEvent): void {
    if (!this.outcomes.has(tx)) this.outcomes.set(tx, outcome);
  }

  /** Returns true if a machine is in the current configuration, and has never crashed. */
  isLiveMember(machine: string): boolean {
    const isMember = this.membership?.view.members.map(nodeOf).includes(machine) === true;
    return isMember && this.world.machine(machine).life?.incarnation === 1;
  }

  /**
   * Returns the replicas of a region that are live members. The first is, or will be, the primary.
   */
  liveReplicasOf(region: string): string[] {
    if (this.membership === undefined) return [];
    const replicas = replicasOf(this.layout, this.membership.view, region);
    return replicas.filter((machine) => this.isLiveMember(machine));
  }

  hasLostRegion(): boolean {
    return this.layout.regions.some((region) => this.liveReplicasOf(region).length === 0);
  }

  /**
   * Returns the live replica at `position` in a region, for a fault to crash. Returns undefined if
   * that machine is the last replica of any region.
   */
  expendableReplica(region: string, position: number): string | undefined {
    const machine = this.liveReplicasOf(region)[position];
    const isNeeded = this.layout.regions.some((other) => {
      const replicas = this.liveReplicasOf(other);
      return replicas.length === 1 && replicas[0] === machine;
    });
    return isNeeded ? undefined : machine;
  }

  /** Returns the outcomes so far, and the keys that are locked at the primaries. */
  state(): TransactionState {
    const blocked = this.layout.regions.flatMap((name) => this.copiesOf(name)[0]?.lockedKeys ?? []);
    return { outcomes: [...this.outcomes.values()], blocked: blocked.toSorted() };
  }

  /** Returns an attempt that a member is still running, or whose records it has not truncated. */
  findUnfinished(): string | undefined {
    const members = this.membership!.view.members.map(nodeOf);
    return members.flatMap((machine) => this.servers.get(machine)!.unfinished())[0];
  }

  /** Returns a region whose live replicas have different objects. */
  findDivergedRegion(): string | undefined {
    const serialize = ({ objects }: Region): string =>
      JSON.stringify([...objects].toSorted(([a], [b]) => (a < b ? -1 : 1)));
    return this.layout.regions.find((name) => new Set(this.copiesOf(name).map(serialize)).size > 1);
  }

  private copiesOf(region: string): Region[] {
    const servers = this.liveReplicasOf(region).flatMap((id) => this.servers.get(id) ?? []);
    return servers.map(({ machine }) => machine.regions.get(region)!);
  }
}

/** Checks that a coordinator and recovery never give one attempt different outcomes. */
export const allOrNothing: EventInvariant<FarmEvent, FarmObserver> = {
  name: 'all or nothing',
  needs: ['outcome'],
  start:
    ({ outcomes }) =>
    ({ tx, outcome }, { node }) => {
      const first = outcomes.get(tx);
      if (first === outcome) return undefined;
      return `${tx} is ${outcome} at ${node}, and was ${first} before`;
    },
};

/**
 * Asserts that the final reads succeeded, that all transactions then finish, and that the replicas
 * of each region have the same objects.
 */
export async function expectRecovered(
  t: Pick<Tester<unknown, unknown>, 'history' | 'sleep' | 'expect' | 'expectInTime'>,
  observer: FarmObserver,
): Promise<void> {
  t.expectInTime('transactions go on', t.history.lines.at(-1)?.status === 'ok', () => ({
    message: 'the final audit could not read the accounts',
    kind: 'nobody can read the accounts any more',
  }));
  await t.sleep(1000);
  const tx = observer.findUnfinished();
  t.expectInTime('all transactions end', tx === undefined, () => ({
    message: `${tx} has been neither aborted nor truncated a second after the final audit`,
    kind: `${tx} does not`,
  }));
  const region = observer.findDivergedRegion();
  t.expect('replicas are equal', region === undefined, () => ({
    message: `the replicas of ${region} differ after all transactions have been truncated`,
    kind: `those of ${region} differ`,
  }));
}
