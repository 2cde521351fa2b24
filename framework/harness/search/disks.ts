/** Gives the runs of a search disks on which a crash loses unsynced writes. */
import { diskProfiles, type Random } from '../../../sim/index.ts';
import type { Plan } from '../define/plan.ts';

const VOLATILE_DISKS = [...diskProfiles.values()].filter(({ unsynced }) => unsynced !== 'durable');

/** Returns the plan with one of the simulator's disk profiles that can lose writes. */
export function withVolatileDisk(plan: Plan, random: Random): Plan {
  return { ...plan, disk: random.pick(VOLATILE_DISKS).name, isDiskSearched: true };
}
