import type { Env } from '../../sim/index.ts';
import type { ZooKeeperConfig, ZooKeeperServer } from './contract.ts';
import { Server, type ServerRules, serverRules } from './server.ts';
import { type TreeRules, treeRules } from './tree.ts';

/** The replaceable parts of ZooKeeper. */
export interface ZooKeeperLayers {
  /**
   * The function that an implementation exports. Only the reference implementation and the tree use
   * `rules`.
   */
  readonly makeZooKeeperServer: (
    env: Env,
    config: ZooKeeperConfig,
    rules: ServerRules,
  ) => ZooKeeperServer;
  readonly rules: ServerRules & TreeRules;
  /** The external store that the lock recipe protects. A fenced store rejects old lock holders. */
  readonly lockedStore: 'none' | 'fenced' | 'unfenced';
}

export const zooKeeperLayers: ZooKeeperLayers = {
  makeZooKeeperServer: (env, config, rules) => new Server(env, config, rules),
  rules: { ...treeRules, ...serverRules },
  lockedStore: 'none',
};
