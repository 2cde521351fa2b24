import type { Scenario } from '../../framework/definitions/define/scenario.ts';
import {
  deposedServer,
  diskErrors,
  type LabCluster,
  lostLeaders,
  shortWindows,
  STEADY_LOAD,
} from '../standard-variants.ts';
import { type ChaosParams, groupNames, isCtrler, serversByGroup } from './chaos-plan.ts';
import { shardChaos } from './chaos.ts';

const lab: LabCluster<ChaosParams> = {
  chaos: shardChaos(2),
  groups: serversByGroup,
  isClerk: (client) => !isCtrler(client),
};

/** The variants of lab 5's chaos. */
export const variants: readonly Scenario[] = [
  shortWindows(lab, { ...STEADY_LOAD, clients: 4 }),
  deposedServer(lab, { ...STEADY_LOAD, ctrlers: 1 }),
  lostLeaders(lab, { ...STEADY_LOAD, clients: 4, ctrlers: 1 }, groupNames),
  diskErrors(lab),
];
