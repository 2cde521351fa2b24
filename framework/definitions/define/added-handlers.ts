import type { World } from '../../../sim/index.ts';

const handlers = new WeakMap<World, Set<string>>();

/** Returns the RPC handlers that a user has added to the labs of a run. The labs fill this set. */
export function addedHandlersOf(world: World): Set<string> {
  if (!handlers.has(world)) handlers.set(world, new Set());
  return handlers.get(world)!;
}
