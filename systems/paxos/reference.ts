import type { Env } from '../../sim/index.ts';
import type { PaxosConfig, PaxosPeer } from './contract.ts';
import { Paxos, type PaxosRules, paxosRules } from './paxos.ts';
import { Store, type StoreConfig } from './store.ts';

/** The components of Paxos that a user's implementation or a known bug can replace. */
export interface PaxosLayers {
  /**
   * Creates a peer. A user's implementation exports this function, and can ignore `rules`, which
   * exists to inject bugs into the reference implementation.
   */
  readonly makePaxosPeer: (env: Env, config: PaxosConfig, rules: PaxosRules) => PaxosPeer;
  readonly rules: PaxosRules;
  readonly makeStore: (env: Env, config: StoreConfig) => Store;
  /** What a server offers to clients: the key/value store, or agreement on single values. */
  readonly service: 'store' | 'values';
}

export const paxosLayers: PaxosLayers = {
  makePaxosPeer: (env, config, rules) => new Paxos(env, config, rules),
  rules: paxosRules,
  makeStore: (env, config) => new Store(env, config),
  service: 'store',
};

/** Returns the reason why a run with these layers cannot have a stable leader, if there is one. */
export function stableLeaderProblem({ makePaxosPeer, service }: PaxosLayers): string | undefined {
  if (makePaxosPeer !== paxosLayers.makePaxosPeer) {
    return (
      'only the reference implementation has a stable leader, but this run replaces its ' +
      'makePaxosPeer; leave out stableLeader'
    );
  }
  return service === 'store'
    ? undefined
    : 'the leader orders the commands of the store, but this scenario agrees on single values; ' +
        'use paxos/chaos';
}
