import type { Phases } from '../../framework/definitions/define/phases.ts';
import type { Scenario } from '../../framework/definitions/define/scenario.ts';
import { diskErrors, type LabCluster } from '../standard-variants.ts';
import { SERVER } from './cluster.ts';
import { kvChaos } from './kv-chaos.ts';

const lab: LabCluster<Phases> = {
  chaos: kvChaos,
  groups: () => [[SERVER]],
  isClerk: () => true,
};

/** The variants of lab 2's chaos. */
export const variants: readonly Scenario[] = [diskErrors(lab)];
