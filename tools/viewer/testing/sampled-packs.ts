import type { Pack } from '../../../framework/pack/pack.ts';

/**
 * Returns true if the browser tests play all steps and challenges of a pack. All packs share the
 * page's code, so all but lab 4 are only sampled unless FAULTLAB_DEEP is 1.
 */
export function isPlayedInFull({ lab }: Pack): boolean {
  return process.env['FAULTLAB_DEEP'] === '1' || lab === 4;
}
