import { byName } from '../plan/by-name.ts';
import { PlanError } from '../plan/plan-error.ts';

/** Describes how long an fsync takes and which unsynced operations survive a crash. */
export interface DiskProfile {
  readonly name: string;
  readonly description: string;
  /**
   * What happens to unsynced operations when their node crashes:
   * - `durable`: all survive, because every operation is durable immediately.
   * - `lost`: none survive.
   * - `torn`: a random prefix survives, plus some complete blocks of the next operation.
   * - `reordered`: a random subset survives (see `survivorsOf`).
   * - `writeback`: like `torn` or `reordered`, but each block of a surviving write can be lost on
   *   its own. Some crashes end only the process, whose operations stay visible and unsynced.
   */
  readonly unsynced: 'durable' | 'lost' | 'torn' | 'reordered' | 'writeback';
  /** Minimum and maximum duration of an fsync, in µs. The minimum must be at least 1. */
  readonly fsyncUs: readonly [lo: number, hi: number];
  /** Block size, in bytes (characters for a text file). A torn write ends at a block boundary. */
  readonly blockBytes: number;
}

const UNSYNCED_MODES: readonly DiskProfile['unsynced'][] = [
  'durable',
  'lost',
  'torn',
  'reordered',
  'writeback',
];

/**
 * Validates a custom profile for a node's `diskProfile` option and returns it.
 * @throws PlanError if a field is out of range
 */
export function diskProfile(profile: DiskProfile): DiskProfile {
  const { unsynced, fsyncUs, blockBytes } = profile;
  if (!UNSYNCED_MODES.includes(unsynced))
    throw profileError('unsynced', `one of ${UNSYNCED_MODES.join(', ')}`, unsynced);
  const [lo, hi] = fsyncUs;
  const isRange = Number.isInteger(lo) && Number.isInteger(hi) && lo >= 1 && lo <= hi;
  if (!isRange || hi > 3_600_000_000) {
    throw profileError(
      'fsyncUs',
      'a [min, max] range of integer µs between 1 µs and one hour',
      `${lo} and ${hi}`,
    );
  }
  if (!Number.isSafeInteger(blockBytes) || blockBytes < 1) {
    throw profileError('blockBytes', 'a positive integer', String(blockBytes));
  }
  return profile;
}

function profileError(field: string, expected: string, got: string): PlanError {
  return new PlanError(`disk profile: ${field}: expected ${expected}, got ${got}`);
}

const PERFECT: DiskProfile = {
  name: 'perfect',
  description: "like the labs' persister: every write is durable immediately, and fsync is instant",
  unsynced: 'durable',
  fsyncUs: [1, 1],
  blockBytes: 512,
};

const LOSSY: DiskProfile = {
  ...PERFECT,
  name: 'lossy',
  description: 'a crash loses all unsynced writes; fsync takes 0.2-2 ms',
  unsynced: 'lost',
  fsyncUs: [200, 2000],
};

const TORN: DiskProfile = {
  ...LOSSY,
  name: 'torn',
  description: 'a crash keeps a prefix of the unsynced writes, cut at a 512-byte block boundary',
  unsynced: 'torn',
};

const TORN_4096: DiskProfile = {
  ...TORN,
  name: 'torn-4096',
  description: 'like torn, with 4,096-byte blocks',
  blockBytes: 4096,
};

const REORDERED: DiskProfile = {
  ...LOSSY,
  name: 'reordered',
  description: 'a crash keeps a random subset of the unsynced writes',
  unsynced: 'reordered',
};

const WRITEBACK: DiskProfile = {
  ...LOSSY,
  name: 'writeback',
  description: 'a crash can leave zeros or old data in any unsynced block, or end only the process',
  unsynced: 'writeback',
};

/** All disk profiles by name. */
export const diskProfiles: ReadonlyMap<string, DiskProfile> = new Map(
  [PERFECT, LOSSY, TORN, TORN_4096, REORDERED, WRITEBACK].map((profile) => [profile.name, profile]),
);

/** Looks up a disk profile. Throws a PlanError that lists the valid names if there is none. */
export function diskProfileByName(name: string): DiskProfile {
  return byName('disk', diskProfiles, name);
}
