import type { Owner } from './event.ts';
import { InvariantViolation, LeakError, type Failure } from './failure.ts';
import { notImplementedSubject } from './not-implemented.ts';
import { describeThrown, isA, stackFromCause } from './thrown.ts';

/** Describes the end of a run as plain data. `reason` is a message or any thrown value. */
export function buildFailure(
  kind: Failure['kind'],
  rule: string,
  reason: unknown,
  owner: Owner | undefined,
  when: { readonly now: number; readonly event: number },
): Failure {
  return {
    kind,
    rule,
    message: messageOf(rule, reason),
    problemKind: isA(reason, InvariantViolation) ? reason.kind : undefined,
    ...(isA(reason, InvariantViolation) && reason.subject && { subject: reason.subject }),
    ...(isA(reason, LeakError) && reason.global && { subject: { global: reason.global } }),
    ...notImplementedSubject(reason),
    node: owner?.id,
    incarnation: owner?.incarnation,
    timeUs: when.now,
    event: when.event,
    stack: stackFromCause(reason),
  };
}

/** Builds a failure message from a thrown value, prefixed with the error name if it is specific. */
function messageOf(rule: string, thrown: unknown): string {
  const { name, message } = describeThrown(thrown);
  const isFromUserCode = rule === 'uncaught error' || rule === 'stray rejection';
  if (isFromUserCode && !isA(thrown, Error)) return `${message} (not an Error: it has no line)`;
  if (rule !== 'uncaught error' || name === 'Error' || name === '') return message;
  return `${name}: ${message}`;
}
