import type { Scenario } from '../../framework/definitions/define/scenario.ts';
import { diskErrors, type LabCluster, lostLeaders, shortWindows } from '../standard-variants.ts';
import type { ChaosParams } from './chaos/chaos-plan.ts';
import { raftChaos } from './chaos/chaos.ts';
import { serverIds } from './server-ids.ts';

const lab: LabCluster<ChaosParams> = {
  chaos: raftChaos(3),
  groups: ({ servers }) => [serverIds(servers)],
  // The clients call `start` directly, without the network.
  isClerk: () => false,
};

/** The variants of lab 3's chaos. */
export const variants: readonly Scenario[] = [
  shortWindows(lab, { thinkMs: 300 }),
  lostLeaders(lab),
  diskErrors(lab),
];
