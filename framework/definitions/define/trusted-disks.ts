/** Finds the faults that wipe, damage or fail a disk on which a protocol relies. */
import {
  damagesDisks,
  type FaultAction,
  type FaultBudget,
  type World,
} from '../../../sim/index.ts';
import type { BrokenAssumption } from './assumptions.ts';
import { isDiskFailure } from '../../../sim/disk/disk-error.ts';

/** Declares that a protocol relies on its disks to keep what it has synced. */
export interface TrustedDisks {
  /** Matches the names of the disks whose complete loss the protocol survives. Default: none. */
  readonly expendable?: RegExp | undefined;
  /** Matches the names of the disks whose damage the protocol detects. Default: none. */
  readonly checksummed?: RegExp | undefined;
}

const WIPED: BrokenAssumption = { id: 'wiped disk', message: 'a disk keeps its synced files' };
const DAMAGED: BrokenAssumption = {
  id: 'damaged disk',
  message: 'a disk returns what was written',
};
const FAILING: BrokenAssumption = {
  id: 'failing disk',
  message: 'a node restarts after a disk error (give the fault a restartMs)',
  endsWithFaults: true,
};

/**
 * Returns the assumptions about disks that these faults break.
 * @param budget if it allows wipes or damage, the scenario demands that the code survives them
 */
export function brokenDiskAssumptions(
  faults: readonly FaultAction[],
  { expendable, checksummed }: TrustedDisks,
  budget: FaultBudget | undefined,
  world: World,
): BrokenAssumption[] {
  const hitsData = (fault: FaultAction, except?: RegExp): boolean => {
    const targets = 'node' in fault ? [fault.node].flat() : [];
    // A selector may stand for any node.
    return world
      .nodeIds()
      .filter((id) => targets.some((target) => target === id || typeof target !== 'string'))
      .map((id) => world.disk(id))
      .some(({ name, bytesWritten }) => bytesWritten > 0 && except?.test(name) !== true);
  };
  const { wipes = 0, damaged = 0 } = budget ?? {};
  const isWiped = faults.some(
    (one) => one.kind === 'crash' && one.wipe === true && hitsData(one, expendable),
  );
  const isDamaged = faults.some((one) => damagesDisks(one.kind) && hitsData(one, checksummed));
  // Code that handles the error needs no restart.
  const isFailing =
    isDiskFailure(world.kernel.failureCause) &&
    faults.some(
      (one) =>
        (one.kind === 'disk-error' || one.kind === 'disk-full') && one.restartMs === undefined,
    );
  return [
    ...(isFailing ? [FAILING] : []),
    ...(isWiped && wipes === 0 ? [WIPED] : []),
    ...(isDamaged && damaged === 0 ? [DAMAGED] : []),
  ];
}
