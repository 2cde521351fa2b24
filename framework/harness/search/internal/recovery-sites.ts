/** Finds the steps with which a restarted node recovers its state. */
import type { Observer } from './observer.ts';
import type { AimPoint } from './sites.ts';

/**
 * Returns the sites in the recovery of each node that has restarted. These are its first request
 * of each type with the reply, and its first write of each kind before it replies to anything.
 */
export function recoverySites({ sites, restartsUs }: Observer): Set<AimPoint> {
  const found = new Set<AimPoint>();
  for (const [node, restartUs] of restartsUs) {
    const firsts = [...sites.groups.values()].flatMap(
      ({ stored }) => stored.find(({ atUs }) => atUs >= restartUs) ?? [],
    );
    const messages = firsts.filter((site) => site.kind === 'message');
    const replies = messages.filter((site) => site.isReply && site.node === node);
    const servesUs = Math.min(...replies.map(({ atUs }) => atUs));
    for (const site of messages) {
      if ((site.isReply ? site.peer : site.node) === node) found.add(site);
    }
    for (const site of firsts) {
      if (site.kind === 'write' && site.node === node && site.atUs < servesUs) found.add(site);
    }
  }
  return found;
}

/**
 * Returns a key that is equal for runs whose restarted nodes probably have the same state to
 * recover, because as many writes have preceded the restart. Undefined if no node has restarted
 * after `faultUs`.
 */
export function recoveryKey({ sites, restartsUs }: Observer, faultUs: number): string | undefined {
  const restarts = [...restartsUs].filter(([, atUs]) => atUs > faultUs);
  if (restarts.length === 0) return undefined;
  const writes = [...sites.groups.values()]
    .flatMap(({ stored }) => stored)
    .filter(({ kind }) => kind === 'write');
  return restarts
    .map(([node, restartUs]) => `${node} ${writes.filter(({ atUs }) => atUs < restartUs).length}`)
    .toSorted()
    .join();
}
