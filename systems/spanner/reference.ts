import type { Env } from '../../sim/index.ts';
import type { SpannerReplica, SpannerReplicaConfig } from './contract.ts';
import { Replica } from './replica.ts';
import { type SpannerRules, spannerRules } from './rules.ts';

/** The replaceable parts of Spanner. */
export interface SpannerLayers {
  /**
   * The function that an implementation exports. Only the reference implementation uses `rules`.
   */
  readonly makeSpannerReplica: (
    env: Env,
    config: SpannerReplicaConfig,
    rules: SpannerRules,
  ) => SpannerReplica;
  readonly rules: SpannerRules;
}

export const spannerLayers: SpannerLayers = {
  makeSpannerReplica: (env, config, rules) => new Replica(env, config, rules),
  rules: spannerRules,
};
