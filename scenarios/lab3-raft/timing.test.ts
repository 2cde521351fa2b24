import { expect, test } from 'vitest';
import type { Plan } from '../../framework/definitions/define/plan.ts';
import { VERSION } from '../../framework/common/version.ts';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { diskPersister, makeRaft, raftOf } from '../../raft/index.ts';
import { World } from '../../sim/index.ts';
import { plannedRaft } from './settings.ts';

test.each([[VERSION, 160]])(
  'in a plan of %s, a deadline that moves to 160 ms fires at %d ms',
  async (faultlab, atMs) => {
    const run = { params: { electionMs: '150..1500' }, plan: { faultlab } as Plan };
    const { rules, ports } = plannedRaft(makeRaft, run) as typeof makeRaft;
    const draws = [1500, 150];
    const sentMs: number[] = [];
    const make = raftOf({
      rules,
      ports: {
        ...ports,
        electionTimeoutMs: () => draws.shift() ?? 1500,
        call: (env) => void sentMs.push(env.monotonic()),
      },
    });
    const world = new World(1, { host: nodeHost() });
    world.addNode('s0', async (env) => {
      const raft = make(env, [env.peer('s0'), env.peer('s1')], 0, diskPersister(env), () => {});
      await env.sleep(10);
      // A granted vote restarts the timer.
      const args = { term: 1, candidateId: 1, lastLogIndex: 0, lastLogTerm: 0 };
      raft.handlers['RequestVote']!(args as never);
    });

    await world.run({ untilMs: 1600 });

    expect(sentMs).toEqual([atMs]);
  },
);

test.each([[VERSION, true]])(
  'in a plan of %s, it is %s that a candidate limits its vote requests',
  async (faultlab, isLimited) => {
    const make = plannedRaft(makeRaft, {
      params: { electionMs: '500..500' },
      plan: { faultlab } as Plan,
    });
    const faults = [{ id: 'all', kind: 'loss', atMs: 0, ppm: 1e6 }] as const;
    const world = new World(1, {
      host: nodeHost(),
      plan: { profile: 'lab-reliable', faults },
    });
    world.addNode('s1', () => {});
    world.addNode(
      's0',
      (env) => void make(env, [env.peer('s0'), env.peer('s1')], 0, diskPersister(env), () => {}),
    );

    await world.run({ untilMs: 1400 });

    // Each of the two elections has its own limit.
    expect(Math.min(51, world.network.counters.calls)).toBe(isLimited ? 50 : 51);
  },
);
