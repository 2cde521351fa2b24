import { avalanche } from './bits.ts';

/**
 * Derives a 32-bit number from a draw and a list of keys. Used for decisions that must give the
 * same result however often, and in whatever order, they are requested.
 */
export function derive(draw: number, ...what: readonly number[]): number {
  let h = draw;
  for (const word of what) h = avalanche(Math.imul(h ^ word, 0x9e3779b1));
  return h >>> 0;
}
