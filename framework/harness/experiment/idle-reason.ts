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
  return healedMs !== undefined && targets.every(isConcrete) ? UNMET[action.kind] : undefined;
}

/** Says why a fault that has met a message or a node has changed nothing. */
export function unchangedReason(action: FaultAction): string | undefined {
  return UNCHANGED[action.kind];
}

const UNCHANGED: Partial<Record<FaultAction['kind'], string>> = {
  loss: 'it lost no message that would have arrived',
  delay: 'it delayed no message',
  duplicate: 'it duplicated no message',
  reorder: 'it held no message',
  corrupt: 'it corrupted no message',
  clock: 'its nodes did not read the wall clock, and timers ignore an offset; try a drift',
  capacity: 'no link was full',
  pause: 'its nodes had nothing to do while it lasted',
  slow: 'its nodes had nothing to do while it lasted',
  buggify: 'no call of env.buggify returned true',
};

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
  'disk-error': 'no disk operation failed; its nodes may have made few or none',
  'crash-point': 'no node reached that point often enough',
  limp: 'ideal hardware cannot be slowed down; choose another with --hardware',
};
