/** Measures the limits on Go code in the time for which its node has not been paused. */
import type { Env } from '../../../sim/index.ts';
import { pausedMsOf } from '../../../sim/machine/incarnation-env.ts';

/** Returns a reading of the node's monotonic clock without its pauses, in ms. */
export function runningMs(
  env: Pick<Env, 'id' | 'monotonic'>,
  monotonicMs: number = env.monotonic(),
): number {
  return monotonicMs - pausedMsOf(env);
}

/**
 * Calls `action` once the node has been running for another `ms`, if `isNeeded` still holds.
 * @param nowMs the present reading of the node's monotonic clock
 */
export function afterRunning(
  env: Env,
  nowMs: number,
  ms: number,
  isNeeded: () => boolean,
  action: () => void,
): void {
  const [dueMs, pausedMs] = [runningMs(env, nowMs) + ms, pausedMsOf(env)];
  const check = (): void => {
    if (!isNeeded()) return;
    const leftMs = pausedMsOf(env) === pausedMs ? 0 : Math.ceil(dueMs - runningMs(env));
    if (leftMs > 0) env.setTimer(leftMs, check);
    else action();
  };
  env.setTimer(ms, check);
}
