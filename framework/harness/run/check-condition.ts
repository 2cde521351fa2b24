import type { Problem } from '../../../sim/index.ts';
import type { Description } from '../../definitions/define/tester.ts';

/** Returns the problem of an assertion that has failed. */
export function problemOf(check: string, problem: Description | undefined): Problem {
  return (typeof problem === 'function' ? problem() : problem) ?? `"${check}" does not hold`;
}

/** Rejects an assertion that could never fail. Scenario files are not type-checked. */
export function checkCondition(check: unknown, holds: unknown, problem: unknown): void {
  if (
    typeof check !== 'string' ||
    (problem !== undefined && !['function', 'string'].includes(typeof problem))
  ) {
    throw new TypeError(
      't.expect takes a name, a condition and a function that describes the problem',
    );
  }
  const isPromise = holds instanceof Promise;
  if (!isPromise && typeof holds !== 'function') return;
  const what = isPromise ? 'a promise; await it' : 'a function; call it';
  throw new TypeError(`the condition of "${check}" is ${what}`);
}
