import type { World } from '../../../sim/index.ts';

/** Returns the time until all steps in progress and all delayed disk operations end, in ms. */
export function backlogMsOf(world: World): number {
  const endsUs = world
    .nodeIds()
    .flatMap((id) => [world.disk(id).delayedUntilUs, world.machine(id).life?.readyAt ?? 0])
    // A paused node is never ready.
    .filter(Number.isFinite);
  return Math.ceil(Math.max(0, Math.max(...endsUs) - world.kernel.now) / 1000);
}
