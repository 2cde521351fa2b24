/**
 * The leader of a group, which serves read-write transactions (§4.2.1). Its state is in memory, and
 * lasts only as long as the replica holds the lease.
 */
import { LaterReply } from '../../sim/index.ts';
import type { Age } from '../parts/transaction.ts';
import type { CommitRequest, Outcome, ReadReply, ReadRequest } from './contract.ts';
import { Coordinator } from './coordinator.ts';
import { LeaderLog, type ReplicaParts } from './leader-log.ts';
import { Participant } from './participant.ts';
import { type Transaction, TransactionTable } from './transaction-table.ts';

export class Leader {
  readonly log: LeaderLog;
  readonly transactions: TransactionTable;
  readonly coordinator: Coordinator;
  private readonly participant: Participant;
  private readonly replica: ReplicaParts;
  private nextTicket = 0;

  constructor(replica: ReplicaParts) {
    this.replica = replica;
    this.log = new LeaderLog(replica);
    this.transactions = new TransactionTable(replica.rules, ({ request, waiting }) => {
      if (request !== undefined) this.roleIn(request).onLocksLost(request, waiting.splice(0));
    });
    this.coordinator = new Coordinator(replica, this.log, this.transactions);
    this.participant = new Participant(replica, this.log, this.transactions);
    for (const prepared of replica.tablet.state.prepared) this.participant.resume(prepared);
  }

  /** Reads the newest version of a key under a shared lock. */
  onRead({ tid, age, key, ticket }: ReadRequest): LaterReply<ReadReply> | ReadReply {
    const { env, config, tablet } = this.replica;
    const isFirst = ticket === undefined;
    const transaction = this.transactions.get(tid) ?? (isFirst ? this.start(tid, age) : undefined);
    if (transaction === undefined || (!isFirst && ticket !== transaction.ticket)) return 'ABORTED';
    // A read that arrives after its transaction's commit request is a delayed duplicate. Reject it,
    // because it could reveal the transaction's writes before the commit wait has ended.
    if (transaction.request !== undefined) return 'ABORTED';
    const reply = new LaterReply<ReadReply>();
    this.transactions.lock(transaction, key, 'shared', () => {
      // The newest version needs no commit wait here, because the transaction that wrote it held
      // the key's lock until its own commit wait had ended.
      const [ts, value] = tablet.read(key);
      env.show({ seen: ts });
      config.report({ type: 'returned', ts });
      reply.answer({ ticket: transaction.ticket, value });
    });
    return reply;
  }

  /** Acquires the write locks, and then continues as the coordinator or as a participant. */
  onCommit(request: CommitRequest): LaterReply<Outcome> {
    const reply = new LaterReply<Outcome>();
    if (this.coordinator.replyIfDecided(request.tid, reply)) return reply;
    const transaction = this.transactions.get(request.tid);
    const hasLocks = transaction?.isPrepared === true || transaction?.ticket === request.ticket;
    if (transaction === undefined || !hasLocks) {
      this.roleIn(request).onLocksLost(request, [reply]);
      return reply;
    }
    transaction.waiting.push(reply);
    const isRetransmission = transaction.isPrepared || transaction.request !== undefined;
    if (!isRetransmission) this.startCommit(transaction, request);
    return reply;
  }

  /** Releases the locks of a transaction attempt that its client has abandoned. */
  onAbandon(tid: string): void {
    const transaction = this.transactions.get(tid);
    if (transaction !== undefined) this.transactions.wound(transaction);
  }

  private start(tid: string, age: Age): Transaction {
    const { env, config, lease } = this.replica;
    const transaction = this.transactions.add(tid, age, `${lease.name}.${this.nextTicket++}`);
    // Abort the transaction if it is not prepared within `giveUpMs`. This timeout also breaks a
    // deadlock that wound-wait cannot: an older transaction waits for a younger one that is
    // prepared, and therefore cannot be aborted.
    env.setTimer(config.giveUpMs, () => this.transactions.wound(transaction));
    return transaction;
  }

  private startCommit(transaction: Transaction, request: CommitRequest): void {
    const { env, tt, rules } = this.replica;
    transaction.request = request;
    transaction.receivedAt = rules.receivedAt(env, tt);
    const keys = request.writes.map(([key]) => key);
    this.transactions.lockForWriting(transaction, keys, () => {
      transaction.hasWriteLocks = true;
      this.roleIn(request).onLocked(transaction);
    });
  }

  private roleIn({ coordinator }: CommitRequest): Coordinator | Participant {
    return coordinator === this.replica.config.group ? this.coordinator : this.participant;
  }
}
