import type { Env } from '../../sim/index.ts';
import type { PbftConfig } from './contract.ts';
import { Replica } from './replica.ts';
import { type PbftRules, pbftRules } from './rules.ts';

/** The replaceable parts of PBFT. */
export interface PbftLayers {
  /**
   * The function that an implementation exports. Only the reference implementation and the client
   * use `rules`.
   */
  readonly makePbftReplica: (env: Env, config: PbftConfig, rules: PbftRules) => object;
  readonly rules: PbftRules;
}

export const pbftLayers: PbftLayers = {
  makePbftReplica: (env, config, rules) => new Replica(env, config, rules),
  rules: pbftRules,
};
