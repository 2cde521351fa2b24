import type { Env } from '../../sim/index.ts';
import type { PbftConfig } from './contract.ts';
import { Replica } from './replica.ts';
import { type PbftRules, pbftRules } from './rules.ts';

/** The components of PBFT that a user's implementation or a known bug can replace. */
export interface PbftLayers {
  /**
   * Creates a replica. A user's implementation exports this function, and can ignore `rules`, which
   * exists to inject bugs into the reference replica and the client.
   */
  readonly makePbftReplica: (env: Env, config: PbftConfig, rules: PbftRules) => object;
  readonly rules: PbftRules;
}

export const pbftLayers: PbftLayers = {
  makePbftReplica: (env, config, rules) => new Replica(env, config, rules),
  rules: pbftRules,
};
