import type { Scenario } from '../../harness/define/scenario.ts';
import { deposedServer, type LabCluster, shortWindows } from '../standard-variants.ts';
import { serverIds } from '../lab3-raft/cluster.ts';
import type { ChaosParams } from './chaos/chaos-plan.ts';
import { kvRaftChaos } from './chaos/chaos.ts';

const lab: LabCluster<ChaosParams> = {
  chaos: kvRaftChaos(3),
  groups: ({ servers }) => [serverIds(servers)],
  isClerk: () => true,
};

/** The standard scenarios of the systems that apply to lab 4. */
export const variants: readonly Scenario[] = [
  shortWindows(lab, { thinkMs: 60 }),
  deposedServer(lab, { servers: 5 }),
];
