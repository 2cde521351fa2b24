import type { Env } from '../../sim/index.ts';
import type { BitcoinConfig, BitcoinNode } from './contract.ts';
import { type BitcoinRules, bitcoinRules } from './ledger.ts';
import { Node } from './node.ts';

/** The parts of a Bitcoin node that a known bug or a user's implementation can replace. */
export interface BitcoinLayers {
  /**
   * Creates a node. A user's implementation exports this function, and can ignore `rules`, which
   * exists to inject known bugs into the reference implementation.
   */
  readonly makeBitcoinNode: (env: Env, config: BitcoinConfig, rules: BitcoinRules) => BitcoinNode;
  readonly rules: BitcoinRules;
}

export const bitcoinLayers: BitcoinLayers = {
  makeBitcoinNode: (env, config, rules) => new Node(env, config, rules),
  rules: bitcoinRules,
};
