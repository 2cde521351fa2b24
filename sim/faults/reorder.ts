import { ppmProblem, type FaultBase, type FaultKind } from './fault-kind.ts';
import { describeShare, drawUs, happens, onMessages, shaping } from './message-rule.ts';
import type { Messages } from './target.ts';

/**
 * Reorders messages by delaying some of them, so that messages sent up to `windowMs` later can
 * arrive first.
 */
export interface Reorder extends FaultBase, Messages {
  readonly kind: 'reorder';
  readonly windowMs: number;
  /** Probability that a message is delayed, in parts per million. Default: 500,000. */
  readonly ppm?: number | undefined;
}

const DEFAULT_PPM = 500_000;

export const reorder: FaultKind<Reorder> = {
  isAwaited: () => true,
  problem({ windowMs, ppm }) {
    const isWindow = Number.isInteger(windowMs) && windowMs >= 1 && windowMs <= 3_600_000;
    if (isWindow) return ppmProblem('ppm', ppm);
    return { field: 'windowMs', why: `expected an integer from 1 to 3600000 ms, got ${windowMs}` };
  },
  describe: (action) =>
    `reorder ${describeShare(action, action.ppm ?? DEFAULT_PPM)} within ${action.windowMs} ms`,
  start(site, action) {
    const { id, windowMs, ppm = DEFAULT_PPM } = action;
    const shape = shaping(site, id, (fate, draws) => {
      const waits = happens(draws, ppm);
      const extraUs = drawUs(draws, [1, windowMs]);
      if (waits) fate.delayUs += extraUs;
    });
    return onMessages(site, action, shape);
  },
};
