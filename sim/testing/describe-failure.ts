import { placeOf, type Failure } from '../kernel/failure.ts';

/** Formats a failure as one line: `n2#3 at 6.412000 s, event 18442: message`. */
export function describeFailure(failure: Failure): string {
  return `${placeOf(failure)}, event ${failure.event}: ${failure.message}`;
}
