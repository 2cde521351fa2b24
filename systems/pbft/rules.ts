import type { Signed } from '../parts/signatures.ts';

/** The protocol rules from the paper. Tests override one of them to inject a bug. */
export const pbftRules = {
  /** Returns the number of different senders. A replica that repeats itself counts once. */
  count: (messages: readonly Signed<unknown>[]): number =>
    new Set(messages.map(({ by }) => by)).size,
  /** Returns true unless a different digest is accepted for the same view and number (§4.2). */
  accepts: (digest: string, accepted: string | undefined): boolean =>
    accepted === undefined || digest === accepted,
  /** Returns true if a prepared request with this many commit senders is committed (§4.2). */
  isCommitted: (replicas: number, f: number): boolean => replicas > 2 * f,
  /** Returns true if a client may use a result that this many replicas have sent (§4.1). */
  isCertain: (replicas: number, f: number): boolean => replicas > f,
  /**
   * Returns true if the pre-prepares in a new-view message (`O`) have the same digest as those that
   * the backup has computed itself (§4.4).
   */
  beginsRight: (received: string, computed: string): boolean => received === computed,
  /** Returns the timeout after this many consecutive view changes: T, 2T, 4T, ... (§4.5.2). */
  timeoutMs: (baseMs: number, viewChanges: number): number =>
    baseMs * 2 ** Math.max(0, viewChanges - 1),
};
export type PbftRules = typeof pbftRules;
