import type { JsonObject } from '../../framework/definitions/define/plan.ts';
import { MAX_TIME_MS } from '../../framework/harness/experiment/amounts.ts';

/** A node validates its whole chain after each restart, so a run's cost is quadratic in this. */
const MAX_BLOCKS = 1000;

/** Returns the parameters that slow a blockchain down if an experiment would have more blocks. */
export function withBoundedChain(
  timeMs: number,
  { blockMs, convergeMs }: { readonly blockMs: number; readonly convergeMs: number },
): JsonObject {
  const factor = Math.ceil(timeMs / (MAX_BLOCKS * blockMs));
  return factor > 1
    ? { blockMs: factor * blockMs, convergeMs: Math.min(MAX_TIME_MS, factor * convergeMs) }
    : {};
}
