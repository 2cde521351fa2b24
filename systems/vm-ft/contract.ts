/**
 * @module The contract of VMware FT. An implementation exports `makeFtHost`. Faultlab provides the
 *   guest and the clients. `faultlab init vm-ft FOLDER` writes a skeleton and a handout.
 */
import type { Env } from '../../sim/index.ts';

export { type Devices, Guest, type Interrupt, type Packet, type Reply } from './guest.ts';

/** A host's current role. A spare host runs no guest, and waits to become a backup. */
export type HostRole = 'primary' | 'backup' | 'spare';

/** A host's role and pairing. Scenarios use it to avoid crashing the last copy of the guest. */
export interface HostStatus {
  readonly role: HostRole;
  /** The number of the primary-backup pair. It starts at 1, and grows with each new backup. */
  readonly generation: number;
  /** True if the host has a peer, and has not won the test-and-set to go live without that peer. */
  readonly isPaired: boolean;
}

/**
 * The events that a host reports to Faultlab's invariant checks. An implementation reports either
 * all event types or none. `generation` is the number of the host's primary-backup pair.
 */
export type HostEvent =
  /**
   * The primary has logged entry number `sn`, or the backup has replayed it. The field `guest` must
   * be the result of `Guest.summary()` at that moment.
   */
  | {
      readonly type: 'entry';
      readonly generation: number;
      readonly sn: number;
      readonly guest: string;
    }
  /**
   * The backup has received a log entry or a copy of the guest, and can now reproduce the primary's
   * execution up to instruction number `ic`.
   */
  | { readonly type: 'received'; readonly generation: number; readonly ic: number }
  /** The primary learned that the backup has the entries up to `sn`. */
  | { readonly type: 'acknowledged'; readonly generation: number; readonly sn: number }
  /** A primary that has a backup released an output. The guest produced it at instruction `ic`. */
  | { readonly type: 'output'; readonly generation: number; readonly ic: number }
  /** The host went live without its peer. */
  | { readonly type: 'live'; readonly generation: number };

/** The settings of a host. */
export interface HostConfig {
  /**
   * The names of all hosts. Initially, the first host is the primary and the second is its backup.
   */
  readonly hosts: readonly string[];
  /**
   * A host suspects that its peer has failed after this many ms without a message from the peer.
   */
  readonly timeoutMs: number;
  /**
   * The maximum number of unacknowledged log entries. At this limit, the primary must pause its
   * guest (§3.2).
   */
  readonly buffer: number;
  /** The number of guest instructions that the backup runs for every four that the primary runs. */
  readonly replaySteps: number;
  /**
   * Reports an event to Faultlab's invariant checks. Call it before sending any message from which
   * another node could learn of the event.
   */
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

/**
 * The names of the steps at which scenarios can crash a host. A host marks a step by calling
 * `env.point(name)`.
 */
export const crashPoints: readonly string[] = [
  'primary:before-output',
  'primary:after-output',
  'backup:before-test-and-set',
  'backup:after-test-and-set',
];
