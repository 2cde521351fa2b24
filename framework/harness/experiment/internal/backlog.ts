import type { World } from '../../../../sim/index.ts';

/** Deadlines allow for a timeout of this length, which is the longest of any profile. */
const USUAL_TIMEOUT_US = 1_000_000;

/**
 * Returns the time in ms until the work that faults have held up has ended: steps, disk operations,
 * and calls whose default timeout an experiment has stretched to cover its latency.
 */
export function backlogMsOf(world: World): number {
  const endsUs = world
    .nodeIds()
    .flatMap((id) => [
      world.disk(id).delayedUntilUs,
      world.machine(id).currentIncarnation?.readyAt ?? 0,
    ])
    .concat(world.rpc.defaultTimeoutsEndUs - USUAL_TIMEOUT_US)
    // A paused node is never ready.
    .filter(Number.isFinite);
  return Math.ceil(Math.max(0, Math.max(...endsUs) - world.kernel.now) / 1000);
}
