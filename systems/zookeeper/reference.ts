import type { Env } from '../../sim/index.ts';
import type { ZooKeeperConfig, ZooKeeperServer } from './contract.ts';
import { Server, type ServerRules, serverRules } from './server.ts';
import { type TreeRules, treeRules } from './tree.ts';

/**
 * The parts of ZooKeeper that a user's implementation, a scenario or an injected bug can replace.
 */
export interface ZooKeeperLayers {
  /**
   * Creates a server. A user's implementation exports this function and can ignore `rules`, which
   * exists to inject bugs into the reference implementation.
   */
  readonly makeZooKeeperServer: (
    env: Env,
    config: ZooKeeperConfig,
    rules: ServerRules,
  ) => ZooKeeperServer;
  readonly rules: ServerRules & TreeRules;
  /**
   * Whether the run has an external store that clients update under a lock. A `fenced` store
   * rejects requests from former lock holders, and an `unfenced` one accepts them.
   */
  readonly lockedStore: 'none' | 'fenced' | 'unfenced';
  /** True if a run with that store has a client that never releases the lock. */
  readonly hasLostHolder: boolean;
}

export const zooKeeperLayers: ZooKeeperLayers = {
  makeZooKeeperServer: (env, config, rules) => new Server(env, config, rules),
  rules: { ...treeRules, ...serverRules },
  lockedStore: 'none',
  hasLostHolder: true,
};
