/** Tests the protocol rules directly, with inputs that a correct server rarely or never sends. */
import { expect, test } from 'vitest';
import { rules } from './rules.ts';
import { NOTHING, State } from './state.ts';

/**
 * Builds a follower in term 3 with a log up to index 6. Its snapshot covers indexes 1 and 2, and it
 * has applied the entries up to index 4.
 */
function follower(): State {
  const entries = [1, 1, 3, 3].map((term) => ({ term, command: 'x' }));
  const log = { snapshotIndex: 2, snapshotTerm: 1, entries };
  const state = new State(0, 3, { ...NOTHING, currentTerm: 3, votedFor: 1, ...log });
  return Object.assign(state, { commitIndex: 4, lastApplied: 4 });
}

const request = { term: 3, candidateId: 1, lastLogIndex: 6, lastLogTerm: 3 };
const snapshot = { term: 4, leaderId: 1, lastIncludedIndex: 5, lastIncludedTerm: 3, snapshot: '' };

test('a vote is granted again to the same candidate, but to no other', () => {
  expect(rules.mayGrantVote(follower(), request)).toBe(true);
  expect(rules.mayGrantVote(follower(), { ...request, candidateId: 2 })).toBe(false);
});

test('votes count only until the election is decided', () => {
  const counting = (['follower', 'candidate', 'leader'] as const).filter((role) =>
    rules.countsVote(Object.assign(follower(), { role }), request, { term: 3, voteGranted: true }),
  );

  expect(counting).toEqual(['candidate']);
});

test('a follower commits only up to the last new entry', () => {
  const entries = [{ term: 3, command: 'x' }];
  const args = { term: 3, leaderId: 1, prevLogIndex: 4, prevLogTerm: 1, entries, leaderCommit: 9 };

  expect(rules.followerCommitIndex(follower(), args)).toBe(5);
});

test('a log is only compacted past its snapshot and up to lastApplied', () => {
  expect([2, 3, 4, 5].filter((index) => rules.mayCompact(follower(), index))).toEqual([3, 4]);
});

test('a snapshot of already committed entries is not installed', () => {
  expect(rules.acceptsSnapshot(follower(), { ...snapshot, lastIncludedIndex: 4 })).toBe(false);
  expect(rules.acceptsSnapshot(follower(), snapshot)).toBe(true);
});

test('entries after a snapshot are kept only if its last term matches', () => {
  const retaining = [2, 3, 4].filter((lastIncludedTerm) =>
    rules.retainsSuffix(follower(), { ...snapshot, lastIncludedTerm }),
  );

  expect(retaining).toEqual([3]);
});
