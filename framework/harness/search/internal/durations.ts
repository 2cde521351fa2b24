import type { FaultAction, Random } from '../../../../sim/index.ts';
import type { PlanLimiter } from '../../../definitions/define/tolerance.ts';
import { wholeUs } from '../../shrink/internal/numbers.ts';
import type { Observer } from './observer.ts';

/** The simulator rejects a fault that delays messages by more than an hour. */
const MAX_FAULT_MS = 3_600_000;

/** The simulator rejects a larger offset of a clock. */
export const MAX_CLOCK_MS = 1e9;

/**
 * Gives a crash point an end if `maxMs` is set. Without one, it could fire at any time, and so
 * could not be combined with other faults. The point must be reached within 1 ms of its start.
 */
export function withDeadline(fault: FaultAction, { limits }: PlanLimiter): FaultAction {
  const { maxMs } = limits.autoFaults;
  if (fault.kind !== 'crash-point' || maxMs === undefined) return fault;
  const downMs = Math.min(fault.downMs, maxMs - 1);
  return { ...fault, downMs, untilMs: wholeUs(fault.atMs + downMs + 1) };
}

/** Returns `maxMs` of the user's settings, up to an hour, or its default. */
export function longestFaultMs({ limits }: PlanLimiter, { timersMs }: Observer): number {
  const { maxMs } = limits.autoFaults;
  if (maxMs !== undefined) return Math.min(maxMs, MAX_FAULT_MS);
  return Math.min(60_000, Math.max(5000, 3 * Math.max(...timersMs)));
}

/** Draws an integer from 1 to `max`. Each power of two is equally likely. */
export function logUniform(max: number, random: Random): number {
  const low = 2 ** random.below(32 - Math.clz32(max));
  return random.between(low, Math.min(max, 2 * low - 1));
}

/**
 * Guesses the time in ms after which the protocol reacts to a failure. That is usually its longest
 * timer. It can also be a shorter one, or a deadline that the code polls and that has no timer.
 */
export function drawTimeoutMs({ timersMs, programs }: Observer, random: Random): number {
  const longestMs = Math.max(10, ...timersMs);
  // The longest timer of a Node.js program is mostly housekeeping, such as closing idle sockets.
  if (programs.size > 0 && timersMs.size > 0) return Math.max(10, random.pick([...timersMs]));
  if (timersMs.size === 0 || random.chance(3, 4)) return longestMs;
  return random.chance(1, 3) ? 4 * longestMs : random.pick([...timersMs]);
}
