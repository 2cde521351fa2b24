import { expect, test } from 'vitest';
import type { RaftFields } from './raft-fields.ts';
import { GoRaftView } from './raft-view.ts';

/** A log that starts with a placeholder. The field `first` is the index of its first element. */
const FIELDS: RaftFields = {
  term: 'term',
  role: { name: 'role', leader: 2, follower: 0 },
  commitIndex: { name: 'commitIndex', offset: 0, isRelative: false },
  log: 'log',
  placeholders: 1,
  snapshot: { index: 'first', offset: -1, initial: 0, placeholders: 0, terms: [] },
  locks: [],
  isValidAfterRestart: true,
};

test.each([
  ['before any snapshot', 0, [0, 4, 5]],
  ['after a snapshot at index 0 has removed the placeholder', 1, [4, 5]],
  ['after a snapshot at index 1', 2, [5]],
])('finds the last entry %s', (_when, first, terms) => {
  const reader = {
    value: (name: string) => (name === 'first' ? first : 0),
    length: () => terms.length,
    entryTerm: (_list: string, position: number) => terms[position]!,
    entryCommand: () => undefined,
    isHeld: () => false,
  };
  const { log } = new GoRaftView(reader, FIELDS, false);
  expect([log.lastIndex, log.term(2)]).toEqual([2, 5]);
});

test('shows a lastApplied below the snapshot as it is, and adjusts it for the invariants', () => {
  const reader = {
    value: (name: string) => (name === 'first' ? 10 : 0),
    length: () => 1,
    entryTerm: () => 0,
    entryCommand: () => undefined,
    isHeld: () => false,
  };
  const lastApplied = { name: 'lastApplied', offset: 0, isRelative: false };
  const view = new GoRaftView(reader, { ...FIELDS, lastApplied }, false);
  expect([view.lastApplied, view.inspection.actual.lastApplied]).toEqual([9, 0]);
});

test('shows no lastApplied if the Raft has no such field', () => {
  const reader = {
    value: (name: string) => (name === 'commitIndex' ? 3 : 0),
    length: () => 4,
    entryTerm: () => 0,
    entryCommand: () => undefined,
    isHeld: () => false,
  };
  expect(new GoRaftView(reader, FIELDS, false).inspection.actual).toEqual({ commitIndex: 3 });
});

test('shows the state behind a held lock, but keeps it from the invariants', () => {
  let term = 1;
  const reader = {
    value: (name: string) => (name === 'term' ? term : 0),
    length: () => 1,
    entryTerm: () => 0,
    entryCommand: () => undefined,
    isHeld: () => term > 1,
  };
  const view = new GoRaftView(reader, { ...FIELDS, locks: ['mu'] }, false);
  const shown: number[] = [];
  view.inspection.onUncheckedState(({ currentTerm }) => void shown.push(currentTerm));
  term = 2;
  view.refresh();
  view.showUnchecked();
  expect([view.currentTerm, shown]).toEqual([1, [2]]);
});
