/**
 * Regroups the steps of transactions by key, and checks the reads of a transaction's own writes.
 */
import { hasNoEffect } from '../../reading/doubt.ts';
import type { Element } from '../../models/sequence.ts';
import { describeDatum, type StoredValue } from '../../models/transactions.ts';
import type { DuplicateWrite } from '../level-result.ts';
import { elleNameOf } from './elle-names.ts';
import type { TransactionAnomaly, TransactionOperation } from './isolation-level.ts';

/** An empty list that is shared, to save memory. */
export const EMPTY: readonly never[] = [];

/**
 * Returns a list with one more item, and may reuse `list`. A short list is copied, because `push`
 * reserves room for 17 items, and most of the hundreds of thousands of lists here have only one.
 */
export function appended<T>(list: readonly T[], item: T): readonly T[] {
  if (list.length < 8) return list.length === 0 ? [item] : list.concat([item]);
  (list as T[]).push(item);
  return list;
}

/** One write or append. */
export interface Write {
  readonly access: KeyAccess;
  readonly value: Element | null;
}

/**
 * A transaction's read of a key whose result is not fully determined by that transaction's own
 * earlier writes.
 */
export interface Read {
  readonly value: StoredValue;
  /** The number of elements at the end of the list that the reading transaction appended itself. */
  readonly ownAppends: number;
}

/** All reads and writes that one transaction made on one key. */
export interface KeyAccess {
  /** The index of the transaction. */
  readonly transaction: number;
  reads: readonly Read[];
  writes: readonly Write[];
}

/** All reads and writes that any transaction made on one key. */
export interface KeyAccesses {
  readonly key: Element;
  readonly accesses: KeyAccess[];
  /** The writes of each value, including those of failed transactions. */
  readonly writesOf: Map<Element | null, Write[]>;
}

/** A history of transactions, with the anomalies that can be found without a dependency graph. */
export class TransactionHistory {
  /** The transactions that may have committed, followed by those that failed. */
  readonly all: readonly TransactionOperation[];
  /** Number of transactions that may have committed. */
  readonly count: number;
  readonly isList: boolean;
  readonly keys: Map<Element, KeyAccesses> = new Map();
  /**
   * For each transaction, 1 if it is known to have committed, and otherwise 0. A transaction has
   * committed if it returned, or if another transaction read one of its writes.
   */
  readonly isCommitted: Uint8Array;
  /** The first example of each kind of anomaly. */
  readonly anomalies: Map<string, TransactionAnomaly> = new Map();
  readonly duplicates: DuplicateWrite[] = [];
  /** True if a read returned a value that several transactions wrote. */
  isAmbiguous: boolean = false;

  constructor(
    history: readonly TransactionOperation[],
    failed: readonly TransactionOperation[],
    isList: boolean,
  ) {
    this.all = [...history, ...failed];
    this.count = history.length;
    this.isList = isList;
    this.isCommitted = Uint8Array.from(history, (each) => (each.return === undefined ? 0 : 1));
    for (const index of this.all.keys()) this.addTransaction(index);
  }

  hasFailed({ access }: Write): boolean {
    return access.transaction >= this.count || hasNoEffect(this.all[access.transaction]!);
  }

  /**
   * Records an anomaly. `level` is the weakest isolation level that forbids it. The default is read
   * committed, the weakest level that is checked with these versions.
   */
  report(
    kind: string,
    operations: readonly number[],
    reason: string,
    level: TransactionAnomaly['level'] = 'read-committed',
    elle: string | undefined = elleNameOf(kind),
  ): void {
    if (this.anomalies.has(kind)) return;
    this.anomalies.set(kind, {
      kind,
      elle,
      level,
      reason,
      operations: [...new Set(operations)],
      cycle: [],
    });
  }

  private addTransaction(transaction: number): void {
    const { input, output } = this.all[transaction]!;
    const hasResults = output !== undefined && transaction < this.count;
    for (const [f, key, value] of (output ?? input).value) {
      let ofKey = this.keys.get(key);
      if (ofKey === undefined) {
        ofKey = { key, accesses: [], writesOf: new Map() };
        this.keys.set(key, ofKey);
      }
      let access = ofKey.accesses.at(-1);
      if (access?.transaction !== transaction) {
        access = { transaction, reads: EMPTY, writes: EMPTY };
        ofKey.accesses.push(access);
      }
      if (f !== 'r') this.addWrite(ofKey, { access, value });
      else if (hasResults) this.addRead(key, access, value);
    }
  }

  private addWrite({ key, writesOf }: KeyAccesses, write: Write): void {
    write.access.writes = appended(write.access.writes, write);
    const same = writesOf.get(write.value);
    if (same === undefined) writesOf.set(write.value, [write]);
    // This is the second write of the same value to this key. Report it as a duplicate unless its
    // transaction aborted, because clients retry aborted transactions with the same values.
    else if (same.push(write) === 2 && !this.hasFailed(write)) {
      this.duplicates.push({
        operations: [same[0]!.access.transaction, write.access.transaction],
        description: `${describeDatum(write.value)} to key ${describeDatum(key)}`,
      });
    }
  }

  private addRead(key: Element, access: KeyAccess, value: StoredValue): void {
    const { writes, reads, transaction } = access;
    const list = (value ?? []) as readonly Element[];
    const seesOwnWrites = this.isList
      ? writes.every((write, place) => write.value === list[list.length - writes.length + place])
      : writes.length === 0 || writes.at(-1)!.value === value;
    if (!seesOwnWrites) {
      const transactionReadValue = describeRead(key, value);
      const reason = `${transactionReadValue}, which does not reflect its own earlier writes`;
      this.report('internal', [transaction], reason);
    } else if (this.isList)
      access.reads = appended(reads, { value: list, ownAppends: writes.length });
    else if (writes.length === 0) access.reads = appended(reads, { value, ownAppends: 0 });
  }
}

/** Formats the start of a sentence, such as `a transaction read [1 2] from key 3`. */
export function describeRead(key: Element, value: StoredValue): string {
  return `a transaction read ${describeDatum(value)} from key ${describeDatum(key)}`;
}
