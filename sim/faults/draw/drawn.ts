import type { FaultAction } from '../kinds.ts';

/** Returns the faults of a generator as optional ones, because no check can rely on them. */
export function markDrawn(actions: readonly FaultAction[]): FaultAction[] {
  return actions.map((action) => ({ ...action, isOptional: true }));
}
