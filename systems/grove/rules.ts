import type { Interval } from '../../sim/index.ts';
import type { Version } from './store.ts';

/**
 * The protocol decisions of the replicas and the configuration service, as separate functions so
 * that a known bug (see `bugs.ts`) can replace one of them.
 */
export interface GroveRules {
  /**
   * Returns the index of the operation that must be committed before a read may return `version`.
   */
  readsAfter(version: Version): number;
  /**
   * Returns true if a lease that expires at `until` is certainly still valid, given that the true
   * time is within `now`. A replica checks this before it serves a read.
   */
  isHeld(until: number, now: Interval): boolean;
  /**
   * Returns true if a lease that expires at `until` has certainly expired, given that the true time
   * is within `now`. The configuration service checks this before it starts a new epoch.
   */
  isOver(until: number, now: Interval): boolean;
  /**
   * Returns true if a replica may become the primary of its epoch.
   * @param isFresh true if the replica has neither restarted nor been the primary since it
   *   entered the epoch
   */
  mayLead(isFresh: boolean): boolean;
}

export const groveRules: GroveRules = {
  readsAfter: ({ index }) => index,
  isHeld: (until, { latest }) => latest < until,
  isOver: (until, { earliest }) => earliest >= until,
  mayLead: (isFresh) => isFresh,
};
