import type { PutErr, PutOutcome } from './contract.ts';

export interface PutAttempts {
  readonly sent: number;
  /** Number of requests that got no reply, because either the request or the reply was lost. */
  readonly failed: number;
}

/** The clerk's protocol decisions. */
export interface ClerkRules {
  /** Maps the server's reply to the result that the clerk returns to the client. */
  outcome(err: PutErr, attempts: PutAttempts): PutOutcome;
}

/** The reference clerk's rule for a put's result: an error after a failed attempt is `ErrMaybe`. */
export const clerkRules: ClerkRules = {
  // An error only says that the server rejected the latest request. An earlier request whose reply
  // was lost may have been executed, and may even be why the version no longer matches. This also
  // applies to ErrNoKey, because the earlier request may still be in flight and match later.
  outcome: (err, { failed }) => (err !== 'OK' && failed > 0 ? 'ErrMaybe' : err),
};
