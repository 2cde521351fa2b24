import type { Env } from '../../sim/index.ts';
import type { FtHost, HostConfig } from './contract.ts';
import { Host } from './host.ts';
import { type HostRules, hostRules } from './log.ts';

/** The parts of VMware FT that a user's implementation or an injected bug can replace. */
export interface HostLayers {
  /**
   * Starts a host. A user's implementation exports this function and can ignore `rules`, which
   * exists to inject bugs into the reference implementation.
   */
  readonly makeFtHost: (env: Env, config: HostConfig, rules: HostRules) => FtHost;
  readonly rules: HostRules;
}

export const hostLayers: HostLayers = {
  makeFtHost: (env, config, rules) => new Host(env, config, rules),
  rules: hostRules,
};
