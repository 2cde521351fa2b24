/** The coordinator leader of two-phase commit (§4.2.1). It chooses the commit timestamp. */
import { LaterReply } from '../../sim/index.ts';
import type { CommitRequest, Outcome } from './contract.ts';
import type { LeaderLog, ReplicaParts } from './leader-log.ts';
import type { Transaction, TransactionTable } from './transaction-table.ts';

/** The RPC `vote`, from a participant to the coordinator. The reply is the outcome. */
export interface Vote {
  readonly tid: string;
  readonly group: string;
  /** The prepare timestamp. Undefined if the participant has aborted the transaction. */
  readonly ts?: number | undefined;
}

type Replies = readonly LaterReply<Outcome>[];

export class Coordinator {
  private readonly replica: ReplicaParts;
  private readonly log: LeaderLog;
  private readonly transactions: TransactionTable;

  constructor(replica: ReplicaParts, log: LeaderLog, transactions: TransactionTable) {
    this.replica = replica;
    this.log = log;
    this.transactions = transactions;
  }

  /** Called when a transaction has acquired its write locks at this group. */
  onLocked(transaction: Transaction): void {
    this.commitIfReady(transaction);
  }

  /** Called when a transaction that wants to commit has lost its locks at this group. */
  onLocksLost({ tid }: CommitRequest, replies: Replies): void {
    this.abort(tid, replies);
  }

  onVote({ tid, group, ts }: Vote): LaterReply<Outcome> {
    const reply = new LaterReply<Outcome>();
    if (this.replyIfDecided(tid, reply)) return reply;
    const transaction = this.transactions.get(tid);
    if (transaction === undefined) {
      // This leader holds no locks for the transaction, so the transaction can never commit.
      this.abort(tid, [reply]);
      return reply;
    }
    transaction.waiting.push(reply);
    if (ts !== undefined) {
      transaction.votes.set(group, ts);
      this.commitIfReady(transaction);
    } else if (!transaction.isPrepared) {
      this.transactions.remove(transaction);
      this.abort(tid, transaction.waiting);
    }
    return reply;
  }

  /**
   * If the transaction's outcome is already in the log, sends the outcome as `reply` and returns
   * true. A commit is sent only after its commit wait.
   */
  replyIfDecided(tid: string, reply: LaterReply<Outcome>): boolean {
    const outcome = this.replica.tablet.state.outcomes.get(tid);
    if (outcome === undefined) return false;
    if (outcome === 'ABORTED') this.announce(outcome, [reply]);
    else this.afterCommitWait(outcome, () => this.announce(outcome, [reply]));
    return true;
  }

  /** Commits once the write locks are held and all participants have prepared. */
  private commitIfReady(transaction: Transaction): void {
    const { tid, request, votes, receivedAt } = transaction;
    if (request === undefined || !transaction.hasWriteLocks || transaction.isPrepared) return;
    if (request.participants.some((group) => !votes.has(group))) return;
    transaction.isPrepared = true;
    const { env } = this.replica;
    env.point('coordinator:before-commit');
    const minTs = Math.max(receivedAt + 1, ...votes.values());
    const makeRecord = (ts: number) => ({ op: 'commit', ts, tid, writes: request.writes }) as const;
    this.log.appendTimestamped(minTs, makeRecord, (ts) => {
      env.point('coordinator:in-commit-wait');
      const replies = transaction.waiting.splice(0);
      this.afterCommitWait(ts, () => {
        this.transactions.remove(transaction);
        this.announce(ts, replies);
      });
    });
  }

  /**
   * Aborts a transaction. The abort is logged before it is announced, so that every later leader
   * reports the same outcome.
   */
  private abort(tid: string, replies: Replies): void {
    this.log.append({ op: 'abort', tid }, () => this.announce('ABORTED', replies));
  }

  private afterCommitWait(ts: number, done: () => void): void {
    this.replica.rules.commitWait(this.replica.tt, ts, done);
  }

  private announce(outcome: Outcome, replies: Replies): void {
    for (const reply of replies) reply.answer(outcome);
    this.replica.env.point('coordinator:after-reply');
  }
}
