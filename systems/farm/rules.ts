import type { FarmMachine, ObjectRead, Outcome } from './contract.ts';

/** The records that a replica can have of a transaction, from weakest to strongest (§5.3). */
export const PROGRESS = ['lock', 'commit-backup', 'abort', 'commit-primary'] as const;
export type Progress = (typeof PROGRESS)[number];

/** A region's vote on a recovering transaction (§5.3, step 6). */
export type Vote = Progress | 'truncated' | 'unknown';

/** The protocol rules from the paper. Tests override one of them to inject a bug. */
export interface FarmRules {
  /** Returns true if an object that was only read is still valid (§4, step 2). */
  isValid(before: ObjectRead, now: ObjectRead): boolean;
  /** Returns how many backups must acknowledge before any primary commits (§4, step 3). */
  backupsNeeded(all: number): number;
  /** Returns how many primaries must acknowledge before the application is told (§4, step 4). */
  primariesNeeded(): number;
  /**
   * Returns true if a write with this version must replace the stored version of the object. A
   * backup can receive truncations in any order (§4).
   */
  isNewer(version: number, stored: number): boolean;
  /** Returns true if the machine may reply to an application (§3). */
  mayAnswer(lease: FarmMachine['lease']): boolean;
  /** Returns true if transactions may start in this configuration (§5.2, step 7). */
  mayBegin(configuration: FarmMachine['configuration']): boolean;
  /** Returns true if replies still count for work that started in configuration `begun` (§5.3). */
  goesOn(begun: number, now: number): boolean;
  /** Returns true if a primary locks recovering writes before it serves (§5.3, step 4). */
  locksBeforeOpening(): boolean;
  /** Returns the outcome of a recovering transaction, or undefined to wait (§5.3, step 7). */
  decide(votes: readonly Vote[], regions: number): Outcome | undefined;
}

export const farmRules: FarmRules = {
  isValid: (before, now) => !now.isLocked && now.version === before.version,
  backupsNeeded: (all) => all,
  primariesNeeded: () => 1,
  isNewer: (version, stored) => version > stored,
  mayAnswer: (lease) => lease.isHeld,
  mayBegin: ({ isCommitted }) => isCommitted,
  goesOn: (begun, now) => begun === now,
  locksBeforeOpening: () => true,
  decide(votes, regions) {
    if (votes.includes('commit-primary')) return 'COMMITTED';
    if (votes.length < regions) return undefined;
    const compatible: readonly Vote[] = ['commit-backup', 'lock', 'truncated'];
    const areAllCompatible = votes.every((vote) => compatible.includes(vote));
    return votes.includes('commit-backup') && areAllCompatible ? 'COMMITTED' : 'ABORTED';
  },
};
