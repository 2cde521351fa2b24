/** The transactions that are active at a leader, and their locks (§4.2.1). */
import type { LaterReply } from '../../sim/index.ts';
import { type LockMode, LockTable } from '../parts/locks.ts';
import { type Age, isOlder } from '../parts/transaction.ts';
import type { CommitRequest, Outcome } from './contract.ts';
import type { SpannerRules } from './rules.ts';

/** The state of one attempt of a transaction at one group. */
export class Transaction {
  readonly tid: string;
  readonly age: Age;
  /**
   * A unique token that the client sends back with each request. If the transaction is aborted and
   * a delayed `read` recreates it with the same `tid`, the new object has a different ticket. The
   * leader can thus detect that the transaction lost its locks in between.
   */
  readonly ticket: string;
  /** The client's commit request. Undefined while the transaction is still reading. */
  request: CommitRequest | undefined;
  /** The value of `TT.now().latest` when the commit request arrived, in µs. */
  receivedAt = 0;
  hasWriteLocks = false;
  /**
   * True once the prepare or commit record has been issued. The transaction can then no longer be
   * wounded (aborted by an older one).
   */
  isPrepared = false;
  /** At the coordinator, the prepare timestamp of each participant that has voted. */
  readonly votes: Map<string, number> = new Map();
  /** The pending RPC replies, to be sent once the transaction has committed or aborted. */
  readonly waiting: LaterReply<Outcome>[] = [];

  constructor(tid: string, age: Age, ticket: string) {
    this.tid = tid;
    this.age = age;
    this.ticket = ticket;
  }
}

export class TransactionTable {
  readonly locks: LockTable = new LockTable();
  private readonly active = new Map<string, Transaction>();
  private readonly rules: SpannerRules;
  private readonly onWounded: (transaction: Transaction) => void;

  /**
   * Creates an empty table.
   * @param onWounded called after a transaction has been aborted and has lost its locks
   */
  constructor(rules: SpannerRules, onWounded: (transaction: Transaction) => void) {
    this.rules = rules;
    this.onWounded = onWounded;
  }

  get(tid: string): Transaction | undefined {
    return this.active.get(tid);
  }

  add(tid: string, age: Age, ticket: string): Transaction {
    const transaction = new Transaction(tid, age, ticket);
    this.active.set(tid, transaction);
    return transaction;
  }

  isActive(transaction: Transaction): boolean {
    return this.active.get(transaction.tid) === transaction;
  }

  /** Acquires a lock with wound-wait: it aborts younger transactions, and waits for older ones. */
  lock({ tid, age }: Transaction, key: string, mode: LockMode, granted: () => void): void {
    for (const owner of this.locks.conflicts(tid, key, mode)) {
      const other = this.active.get(owner);
      if (other !== undefined && isOlder(age, other.age)) this.wound(other);
    }
    this.locks.claim(tid, key, mode, granted);
  }

  /** Acquires exclusive locks on the keys, one after the other. */
  lockForWriting(transaction: Transaction, keys: readonly string[], granted: () => void): void {
    const [key, ...others] = keys;
    if (key === undefined) return granted();
    this.lock(transaction, key, 'exclusive', () =>
      this.lockForWriting(transaction, others, granted),
    );
  }

  /** Aborts a transaction, unless it has ended or is prepared. */
  wound(transaction: Transaction): void {
    if (!this.isActive(transaction) || !this.rules.mayWound(transaction)) return;
    this.remove(transaction);
    this.onWounded(transaction);
  }

  /** Forgets a transaction, and releases its locks. */
  remove({ tid }: Transaction): void {
    this.active.delete(tid);
    this.locks.release(tid);
  }
}
