import type { Env } from '../../sim/index.ts';
import type { FtHost, HostConfig } from './contract.ts';
import { Host } from './host.ts';
import { type HostRules, hostRules } from './log.ts';

/** The replaceable parts of VMware FT. */
export interface HostLayers {
  /**
   * The function that an implementation exports. Only the reference implementation uses `rules`.
   */
  readonly makeFtHost: (env: Env, config: HostConfig, rules: HostRules) => FtHost;
  readonly rules: HostRules;
}

export const hostLayers: HostLayers = {
  makeFtHost: (env, config, rules) => new Host(env, config, rules),
  rules: hostRules,
};
