import { type LoggedLease, mayGrantLease } from '../parts/leader-lease.ts';

/**
 * The decisions that Chardonnay's clients and ranges make. Each is a separate method so that a
 * known bug can override it.
 */
export interface ChardonnayRules {
  /**
   * Returns true if the replica `holder` may acquire or renew the lease. `epoch` is the current
   * epoch, as that replica has read it from the epoch service.
   */
  acceptsLease(current: LoggedLease, holder: string, epoch: number): boolean;
  /**
   * Returns true if a log record should be applied, which requires that its author still holds the
   * lease at that point in the log.
   */
  acceptsRecord(current: LoggedLease, author: string): boolean;
  /** Returns true if a transaction may prepare, given whether it still holds all of its locks. */
  mayPrepare(hasLocks: boolean): boolean;
  /**
   * Returns true if a snapshot must wait for a transaction that holds a write lock.
   * @param epoch the transaction's epoch, or undefined if it has not prepared at this range
   */
  waitsFor(epoch: number | undefined, snapshotEpoch: number): boolean;
  /** Returns the keys in the order in which a transaction locks them. */
  order(keys: readonly string[]): string[];
  /** Returns the epoch that must have started before a snapshot of `epoch` is safe to read. */
  settledBy(epoch: number): number;
  /** Returns the counter of a version that follows another version of the same key and epoch. */
  nextCounter(counter: number): number;
}

export const chardonnayRules: ChardonnayRules = {
  acceptsLease: mayGrantLease,
  acceptsRecord: (current, author) => author === current.holder,
  mayPrepare: (hasLocks) => hasLocks,
  waitsFor: (epoch, snapshotEpoch) => epoch === undefined || epoch <= snapshotEpoch,
  order: (keys) => keys.toSorted((a, b) => (a < b ? -1 : 1)),
  settledBy: (epoch) => epoch + 1,
  nextCounter: (counter) => counter + 1,
};
