/** The role of a group's leader in two-phase commit when another group coordinates (§4.2.1). */
import type { LaterReply } from '../../sim/index.ts';
import { retryUntilReply } from '../parts/retry.ts';
import type { CommitRequest, Outcome } from './contract.ts';
import type { Vote } from './coordinator.ts';
import type { LeaderLog, ReplicaParts } from './leader-log.ts';
import type { PreparedTransaction } from './log-records.ts';
import type { Transaction, TransactionTable } from './transaction-table.ts';

/** The name of the coverage probe that fires when a prepared transaction waits for its outcome. */
export const BLOCKED = 'a prepared transaction waited for its coordinator';

export class Participant {
  private readonly replica: ReplicaParts;
  private readonly log: LeaderLog;
  private readonly transactions: TransactionTable;
  /** The replica of each coordinating group that has replied last. */
  private readonly leaders = new Map<string, string>();

  constructor(replica: ReplicaParts, log: LeaderLog, transactions: TransactionTable) {
    this.replica = replica;
    this.log = log;
    this.transactions = transactions;
  }

  /** Logs the prepare record of a transaction that has acquired its write locks, and votes. */
  onLocked(transaction: Transaction): void {
    const { tid, age } = transaction;
    const { coordinator, writes } = transaction.request!;
    const locks = this.transactions.locks.heldBy(tid);
    const preparedAt = (ts: number) => ({ tid, age, ts, coordinator, locks, writes });
    const makeRecord = (ts: number) => ({ op: 'prepare', ts, prepared: preparedAt(ts) }) as const;
    transaction.isPrepared = true;
    this.log.appendTimestamped(0, makeRecord, (ts) => {
      this.replica.env.point('participant:prepared');
      this.awaitOutcome(transaction, preparedAt(ts));
    });
  }

  /**
   * Votes to abort a transaction that has lost its locks, and replies with the outcome that the
   * coordinator returns. That outcome may still be a commit, because an earlier leader of this
   * group may have voted to commit.
   */
  onLocksLost({ tid, coordinator }: CommitRequest, replies: readonly LaterReply<Outcome>[]): void {
    this.sendVote(coordinator, { tid, group: this.replica.config.group }, (outcome) => {
      for (const reply of replies) reply.answer(outcome);
    });
  }

  /** Takes over a transaction that an earlier leader prepared. */
  resume(prepared: PreparedTransaction): void {
    const { tid, age, locks } = prepared;
    const transaction = this.transactions.add(tid, age, '');
    transaction.isPrepared = true;
    for (const [key, mode] of this.replica.rules.locksAfterFailover(locks)) {
      this.transactions.locks.claim(tid, key, mode, () => {});
    }
    this.awaitOutcome(transaction, prepared);
  }

  private awaitOutcome(transaction: Transaction, prepared: PreparedTransaction): void {
    const { tid, ts, coordinator } = prepared;
    const { env, config } = this.replica;
    env.setTimer(config.repeatMs, () => {
      if (!this.log.isClosed && this.transactions.isActive(transaction)) env.probe(BLOCKED);
    });
    const vote = { tid, group: config.group, ts };
    this.sendVote(coordinator, vote, (outcome) => this.finish(transaction, outcome));
  }

  /**
   * Logs a prepared transaction's outcome, and releases its locks. The log record gets a timestamp
   * of at least the commit timestamp. Since timestamps in the log increase, the next transaction to
   * take one of these locks gets a greater timestamp, even if the lock was only a read lock.
   */
  private finish(transaction: Transaction, outcome: Outcome): void {
    const { tid, waiting } = transaction;
    const makeRecord = (ts: number) => ({ op: 'outcome', ts, tid, outcome }) as const;
    this.log.appendTimestamped(outcome === 'ABORTED' ? 0 : outcome, makeRecord, () => {
      this.transactions.remove(transaction);
      for (const reply of waiting.splice(0)) reply.answer(outcome);
    });
  }

  /** Retransmits a vote until the coordinator replies with the outcome. */
  private sendVote(coordinator: string, vote: Vote, done: (outcome: Outcome) => void): void {
    const { env, config } = this.replica;
    const options = { repeatMs: config.repeatMs, isOver: () => this.log.isClosed };
    const replicas = config.groups[coordinator]!;
    const nodes = [...new Set([this.leaders.get(coordinator) ?? replicas[0]!, ...replicas])];
    const onReply = (outcome: Outcome, leader: string): void => {
      this.leaders.set(coordinator, leader);
      done(outcome);
    };
    retryUntilReply(env, nodes, 'vote', vote, onReply, options);
  }
}
