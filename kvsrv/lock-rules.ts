import type { GetReply, PutOutcome } from './contract.ts';

/** The lock's protocol rules. Tests override one of them to inject a bug. */
export interface LockRules {
  /** Returns the key that stores the lock with this name. */
  keyOf(name: string): string;
  /**
   * Returns the value that a holder writes, which must be unique. `token` is unique to the client.
   */
  holderId(token: string): string;
  /**
   * Returns true if this outcome proves that the lock was acquired. Otherwise the client rereads
   * it.
   */
  hasAcquired(outcome: PutOutcome): boolean;
  /**
   * Returns true if this outcome proves that the lock was released. Otherwise the client rereads
   * it.
   */
  hasReleased(outcome: PutOutcome): boolean;
  isFree(reply: GetReply): boolean;
  isHeldBy(reply: GetReply, id: string): boolean;
}

/** The value of a lock that is not held. */
export const FREE = '';

export const lockRules: LockRules = {
  keyOf: (name) => `lock/${name}`,
  holderId: (token) => token,
  // After ErrMaybe or ErrVersion the holder is unknown, because an earlier request from this client
  // may have been executed in the meantime. Reading the key again resolves that.
  hasAcquired: (outcome) => outcome === 'OK',
  hasReleased: (outcome) => outcome === 'OK',
  isFree: ({ value }) => value === FREE,
  isHeldBy: ({ value }, id) => value === id,
};
