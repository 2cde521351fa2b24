import { ChardonnayClient } from './client.ts';
import type { ChardonnayLayers } from './layers.ts';
import { chardonnayRules } from './rules.ts';
import { RangeServer } from './server.ts';

export const chardonnayLayers: ChardonnayLayers = {
  makeRangeServer: (env, config, rules) => new RangeServer(env, config, rules),
  makeChardonnayClient: (env, layout, rules) => new ChardonnayClient(env, layout, rules),
  rules: chardonnayRules,
  hasDryRun: true,
  hasGeneralTransactions: true,
};
