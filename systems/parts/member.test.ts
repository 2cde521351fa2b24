import { expect, test } from 'vitest';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { type Env, type FaultAction, World } from '../../sim/index.ts';
import { type Member, participate } from './member.ts';
import { serveMembership } from './membership.ts';
import { GroupWatch } from './roles.ts';

test('a lease counts from the request, not from the arrival of the reply', async () => {
  const lateMs = 100;
  const group = { masters: ['m'], leaseMs: 300, repeatMs: 100 };
  const world = new World('lease', {
    host: nodeHost(),
    plan: {
      profile: 'steady',
      faults: [
        { id: 'late', kind: 'delay', atMs: 0, from: 'm', to: 's', extraMs: [lateMs, lateMs] },
        { id: 'cut', kind: 'cut', atMs: 1000, from: 's', to: 'm' },
      ],
    },
  });
  const held: number[] = [];
  const program = (env: Env): void => {
    participate(env, group, (member: Member) => {
      const sample = (): void => {
        if (member.lease.isHeld) held.push(env.monotonic());
        env.setTimer(1, sample);
      };
      sample();
      return { member, isReady: true, adopt() {} };
    });
  };
  world.addNode('m', (env) => void serveMembership(env, group, ['s']), { isSynchronous: true });
  world.addNode('s', program, { isSynchronous: true });
  await world.run({ untilMs: 2000 });

  // The link to the master is cut at 1000 ms, so the last successful renewal was requested before
  // then. The lease must end less than `leaseMs` after the cut.
  expect(held.at(-1)).toBeGreaterThan(1000);
  expect(held.at(-1)).toBeLessThan(1000 + group.leaseMs);
});

test('a master saves no renewal, and still honours the leases after a restart', async () => {
  const group = { masters: ['m'], leaseMs: 300, repeatMs: 100 };
  const faults: FaultAction[] = [
    { id: 'restart', kind: 'crash', node: 'm', atMs: 1000, untilMs: 1001 },
    { id: 'cut', kind: 'cut', from: 'a', to: 'm', atMs: 1000 },
  ];
  const world = new World(1, { host: nodeHost(), plan: { profile: 'steady', faults } });
  const watch = new GroupWatch(world, group, ['a', 'b']);
  for (const id of ['a', 'b'])
    world.addNode(id, (env) =>
      watch.join(env, (member) => ({ member, isReady: true, adopt() {} })),
    );
  const membersAt = async (untilMs: number): Promise<number> => {
    await world.run({ untilMs });
    return watch.participantOn('b').member.view.members.length;
  };

  expect(await membersAt(1000 + group.leaseMs)).toBe(2);
  expect(world.disk('m').flushes).toBe(1);
  expect(await membersAt(2000)).toBe(1);
});
