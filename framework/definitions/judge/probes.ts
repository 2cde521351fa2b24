import type { FaultAction } from '../../../sim/index.ts';
import type { RunState } from '../define/tester.ts';
import type { Probe } from '../define/check.ts';

/**
 * Returns a predicate for {@link Probe.when}. It is true for plans that have at least one fault of
 * the given kinds.
 */
export function withFault(...kinds: readonly FaultAction['kind'][]): NonNullable<Probe['when']> {
  return ({ faults }) => faults.some(({ kind }) => kinds.includes(kind));
}

/**
 * Returns {@link Probe.within} for a probe that one run in `n` reaches. Fewer than one in 10,000
 * sweeps of that size miss the probe by chance.
 */
export function oneRunIn(n: number): number {
  let seeds = 0;
  for (let missed = 1; missed >= 1e-4; missed *= 1 - 1 / n) seeds++;
  return seeds;
}

/** Ready-made {@link Probe.seen} functions for events that the simulator counts in every run. */
export const seen = {
  crash: ({ world }: RunState): boolean => world.crashes > 0,
  late: ({ world }: RunState): boolean => world.network.counters.late > 0,
  lost: ({ world }: RunState): boolean => world.network.counters.lost > 0,
  held: ({ world }: RunState): boolean => world.network.counters.held > 0,
  crashPoint: ({ world }: RunState): boolean =>
    world.faultsStarted.some(
      ({ id, kind }) => kind === 'crash-point' && !world.idleFaults.includes(id),
    ),
};

/** The standard probes for a chaos scenario in which servers crash. */
export const chaosProbes: readonly Probe[] = [
  { name: 'a server crashed', within: 20, when: withFault('crash'), seen: seen.crash },
  { name: 'a message was lost', within: oneRunIn(2), seen: seen.lost },
];
