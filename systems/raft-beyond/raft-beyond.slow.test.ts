import { expect, test } from 'vitest';
import type { Tester } from '../../framework/authoring/index.ts';
import { runScenario } from '../../tools/testing/index.ts';
import { testFake } from '../testing/fakes.ts';
import { testCaughtOften, testSystem } from '../testing/system-tests.ts';
import type { Outcome } from './contract.ts';
import type { Episode } from './episode.ts';
import { extensionRules } from './rules.ts';
import { lazyLayers } from './testing/lazy.ts';
import * as plainRaft from './testing/plain-raft.ts';
import { raftBeyond } from './system.ts';
import { type ChangeRequest, EPISODES, makeAdministrator, type RaftParams } from './workload.ts';
import { makePlan } from '../../framework/harness/run/make-plan.ts';

testSystem(raftBeyond, { firstSeeds: { RB15: 4 } });
// A client must see the stale value, because a solution need not report the reads from its lease.
testCaughtOften(raftBeyond, 'RB17', { checkEvents: false });
testFake(raftBeyond, 'raft-beyond/cheap-reads', plainRaft);

const quiet = raftBeyond.scenarios.find(({ name }) => name === 'raft-beyond/quiet')!;

/**
 * Sends administrative requests 10 ms apart while the servers s2 and s4 are down, and returns their
 * outcomes.
 */
async function outcomesOf(...requests: object[]): Promise<Outcome[]> {
  const outcomes: Outcome[] = [];
  const run = async (t: Tester<unknown, object>): Promise<void> => {
    await t.sleep(1000);
    for (const [i, request] of requests.entries()) {
      t.addClient(`a${i}`, async (env) => {
        const administer = makeAdministrator(t as Tester<RaftParams, object>, env);
        outcomes[i] = await administer({ group: 0, ...request } as ChangeRequest);
      });
      await t.sleep(10);
    }
    await t.sleep(500);
  };
  const faults = [{ id: 'down', kind: 'crash', node: ['s2', 's4'], atMs: 100 }] as const;
  await runScenario({ ...quiet, run }, 1, { params: { groups: 1, operations: 1 }, faults });
  return outcomes;
}

test.each([
  [[{ op: 'remove', server: 's1' }], 'removing s1 would leave no reachable majority of voters'],
  [[{ op: 'transfer', server: 's3' }], 's3 is not a voter, so it cannot become the leader'],
  [[{ op: 'add', server: 's9' }], 'there is no node called s9'],
  [[{ op: 'add', server: 's3', group: 7 }], 'there is no group 7'],
  [[{ op: 'reconfigure', voters: ['s0', 's9'] }], 'there is no node called s9'],
  [[{ op: 'reconfigure', voters: ['s0', 's2'] }], 'no majority of s0, s2 is reachable'],
  [
    [{ op: 'reconfigure', voters: [] }],
    'voters must list at least one node, each only once, but is []',
  ],
  [
    [
      { op: 'add', server: 's4' },
      { op: 'add', server: 's3' },
    ],
    'an earlier request to add or remove s4 is still in progress',
  ],
] as const)('%j is rejected with the reason', async (requests, reason) => {
  expect((await outcomesOf(...requests)).at(-1)).toEqual({ status: 'rejected', reason });
});

test('a server can be added while a minority is down', async () => {
  expect(await outcomesOf({ op: 'add', server: 's3' })).toMatchObject([{ status: 'ok' }]);
});

test('a learner that caught up after its request was abandoned can be added later', async () => {
  const add = { op: 'add', server: 's3' };
  const intents = [1000, 5000].map((thinkMs) => ({ ...add, thinkMs }));
  const { plan } = await runScenario(quiet, 1, { params: { groups: 1, operations: 1 } });
  const { result } = await runScenario(quiet, {
    ...plan,
    params: { ...plan.params, chaosMs: 6000 },
    clients: [{ id: 'a0', settings: {}, intents }],
    faults: [{ id: 'away', kind: 'crash', node: 's3', atMs: 100, untilMs: 5900 }],
  });

  expect(result).toMatchObject({ verdict: 'pass', activity: { additions: 1 } });
});

