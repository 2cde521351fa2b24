import { fleet } from '../../framework/authoring/index.ts';
import type { Env } from '../../sim/index.ts';
import type { Crypto, LambdaConfig, LambdaWorker, MakeLambdaPublisher } from './contract.ts';
import { Origin, type OriginConfig } from './origin.ts';
import { Publisher } from './publisher.ts';
import { Worker } from './worker.ts';
import { type Code, FOUR_OF_FIVE, Zone, type ZoneConfig } from './zone.ts';

type MakeZone = (env: Env, config: ZoneConfig, code: Code) => Zone;

/** The parts of Lambda that a known bug or a user's code can replace. */
export interface LambdaLayers {
  readonly makeLambdaPublisher: MakeLambdaPublisher;
  /**
   * Creates a worker. A user's implementation exports this function, and can ignore `makeZone`,
   * which creates the reference worker's client for the cache servers.
   */
  readonly makeLambdaWorker: (env: Env, config: LambdaConfig, makeZone: MakeZone) => LambdaWorker;
  /** Marks a worker that loads only the chunks that a function reads. */
  readonly loadsOnDemand: boolean;
  readonly makeZone: MakeZone;
  readonly makeOrigin: (env: Env, config: OriginConfig) => Origin;
}

export const lambdaLayers: LambdaLayers = {
  makeLambdaPublisher: (env, config) => new Publisher(env, config),
  makeLambdaWorker: (env, config, makeZone) =>
    new Worker(env, config, makeZone(env, config, FOUR_OF_FIVE)),
  loadsOnDemand: true,
  makeZone: (env, config, code) => new Zone(env, config, code),
  makeOrigin: (env, config) => new Origin(env, config),
};

export const CACHE_TIMEOUT_MS = 50;

/** Returns the settings of the publisher and the workers. */
export function configOf({ caches }: { readonly caches: number }, crypto: Crypto): LambdaConfig {
  return {
    origin: 'origin',
    caches: fleet('z', caches),
    cacheTimeoutMs: CACHE_TIMEOUT_MS,
    salt: 'zone 1',
    crypto,
    ownerKey: (image) => `key of ${image}`,
  };
}
