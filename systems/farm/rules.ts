import type { FarmMachine, ObjectRead, Outcome } from './contract.ts';

/**
 * The commit steps of a transaction for which a replica can have a record. In recovery, a later
 * element of this list takes precedence over an earlier one (§5.3).
 */
export const PROGRESS = ['lock', 'commit-backup', 'abort', 'commit-primary'] as const;
export type Progress = (typeof PROGRESS)[number];

/** A region's vote on a recovering transaction (§5.3, step 6). */
export type Vote = Progress | 'truncated' | 'unknown';

/**
 * The decisions of FaRM's protocol, as separate functions so that a known bug (see `bugs.ts`) can
 * replace one of them.
 */
export interface FarmRules {
  /**
   * Returns true if an object that the transaction read but did not write passes validation: it is
   * unlocked, and its version has not changed (§4, step 2).
   */
  isValid(before: ObjectRead, now: ObjectRead): boolean;
  /**
   * Returns how many of the `all` COMMIT-BACKUP records must be acknowledged before any primary
   * commits (§4, step 3).
   */
  backupsNeeded(all: number): number;
  /**
   * Returns how many primaries must acknowledge COMMIT-PRIMARY before the coordinator reports the
   * commit to the application (§4, step 4).
   */
  primariesNeeded(): number;
  /**
   * Returns true if a write with `version` must replace the object's `stored` version. A backup
   * needs this comparison, because it may apply transactions out of order (§4).
   */
  isNewer(version: number, stored: number): boolean;
  /**
   * Returns true if a log record is in non-volatile memory when the network card acknowledges it
   * (§4, step 3). Otherwise it gets there only when the CPU processes it.
   */
  isDurableWhenAcked(): boolean;
  /** Returns true if the machine may reply to an application (§3). */
  mayAnswer(lease: FarmMachine['lease']): boolean;
  /** Returns true if transactions may start in this configuration (§5.2, step 7). */
  mayBegin(configuration: FarmMachine['configuration']): boolean;
  /**
   * Returns true if work that started in configuration number `startEpoch` may continue in
   * configuration number `currentEpoch`. If not, its acknowledgements are ignored (§5.3).
   */
  goesOn(startEpoch: number, currentEpoch: number): boolean;
  /**
   * Returns true if a primary must lock the objects that recovering transactions write before it
   * serves reads again (§5.3, step 4).
   */
  locksBeforeOpening(): boolean;
  /**
   * Returns the outcome of a recovering transaction, or undefined if more votes are needed (§5.3,
   * step 7). `regions` is the number of regions that the transaction writes.
   */
  decide(votes: readonly Vote[], regions: number): Outcome | undefined;
}

export const farmRules: FarmRules = {
  isValid: (before, now) => !now.isLocked && now.version === before.version,
  backupsNeeded: (all) => all,
  primariesNeeded: () => 1,
  isNewer: (version, stored) => version > stored,
  isDurableWhenAcked: () => true,
  mayAnswer: (lease) => lease.isHeld,
  mayBegin: ({ isCommitted }) => isCommitted,
  goesOn: (startEpoch, currentEpoch) => startEpoch === currentEpoch,
  locksBeforeOpening: () => true,
  decide(votes, regions) {
    if (votes.includes('commit-primary')) return 'COMMITTED';
    if (votes.length < regions) return undefined;
    const compatible: readonly Vote[] = ['commit-backup', 'lock', 'truncated'];
    const areAllCompatible = votes.every((vote) => compatible.includes(vote));
    return votes.includes('commit-backup') && areAllCompatible ? 'COMMITTED' : 'ABORTED';
  },
};
