import type { MakeRayWorker } from './contract.ts';
import { Worker } from './worker.ts';

/** The replaceable parts of Ray. */
export interface RayLayers {
  readonly makeRayWorker: MakeRayWorker;
}

export const rayLayers: RayLayers = {
  makeRayWorker: (session, config) => new Worker(session, config),
};
