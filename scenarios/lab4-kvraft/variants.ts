import type { Scenario } from '../../framework/definitions/define/scenario.ts';
import {
  deposedServer,
  diskErrors,
  type LabCluster,
  lostLeaders,
  shortWindows,
  STEADY_LOAD,
} from '../standard-variants.ts';
import { serverIds } from '../lab3-raft/server-ids.ts';
import type { ChaosParams } from './chaos/chaos-plan.ts';
import { kvRaftChaos } from './chaos/chaos.ts';

const lab: LabCluster<ChaosParams> = {
  chaos: kvRaftChaos(3),
  groups: ({ servers }) => [serverIds(servers)],
  isClerk: () => true,
};

/** The variants of lab 4's chaos. */
export const variants: readonly Scenario[] = [
  shortWindows(lab, { ...STEADY_LOAD, thinkMs: 60 }),
  deposedServer(lab, { ...STEADY_LOAD, servers: 5 }),
  lostLeaders(lab, { ...STEADY_LOAD, clients: 3, keys: 3 }),
  diskErrors(lab),
];
