import { profileByName } from '../../../sim/index.ts';
import type { Decisions } from './plan.ts';

/** The regions between which the `wan` network defines latencies. */
export const regionNames: readonly string[] = ['us', 'eu', 'ap'];

/** A network with the distances of `wan`, but without loss or jitter. Use it for scripted runs. */
export const steadyRegions: Partial<Decisions> = {
  profile: 'steady',
  network: { regionUs: profileByName('wan').regionUs },
};
