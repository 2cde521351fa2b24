import type { UnderWay } from '../network/link-rules.ts';
import { scale } from '../random/bits.ts';
import type { FaultBase, FaultKind } from './fault-kind.ts';
import { describeShare, onMessages } from './message-rule.ts';
import type { Messages } from './target.ts';

/**
 * Limits the number of messages in flight on a link. When the link is full, a new message evicts a
 * random in-flight message, so overload can drop any message and not only the newest.
 */
export interface Capacity extends FaultBase, Messages {
  readonly kind: 'capacity';
  /** Maximum number of messages in flight on each link. */
  readonly messages: number;
}

export const capacity: FaultKind<Capacity> = {
  isAwaited: () => true,
  problem({ messages }) {
    if (Number.isInteger(messages) && messages >= 1) return undefined;
    return { field: 'messages', why: `expected a positive integer, got ${messages}` };
  },
  describe: (action) => `limit to ${action.messages} messages in flight: ${describeShare(action)}`,
  start: (site, action) =>
    onMessages(site, action, (link) => {
      const draws = site.streams.stream(`fault/${action.id}/${link.name}`);
      let underWay: UnderWay[] = [];
      let victim = 0;
      let wasFull = false;
      site.changesIf(action.id, () => wasFull);
      return {
        // Pick the message to evict even if the link is not full. Every message then consumes one
        // random draw, so later draws do not depend on how full the link was.
        shape: () => void (victim = scale(draws.uint32(), action.messages)),
        sent(flight) {
          // Stop counting replies whose caller has crashed. `arrived` is never called for them.
          underWay = underWay.filter(({ receiver }) => receiver?.alive !== false);
          if (underWay.length >= action.messages) {
            wasFull = true;
            for (const evicted of underWay.splice(victim, 1)) evicted.isEvicted = true;
          }
          underWay.push(flight);
        },
        arrived: (flight) => void (underWay = underWay.filter((other) => other !== flight)),
      };
    }),
};
