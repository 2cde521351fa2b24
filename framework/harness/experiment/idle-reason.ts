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
  // Without these facts, the fault may have been cancelled or may have picked no node.
  return healedMs !== undefined && targets.every(isConcrete) ? UNMET[action.kind] : undefined;
}

const NO_MESSAGE = 'no message was sent on its links while it lasted';

/** The reasons why a fault that has started on some nodes has met nothing. */
const UNMET: Partial<Record<FaultAction['kind'], string>> = {
  loss: NO_MESSAGE,
  delay: NO_MESSAGE,
  duplicate: NO_MESSAGE,
  cut: NO_MESSAGE,
  partition: NO_MESSAGE,
  clog: NO_MESSAGE,
  reorder: NO_MESSAGE,
  bandwidth: NO_MESSAGE,
  'disk-slow': 'its nodes waited for no fsync while it lasted',
  'crash-point': 'no node reached that point often enough',
  limp: 'ideal hardware cannot be slowed down; choose another with --hardware',
};
