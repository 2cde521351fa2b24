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
