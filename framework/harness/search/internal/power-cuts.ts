/**
 * Crashes a node right after a write that it has not synced. The next fsync usually follows within
 * a millisecond, so a crash at any other step rarely loses or tears anything.
 */
import type { Strategy } from './injector.ts';

const MAX_CUTS = 8;

export const powerCuts: Strategy = (injector) => {
  const { random, survey } = injector;
  // A run picks one type of write. In half of the runs, a rare type is as likely as a common one.
  const writes = survey.unsyncedWrites;
  const type = random.pick(random.chance(1, 2) ? writes : [...new Set(writes)]);
  const { length } = writes.filter((other) => other === type);
  // Some writes must get through, or a node that writes when it starts would never recover.
  const odds = Math.max(2, Math.ceil(length / random.pick([2, 4, 8])));
  let left = MAX_CUTS;
  return {
    onStep({ node, write, writeType }) {
      if (writeType !== type || left === 0 || !injector.canName(node)) return;
      if (!random.chance(1, odds)) return;
      const downMs = random.chance(1, 2) ? 1 : injector.drawMs(0, 1);
      const point = { kind: 'crash-point', node, ...write, when: 'after', downMs } as const;
      if (injector.add(point, downMs) !== undefined) left--;
    },
  };
};
