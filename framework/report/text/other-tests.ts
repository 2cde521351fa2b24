import { groupBy } from '../../harness/group-by.ts';
import type { OtherTestsSummary } from '../../harness/sweep/other-tests.ts';

const MAX_NAMES = 3;

/** Lists the first few tests, and counts the rest. */
export function someTests(names: readonly string[]): string {
  const more = names.length - MAX_NAMES;
  return names.slice(0, MAX_NAMES).join(', ') + (more > 0 ? ` and ${more} more` : '');
}

/** Says how many of a sweep's other tests have run, and why the rest have not. */
export function otherTestsTexts(summary: OtherTestsSummary | undefined): string[] {
  if (summary === undefined) return [];
  const { passed, failed, notReached, skipped, runs } = summary;
  const failures = failed.length > 0 ? `${failed.length} failed and ` : '';
  const counts = [
    `${failures}${passed.length} passed in ${runs} ${runs === 1 ? 'run' : 'runs'}`,
    ...(notReached.length > 0 ? [`${notReached.length} not run (a longer sweep runs more)`] : []),
    ...(notReached.length + skipped.length === 0 ? ['none left out'] : []),
  ];
  const reasons = Array.from(
    groupBy(skipped, ({ reason }) => reason),
    ([reason, { length }]) => `${length} because ${reason}`,
  );
  return [
    `other tests: ${counts.join('; ')}`,
    ...(skipped.length > 0 ? [`skipped tests: ${reasons.join('; ')}`] : []),
  ];
}
