import type { Signed } from '../parts/signatures.ts';

/** The protocol's decisions, as separate functions so that a known bug can override one of them. */
export const pbftRules = {
  /** Returns the number of distinct senders. Several messages from one replica count once. */
  count: (messages: readonly Signed<unknown>[]): number =>
    new Set(messages.map(({ by }) => by)).size,
  /**
   * Returns true if a backup may accept a pre-prepare with this digest (§4.2). `accepted` is the
   * digest that it has already accepted for the same view and sequence number, if any.
   */
  accepts: (digest: string, accepted: string | undefined): boolean =>
    accepted === undefined || digest === accepted,
  /** Returns true if commit messages from this many replicas commit a prepared request (§4.2). */
  isCommitted: (replicas: number, f: number): boolean => replicas > 2 * f,
  /** Returns true if a client may use a result that this many replicas have sent (§4.1). */
  isCertain: (replicas: number, f: number): boolean => replicas > f,
  /**
   * Returns true if a new-view message contains the correct pre-prepares (§4.4). The arguments are
   * digests of the pre-prepares that the backup received and of those that it computed itself.
   */
  beginsRight: (received: string, computed: string): boolean => received === computed,
  /** Returns the timeout after this many consecutive view changes: T, 2T, 4T, ... (§4.5.2). */
  timeoutMs: (baseMs: number, viewChanges: number): number =>
    baseMs * 2 ** Math.max(0, viewChanges - 1),
};
export type PbftRules = typeof pbftRules;
