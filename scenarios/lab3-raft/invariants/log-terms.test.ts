import { expect, test } from 'vitest';
import { LogTerms } from './log-terms.ts';

test('the summary of a log follows appends, conflicts and snapshots', () => {
  const summary = new LogTerms();
  const text = (terms: number[], snapshotIndex = 0): string =>
    summary.text({ snapshotIndex, lastIndex: terms.length, term: (index) => terms[index - 1] });

  expect(text([])).toBe('[]');
  expect(text([1, 1, 2])).toBe('[1..2:t1 3:t2]');
  summary.changedFrom(2);
  expect(text([1, 3, 3, 3])).toBe('[1:t1 2..4:t3]');
  expect(text([1, 3, 3, 3, 4], 2)).toBe('[1..2:snapshot 3..4:t3 5:t4]');
  expect(text([1, 3, 3], 2)).toBe('[1..2:snapshot 3:t3]');
});
