import { scale } from '../random/bits.ts';
import { rangeProblem, type FaultBase, type FaultKind } from './fault-kind.ts';
import { describeShare, onMessages } from './message-rule.ts';
import type { Messages } from './target.ts';

/**
 * Gives each link a priority in the form of a fixed extra delay, drawn once from 0 to `windowMs`.
 * Messages on one link then consistently arrive before those on another, whereas independent random
 * delays would interleave them.
 *
 * This implements priority scheduling (Burckhardt et al., "A Randomized Scheduler with
 * Probabilistic Guarantees of Finding Bugs", 2010). The paper's priority changes are separate
 * faults: a `delay` of `windowMs` puts one link behind all others, and a `pause` stops one node for
 * `windowMs`.
 */
export interface Priorities extends FaultBase, Messages {
  readonly kind: 'priorities';
  /** Maximum extra delay of a link, in integer ms. */
  readonly windowMs: number;
}

export const priorities: FaultKind<Priorities> = {
  isAwaited: () => true,
  problem: ({ windowMs }) => rangeProblem('windowMs', [1, windowMs]),
  describe: (action) => `priorities within ${action.windowMs} ms: ${describeShare(action)}`,
  start: (site, action) =>
    onMessages(site, action, (link) => {
      const draw = site.streams.stream(`fault/${action.id}/${link.name}`).uint32();
      const laterUs = scale(draw, action.windowMs * 1000 + 1);
      return { shape: (fate) => void (fate.delayUs += laterUs) };
    }),
};
