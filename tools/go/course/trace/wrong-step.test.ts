import { expect, test } from 'vitest';
import { RAFT_CHECKS } from '../../../../raft/checking/check-names.ts';
import { APPLY_ORDER, type BrokenRule } from './blame.ts';
import { RPC_RULES } from './rpc-rules.ts';
import { findWrongStep } from './wrong-step.ts';

const broken = (rule: string, subject: object, range?: readonly number[]): BrokenRule =>
  ({ rule, subject, range, node: 's0', event: 1, timeUs: 0 }) as BrokenRule;
const lostVote = broken(RAFT_CHECKS.durablePromises, { vote: 0, term: 2 });
const diverged = broken(RAFT_CHECKS.stateMachineSafety, { index: 7 });

test('a lost vote explains only two leaders of its own term', () => {
  const explain = (term: number): unknown =>
    findWrongStep([lostVote, broken(RAFT_CHECKS.electionSafety, { term })], '2 (>1) leaders')
      ?.broken;
  expect(explain(2)).toBe(lostVote);
  expect(explain(3)).not.toBe(lostVote);
  expect(findWrongStep([lostVote, diverged], 'apply error')?.broken).toBe(diverged);
});

test('a truncation explains different entries only if it has removed that index', () => {
  const cuts = [
    [6, 8],
    [2, 3],
  ].map((range) => broken(RPC_RULES.truncation, {}, range));
  expect(findWrongStep([...cuts, diverged], 'apply error')).toEqual({
    broken: cuts[0],
    harm: diverged,
  });
  const elsewhere = { ...cuts[0]!, node: 's4' };
  expect(findWrongStep([elsewhere, diverged], 'apply error')).toEqual({ broken: diverged });
  expect(findWrongStep(cuts, 'apply error')).toBeUndefined();
});

test("a violation explains a failure only if it fits the tester's message", () => {
  const skipped = broken(APPLY_ORDER, {});
  expect(findWrongStep([diverged, skipped], 'apply out of order')?.broken).toBe(skipped);
  expect(findWrongStep([diverged, skipped], 'expected one leader, got none')).toBeUndefined();
});

test("a difference below the tester's index does not explain its complaint", () => {
  expect(findWrongStep([diverged], 'apply error: commit index=7')?.broken).toBe(diverged);
  expect(findWrongStep([diverged], 'apply error: commit index=39')).toBeUndefined();
});

test('a truncation explains an index that its server has skipped', () => {
  const [cut, skipped] = [
    broken(RPC_RULES.truncation, {}, [3, 5]),
    broken(APPLY_ORDER, { index: 3 }),
  ];

  expect(findWrongStep([cut, skipped], 'apply out of order')).toEqual({
    broken: cut,
    harm: skipped,
  });
});
