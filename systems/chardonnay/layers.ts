import type { Env } from '../../sim/index.ts';
import type { DatabaseClient, Layout, RangeReplica, RangeServerConfig } from './contract.ts';
import type { ChardonnayRules } from './rules.ts';

/** The replaceable parts of Chardonnay. Only the reference implementation uses `rules`. */
export interface ChardonnayLayers {
  readonly makeRangeServer: (
    env: Env,
    config: RangeServerConfig,
    rules: ChardonnayRules,
  ) => RangeReplica;
  readonly makeChardonnayClient: (
    env: Env,
    layout: Layout,
    rules: ChardonnayLayers['rules'],
  ) => DatabaseClient;
  readonly rules: ChardonnayRules & {
    /** Returns true to run the client of the known bug CD1. */
    readsEpochFirst(): boolean;
  };
}
