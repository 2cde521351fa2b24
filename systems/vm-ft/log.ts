/** The logging channel (§2.1), and what the primary and the backup have in common. */
import type { Env } from '../../sim/index.ts';
import type { HostConfig } from './contract.ts';
import type { Guest } from './guest.ts';

/** The kind of a log entry: an interrupt, the result of a device call, or a guest output. */
export type EntryKind = 'interrupt' | 'clock' | 'random' | 'read' | 'output';

/** An entry of the log. */
export interface Entry {
  /** The entry's position in the log of its generation, from 1. */
  readonly sn: number;
  /** The guest's instruction count when the event happened. */
  readonly ic: number;
  readonly kind: EntryKind;
  readonly data?: unknown;
}

/** The protocol rules from the paper. Tests override one of them to inject a bug. */
export interface HostRules {
  /** The Output Rule (§2.2). Returns true if the output with entry `sn` may be released. */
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
  /** Sends a message of this generation to the peer. */
  readonly sendToPeer: (type: string, message?: object) => void;
}

/** The retry interval for log entries, disk writes and a spare host's requests to join, in ms. */
export const RETRY_MS = 40;
