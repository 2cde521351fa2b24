import type { Env } from './env.ts';

/** The number of request numbers that are reserved for each incarnation of a client. */
const REQUESTS_PER_INCARNATION = 1_000_000_000;

/**
 * Returns the number from which a client counts its requests. Servers remember the numbers that the
 * client used before a restart, and would treat a reused one as a duplicate. Each incarnation
 * therefore starts above all numbers of the earlier ones.
 */
export function firstRequestNumber({ incarnation }: Pick<Env, 'incarnation'>): number {
  return (incarnation - 1) * REQUESTS_PER_INCARNATION;
}
