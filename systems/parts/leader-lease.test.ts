import { expect, test } from 'vitest';
import type { Env } from '../../sim/index.ts';
import { LeaderLease, mayGrantLease, nodeOfHolder } from './leader-lease.ts';
import type { ServiceReplica } from './service.ts';

test('only the holder gets the lease before it has expired', () => {
  const current = { holder: 'a#1.0', until: 10 };

  expect(mayGrantLease(current, 'a#1.0', 5)).toBe(true);
  expect(mayGrantLease(current, 'a#2.0', 10)).toBe(false);
  expect(mayGrantLease(current, 'b#1.0', 11)).toBe(true);
});

test('a holder gives up the lease only once if several of its submissions fail', () => {
  const pending: ((result: unknown) => void)[] = [];
  const service = { submit: (_, done) => void pending.push(done) } as ServiceReplica;
  const events: unknown[] = [];
  const lease = new LeaderLease({ id: 'a', incarnation: 1 } as Env, {
    logged: () => ({ holder: 'a#1.0', until: 10 }),
    onResign: () => events.push('resigned'),
  });
  for (let i = 0; i < 3; i++) lease.submit(service, {}, (result) => events.push(result));

  pending[0]!('stored');
  expect([lease.isHeld(), lease.needsRenewal(10), lease.needsRenewal(11)]).toEqual([
    true,
    false,
    true,
  ]);
  pending[1]!(undefined);
  pending[2]!(undefined);
  expect(events).toEqual(['stored', 'resigned']);
  expect([lease.isHeld(), lease.needsRenewal(0), nodeOfHolder(lease.name)]).toEqual([
    false,
    true,
    'a',
  ]);
});

test.for([
  ['another holder', 'b#1.0', false],
  ['a snapshot', 'a#1.0', true],
] as const)(
  'a replica does not hold the lease under its old name after %s',
  ([, next, isRestored]) => {
    let holder: string = 'a#1.0';
    const host = { logged: () => ({ holder, until: 10 }), onResign: () => {} };
    const lease = new LeaderLease({ id: 'a', incarnation: 1 } as Env, host);
    lease.update();
    lease.update();
    expect(lease.isHeld()).toBe(true);

    holder = next;
    lease.update(isRestored);
    holder = 'a#1.0';
    lease.update();
    expect([lease.isHeld(), lease.name]).toEqual([false, 'a#1.1']);
  },
);
