import { expect, test } from 'vitest';
import { z } from 'zod';
import type { ReplicatedKvLayers } from '../../kvsrv/index.ts';
import { makeRaft } from '../../raft/index.ts';
import { closedRaft } from '../../raft/testing/closed-raft.ts';
import { defineScenario, type Scenario } from '../../framework/definitions/define/scenario.ts';
import type { Tester } from '../../framework/definitions/define/tester.ts';
import { runScenario } from '../../tools/testing/run/run-scenario.ts';
import { addKvServers, replicatedKvLayers, type KvReplicas } from './cluster.ts';

type Run = Tester<unknown, ReplicatedKvLayers>;

const GROUPS = ['a', 'b', 'c'];
/** Time allowed for elections to finish, in ms. */
const ELECTED_MS = 3000;

/** Returns a scenario with three Raft groups, and the leader that it observes for each. */
function threeGroups(script: (t: Run, groups: readonly KvReplicas[]) => Promise<void>): {
  readonly scenario: Scenario;
  readonly known: (string | undefined)[];
} {
  const known: (string | undefined)[] = [];
  const scenario = defineScenario({
    name: 'test/three-groups',
    description: 'three groups in one world',
    params: z.object({}),
    layers: replicatedKvLayers,
    plan: () => ({ profile: 'lab-reliable' }),
    setup(t: Run) {
      const options = { servers: 3, maxRaftState: -1 };
      return GROUPS.map((group) => addKvServers(t, { ...options, group }));
    },
    async run(t: Run, groups) {
      await t.sleep(ELECTED_MS);
      await script(t, groups);
      known.push(...groups.map((group) => group.knownLeader()));
    },
  });
  return { scenario, known };
}

test.each([
  { what: 'which shows its state', layers: { makeRaft } },
  { what: 'which is a closed box', layers: { makeRaft: closedRaft(makeRaft) } },
])(
  'a group with a Raft $what reports its own leader, not that of another group',
  async ({ layers }) => {
    const asked: (number | undefined)[] = [];
    const { scenario, known } = threeGroups(async (t, groups) => {
      // Raise the third group's term, so that its leader has the highest term of all groups.
      for (let round = 0; round < 3; round++) {
        groups[2]!.shutDown([(await groups[2]!.leader())!]);
        await t.sleep(ELECTED_MS);
      }
      for (const group of groups) asked.push(await group.leader());
    });
    await runScenario(scenario, 1, { layers });

    expect(known).toEqual(GROUPS.map((group, i) => `${group}.s${asked[i]}`));
  },
);

test('a group that is down has no leader, even if other groups have one', async () => {
  const { scenario, known } = threeGroups(async (t, groups) => {
    groups[0]!.shutDown();
    await t.sleep(ELECTED_MS);
  });
  await runScenario(scenario, 1);

  expect(known).toEqual([undefined, expect.stringMatching(/^b\./), expect.stringMatching(/^c\./)]);
});
