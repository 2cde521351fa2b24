import { expect, test } from 'vitest';
import { logView } from './log-view.ts';

test('the view of an array counts its indexes from the snapshot', () => {
  const view = logView(
    [
      { term: 2, command: undefined },
      { term: 3, command: 'x' },
    ],
    7,
  );

  expect(view).toMatchObject({ snapshotIndex: 7, snapshotTerm: 2, lastIndex: 8 });
  expect([6, 7, 8, 9].map((index) => view.term(index))).toEqual([undefined, 2, 3, undefined]);
  expect(view.command(8)).toBe('x');
});
