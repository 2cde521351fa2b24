import type { FaultAction } from '../kinds.ts';

const drawn = new WeakSet<FaultAction>();

/** Records that one of Faultlab's generators has drawn these faults, and returns them. */
export function markDrawn(actions: FaultAction[]): FaultAction[] {
  for (const action of actions) drawn.add(action);
  return actions;
}

/** Returns true if a generator has returned this very object. No check can rely on such a fault. */
export function isDrawn(action: FaultAction): boolean {
  return drawn.has(action);
}
