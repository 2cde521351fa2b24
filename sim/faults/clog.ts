import type { FaultBase, FaultKind } from './fault-kind.ts';
import { describeShare, onMessages } from './message-rule.ts';
import type { Messages } from './target.ts';

/** Holds arriving messages while the fault is active, and delivers them in order when it ends. */
export interface Clog extends FaultBase, Messages {
  readonly kind: 'clog';
}

export const clog: FaultKind<Clog> = {
  isAwaited: () => true,
  describe: (action) => `hold back ${describeShare(action)} for later delivery`,
  start(site, action) {
    const held: (() => void)[] = [];
    const holds = (release: () => void): void => void held.push(release);
    const lift = onMessages(site, action, () => ({ holds }));
    return () => {
      lift();
      for (const release of held.splice(0)) release();
    };
  },
};
