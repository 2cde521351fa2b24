import type { Env } from '../../sim/index.ts';
import type { DatabaseClient, Layout, RangeReplica, RangeServerConfig } from './contract.ts';
import type { ChardonnayRules } from './rules.ts';

/**
 * The parts of Chardonnay that a known bug or a user's implementation can replace. `rules` exists
 * to inject known bugs into the reference implementation.
 */
export interface ChardonnayLayers {
  readonly makeRangeServer: (
    env: Env,
    config: RangeServerConfig,
    rules: ChardonnayRules,
  ) => RangeReplica;
  readonly makeChardonnayClient: (
    env: Env,
    layout: Layout,
    rules: ChardonnayRules,
  ) => DatabaseClient;
  readonly rules: ChardonnayRules;
  /** True if the implementation has the part `dry-run`. */
  readonly hasDryRun: boolean;
  /** True if the implementation has the part `general-transactions`. */
  readonly hasGeneralTransactions: boolean;
}
