import type { Random } from '../../../sim/index.ts';
import { perProcess } from './current.ts';

/** Returns the current process's stream for `Math.random` and `node:crypto`. */
export const randomStream: () => Random = perProcess((owner) => owner.randomStream('random'));

/** Implements `Math.random`, with 53 random bits. */
export function random(): number {
  const source = randomStream();
  return ((source.uint32() >>> 5) * 2 ** 26 + (source.uint32() >>> 6)) / 2 ** 53;
}
