import type { Random } from '../random/random.ts';
import type { ClockProfile } from './clock-profile.ts';
import { MAX_DRIFT_PPM, Rate } from './rate.ts';

/**
 * A machine's clock. The clock profile and faults can give it an offset and make it run fast or
 * slow. The clock belongs to the machine, so it keeps running across crashes. Timers follow its
 * rate but ignore jumps, like the monotonic clock of a real machine.
 *
 * Synchronisations are not scheduled as events. They are applied lazily when the clock is read.
 */
export class Clock {
  /** How much slower the clock runs than its profile says, apart from faults. */
  slowPpm = 0;
  /** The number of readings of the wall clock, which alone shows an offset. */
  wallReads = 0;
  private readonly profile: ClockProfile;
  private readonly random: Random | undefined;
  /** Offset added by faults, in µs. Synchronisation does not correct it. */
  private offsetUs = 0;
  private driftPpm: number;
  private current: Rate;
  /**
   * True time of the last rate change or synchronisation, in µs. The field `shownUs` holds what the
   * clock read at that time, excluding the offset added by faults.
   */
  private sinceUs = 0;
  private shownUs = 0;
  /** True time of the last rate change. `elapsedUs` is the monotonic reading at that time. */
  private elapsedSinceUs = 0;
  private elapsedUs = 0;
  /** True time of the next synchronisation, in µs. */
  private nextSyncUs: number;
  /** The sum of all jumps, and of the drift up to `elapsedSinceUs`, without their signs. */
  private strayedUs = 0;

  /** @param random source of drift and sync errors, or undefined if the profile has neither */
  constructor(profile: ClockProfile, random: Random | undefined) {
    const { driftPpm, syncEveryMs } = profile;
    this.profile = profile;
    this.random = random;
    this.driftPpm = random?.between(-driftPpm, driftPpm) ?? 0;
    this.current = new Rate(this.driftPpm);
    // Stagger the machines so that they do not all synchronise at the same time.
    this.nextSyncUs = random?.between(1, syncEveryMs * 1000) ?? Infinity;
    this.shownUs = this.syncError();
  }

  /**
   * Returns the reading at virtual time `trueUs`, in µs. Can be negative if a fault set the clock
   * back.
   */
  read(trueUs: number): number {
    this.wallReads++;
    this.synchronise(trueUs);
    return this.offsetUs + this.shownUs + this.current.toOwnUs(trueUs - this.sinceUs);
  }

  /** Returns the monotonic reading in µs, which follows the clock's rate but ignores jumps. */
  elapsed(trueUs: number): number {
    return this.elapsedUs + this.current.toOwnUs(trueUs - this.elapsedSinceUs);
  }

  /**
   * Returns the error bound that the clock reports, in µs. The bound is smallest right after a
   * synchronisation and grows to the profile's `boundUs`. It does not account for faults.
   */
  uncertaintyUs(trueUs: number): number {
    const { driftPpm } = this.profile;
    const boundUs = this.profile.boundUs + Math.ceil((trueUs * this.slowPpm) / 1_000_000);
    if (this.random === undefined) return boundUs;
    this.synchronise(trueUs);
    return boundUs - Math.floor(((this.nextSyncUs - trueUs) * driftPpm) / 1_000_000);
  }

  /** Returns how far the clock has jumped and drifted in total, in either direction, in µs. */
  strayed(trueUs: number): number {
    const sinceUs = trueUs - this.elapsedSinceUs;
    return this.strayedUs + Math.abs(this.current.toOwnUs(sinceUs) - sinceUs);
  }

  /** The error that the profile allows without any fault, in µs. */
  get boundUs(): number {
    return this.profile.boundUs;
  }

  rate(): Rate {
    return this.current;
  }

  /** Moves the clock forward by `byUs`, or back if `byUs` is negative. */
  set(byUs: number): void {
    this.offsetUs += byUs;
    this.strayedUs += Math.abs(byUs);
  }

  /** Advances the monotonic reading by `byUs`. */
  skip(byUs: number): void {
    this.elapsedUs += byUs;
    this.strayedUs += byUs;
  }

  /**
   * Adds `byPpm` to the clock's drift from now on. The effective drift is clamped to
   * ±{@link MAX_DRIFT_PPM}.
   */
  drift(trueUs: number, byPpm: number): void {
    this.strayedUs = this.strayed(trueUs);
    this.shownUs = this.read(trueUs) - this.offsetUs;
    this.sinceUs = trueUs;
    this.elapsedUs = this.elapsed(trueUs);
    this.elapsedSinceUs = trueUs;
    this.driftPpm += byPpm;
    const most = MAX_DRIFT_PPM;
    this.current = new Rate(Math.max(-most, Math.min(most, this.driftPpm)));
  }

  /** Slows down a clock that has no timers yet. Unlike a fault, this widens its error bound. */
  slowDown(trueUs: number, byPpm: number): void {
    this.slowPpm += byPpm;
    this.drift(trueUs, -byPpm);
  }

  /** Applies all synchronisations that were due up to `trueUs`. */
  private synchronise(trueUs: number): void {
    while (this.nextSyncUs <= trueUs) {
      this.sinceUs = this.nextSyncUs;
      this.shownUs = this.nextSyncUs + this.syncError();
      this.nextSyncUs += this.profile.syncEveryMs * 1000;
    }
  }

  private syncError(): number {
    const { syncErrorUs } = this.profile;
    return this.random?.between(-syncErrorUs, syncErrorUs) ?? 0;
  }
}
