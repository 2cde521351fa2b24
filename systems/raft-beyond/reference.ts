import type { Env } from '../../sim/index.ts';
import type { RaftNode, RaftNodeConfig } from './contract.ts';
import { StoreNode } from './node.ts';
import { type ExtensionRules, extensionRules } from './rules.ts';

/** The replaceable parts of production Raft. */
export interface RaftNodeLayers {
  /**
   * The function that an implementation exports. Only the reference implementation uses `rules`.
   */
  readonly makeRaftNode: (env: Env, config: RaftNodeConfig, rules: ExtensionRules) => RaftNode;
  readonly rules: ExtensionRules;
}

export const raftNodeLayers: RaftNodeLayers = {
  makeRaftNode: (env, config, rules) => new StoreNode(env, config, rules),
  rules: extensionRules,
};
