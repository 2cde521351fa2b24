/** Cases of the rules that our own servers seldom or never bring about in each other. */
import { expect, test } from 'vitest';
import { rules } from './rules.ts';
import { NOTHING, State } from './state.ts';

/** A follower in term 3 that has a snapshot up to 2, has applied 4, and has entries up to 6. */
function follower(): State {
  const entries = [1, 1, 3, 3].map((term) => ({ term, command: 'x' }));
  const log = { snapshotIndex: 2, snapshotTerm: 1, entries };
  const state = new State(0, 3, { ...NOTHING, currentTerm: 3, votedFor: 1, ...log });
  return Object.assign(state, { commitIndex: 4, lastApplied: 4 });
}

const request = { term: 3, candidateId: 1, lastLogIndex: 6, lastLogTerm: 3 };
const snapshot = { term: 4, leaderId: 1, lastIncludedIndex: 5, lastIncludedTerm: 3, snapshot: '' };

test('a candidate whose answer was lost gets the vote again, and no other does', () => {
  expect(rules.mayGrantVote(follower(), request)).toBe(true);
  expect(rules.mayGrantVote(follower(), { ...request, candidateId: 2 })).toBe(false);
});

test('votes count only until the election is decided', () => {
  const counting = (['follower', 'candidate', 'leader'] as const).filter((role) =>
    rules.countsVote(Object.assign(follower(), { role }), request, { term: 3, voteGranted: true }),
  );

  expect(counting).toEqual(['candidate']);
});

test('a follower commits up to the last new entry, however far the leader is', () => {
  const entries = [{ term: 3, command: 'x' }];
  const args = { term: 3, leaderId: 1, prevLogIndex: 4, prevLogTerm: 1, entries, leaderCommit: 9 };

  expect(rules.followerCommitIndex(follower(), args)).toBe(5);
});

test('a log is cut only after its snapshot, and within what was applied', () => {
  expect([2, 3, 4, 5].filter((index) => rules.mayCompact(follower(), index))).toEqual([3, 4]);
});

test('a snapshot of what is committed already is not installed', () => {
  expect(rules.acceptsSnapshot(follower(), { ...snapshot, lastIncludedIndex: 4 })).toBe(false);
  expect(rules.acceptsSnapshot(follower(), snapshot)).toBe(true);
});

test('entries stay only behind a snapshot of their very term', () => {
  const retaining = [2, 3, 4].filter((lastIncludedTerm) =>
    rules.retainsSuffix(follower(), { ...snapshot, lastIncludedTerm }),
  );

  expect(retaining).toEqual([3]);
});
