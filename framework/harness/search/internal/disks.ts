/**
 * Gives the runs of a search disks on which a crash loses unsynced writes. A search replaces no
 * other profile, because those also set what a protocol may assume, such as the timeout of a call.
 */
import type { Random } from '../../../../sim/index.ts';
import type { AutoFaultKind } from '../../../definitions/define/auto-faults.ts';
import type { Plan } from '../../../definitions/define/plan.ts';

/** The profiles of the setting `unsynced`. None of them leaves a hole in a file. */
const UNSYNCED_DISKS = ['lossy', 'torn', 'torn-4096', 'reordered'];

export function withSearchedDisk(plan: Plan, disk: string): Plan {
  return { ...plan, disk, isDiskSearched: true };
}

/**
 * Returns the plan with a disk profile that can lose writes.
 * @param on the settings of the search, which include `unsynced` or `writeback`
 */
export function withVolatileDisk(plan: Plan, on: readonly AutoFaultKind[], random: Random): Plan {
  const usual = random.pick(UNSYNCED_DISKS);
  const isWriteback = on.includes('writeback') && (!on.includes('unsynced') || random.chance(1, 3));
  return withSearchedDisk(plan, isWriteback ? 'writeback' : usual);
}
