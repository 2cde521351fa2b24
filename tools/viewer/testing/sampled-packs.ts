import type { Pack } from '../../../framework/harness/pack/pack.ts';

/**
 * Returns true if the browser tests play all steps and challenges of a pack. All packs share the
 * page's code, so the systems are only sampled unless FAULTLAB_DEEP is 1.
 */
export function isPlayedInFull({ scenarios }: Pack): boolean {
  return process.env['FAULTLAB_DEEP'] === '1' || scenarios.some(({ lab }) => lab !== undefined);
}
