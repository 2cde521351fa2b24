import { describe, expect, test } from 'vitest';
import { rsmRules } from './rules.ts';

describe('a snapshot is taken', () => {
  test('when the state reaches the configured size', () => {
    expect(rsmRules.needsSnapshot(999, 1000, 0)).toBe(false);
    expect(rsmRules.needsSnapshot(1000, 1000, 0)).toBe(true);
  });

  test('not on every request, even if unapplied entries exceed that size', () => {
    const left = 3000;
    expect(rsmRules.needsSnapshot(left + 150, 1000, left)).toBe(false);
    expect(rsmRules.needsSnapshot(left + 1000, 1000, left)).toBe(true);
  });
});

const waiting = { id: 'a', index: 5, term: 2 };

test('leadership counts as lost even if the server was re-elected in between', () => {
  expect(rsmRules.hasLostLeadership(waiting, { isLeader: true, term: 2 })).toBe(false);
  expect(rsmRules.hasLostLeadership(waiting, { isLeader: false, term: 2 })).toBe(true);
  expect(rsmRules.hasLostLeadership(waiting, { isLeader: true, term: 4 })).toBe(true);
});

test('only an overwritten request is known not to execute', () => {
  expect(rsmRules.mayHappen(waiting, 'another took its place')).toBe(false);
  expect(rsmRules.mayHappen(waiting, 'leadership lost')).toBe(true);
});

test('a snapshot replaces the state only if it is newer', () => {
  expect([4, 5, 6].filter((index) => rsmRules.acceptsSnapshot(5, index))).toEqual([6]);
});
