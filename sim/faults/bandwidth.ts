import type { FaultBase, FaultKind } from './fault-kind.ts';
import { describeShare, onMessages } from './message-rule.ts';
import type { Messages } from './target.ts';

/** Limits the bandwidth of links, so messages queue up and large ones take longer. */
export interface Bandwidth extends FaultBase, Messages {
  readonly kind: 'bandwidth';
  /** Capacity of each link, in payload bytes per ms. */
  readonly bytesPerMs: number;
}

export const bandwidth: FaultKind<Bandwidth> = {
  isAwaited: () => true,
  problem({ bytesPerMs }) {
    if (Number.isInteger(bytesPerMs) && bytesPerMs >= 1) return undefined;
    return { field: 'bytesPerMs', why: `expected a positive integer, got ${bytesPerMs}` };
  },
  describe: (action) =>
    `limit bandwidth to ${action.bytesPerMs} bytes/ms: ${describeShare(action)}`,
  start: (site, action) =>
    onMessages(site, action, () => {
      let freeAt = 0;
      return {
        shape(fate, _lane, bytes) {
          const startsAt = Math.max(site.kernel.now, freeAt);
          freeAt = startsAt + Math.ceil((bytes * 1000) / action.bytesPerMs);
          fate.delayUs += freeAt - site.kernel.now;
        },
      };
    }),
};
