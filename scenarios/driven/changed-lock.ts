import { NEIGHBOUR_PREFIX } from './neighbours.ts';
import type { Session } from './session.ts';

/**
 * Ends the run with an error, and returns true, if an operation that the user has added has changed
 * the key of a lock. No lock survives that, so its failure would say nothing about the lab.
 */
export function refuseChangedLock({ t, lockKeys, lockCalls, effects }: Session): boolean {
  if (lockKeys.size === 0) return false;
  // A lock may itself be built on an added operation.
  const isForeign = (key: string, client: string, op: string): boolean =>
    lockKeys.has(key) && !lockCalls.has(`${client} ${op}`);
  const change = t.world.kernel.inspect(() => effects?.().firstChange(isForeign));
  if (change === undefined) return false;
  const owner = change.key.includes(NEIGHBOUR_PREFIX) ? "a neighbour's" : "the test's";
  t.refuse(
    `${change.client}'s ${change.call} changed ${JSON.stringify(change.key)}, ` +
      `the key of ${owner} lock, and a check then failed. Let the operation take a prefix of the ` +
      'keys that it may change, and draw one that no lock has',
  );
  return true;
}
