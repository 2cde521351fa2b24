import { fnv1a } from '../sim/index.ts';

/**
 * Returns a key's reduce task, computed as in the lab from its 32-bit FNV-1a hash without the sign
 * bit.
 */
export function partitionOf(key: string, reduces: number): number {
  return (fnv1a(key) & 0x7fffffff) % reduces;
}
