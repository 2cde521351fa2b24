/**
 * @module The contract of VMware FT. An implementation exports `makeFtHost`. Faultlab provides the
 *   guest and the clients. `faultlab init vm-ft FOLDER` writes a skeleton and a handout.
 */
import type { Env } from '../../sim/index.ts';

export { type Devices, Guest, type Interrupt, type Packet, type Reply } from './guest.ts';

/** A spare host has no guest. It waits to become a backup. */
export type HostRole = 'primary' | 'backup' | 'spare';

/** A host's role and pairing. Scenarios use it to avoid crashing the last copy of the guest. */
export interface HostStatus {
  readonly role: HostRole;
  /** The number of the primary-backup pair. It starts at 1, and grows with each new backup. */
  readonly generation: number;
  /** True if the host has a peer, and has not won the test-and-set to go live without that peer. */
  readonly isPaired: boolean;
}

/** The events that a host may report. An implementation reports either all event types or none. */
export type HostEvent =
  /** The primary logged an entry, or the backup replayed it. `guest` is `guest.summary()`. */
  | {
      readonly type: 'entry';
      readonly generation: number;
      readonly sn: number;
      readonly guest: string;
    }
  /** The backup has received the log, or a copy of the guest, up to instruction `ic`. */
  | { readonly type: 'received'; readonly generation: number; readonly ic: number }
  /** The primary learned that the backup has the entries up to `sn`. */
  | { readonly type: 'acknowledged'; readonly generation: number; readonly sn: number }
  /** A paired primary released an output that its guest produced at instruction `ic`. */
  | { readonly type: 'output'; readonly generation: number; readonly ic: number }
  /** The host went live without its peer. */
  | { readonly type: 'live'; readonly generation: number };

/** The settings of a host. */
export interface HostConfig {
  /**
   * The names of all hosts. Initially, the first host is the primary and the second is its backup.
   */
  readonly hosts: readonly string[];
  /** A peer that is silent for this long may have failed. */
  readonly timeoutMs: number;
  /** The primary's guest must stop while this many entries are unacknowledged (§3.2). */
  readonly buffer: number;
  /** The number of guest instructions that the backup runs for every four that the primary runs. */
  readonly replaySteps: number;
  /** Reports an event to the invariants. Report it before you send a message that reveals it. */
  readonly report: (event: HostEvent) => void;
}

/** A running host. */
export interface FtHost {
  status(): HostStatus;
}

/**
 * Starts a host. All hosts share `env.disk`. Clients send their `packet` messages to every host.
 */
export type MakeFtHost = (env: Env, config: HostConfig) => FtHost;

/** The names that a host may pass to `env.point`, so that scenarios can crash it there. */
export const crashPoints: readonly string[] = [
  'primary:before-output',
  'primary:after-output',
  'backup:before-test-and-set',
  'backup:after-test-and-set',
];
