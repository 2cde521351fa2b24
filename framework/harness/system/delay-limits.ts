/** Compares the latency of an experiment with the timeouts that a protocol relies on. */
import type { BrokenAssumption } from '../define/assumptions.ts';
import type { Plan } from '../define/plan.ts';
import { longestDelayMs } from '../experiment/regions.ts';

/** @param limits the longest round trip that each timeout allows, by parameter or phrase */
export function exceededDelayLimits(
  { faults, params, checksProgress }: Plan,
  limits: Readonly<Record<string, number>> = {},
): BrokenAssumption[] {
  // A scenario's own delays are meant to trip timeouts.
  if (checksProgress !== true) return [];
  const delays = faults.filter((fault) => fault.kind === 'delay');
  const delayAt = (ms: number): number =>
    longestDelayMs(delays.filter(({ atMs, untilMs = Infinity }) => atMs <= ms && ms < untilMs));
  const roundTripMs = 2 * Math.max(0, ...delays.map(({ atMs }) => delayAt(atMs)));
  return Object.entries(limits)
    .filter(([, limitMs]) => roundTripMs > limitMs)
    .map(([name, limitMs]) => {
      const timeout = name in params ? `${name}=${JSON.stringify(params[name])}` : name;
      const limit = `${Math.floor(limitMs)} ms, the limit for ${timeout}`;
      const message = `a round trip takes at most ${limit}`;
      return { id: `delay of ${name}`, message, endsWithFaults: true };
    });
}
