import { expect, test } from 'vitest';
import { Membership } from './membership.ts';

test('a late request to join does not bring back a removed member', () => {
  const membership = new Membership(['s0#1.0', 's1#1.0'], () => 0);
  membership.doOp({ op: 'remove', member: 's0#1.0', renewals: 0 });
  membership.doOp({ op: 'join', member: 's0#1.0' });
  expect(membership.view).toEqual({ epoch: 2, members: ['s1#1.0'] });

  membership.doOp({ op: 'join', member: 's0#1.1' });
  expect(membership.view.newcomer).toBe('s0#1.1');
});

test("a node's earlier members stay obsolete after they are forgotten", () => {
  const membership = new Membership(['a#1.0', 'b#1.0'], () => 0);
  for (const [old, next] of [
    ['a#1.0', 'a#1.9'],
    ['a#1.9', 'a#1.10'],
  ] as const) {
    membership.doOp({ op: 'renew', member: old, epoch: 0, isReady: false });
    membership.doOp({ op: 'remove', member: old, renewals: 1 });
    membership.admit(next);
  }
  const names = ['a#1.0', 'a#1.9', 'a#1.10', 'a#2.0', 'b#1.0'];

  expect(membership.snapshot()).not.toContain('a#1.9');
  expect(names.filter((name) => membership.isObsolete(name))).toEqual(['a#1.0', 'a#1.9']);
});
