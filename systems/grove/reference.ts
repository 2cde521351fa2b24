import type { Env } from '../../sim/index.ts';
import { anyMember, type Choose } from '../parts/group-client.ts';
import type { ReplicaConfig } from './contract.ts';
import { Replica } from './replica.ts';
import { type GroveRules, groveRules } from './rules.ts';

/** The replaceable parts of Grove's store. */
export interface GroveLayers {
  /**
   * The function that an implementation exports. Only the reference implementation uses `rules`.
   */
  readonly makeGroveReplica: (env: Env, config: ReplicaConfig, rules: GroveRules) => unknown;
  readonly rules: GroveRules;
  /** Chooses the replica to which a client sends a read. */
  readonly asked: Choose;
}

export const groveLayers: GroveLayers = {
  makeGroveReplica: (env, config, rules) => new Replica(env, config, rules),
  rules: groveRules,
  asked: anyMember,
};
