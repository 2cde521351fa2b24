import type { FaultBase, FaultKind } from './fault-kind.ts';
import { flapping, flapProblem, flapText, type FlapMs } from './flapping.ts';
import { describeEnds, describeShare, onMessages } from './message-rule.ts';
import type { Messages } from './target.ts';

/** Drops messages in one direction or both, optionally only those of certain types. */
export interface Cut extends FaultBase, Messages {
  readonly kind: 'cut';
  /** If set, the links alternate between cut and open for these durations. */
  readonly flapMs?: FlapMs | undefined;
}

export const cut: FaultKind<Cut> = {
  isAwaited: () => true,
  problem: ({ flapMs }) => flapProblem(flapMs),
  describe(action, style) {
    // In labrpc, a reply travels on the connection of its request, whatever its own direction.
    const isOneWay = (action.from ?? action.to) !== undefined && action.types === undefined;
    const flaps = flapText(action.flapMs);
    if (style !== 'labrpc' || !isOneWay) return `cut ${describeShare(action)}${flaps}`;
    return `cut all calls${describeEnds(action)} (both request and reply)${flaps}`;
  },
  start: (site, action) =>
    flapping(site, action.id, action.flapMs, () =>
      onMessages(site, action, () => ({ isCut: true })),
    ),
};
