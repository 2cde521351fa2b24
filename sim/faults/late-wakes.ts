import { rangeProblem, rangeText, type FaultBase, type FaultKind } from './fault-kind.ts';
import { drawUs } from './message-rule.ts';

/**
 * Delays tasks on all nodes when they wake from a signal or a channel, and before they acquire a
 * lock. Other tasks can then overtake them, as on a busy machine.
 */
export interface LateWakes extends FaultBase {
  readonly kind: 'late-wakes';
  /** Minimum and maximum delay, in integer ms. */
  readonly lateMs: readonly [number, number];
}

export const lateWakes: FaultKind<LateWakes> = {
  isAwaited: () => true,
  problem: ({ lateMs }) => rangeProblem('lateMs', lateMs),
  describe: ({ lateMs }) => `delay task wake-ups by ${rangeText(lateMs)} ms`,
  start(site, { id, lateMs }) {
    const lifts = site.targets().map((name) => {
      const draws = site.streams.stream(`fault/${id}/${name}`);
      return site.machine(name).wakeLate(() => {
        site.matched(id);
        return drawUs(draws, lateMs);
      });
    });
    return () => {
      for (const lift of lifts) lift();
    };
  },
};
