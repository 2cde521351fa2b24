import { byName } from '../plan/by-name.ts';
import { PlanError } from '../plan/plan-error.ts';

/** Describes the speed of a machine's CPU, disk and network card. All values are integers. */
export interface HardwareProfile {
  readonly name: string;
  readonly description: string;
  readonly cores: number;
  /** CPU time of each step of the node's code, in µs. */
  readonly stepUs: number;
  /** Disk throughput, in bytes (characters for text) per ms. */
  readonly diskBytesPerMs: number;
  /** Disk access latency before the first byte, in µs. */
  readonly diskAccessUs: number;
  /** Outgoing throughput of the network card, in bytes per ms. */
  readonly nicOutBytesPerMs: number;
  /** Incoming throughput of the network card, in bytes per ms. */
  readonly nicInBytesPerMs: number;
}

/** Disables the hardware model: all work completes instantly and nothing queues. */
export const IDEAL: HardwareProfile = {
  name: 'ideal',
  description: 'no hardware model: the CPU, disk and network card take no time and have no queues',
  cores: Infinity,
  stepUs: 0,
  diskBytesPerMs: Infinity,
  diskAccessUs: 0,
  nicOutBytesPerMs: Infinity,
  nicInBytesPerMs: Infinity,
};

const SERVER: HardwareProfile = {
  name: 'server',
  description: '4 cores, 5 µs per step; SSD at 500 MB/s, 0.1 ms per access; 1 Gbit/s each way',
  cores: 4,
  stepUs: 5,
  diskBytesPerMs: 500_000,
  diskAccessUs: 100,
  nicOutBytesPerMs: 125_000,
  nicInBytesPerMs: 125_000,
};

/** The machines of the MapReduce paper, §5.1: two 2 GHz Xeons, IDE disks, gigabit Ethernet. */
const CLUSTER_2004: HardwareProfile = {
  name: 'cluster-2004',
  description:
    '2 slow cores, 25 µs per step; IDE disk at 40 MB/s, 9 ms per access; 1 Gbit/s each way',
  cores: 2,
  stepUs: 25,
  diskBytesPerMs: 40_000,
  diskAccessUs: 9000,
  nicOutBytesPerMs: 125_000,
  nicInBytesPerMs: 125_000,
};

/** All hardware profiles by name. */
export const hardwareProfiles: ReadonlyMap<string, HardwareProfile> = new Map(
  [IDEAL, SERVER, CLUSTER_2004].map((profile) => [profile.name, profile]),
);

/** Looks up a hardware profile. Throws a PlanError that lists the valid names if there is none. */
export function hardwareByName(name: string): HardwareProfile {
  return byName('hardware', hardwareProfiles, name);
}

/** The fields of a hardware profile that a plan can override. */
export type HardwareSettings = Partial<Omit<HardwareProfile, 'name' | 'description'>>;

/**
 * Resolves a profile or profile name, and applies `settings` on top. Returns undefined for
 * {@link IDEAL}, which needs no hardware model.
 * @throws PlanError if the name is unknown or a setting is invalid
 */
export function hardwareOf(
  choice: string | HardwareProfile,
  settings: HardwareSettings = {},
): HardwareProfile | undefined {
  const named = typeof choice === 'string' ? hardwareByName(choice) : choice;
  const changed = Object.keys(settings);
  const unknownField = changed.find((field) => !(field in MIN_VALUES));
  if (unknownField !== undefined) {
    const validFields = Object.keys(MIN_VALUES).join(', ');
    throw new PlanError(
      `hardware ${named.name}: unknown setting "${unknownField}"; use one of: ${validFields}`,
    );
  }
  const profile = changed.length === 0 ? named : { ...named, ...settings };
  if (profile === IDEAL) return undefined;
  checkHardware(profile);
  return profile;
}

const MIN_VALUES = {
  cores: 1,
  stepUs: 0,
  diskBytesPerMs: 1,
  diskAccessUs: 0,
  nicOutBytesPerMs: 1,
  nicInBytesPerMs: 1,
} as const;

/**
 * Upper limits for the fields of a profile. `MAX_VALUE` keeps sums of times and rates exact.
 * `MAX_CORES` is small because finding a free core takes linear time.
 */
const MAX_VALUE = 1_000_000_000;
const MAX_CORES = 1024;

/** Throws a PlanError if a field of the profile is out of range. */
function checkHardware(profile: HardwareProfile): void {
  for (const [field, least] of Object.entries(MIN_VALUES)) {
    const value = profile[field as keyof typeof MIN_VALUES];
    const most = field === 'cores' ? MAX_CORES : MAX_VALUE;
    if (value === Infinity && field.endsWith('BytesPerMs')) continue;
    if (Number.isInteger(value) && value >= least && value <= most) continue;
    throw new PlanError(
      `hardware ${profile.name}: ${field}: expected an integer from ${least} to ${most}, ` +
        `got ${value}`,
    );
  }
}
