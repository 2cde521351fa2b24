/**
 * Transaction state recovery (§5.3), which commits or aborts the transactions that a configuration
 * change has interrupted. The primary of each region collects the records of the region's replicas,
 * and then votes on each transaction. One machine per transaction counts the votes. Unlike the
 * paper, this implementation also recovers transactions that the failure did not affect.
 */
import {
  allReplicas,
  backups,
  type FarmCoordinator,
  type Outcome,
  primary,
  type WriteRecord,
} from './contract.ts';
import type { Machine } from './machine.ts';
import type { RegionState } from './region.ts';
import type { Vote } from './rules.ts';

/** The fields that identify a transaction in vote requests and votes. */
type Subject = Pick<WriteRecord, 'tx' | 'coordinator' | 'regions'>;

export interface VoteRequest extends Subject {
  readonly region: string;
}
export interface RecoveryVote extends VoteRequest {
  readonly vote: Vote;
}

/** Runs transaction recovery on one machine. Each new configuration gets a new instance. */
export class Recovery {
  private readonly machine: Machine;
  private readonly coordinator: FarmCoordinator;
  /** The states that replicas have sent to this machine as their primary, by region and sender. */
  private readonly states = new Map<string, Map<string, RegionState>>();
  /** The regions for which this primary has copied the merged recovery state to all backups. */
  private readonly replicated = new Set<string>();
  /** The vote requests that must wait until their region's backups have the recovery state. */
  private readonly waiting: [request: VoteRequest, from: string][] = [];
  /** The votes that this machine has received, by transaction ID and then by region. */
  private readonly votes = new Map<string, Map<string, Vote>>();
  private readonly decided = new Set<string>();

  constructor(machine: Machine, coordinator: FarmCoordinator) {
    this.machine = machine;
    this.coordinator = coordinator;
  }

  /** Starts the recovery. The machine's logs must have been drained first (§5.3, step 2). */
  start(): void {
    const { machine, coordinator } = this;
    for (const region of machine.regions.values()) {
      machine.write('NEED-RECOVERY', [region.state], primary);
    }
    for (const record of coordinator.undecided()) this.startCounting(record);
  }

  // --- The primary of a region ------------------------------------------------------------------

  /**
   * Handles a NEED-RECOVERY record, in which a replica sends its state to the region's primary.
   * Once all replicas have done so, the primary merges their states, locks the objects that the
   * recovering transactions write, and serves reads again (§5.3, steps 3 and 4).
   */
  onNeedRecovery(state: RegionState, from: string): void {
    const { machine } = this;
    const { rules, env } = machine;
    const states = this.states.get(state.region) ?? new Map<string, RegionState>();
    this.states.set(state.region, states.set(from, state));
    if (states.size < machine.replicasOf(state.region).length) return;
    const region = machine.regions.get(state.region)!;
    for (const other of states.values()) region.adopt(other);
    if (rules.locksBeforeOpening()) region.holdAll();
    region.isOpen = true;
    env.point('primary:opened');
    // Replicate the merged state before voting, so that the region's vote stays the same if this
    // primary fails (§5.3, step 5).
    const { known } = region.state;
    const hasNewReplica = [...states.values()].some(({ isEmpty }) => isEmpty);
    const merged = { ...region.state, ...(hasNewReplica && { objects: [...region.objects] }) };
    machine.write('REPLICATE-TX-STATE', [merged], backups, (count, all) => {
      if (count < all) return;
      this.replicated.add(region.name);
      for (const { record } of known) this.vote(record, this.counterOf(record));
      for (const [request, to] of this.waiting.splice(0)) this.onVoteRequest(request, to);
    });
  }

  onVoteRequest(request: VoteRequest, from: string): void {
    if (this.replicated.has(request.region)) this.vote(request, from);
    else this.waiting.push([request, from]);
  }

  /**
   * Sends the region's vote on a transaction (§5.3, step 6). The vote names the furthest commit
   * step that any replica of the region has a record of, such as `lock` or `commit-backup`.
   */
  private vote({ tx, coordinator, regions, region }: VoteRequest, to: string): void {
    const { known, truncated } = this.machine.regions.get(region)!;
    const vote = truncated.has(tx) ? 'truncated' : (known.get(tx)?.seen ?? 'unknown');
    this.machine.writeTo(to, 'RECOVERY-VOTE', { tx, coordinator, regions, region, vote });
  }

  /**
   * Returns the machine that counts a transaction's votes. This is its coordinator if that machine
   * is still a member, and otherwise the primary of the first region that the transaction writes.
   */
  private counterOf({ coordinator, regions }: Subject): string {
    const { machine } = this;
    return machine.isMember(coordinator) ? coordinator : machine.replicasOf(regions[0]!)[0]!;
  }

  // --- Counting the votes -----------------------------------------------------------------------

  onVote({ tx, coordinator, regions, region, vote }: RecoveryVote): void {
    const votes = this.votes.get(tx) ?? new Map<string, Vote>();
    votes.set(region, vote);
    if (!this.votes.has(tx)) this.startCounting({ tx, coordinator, regions }, votes);
    const outcome = this.machine.rules.decide([...votes.values()], regions.length);
    if (outcome !== undefined && !this.decided.has(tx)) this.decide(tx, regions, outcome);
  }

  /**
   * Starts counting the votes on a transaction, and requests the missing ones. A region that has no
   * record of the transaction does not vote unless it is asked.
   */
  private startCounting(
    { tx, coordinator, regions }: Subject,
    votes = new Map<string, Vote>(),
  ): void {
    this.votes.set(tx, votes);
    const missing = regions.filter((region) => !votes.has(region));
    const requests = missing.map((region) => ({ tx, coordinator, regions, region }));
    this.machine.write('REQUEST-VOTE', requests, primary);
  }

  /**
   * Sends a transaction's outcome to all replicas of the regions that it writes, and then truncates
   * the transaction (§5.3, step 7).
   */
  private decide(tx: string, regions: readonly string[], outcome: Outcome): void {
    const { machine, coordinator } = this;
    this.decided.add(tx);
    const contents = regions.map((region) => ({ tx, region }));
    const type = outcome === 'COMMITTED' ? 'COMMIT-RECOVERY' : 'ABORT-RECOVERY';
    machine.write(type, contents, allReplicas, (count, all) => {
      if (count < all) return;
      machine.write('TRUNCATE', contents, allReplicas);
      machine.env.show({ transaction: tx, state: outcome });
      machine.report({ type: 'outcome', tx, outcome });
      coordinator.onRecovered(tx, outcome);
    });
  }
}
