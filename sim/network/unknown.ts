/**
 * Returned by a handler that does not recognise the caller or the request. The request is dropped
 * as if there were no handler, and the call fails.
 */
export const UNKNOWN: unique symbol = Symbol('unknown');
