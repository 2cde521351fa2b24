/** Works out what a grade did not cover, so that its score can be read correctly. */

/** The name of the part of a grade that consists of the checks on reported events. */
export const EVENTS_PART = 'events';

/** The fields of a test's result that say what ran. See `GradeRow`. */
interface CoveredRow {
  readonly test: string;
  readonly part: string;
  readonly notRun?: string | undefined;
  readonly unearned?: string | undefined;
  readonly hasNoCode?: boolean | undefined;
  readonly unsupported?: string | undefined;
  readonly missingExports?: readonly string[] | undefined;
  readonly unchecked?: readonly string[] | undefined;
  readonly checkedEvents?: readonly string[] | undefined;
  readonly stricter?: unknown;
}

/** The gaps of a grade. A list is unset if it would be empty. */
export interface Coverage {
  /** The parts of the lab whose exports the solution lacks. They are not scored. */
  readonly notImplemented?: readonly string[] | undefined;
  /** The tests that were left out or could not run. They are scored only if they are `unearned`. */
  readonly notRun?: readonly string[] | undefined;
  /** The required tests that did not run for lack of code. They are scored, and earn no points. */
  readonly withoutCode?: readonly string[] | undefined;
  /** The number of tests that can earn no points, for each reason. */
  readonly unearned?: readonly { readonly reason: string; readonly tests: number }[] | undefined;
  /** Describes each check that no test could apply. */
  readonly unchecked?: readonly string[] | undefined;
  /** The outcome of the checks on reported events. Unset if the lab has no such checks. */
  readonly events?: 'held' | 'violated' | 'unchecked' | undefined;
}

/** Counts the tests that can earn no points, for each reason. */
export function countUnearned(
  tests: readonly Pick<CoveredRow, 'unearned'>[],
): NonNullable<Coverage['unearned']> {
  return [...new Set(tests.flatMap(({ unearned }) => unearned ?? []))].map((reason) => ({
    reason,
    tests: tests.filter(({ unearned }) => unearned === reason).length,
  }));
}

/** Returns the gaps of a grade with these results. */
export function coverageOf(rows: readonly CoveredRow[]): Coverage {
  const withEvents = rows.filter(({ checkedEvents }) => checkedEvents !== undefined);
  const checked = withEvents.flatMap(({ checkedEvents = [] }) => checkedEvents);
  const isNeverChecked = (text: string): boolean => !checked.some((name) => text.startsWith(name));
  const neverChecked = (some: readonly CoveredRow[]): string[] =>
    some.flatMap(({ unchecked = [] }) => unchecked).filter(isNeverChecked);
  // Tests can give different reasons for one check, in parentheses after its name.
  const byName = new Map(neverChecked(rows).map((text) => [text.replace(/ \([^(]*$/, ''), text]));
  const lists = {
    notImplemented: [...new Set(rows.filter((row) => row.missingExports).map(({ part }) => part))],
    notRun: rows.filter((row) => row.notRun ?? row.unsupported).map(({ test }) => test),
    withoutCode: rows.filter(({ hasNoCode }) => hasNoCode).map(({ test }) => test),
    unearned: countUnearned(rows),
    unchecked: [...byName.values()],
  };
  const gaps = Object.fromEntries(Object.entries(lists).filter(([, list]) => list.length > 0));
  if (withEvents.length === 0) return gaps;
  if (withEvents.some(({ stricter }) => stricter !== undefined)) {
    return { ...gaps, events: 'violated' };
  }
  const isChecked = checked.length > 0 && neverChecked(withEvents).length === 0;
  return { ...gaps, events: isChecked ? 'held' : 'unchecked' };
}
