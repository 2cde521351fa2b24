import type { EventInvariant, Tester, TransactionState } from '../../framework/authoring/index.ts';
import { usToMs, type World } from '../../sim/index.ts';
import { lifeOf, type Membership, nodeOf } from '../parts/membership.ts';
import type { FarmEvent, Outcome } from './contract.ts';
import { type Layout, replicasOf } from './manager.ts';
import type { Memory } from './memory.ts';
import type { Region } from './region.ts';
import type { Server } from './server.ts';
import { canonicalJson } from '../../sim/network/canonical-json.ts';

/**
 * Collects the state that FaRM's checks need. It reads the membership, servers and regions
 * directly, because Faultlab always provides those. The coordinator may be a user's code, so it is
 * accessed only through its contract and the events that it reports.
 */
export class FarmObserver {
  readonly layout: Layout;
  readonly servers: Map<string, Server> = new Map();
  /** The non-volatile memory of each machine, which outlives its incarnations. */
  readonly memories: Map<string, Memory> = new Map();
  /** The first outcome that any node reported for each transaction attempt, by attempt ID. */
  readonly outcomes: Map<string, Outcome> = new Map();
  /** The configuration manager's list of members. Undefined until the manager has started. */
  membership: Membership | undefined = undefined;
  private readonly world: World;

  constructor(world: World, layout: Layout) {
    this.world = world;
    this.layout = layout;
  }

  onEvent({ tx, outcome }: FarmEvent): void {
    if (!this.outcomes.has(tx)) this.outcomes.set(tx, outcome);
  }

  /** Returns true if a machine is a member that has its data, and has not crashed since. */
  isLiveMember(machine: string): boolean {
    const member = this.membership?.ready.find((name) => nodeOf(name) === machine);
    return (
      member !== undefined &&
      this.world.machine(machine).currentIncarnation?.incarnation === lifeOf(member)
    );
  }

  /**
   * Returns the replicas of a region that have not crashed or been removed. The first one is the
   * primary, or becomes the primary once the manager removes the crashed replicas.
   */
  liveReplicasOf(region: string): string[] {
    if (this.membership === undefined) return [];
    const replicas = replicasOf(this.layout, this.membership.view, region);
    return replicas.filter((machine) => this.isLiveMember(machine));
  }

  /** Returns true if every region of these machines has a lasting replica on some other machine. */
  canLose(machines: readonly string[]): boolean {
    const isKept = (id: string): boolean => !machines.includes(id) && !this.isLeaving(id);
    return this.layout.regions
      .map((region) => this.liveReplicasOf(region))
      .every((ids) => ids.some(isKept) || !ids.some((id) => machines.includes(id)));
  }

  hasLostRegion(): boolean {
    if (this.layout.isNonVolatile) return false;
    return this.layout.regions.some((region) => this.liveReplicasOf(region).length === 0);
  }

  /** Returns true if a machine's lease has expired, so that it may soon rejoin without its data. */
  private isLeaving(machine: string): boolean {
    const { world, layout } = this;
    const now = usToMs(world.machine(layout.managers[0]!).clock.elapsed(world.kernel.now));
    const leased = this.membership!.alive(layout.leaseMs, now);
    return layout.rejoins && !leased.some((member) => nodeOf(member) === machine);
  }

  /**
   * Returns a machine that a fault may crash: the region's live replica at index `position`, where
   * 0 is the primary. Returns undefined if a region depends on that machine.
   */
  expendableReplica(region: string, position: number): string | undefined {
    const machine = this.liveReplicasOf(region)[position];
    return machine !== undefined && this.canLose([machine]) ? machine : undefined;
  }

  /** Returns the outcomes of all attempts so far, and the keys that are locked at the primaries. */
  state(): TransactionState {
    const blocked = this.layout.regions.flatMap((name) => this.copiesOf(name)[0]?.lockedKeys ?? []);
    return { outcomes: [...this.outcomes.values()], blocked: blocked.toSorted() };
  }

  /**
   * Returns the ID of a transaction attempt that some member is still coordinating or has not
   * truncated. Returns undefined if there is no such attempt.
   */
  findUnfinished(): string | undefined {
    const members = this.membership!.view.members.map(nodeOf);
    return members.flatMap((machine) => this.servers.get(machine)!.unfinished())[0];
  }

  /** Returns the name of a region whose live replicas store different data, or undefined. */
  findDivergedRegion(): string | undefined {
    const serialize = ({ objects }: Region): string =>
      canonicalJson([...objects].toSorted(([a], [b]) => (a < b ? -1 : 1)));
    return this.layout.regions.find((name) => new Set(this.copiesOf(name).map(serialize)).size > 1);
  }

  /** Returns the value of an object at its primary. */
  storedValueOf(key: string): number | undefined {
    return this.copiesOf(this.layout.regionOf(key))[0]?.read(key).value;
  }

  private copiesOf(region: string): Region[] {
    const servers = this.liveReplicasOf(region).flatMap((id) => this.servers.get(id) ?? []);
    return servers.map(({ machine }) => machine.regions.get(region)!);
  }
}

/** Checks that no transaction attempt is reported as both committed and aborted. */
export const allOrNothing: EventInvariant<FarmEvent, FarmObserver> = {
  name: 'all nodes agree on the outcome of a transaction',
  needs: ['outcome'],
  start:
    ({ outcomes }) =>
    ({ tx, outcome }, { node }) => {
      const firstOutcome = outcomes.get(tx);
      if (firstOutcome === outcome) return undefined;
      return {
        message:
          `${node} reported transaction ${tx} as ${outcome}, ` +
          `but an earlier report said ${firstOutcome}`,
        kind: `${tx} is ${outcome} at ${node}, and was ${firstOutcome} before`,
      };
    },
};

/**
 * Asserts that the cluster has recovered: the final read of all accounts succeeded, all
 * transactions finish within another second, and the replicas of each region store the same data.
 */
export async function expectRecovered(
  t: Pick<Tester<unknown, unknown>, 'history' | 'sleep' | 'expect' | 'expectInTime'>,
  observer: FarmObserver,
): Promise<void> {
  t.expectInTime(
    'transactions complete after the faults have ended',
    t.history.lines.at(-1)?.status === 'ok',
    () => ({
      message: 'the final audit could not read the accounts',
      kind: 'nobody can read the accounts any more',
    }),
  );
  await t.sleep(1000);
  const tx = observer.findUnfinished();
  t.expectInTime('every transaction is eventually aborted or truncated', tx === undefined, () => ({
    message:
      `transaction ${tx} was neither aborted nor truncated one second after the final read of ` +
      'all accounts',
    kind: `${tx} does not`,
  }));
  const region = observer.findDivergedRegion();
  t.expect('replicas are equal', region === undefined, () => ({
    message:
      `the replicas of region ${region} store different data after all transactions have been ` +
      'truncated',
    kind: `those of ${region} differ`,
  }));
}
