import type { Scenario } from '../../framework/definitions/define/scenario.ts';
import { diskErrors, type LabCluster, shortWindows } from '../standard-variants.ts';
import type { ChaosParams } from './chaos-plan.ts';
import { mapReduceChaos } from './chaos.ts';
import { workerIds } from './cluster.ts';

const lab: LabCluster<ChaosParams> = {
  chaos: mapReduceChaos('shared'),
  groups: ({ workers }) => [workerIds(workers)],
  isClerk: () => false,
};

/** The variants of lab 1's chaos. Only the errors of a worker's own disk must be survived. */
export const variants: readonly Scenario[] = [
  shortWindows(lab),
  diskErrors({ ...lab, chaos: mapReduceChaos('local') }),
];
