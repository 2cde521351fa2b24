/** Preserves the values that a failed assertion of Vitest, Chai or `node:assert` has compared. */
import { inspect } from 'node:util';
import { shortenMiddle } from '../../../framework/common/shorten.ts';

/** The error of a failed assertion. Test runners show a diff of its two values. */
export interface AssertionFailure extends Error {
  readonly expected: unknown;
  readonly actual: unknown;
}

/** Returns the thrown value if it is a failed assertion that has compared two values. */
export function assertionOf(thrown: unknown): AssertionFailure | undefined {
  const isComparison = thrown instanceof Error && 'expected' in thrown && 'actual' in thrown;
  if (!isComparison) return undefined;
  return thrown.expected === undefined && thrown.actual === undefined ? undefined : thrown;
}

/** Returns the options that make a test runner show the first assertion's diff and line. */
export function causedBy(runs: readonly { readonly thrown?: unknown }[]): ErrorOptions {
  const cause = runs.map(({ thrown }) => assertionOf(thrown)).find(Boolean);
  return cause === undefined ? {} : { cause };
}

/** Formats both values, which the assertion's own message abbreviates or leaves out. */
export function comparisonText({ expected, actual }: AssertionFailure): string {
  const options = { depth: Infinity, breakLength: Infinity, compact: true };
  const text = (value: unknown): string => shortenMiddle(inspect(value, options));
  return `expected: ${text(expected)}\nactual: ${text(actual)}`;
}
