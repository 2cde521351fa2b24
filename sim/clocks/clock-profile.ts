import { byName } from '../plan/by-name.ts';
import { PlanError } from '../plan/plan-error.ts';
import { MAX_DRIFT_PPM } from './rate.ts';

/**
 * Describes how inaccurate node clocks are when no fault is active, and the error bound that they
 * report. Each machine's oscillator runs slightly fast or slow. The machine periodically
 * synchronises with a reference clock and drifts in between (Spanner, OSDI 2012, §3).
 */
export interface ClockProfile {
  readonly name: string;
  readonly description: string;
  /** Maximum drift rate, in parts per million. Each machine draws its own rate once. */
  readonly driftPpm: number;
  /** Time between two synchronisations, in ms. */
  readonly syncEveryMs: number;
  /** Maximum error right after a synchronisation, in µs. Each synchronisation draws a new error. */
  readonly syncErrorUs: number;
  /**
   * The maximum error that clocks report, in µs, in either direction. Must be at least
   * `syncErrorUs` plus the drift that accumulates between two synchronisations.
   */
  readonly boundUs: number;
}

/**
 * Validates a clock profile and returns it.
 * @throws PlanError if a field is out of range, or if normal drift would exceed `boundUs`
 */
export function clockProfile(profile: ClockProfile): ClockProfile {
  const { driftPpm, syncEveryMs, syncErrorUs, boundUs } = profile;
  requireInteger('driftPpm', driftPpm, 0, MAX_DRIFT_PPM);
  requireInteger('syncEveryMs', syncEveryMs, 1, MAX_SYNC_MS);
  requireInteger('syncErrorUs', syncErrorUs, 0, MAX_ERROR_US);
  const least = syncErrorUs + Math.ceil((syncEveryMs * driftPpm) / 1000);
  requireInteger('boundUs', boundUs, least, MAX_ERROR_US);
  return profile;
}

/** Upper limits for a profile: one day between synchronisations, and ten minutes of error. */
const MAX_SYNC_MS = 86_400_000;
const MAX_ERROR_US = 600_000_000;

function requireInteger(field: string, value: number, least: number, most: number): void {
  if (Number.isInteger(value) && value >= least && value <= most) return;
  const validValues = `an integer from ${least} to ${most}`;
  throw new PlanError(`clock profile: ${field}: expected ${validValues}, got ${value}`);
}

const PERFECT = clockProfile({
  name: 'perfect',
  description: 'all clocks show the true time and report no uncertainty',
  driftPpm: 0,
  syncEveryMs: MAX_SYNC_MS,
  syncErrorUs: 0,
  boundUs: 0,
});

const TRUETIME = clockProfile({
  name: 'truetime',
  description: 'as in Spanner: 200 ppm drift, synchronised every 30 s, error bound of 1 to 7 ms',
  driftPpm: 200,
  syncEveryMs: 30_000,
  syncErrorUs: 1000,
  boundUs: 7000,
});

const NTP = clockProfile({
  name: 'ntp',
  description: '50 ppm drift, synchronised by NTP every 64 s, error bound of 10 to 14 ms',
  driftPpm: 50,
  syncEveryMs: 64_000,
  syncErrorUs: 10_000,
  boundUs: 14_000,
});

/** All clock profiles by name. */
export const clockProfiles: ReadonlyMap<string, ClockProfile> = new Map(
  [PERFECT, TRUETIME, NTP].map((profile) => [profile.name, profile]),
);

/** Looks up a clock profile. Throws a PlanError that lists the valid names if there is none. */
export function clockProfileByName(name: string): ClockProfile {
  return byName('clock', clockProfiles, name);
}
