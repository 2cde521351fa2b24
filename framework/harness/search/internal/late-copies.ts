/**
 * Finds the times at which the copy of a request can do harm. A copy that is harmless at once and
 * at the end may still meet one state in between, such as the sender's next lease.
 */
import type { ObservedPlan } from './add-faults.ts';
import { longestFaultMs } from './durations.ts';
import type { AimPoint } from './sites.ts';

/** The number of copies grows with the square of a run's length, so each request has a limit. */
const MAX_COPIES = 20;

/**
 * Returns a function that lists the delays, from the sending of a request, after which its copy
 * arrives right after a later write of its receiver.
 */
export function copyDelaysMs({ seen, tolerance }: ObservedPlan): (site: AimPoint) => number[] {
  const sites = [...seen.sites.groups.values()].flatMap(({ stored }) => stored);
  const changesUs = new Map<string, number[]>();
  for (const [node, own] of Map.groupBy(sites, (site) => site.node)) {
    // A node without a disk has its state in memory, and may change that whenever it acts.
    const kind = seen.diskUsers.has(node) ? 'write' : 'instant';
    const times = new Set(own.filter((site) => site.kind === kind).map(({ atUs }) => atUs));
    changesUs.set(
      node,
      [...times].toSorted((a, b) => a - b),
    );
  }
  const limitMs = longestFaultMs(tolerance, seen);
  return (site) => {
    if (site.kind !== 'message' || site.isReply) return [];
    const times = changesUs.get(site.peer!) ?? [];
    const first = times.findIndex((atUs) => atUs > site.atUs + site.delayUs);
    const later = first < 0 ? [] : times.slice(first, first + MAX_COPIES);
    return later.map((atUs) => (atUs + 1 - site.atUs) / 1000).filter((ms) => ms <= limitMs);
  };
}
