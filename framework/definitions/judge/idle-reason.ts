import { factsOf } from '../../../sim/faults/facts.ts';
import { isConcrete, targetsOf } from '../../../sim/faults/target.ts';
import type { FaultAction } from '../../../sim/index.ts';

/**
 * Says why a fault had no effect, if its fields show that.
 * @param action the fault with the nodes that it has picked
 * @param healedMs the time at which the run cancelled all faults. Default: it is unknown
 */
export function idleReason(
  action: FaultAction,
  endMs: number,
  healedMs?: number,
): string | undefined {
  const { atMs } = action;
  const targets = targetsOf(action).map(({ target }) => target);
  if (atMs >= endMs)
    return `it was planned for ${atMs} ms, but the run ended at ${Math.round(endMs)} ms`;
  if (targets.some((target) => isConcrete(target) && target.length === 0))
    return /^\w+ random/.test(action.id)
      ? 'the service could spare no server'
      : `no node had that role at ${atMs} ms`;
  if (healedMs !== undefined && atMs >= healedMs)
    return `it was planned for ${atMs} ms, but all faults ended at ${Math.round(healedMs)} ms`;
  if ('types' in action && action.types !== undefined)
    return `no message had the type ${action.types.join(' or ')}`;
  if (action.kind === 'cut' && (action.from ?? action.to) !== undefined)
    return "it lost no message; on the labs' networks, this kind lets replies pass, unlike --cut";
  // Without these facts, the fault may have been cancelled or may have picked no node.
  return healedMs !== undefined && targets.every(isConcrete)
    ? factsOf(action.kind).whyUnmet
    : undefined;
}

/**
 * Returns true if a fault tests its target without changing the run. Code that never reads the wall
 * clock is immune to an offset, and a test may be meant to show that.
 */
export function mayBeIgnored({ kind }: FaultAction): boolean {
  return kind === 'clock';
}

/** Says why a fault that has met a message or a node has changed nothing. */
export function unchangedReason(action: FaultAction): string | undefined {
  return factsOf(action.kind).whyUnchanged;
}
