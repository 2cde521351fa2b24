import type { GetReply, PutOutcome } from './contract.ts';

/** The lock's protocol decisions. */
export interface LockRules {
  keyOf(name: string): string;
  /**
   * Returns the id that a client writes to the lock's key to acquire the lock. No two clients may
   * get the same id. `token` is a string that is unique to the client.
   */
  holderId(token: string): string;
  /**
   * Returns true if the outcome of the client's put proves that it has acquired the lock. If not,
   * the client reads the lock's key again to find out.
   */
  hasAcquired(outcome: PutOutcome): boolean;
  /**
   * Returns true if the outcome of the client's put proves that it has released the lock. If not,
   * the client reads the lock's key again to find out.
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
