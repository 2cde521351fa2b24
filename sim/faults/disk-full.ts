import { failDisks, failingDiskProblem, type FailingDisk } from './failing-disk.ts';
import { flagProblem, type FaultKind } from './fault-kind.ts';
import { describeTarget } from './target.ts';

/**
 * Simulates a full disk: any write that would grow a file fails with ENOSPC. Reads, shorter writes,
 * renames, removals and syncs still work, but removing a file frees no space.
 */
export interface DiskFull extends FailingDisk {
  readonly kind: 'disk-full';
  /**
   * If true, the disk fills up only during the next write with which a Node.js program extends a
   * file. As on Linux, that write stores a part of its bytes and reports no error. Default: false.
   */
  readonly shortWrite?: boolean | undefined;
}

export const diskFull: FaultKind<DiskFull> = {
  isAwaited: () => true,
  problem: (action) => failingDiskProblem(action) ?? flagProblem('shortWrite', action.shortWrite),
  describe({ node, shortWrite, nth = 1 }) {
    const from = nth === 1 ? '' : `, from write number ${nth}`;
    const short = shortWrite === true ? ', after a short write' : '';
    return `disk-full ${describeTarget(node)}${from}${short}`;
  },
  start: (site, action) =>
    failDisks(site, action, () => {
      const { shortWrite = false, nth = 1 } = action;
      let isFull = !shortWrite && nth === 1;
      let writes = 0;
      return {
        errorOf(_, grows) {
          if (grows && !shortWrite && ++writes === nth) isFull = true;
          return grows && isFull ? 'ENOSPC' : undefined;
        },
        fillsWith(writePart) {
          if (isFull || !shortWrite || ++writes < nth) return false;
          writePart();
          isFull = true;
          return true;
        },
      };
    }),
};
