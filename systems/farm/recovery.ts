/**
 * Transaction state recovery (§5.3), which decides the transactions that a new configuration has
 * interrupted. The primary of each region collects its replicas' records and votes, and one machine
 * counts the votes. Unlike in the paper, transactions that the failure did not affect are included.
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

/** The facts about a transaction that are needed to vote on it. */
type Subject = Pick<WriteRecord, 'tx' | 'coordinator' | 'regions'>;

export interface VoteRequest extends Subject {
  readonly region: string;
}
export interface RecoveryVote extends VoteRequest {
  readonly vote: Vote;
}

/** The recovery in one configuration. The next configuration starts a new one. */
export class Recovery {
  private readonly machine: Machine;
  private readonly coordinator: FarmCoordinator;
  /** The state that each replica has sent, for the regions of which this machine is the primary. */
  private readonly states = new Map<string, Map<string, RegionState>>();
  /** The regions whose merged state has reached all of their backups. */
  private readonly replicated = new Set<string>();
  /** The vote requests that arrived before their region was replicated. */
  private readonly waiting: [request: VoteRequest, from: string][] = [];
  /** The vote of each region, for the transactions whose votes this machine counts. */
  private readonly votes = new Map<string, Map<string, Vote>>();
  private readonly decided = new Set<string>();

  constructor(machine: Machine, coordinator: FarmCoordinator) {
    this.machine = machine;
    this.coordinator = coordinator;
  }

  /** Starts the recovery. The logs must have been drained (step 2). */
  start(): void {
    const { machine, coordinator } = this;
    for (const region of machine.regions.values()) {
      machine.write('NEED-RECOVERY', [region.state], primary);
    }
    for (const record of coordinator.undecided()) this.startCounting(record);
  }

  // --- The primary of a region ------------------------------------------------------------------

  /** Steps 3 and 4: merges the replicas' states, locks the written objects, and serves again. */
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
    // Step 5: replicate before voting, so that the vote stays the same if this primary fails.
    const { known } = region.state;
    machine.write('REPLICATE-TX-STATE', [region.state], backups, (count, all) => {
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
   * Step 6: sends the region's vote, which is the most advanced record that any of its replicas
   * has.
   */
  private vote({ tx, coordinator, regions, region }: VoteRequest, to: string): void {
    const { known, truncated } = this.machine.regions.get(region)!;
    const vote = truncated.has(tx) ? 'truncated' : (known.get(tx)?.seen ?? 'unknown');
    this.machine.writeTo(to, 'RECOVERY-VOTE', { tx, coordinator, regions, region, vote });
  }

  /** Returns the machine that counts the votes: the coordinator, or else the first primary. */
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

  /** Requests the missing votes, because a region without any record does not vote on its own. */
  private startCounting(
    { tx, coordinator, regions }: Subject,
    votes = new Map<string, Vote>(),
  ): void {
    this.votes.set(tx, votes);
    const missing = regions.filter((region) => !votes.has(region));
    const requests = missing.map((region) => ({ tx, coordinator, regions, region }));
    this.machine.write('REQUEST-VOTE', requests, primary);
  }

  /** Step 7: sends the outcome to all replicas, and then truncates. */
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
