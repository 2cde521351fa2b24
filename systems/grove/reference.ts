import type { Env } from '../../sim/index.ts';
import { anyMember, type Choose } from '../parts/group-client.ts';
import type { ReplicaConfig } from './contract.ts';
import { Replica } from './replica.ts';
import { type GroveRules, groveRules } from './rules.ts';

/** The parts of Grove's store that a known bug, a scenario or a user's code can replace. */
export interface GroveLayers {
  /**
   * Starts a replica. A user's implementation exports this function, and can ignore `rules`,
   * through which known bugs change the reference implementation.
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
