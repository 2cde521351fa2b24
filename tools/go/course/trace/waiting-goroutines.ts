/** Chooses the blocked goroutines that the report of a stall lists. */
import { AWAITED, mergeBlocked, type BlockedGoroutines } from '../test-output.ts';
import type { ConvertedTrace } from './convert-trace.ts';

/** A background goroutine that has waited for less than this many ms is still doing its work. */
const IDLE_MS = 1000;

/**
 * Returns the calls for which the test may be waiting, and the other goroutines that have stopped.
 * It leaves out the latter on crashed servers, which until 2025 stay in the test's process.
 * @param blocked the single goroutines of a traced run
 */
export function waitingGoroutines(
  blocked: readonly BlockedGoroutines[],
  { actorOf }: Pick<ConvertedTrace, 'actorOf'>,
): BlockedGoroutines[] {
  const waiting = blocked.flatMap((goroutine) => {
    const { servers: [owner = ''] = [], stack, reason, waitedMs } = goroutine;
    const actor = owner.startsWith('#') ? actorOf(Number(owner.slice(1))) : undefined;
    const isAwaited = stack.some((frame) => AWAITED.test(frame.function));
    // An RPC to a server that is cut off takes seconds to fail.
    const hasStopped = reason === 'a busy loop' || (reason !== 'RPC' && waitedMs >= IDLE_MS);
    if (!isAwaited && (!hasStopped || actor?.isUp === false)) return [];
    if (actor === undefined) return [goroutine];
    return [{ ...goroutine, servers: [actor.isUp ? actor.node : `the killed ${actor.node}`] }];
  });
  return mergeBlocked(waiting);
}