test('a client gets its reply on a slow network that the election timeout allows', async () => {
  const params = { groups: 1, clients: 1, operations: 4, changes: 0, electionMs: 1000 };
  const faults = [{ id: 'slow', kind: 'delay', extraMs: [170, 170], atMs: 0 }] as const;
  const run = (t: Tester<unknown, object>): Promise<void> => t.sleep(20_000);

  const { history } = await runScenario({ ...quiet, run }, 1, { params, faults });

  expect(history.filter(({ completedUs }) => completedUs !== undefined)).toHaveLength(4);
});

const episodes = raftBeyond.scenarios.find(({ name }) => name.endsWith('/interrupted-changes'))!;

test('a leader in a minority may serve a read through the target of its transfer', async () => {
  const { plan } = await runScenario(episodes, 1, { params: { changes: 0 } });
  const episode: Episode = {
    op: 'transfer',
    prefer: ['s1', 's2', 's3'],
    size: 4,
    step: 'last',
    hearing: ['s1'],
    split: 'brief',
    failure: 'down',
    victims: 'leader',
    writes: 1,
    restart: 'never',
  };
  const clients = [{ id: EPISODES, settings: {}, intents: [episode] }];

  expect((await runScenario(episodes, { ...plan, clients })).result.verdict).toBe('pass');
});

test('a Raft whose members cannot change fails an essential check', async () => {
  const { result } = await runScenario(episodes, 1, { layers: lazyLayers });

  expect(result.check).toBe('a healthy group performs a valid request');
});

test.each([
  [{ replicas: 4, nodes: 3 }, 'replicas is 4, but there are only 3 nodes'],
  [{ heartbeatMs: 200 }, 'heartbeatMs: 200 is more than a third of electionMs (300)'],
])('the settings %j are rejected', async (params, message) => {
  await expect(runScenario(quiet, 1, { params })).rejects.toThrow(message);
});

test('a leader keeps leading through a joint change without learners', async () => {
  const plan = makePlan(quiet, '1', { params: { groups: 1, keys: 1, usesLearners: false } });
  const intents = [{ op: 'reconfigure', voters: ['s0', 's3', 's4'], thinkMs: 1049 }];
  const clients = [...plan.clients, { id: 'a0', settings: {}, intents }];

  const { result } = await runScenario(quiet, { ...plan, clients });

  expect(result.activity).toMatchObject({ elections: 1, 'joint changes': 1 });
});

test('deposed-server is graded in place of delay-then-cut', () => {
  const graded = raftBeyond.scenarios.filter(({ isGraded }) => isGraded).map(({ name }) => name);

  expect(graded).toContain('raft-beyond/deposed-server');
  expect(graded).not.toContain('raft-beyond/delay-then-cut');
});

test.each([
  ['adds a server', { op: 'add', server: 's3' }, 's3'],
  ['changes nothing', { op: 'add', server: 's2' }, 's2'],
  ['replaces the voters', { op: 'reconfigure', voters: ['s0', 's1', 's3'] }, 's3'],
])('a late copy of a request that %s does not undo a removal', async (_, first, server) => {
  const intents = [first, { op: 'remove', server }, { op: 'transfer', server }];
  const { plan } = await runScenario(quiet, 1, { params: { groups: 1, operations: 1 } });
  const copies = { kind: 'duplicate', from: 'a0', ppm: 1_000_000, laterMs: [750, 750] } as const;
  const { result } = await runScenario(quiet, {
    ...plan,
    clients: [
      { id: 'a0', settings: {}, intents: intents.map((one) => ({ ...one, thinkMs: 500 })) },
    ],
    faults: [{ id: 'copy', ...copies, atMs: 400, untilMs: 700 }],
  });

  // Only a voter can become the leader.
  expect(result.activity).toMatchObject({ removals: 1, 'rejected changes': 1 });
});

test('rules that were written before the optional rules of leases still run', async () => {
  const { leaseStart: _, leaseLength: __, ...earlier } = extensionRules;
  // Only a plain object is completed with the reference's rules.
  const layers = { rules: Object.assign(Object.create(null) as object, earlier) };
  const { result } = await runScenario(quiet, 1, { layers, params: { groups: 1, operations: 1 } });

  expect(result.verdict).toBe('pass');
});
