/** The entries of the logging channel (§2.1), and other definitions that both roles use. */
import type { Env } from '../../sim/index.ts';
import type { HostConfig } from './contract.ts';
import type { Guest } from './guest.ts';

/** The kind of a log entry: an interrupt, the result of a device call, or a guest output. */
export type EntryKind = 'interrupt' | 'clock' | 'random' | 'read' | 'output';

/** An entry of the log. */
export interface Entry {
  /** The entry's sequence number. It starts at 1 for each new primary-backup pair. */
  readonly sn: number;
  /** The guest's instruction count when the event happened. */
  readonly ic: number;
  readonly kind: EntryKind;
  readonly data?: unknown;
}

/** The protocol's key decisions, one method each. Tests override a method to inject a bug. */
export interface HostRules {
  /**
   * The Output Rule (§2.2). Returns true if the output whose log entry has the number `sn` may be
   * released, given that the backup has acknowledged the entries up to `acknowledged`.
   */
  mayLeave(sn: number, acknowledged: number): boolean;
  /** Returns true if a backup with `left` entries still to replay may go live (§2.3). */
  hasReplayed(left: number): boolean;
  /** Returns true if a host may go live after the test-and-set on the shared disk (§2.3). */
  mayGoLive(hasWon: boolean): boolean;
}

export const hostRules: HostRules = {
  mayLeave: (sn, acknowledged) => sn <= acknowledged,
  hasReplayed: (left) => left === 0,
  mayGoLive: (hasWon) => hasWon,
};

/** The state and functions that a host provides to its primary or backup role. */
export interface RoleContext {
  readonly env: Env;
  readonly config: HostConfig;
  readonly rules: HostRules;
  readonly guest: Guest;
  readonly generation: number;
  /**
   * Sends a message to the other host of the pair, tagged with the pair's number (`generation`).
   */
  readonly sendToPeer: (type: string, message?: object) => void;
}

/** The retry interval for log entries, disk writes and a spare host's requests to join, in ms. */
export const RETRY_MS = 40;
