/**
 * The state of a leader during one term: heartbeats, check-quorum (§6.2), and reads that bypass the
 * log (§6.4).
 */
import { isQuorum, membersOf, quorumValue } from './configuration.ts';
import { MAX_DRIFT } from './contract.ts';
import { MembershipChanges } from './membership.ts';
import type { ReplicaContext } from './context.ts';
import { Transfer } from './transfer.ts';

/** One round of heartbeats to all followers. The leader matches each reply to its round. */
export interface Round {
  readonly number: number;
  readonly sentAt: number;
}

/** The leader's record of one follower's replies to heartbeats. */
interface Contact {
  round: number;
  /** The send time of the newest heartbeat that the follower has acknowledged. */
  sentAt: number;
  /** The arrival time of the follower's last reply. */
  heardAt: number;
}

/**
 * A callback that receives the log index that must be applied before a read is served, or undefined
 * if the leader cannot provide one.
 */
export type OnReadIndex = (index: number | undefined) => void;

interface PendingRead {
  readonly index: number;
  /** The number of the first heartbeat round that starts after the read arrives. */
  readonly round: number;
  readonly done: OnReadIndex;
}

export class Leadership {
  readonly changes: MembershipChanges;
  readonly transfer: Transfer;
  private readonly replica: ReplicaContext;
  /** The time since which each member has been sent heartbeats in this term. */
  private memberSince = new Map<string, number>();
  private readonly contacts = new Map<string, Contact>();
  private round = 0;
  private reads: PendingRead[] = [];

  constructor(replica: ReplicaContext) {
    this.replica = replica;
    this.noteMembers(replica.node.env.monotonic());
    this.changes = new MembershipChanges(replica, this);
    this.transfer = new Transfer(replica);
  }

  /**
   * Steps down if no majority is reachable. Otherwise checks the timeouts of transfers and
   * membership changes, and retransmits missing entries. Called once per heartbeat interval.
   */
  tick(nowMs: number): void {
    const { replica } = this;
    const { configuration, state, node } = replica;
    this.noteMembers(nowMs);
    const hasHeardMajority = isQuorum(configuration, (id) => this.isReachable(id, nowMs));
    if (!node.rules.keepsLeading(hasHeardMajority)) return replica.stepDown();
    this.transfer.tick(nowMs);
    this.changes.tick(nowMs);
    // Heartbeats carry no log entries. If a follower is behind, trigger the Raft core's own
    // heartbeat timeout, which makes it resend the missing entries.
    const isBehind = (id: string): boolean => replica.matchIndexOf(id) < state.log.lastIndex;
    if (membersOf(configuration).some(isBehind)) replica.step({ type: 'HeartbeatTimeout' });
  }

  /**
   * Continues any leadership transfer or membership change. Called after each step of the Raft
   * core, which may have advanced a matchIndex or commitIndex.
   */
  onProgress(): void {
    this.transfer.onProgress();
    this.changes.onProgress();
  }

  /** Fails all pending reads, transfers and membership changes when the replica stops leading. */
  end(): void {
    for (const { done } of this.reads.splice(0)) done(undefined);
    this.transfer.end();
    this.changes.end();
  }

  private noteMembers(nowMs: number): void {
    const members = membersOf(this.replica.configuration);
    this.memberSince = new Map(members.map((id) => [id, this.memberSince.get(id) ?? nowMs]));
  }

  /**
   * Returns true if a server has replied within the last election timeout. A server that has just
   * become a member gets one election timeout for its first reply.
   */
  isReachable(id: string, nowMs: number): boolean {
    const { heardAt: repliedAt = -Infinity } = this.contacts.get(id) ?? {};
    const heardAt = Math.max(repliedAt, this.memberSince.get(id) ?? -Infinity);
    return id === this.replica.id || nowMs - heardAt < this.replica.node.config.electionMs;
  }

  startRound(nowMs: number): Round {
    return { number: ++this.round, sentAt: nowMs };
  }

  /** Records a follower's reply to a heartbeat, and serves any reads that the reply confirms. */
  onHeartbeatReply(from: string, round: Round, nowMs: number): void {
    const { rules } = this.replica.node;
    const sentAt = rules.leaseStart?.(round.sentAt, nowMs) ?? round.sentAt;
    let contact = this.contacts.get(from);
    if (contact === undefined) {
      contact = { round: 0, sentAt, heardAt: nowMs };
      this.contacts.set(from, contact);
    }
    const confirmed = rules.confirmedRound(round.number, this.round);
    contact.round = Math.max(contact.round, confirmed);
    contact.sentAt = Math.max(contact.sentAt, sentAt);
    contact.heardAt = nowMs;
    if (this.reads.length > 0) this.releaseReads();
  }

  /**
   * Passes `done` a log index that covers every write that completed before this call. The index is
   * commitIndex, but the leader must first verify that no newer leader exists. It does so with its
   * lease, or by waiting for a round of heartbeats.
   */
  readIndex(mayUseLease: boolean, done: OnReadIndex): void {
    const { replica } = this;
    const { node, group, state } = replica;
    if (!node.rules.knowsCommitIndex(replica.hasCommittedInTerm)) return done(undefined);
    if (mayUseLease && this.hasLeaseAt(node.env.monotonic())) {
      node.config.report({ type: 'leaseRead', group, term: state.currentTerm });
      return done(state.commitIndex);
    }
    this.reads.push({ index: state.commitIndex, round: this.round + 1, done });
    node.requestRound(group);
    // If the leader is the only voter, it is a majority and needs no heartbeat replies.
    this.releaseReads();
  }

  /**
   * The time on this node's clock until which no other leader can be elected (§6.4.1). A follower
   * ignores candidates for an election timeout after it receives a heartbeat. The lease is shorter,
   * because the follower's clock may run fast while the leader's runs slow.
   */
  private get leaseUntil(): number {
    const { id, configuration, node } = this.replica;
    const sentAt = (voter: string): number =>
      voter === id ? Infinity : (this.contacts.get(voter)?.sentAt ?? -Infinity);
    const withMarginMs = (node.config.electionMs * (1 - MAX_DRIFT)) / (1 + MAX_DRIFT);
    const leaseMs = node.rules.leaseLength?.(withMarginMs, node.config.electionMs) ?? withMarginMs;
    return quorumValue(configuration, sentAt) + leaseMs;
  }

  hasLeaseAt(nowMs: number): boolean {
    const { rules } = this.replica.node;
    return rules.mayUseLease(this.transfer.hasSentTimeoutNow) && nowMs < this.leaseUntil;
  }

  private releaseReads(): void {
    const { id, configuration } = this.replica;
    const isConfirmed = ({ round }: PendingRead): boolean =>
      isQuorum(configuration, (voter) => {
        return voter === id || (this.contacts.get(voter)?.round ?? 0) >= round;
      });
    const confirmed = this.reads.filter(isConfirmed);
    this.reads = this.reads.filter((read) => !confirmed.includes(read));
    for (const { index, done } of confirmed) done(index);
  }
}
