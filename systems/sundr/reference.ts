import type { Env } from '../../sim/index.ts';
import { Client, type SundrRules, sundrRules } from './client.ts';
import type { SundrClient, SundrClientConfig } from './contract.ts';

/** The replaceable parts of SUNDR. */
export interface SundrLayers {
  /**
   * The function that an implementation exports. Only the reference implementation uses `rules`.
   */
  readonly makeSundrClient: (env: Env, config: SundrClientConfig, rules: SundrRules) => SundrClient;
  readonly rules: SundrRules;
}

export const sundrLayers: SundrLayers = {
  makeSundrClient: (env, config, rules) => new Client(env, config, rules),
  rules: sundrRules,
};
