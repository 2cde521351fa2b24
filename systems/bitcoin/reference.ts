import type { Env } from '../../sim/index.ts';
import type { BitcoinConfig, BitcoinNode } from './contract.ts';
import { type BitcoinRules, bitcoinRules } from './ledger.ts';
import { Node } from './node.ts';

/** The replaceable parts of Bitcoin. */
export interface BitcoinLayers {
  /**
   * The function that an implementation exports. Only the reference implementation uses `rules`.
   */
  readonly makeBitcoinNode: (env: Env, config: BitcoinConfig, rules: BitcoinRules) => BitcoinNode;
  readonly rules: BitcoinRules;
}

export const bitcoinLayers: BitcoinLayers = {
  makeBitcoinNode: (env, config, rules) => new Node(env, config, rules),
  rules: bitcoinRules,
};
