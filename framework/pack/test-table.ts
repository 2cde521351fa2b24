/** The types of the table in which a lab declares its tests. */
import type { WorldChoices } from '../definitions/define/world-choices.ts';

/**
 * A graded test of a lab. It is one of the course's tests if its scenario has a `test`.
 * - `part` is the earliest part of the lab after which a solution can pass, such as `3C`.
 * - `weight` multiplies the seeds of `grade --count`. It is above 1 if runs differ widely between
 *   seeds, and below 1 if one run is long or tries nearly everything.
 */
export type TestRow = readonly [
  scenario: string,
  part: string,
  weight: number,
  go: GoUse,
  options?: TestOptions,
];

/**
 * How a test applies to a solution in Go, which only the course's rules bind.
 * - `scored`: the test demands only what the course does.
 * - `unscored`: the test may use a limit or a situation from Faultlab's handouts, so it reports
 *   bugs but costs no points.
 * - `none`: the test does not run.
 */
export type GoUse = 'scored' | 'unscored' | 'none';

export interface TestOptions {
  /** Parameter overrides, each as `key=value`. Default: none. */
  readonly set?: readonly string[];
  /** The event order, as for `--schedule`. Default: the scenario's own. */
  readonly schedule?: WorldChoices['schedule'];
  /** The first edition (year) of the Go course that has the test. Default: no limit. */
  readonly goSince?: number;
  /** The last edition of the Go course that has the test. Default: no limit. */
  readonly goUntil?: number;
  /** The scenarios that Go runs in place of this one, each with a weight of at least 1. */
  readonly goScenarios?: readonly string[];
  /** Further parameter overrides for Go. Default: none. */
  readonly goSet?: readonly string[];
}

/**
 * The ungraded scenarios that a sweep treats differently from the others, by name. A scenario gets
 * `seeds` per hundred seeds of the sweep if it alone reaches some code, even if it is unlisted.
 * With `isForSolutions`, a sweep of a user's solution runs it too, so it may need only what the
 * lab's main scenario does. `skippedAs` leaves a scenario out and says what it is, such as
 * `a measurement`.
 */
export type UngradedTests = Readonly<
  Record<
    string,
    | { readonly seeds: number; readonly isForSolutions?: true; readonly skippedAs?: never }
    | { readonly skippedAs: string; readonly seeds?: never; readonly isForSolutions?: never }
  >
>;

/** Returns the scenario of a row, followed by its settings. No other row has the same name. */
export function rowName([scenario, , , , { set = [], schedule } = {}]: TestRow): string {
  return [scenario, ...set, ...(schedule === undefined ? [] : [schedule])].join(' ');
}
