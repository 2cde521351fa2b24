/** Finds the faults that wipe or damage a disk on which a protocol relies. */
import {
  damagesDisks,
  type FaultAction,
  type FaultBudget,
  type World,
} from '../../../sim/index.ts';
import type { BrokenAssumption } from './assumptions.ts';

/** Declares that a protocol relies on its disks to keep what it has synced. */
export interface TrustedDisks {
  /** Matches the names of the disks whose complete loss the protocol survives. Default: none. */
  readonly expendable?: RegExp | undefined;
}

const WIPED: BrokenAssumption = { id: 'wiped disk', message: 'a disk keeps its synced files' };
const DAMAGED: BrokenAssumption = {
  id: 'damaged disk',
  message: 'a disk returns what was written',
};

/**
 * Returns the assumptions about disks that these faults break.
 * @param budget if it allows wipes or damage, the scenario demands that the code survives them
 */
export function brokenDiskAssumptions(
  faults: readonly FaultAction[],
  { expendable }: TrustedDisks,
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
  const isDamaged = faults.some((one) => damagesDisks(one.kind) && hitsData(one));
  return [
    ...(isWiped && wipes === 0 ? [WIPED] : []),
    ...(isDamaged && damaged === 0 ? [DAMAGED] : []),
  ];
}
