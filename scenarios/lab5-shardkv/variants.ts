import type { Scenario } from '../../framework/definitions/define/scenario.ts';
import { deposedServer, type LabCluster, shortWindows, STEADY_LOAD } from '../standard-variants.ts';
import { type ChaosParams, isCtrler, serversByGroup } from './chaos-plan.ts';
import { shardChaos } from './chaos.ts';

const lab: LabCluster<ChaosParams> = {
  chaos: shardChaos(2),
  groups: serversByGroup,
  isClerk: (client) => !isCtrler(client),
};

/** The standard scenarios of the systems that apply to lab 5. */
export const variants: readonly Scenario[] = [
  shortWindows(lab, { ...STEADY_LOAD, clients: 4 }),
  deposedServer(lab, { ...STEADY_LOAD, ctrlers: 1 }),
];
