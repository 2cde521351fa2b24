/**
 * @module
 * The simulator: kernel, randomness, nodes, network, disks and faults. It is independent of any
 * protocol.
 */
import type { SimChange as OwnChange } from './index.ts';

// A deprecated name keeps working. The mark makes editors and the reference list it last.
export * from './index.ts';
export {
  /** @deprecated Internal to Faultlab. Use `World`. */
  Kernel,
  /** @deprecated Internal to Faultlab. Use `World`. */
  EventQueue,
  /** @deprecated Internal to Faultlab. Use `World`. */
  guarded,
  /** @deprecated Internal to Faultlab. Use `env.random`. */
  Streams,
  /** @deprecated Internal to Faultlab. */
  CrashSignal,
  /** @deprecated Use `hashString`. */
  fnv1a,
  /** @deprecated Use `hashString`. */
  Digest,
  /** @deprecated Use `profiles`. */
  profileByName,
  /** @deprecated Use `diskProfiles`. */
  diskProfileByName,
  /** @deprecated Use `clockProfiles`. */
  clockProfileByName,
  /** @deprecated Use `hardwareProfiles`. */
  hardwareByName,
  /** @deprecated Use the scenario's `autoFaults`. */
  checkBudget,
  /** @deprecated Use the scenario's `autoFaults`. */
  withinBudget,
  /** @deprecated Internal to Faultlab. */
  asciiBytes,
  /** @deprecated Internal to Faultlab. */
  damagesDisks,
  /** @deprecated Internal to Faultlab. */
  describeThrown,
  /** @deprecated Internal to Faultlab. */
  isA,
  /** @deprecated Internal to Faultlab. */
  isGuardProxy,
  /** @deprecated Internal to Faultlab. */
  kindOfError,
  /** @deprecated Internal to Faultlab. */
  leaveAllGuards,
  /** @deprecated Internal to Faultlab. */
  linksOf,
  /** @deprecated Internal to Faultlab. */
  nodesOf,
  /** @deprecated Internal to Faultlab. */
  operatingSystems,
  /** @deprecated Internal to Faultlab. */
  placeOf,
  /** @deprecated Internal to Faultlab. */
  withBytesAt,
  /** @deprecated Internal to Faultlab. */
  withKind,
  /** @deprecated Internal to Faultlab. */
  worldKeyOf,
  /** @deprecated Internal to Faultlab. */
  partsOfPlan,
  /** @deprecated Internal to Faultlab. */
  YIELD_EVERY,
} from './index.ts';

/** @deprecated Internal to Faultlab. The simulator now passes such names on as strings. */
export type LibraryPart =
  | 'flow control'
  | 'group commit'
  | 'limit of vote requests'
  | 'retransmission of streams'
  | 'renewal of leases'
  | 'transaction coordinator';

/** @deprecated Internal to Faultlab. The simulator now passes such names on as strings. */
export type SimChange =
  | OwnChange
  | 'Go saves are separate'
  | 'vote requests are limited'
  | 'Raft survives bursts'
  | 'systems survive bursts';
