import { failDisks, restartProblem, type FailingDisk } from './failing-disk.ts';
import type { FaultKind } from './fault-kind.ts';
import { describeTarget } from './target.ts';

/**
 * Simulates a full disk: any write that would grow a file fails with ENOSPC. Reads, shorter writes,
 * renames, removals and syncs still work, but removing a file frees no space.
 */
export interface DiskFull extends FailingDisk {
  readonly kind: 'disk-full';
}

export const diskFull: FaultKind<DiskFull> = {
  isAwaited: () => true,
  problem: restartProblem,
  describe: ({ node }) => `disk-full ${describeTarget(node)}`,
  start: (site, action) =>
    failDisks(site, action, () => ({
      errorOf: (_, grows) => (grows ? 'ENOSPC' : undefined),
    })),
};
