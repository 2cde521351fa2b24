import { scale } from '../random/bits.ts';
import { overDisks, type DiskFault } from './disk-fault.ts';
import { rangeProblem, rangeText, type FaultKind } from './fault-kind.ts';
import { describeTarget } from './target.ts';

/** Adds a random delay to every fsync that starts while the fault is active. */
export interface DiskSlow extends DiskFault {
  readonly kind: 'disk-slow';
  /** Minimum and maximum extra delay, in integer ms. */
  readonly extraMs: readonly [number, number];
}

export const diskSlow: FaultKind<DiskSlow> = {
  isAwaited: () => true,
  problem: ({ extraMs }) => rangeProblem('extraMs', extraMs),
  describe: ({ node, extraMs }) => `disk-slow ${describeTarget(node)} by ${rangeText(extraMs)} ms`,
  start: (site, action) =>
    overDisks(site, action, (disk) => {
      const random = site.streams.stream(`fault/${action.id}/${disk.name}`);
      const [lo, hi] = action.extraMs;
      return { extraFsyncUs: () => (lo + scale(random.uint32(), hi - lo + 1)) * 1000 };
    }),
};
