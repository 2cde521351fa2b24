import type { Scenario } from '../../framework/definitions/define/scenario.ts';
import { type LabCluster, shortWindows } from '../standard-variants.ts';
import type { ChaosParams } from './chaos-plan.ts';
import { mapReduceChaos } from './chaos.ts';
import { workerIds } from './cluster.ts';

const lab: LabCluster<ChaosParams> = {
  chaos: mapReduceChaos('shared'),
  groups: ({ workers }) => [workerIds(workers)],
  isClerk: () => false,
};

/** The standard scenarios of the systems that apply to lab 1. */
export const variants: readonly Scenario[] = [shortWindows(lab)];
