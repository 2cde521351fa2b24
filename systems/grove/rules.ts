import type { Interval } from '../../sim/index.ts';
import type { Version } from './store.ts';

/**
 * The protocol rules of the replicas and the configuration service. Tests override one of them to
 * inject a bug.
 */
export interface GroveRules {
  /** Returns the index of the operation that must be committed before a read may reply. */
  readsAfter(version: Version): number;
  /** Returns true if a lease has certainly not expired. Its holder checks this. */
  isHeld(until: number, now: Interval): boolean;
  /** Returns true if a lease has certainly expired. The configuration service checks this. */
  isOver(until: number, now: Interval): boolean;
  /**
   * Returns true if a replica may become the primary of its epoch.
   * @param isFresh false if it has been the primary or has restarted since it entered the epoch
   */
  mayLead(isFresh: boolean): boolean;
}

export const groveRules: GroveRules = {
  readsAfter: ({ index }) => index,
  isHeld: (until, { latest }) => latest < until,
  isOver: (until, { earliest }) => earliest >= until,
  mayLead: (isFresh) => isFresh,
};
