/** Tests a user's own invariants of the labs, and `cluster.inspect`. */
import { inspect, isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { loadUserInvariants } from '../framework/loader/user-code/node-user-invariants.ts';
import { kvInvariant, makeKvServer, type KvState, type MakeKvServer } from '../kvsrv/index.ts';
import { coordinatorInvariant, makeCoordinator, workerInvariant } from '../mapreduce/index.ts';
import type { CoordinatorState, MakeCoordinator } from '../mapreduce/index.ts';
import { raftInvariant, type RaftState } from '../raft/index.ts';
import { shardInvariant } from '../shardkv/index.ts';
import type { StepCheck } from '../sim/index.ts';
import {
  ClusterFailed,
  labScenario,
  loadImplementation,
  withCluster,
} from '../tools/testing/labs.ts';
import { withInvariants, type KvService } from '../tools/testing/labs.ts';
import { runScenario } from '../tools/testing/run/run-scenario.ts';
import { userModules } from './node-user-modules.ts';

const { invariants: all } = await loadUserInvariants('examples/lab-invariants.ts', userModules);

async function failureOf(run: Promise<unknown>): Promise<ClusterFailed> {
  const error = await run.catch((thrown: unknown) => thrown);
  if (error instanceof ClusterFailed) return error;
  throw new Error('the run did not fail', { cause: error });
}

function submitWith(check: StepCheck<RaftState>): Promise<unknown> {
  return withCluster('raft', { invariants: [raftInvariant('mine', check)] }, (c) => c.submit('x'));
}

async function putKeys(cluster: KvService, count: number): Promise<void> {
  const client = cluster.client();
  for (let i = 0; i < count; i++) await client.put(`k${i}`, 'v', 0);
}

test.each([
  ['mapreduce/chaos', undefined, 1],
  ['kv/chaos', undefined, 1],
  ['kv/chaos', 'kv-async.ts', 1],
  ['raft/chaos-3', 'raft-async.ts', 5],
  ['kvraft/chaos-3', 'kvraft-async.ts', 6],
  ['shardkv/chaos-3', undefined, 7],
])('the examples hold in %s with %s, and change no digest', async (name, file, count) => {
  const scenario = await labScenario(name);
  const code = file ? { implementation: await loadImplementation(`examples/${file}`) } : {};
  const { result: plain } = await runScenario(scenario, 1, code);
  const { result } = await runScenario(withInvariants(scenario, all), 1, code);

  expect(result).toMatchObject({ verdict: 'pass', digest: plain.digest });
  expect(result.heldInvariants).toHaveLength(count);
  expect(result.unchecked?.filter((text) => text.startsWith('your'))).toHaveLength(8 - count);
});

describe('the result of an invariant', () => {
  test.each<[StepCheck<RaftState>, RegExp]>([
    [({ node }) => node.term < 1, /^s\d now has role follower -> candidate, term 0 -> 1/],
    [({ node }) => node.lastIndex === 0 || 'an entry', /^an entry; .*lastIndex 0 -> 1/],
    [({ node }) => expect(node.term).toBe(0), /^expected 1 to be \+?0/],
    [({ node }) => expect(node.term).toBeOneOf([0]), /^expect\(received\)\.toBeOneOf\(\) Expected/],
    [({ node }) => expect(node).toHaveProperty('leader'), /^expected .* to have property "leader"/],
    [({ node }) => node.votedFor !== undefined, /^s\d has started with .*votedFor undefined/],
  ])('%s is a violation', async (check, reason) => {
    const failure = await failureOf(submitWith(check));
    expect(failure.check).toBe('mine');
    expect(failure.reason).toMatch(reason);
  });

  test.each<StepCheck<RaftState>>([
    ({ node }) => expect(node.term).toBeOneOf([0, 1]),
    ({ node }) => expect(node.log).toHaveLength(node.lastIndex),
    ({ node }) => expect(node.log).toStrictEqual(node.log.map((entry) => ({ ...entry }))),
    ({ node, before = node }) => isDeepStrictEqual(before.log, node.log.slice(0, before.lastIndex)),
    ({ node }) => isDeepStrictEqual(node.matchIndex, { ...node.matchIndex }),
    ({ node, nodes }) => expect(nodes).toContainEqual(node),
    ({ node }) => expect(node).not.toHaveProperty('matchIndex.s9'),
    (step) => inspect(step).includes('memory: Map'),
    ({ node }) => expect(node).toMatchObject({ matchIndex: { s0: expect.any(Number) as number } }),
  ])('%s holds', async (check) => {
    await expect(submitWith(check)).resolves.toBe(1);
  });

  test.each<[StepCheck<RaftState>, RegExp]>([
    [() => {}, /returned nothing; return true/],
    // oxlint-disable-next-line vitest/valid-expect -- The missing matcher is the subject.
    [({ node }) => expect(node.term < 0) as never, /an expect without a matcher/],
    [() => Promise.resolve(true) as never, /a promise/],
    [({ before }) => before!.term >= 0, /Cannot read properties of undefined/],
    [() => Math.random() < 1, /Math\.random/],
    [() => fc.pre(false), /it threw PreconditionFailure without a message; return true/],
    [({ nodes }) => (nodes as RaftState[]).push(nodes[0]!) > 0, /cannot be changed; copy it first/],
    // @ts-expect-error The field is misspelt.
    [({ node }) => node.commitIdx > 0, /no field "commitIdx"; use one of: .*commitIndex/],
    // @ts-expect-error The nested field is misspelt.
    [({ node }) => node.log.every((one) => one.trem > 0), /use one of: index, term, command/],
    // @ts-expect-error An array has no size.
    [({ nodes }) => nodes.size > 0, /no field "size"/],
    [({ node }) => node.matchIndex[0]! >= 0, /no field "0"; use one of: s0, s1, s2/],
    // @ts-expect-error The argument has no such field.
    [({ state }) => state === undefined, /use one of: node, before/],
  ])("%s is the invariant's own error, with its line", async (check, message) => {
    const error = (await submitWith(check).catch((thrown: unknown) => thrown)) as Error;
    expect(error).not.toBeInstanceOf(ClusterFailed);
    expect(error.message).toMatch(message);
    expect(error.message).toMatch(/^your invariant "mine" .*\n.*invariants\.slow\.test\.ts:\d+/);
  });
});

test('an invariant sees a restart and the nodes that are down, and may keep a state', async () => {
  const seen: unknown[] = [];
  const spy = raftInvariant('spy', ({ node, before, beforeCrash, nodes, memory }) => {
    if (!memory.has(node.id)) memory.set(node.id, node);
    const { log } = memory.get(node.id) as RaftState;
    if (beforeCrash)
      seen.push(
        before,
        beforeCrash.log.length,
        log.length,
        nodes.map(({ isUp }) => isUp).filter(Boolean).length,
      );
    return true;
  });
  await withCluster('raft', { invariants: [spy] }, async (cluster) => {
    await cluster.submit('x');
    await cluster.sleep(500);
    cluster.crash('s0,s1');
    cluster.restart('s0');
    await cluster.sleep(10);
  });
  expect(seen).toEqual([undefined, 1, 0, 2]);
});

test('invariants of shards and workers can fail, and say what has changed', async () => {
  const stays = shardInvariant('stays', ({ node }) =>
    node.shards.every((s) => s.status !== 'frozen'),
  );
  const moved = withCluster('shardkv', { invariants: [stays] }, (cluster) => cluster.join(2));
  expect((await failureOf(moved)).reason).toMatch(/shards\[\d+\]\.status serving -> frozen/);

  const maps = workerInvariant('only maps', ({ node }) => node.phase !== 'reduce');
  const job = withCluster('mapreduce', { invariants: [maps], reduces: 1 }, async (cluster) => {
    await cluster.run(['a']);
  });
  expect((await failureOf(job)).check).toBe('only maps');
});

describe('an invariant of the coordinator', () => {
  function runJob(check: StepCheck<CoordinatorState>, view?: () => unknown): Promise<unknown> {
    const make: MakeCoordinator = (...args) => ({
      ...makeCoordinator(...args),
      view: view as never,
    });
    const invariants = [coordinatorInvariant('mine', check)];
    const options = { invariants, reduces: 1, ...(view && { layers: { makeCoordinator: make } }) };
    return withCluster('mapreduce', options, (cluster) => cluster.run(['a', 'b']));
  }

  test.each([undefined, 'examples/mapreduce-async.ts'])(
    'sees each step of a task in %s',
    async (file) => {
      const states: CoordinatorState[] = [];
      const invariants = [coordinatorInvariant('mine', ({ node }) => states.push(node) > 0)];
      const implementation = file === undefined ? undefined : await loadImplementation(file);
      const options = { invariants, implementation, servers: 2, reduces: 1 };
      await withCluster('mapreduce', options, async (cluster) => {
        expect(cluster.inspect('coordinator')).toBeUndefined();
        const job = cluster.run(['a']);
        await cluster.sleep(50);
        const [first] = cluster.inspect('coordinator')!.maps[0]!.workers;
        expect(cluster.inspect(first!)!.phase).toBe('map');
        cluster.crash(first!);
        await job;
        expect(cluster.inspect('coordinator')).toEqual(states.at(-1));
        const second = cluster.servers.find((id) => id !== first);
        const steps = states.map(({ maps }) => [maps[0]!.status, ...maps[0]!.workers].join(' '));
        const expected = ['idle', `running ${first}`, `running ${second}`, `done ${second}`];
        expect([...new Set(steps)]).toEqual(expected);
        expect(states.at(-1)!.reduces).toEqual([{ status: 'done', workers: [second] }]);
      });
    },
  );

  test('fails with the change of the task', async () => {
    const job = runJob(({ node }) => node.reduces[0]!.status === 'idle');
    expect((await failureOf(job)).reason).toContain('reduces[0].status idle -> running');
  });

  test('cannot read a misspelt field of a task', async () => {
    const job = runJob(({ node }) => Reflect.get(node.maps[0]!, 'state') !== 'done');
    await expect(job).rejects.toThrow('there is no field "state"; use one of: status, workers');
  });

  test.each([
    [undefined, 'add a method view() that returns { maps, reduces }'],
    [{ maps: [{ status: 'busy', workers: [] }], reduces: [] }, 'with the status "idle", "running"'],
    [{ maps: [{ status: 'done', workers: [{}] }], reduces: [] }, 'and a list of names'],
    [{ maps: [], reduces: [{ status: 'idle' }] }, 'is not of the form { status, workers }'],
  ])('is not checked if the view is %j', async (view, advice) => {
    const job = runJob(
      () => true,
      () => view,
    );
    await expect(job).rejects.toThrow(advice);
  });
});

test('a worker that has crashed keeps its last phase', async () => {
  const phases = new Set<string>();
  const kept = workerInvariant('kept', ({ node, beforeCrash, memory }) => {
    const last = memory.get(node.id);
    memory.set(node.id, node.phase);
    if (beforeCrash) phases.add(beforeCrash.phase);
    return beforeCrash === undefined || beforeCrash.phase === last;
  });
  const scenario = withInvariants(await labScenario('mapreduce/chaos'), [kept]);
  for (const seed of [1, 2, 3, 4])
    expect((await runScenario(scenario, seed)).result.verdict).toBe('pass');
  expect(phases).toContain('map');
});

test('a repeat blames no code if an invariant reads a variable of the body', async () => {
  let stored = 0;
  const kept = kvInvariant('kept', ({ node }) => node.entries.size >= stored);
  const run = withCluster('kv', { invariants: [kept], repeat: true }, async (kv) => {
    await putKeys(kv, 1);
    return ++stored;
  });
  await expect(run).resolves.toBe(1);
});

test('a test in which no invariant is evaluated is vacuous, and gives the remedy', async () => {
  const closed: MakeKvServer = (env) => ({ handlers: makeKvServer(env).handlers });
  const options = { layers: { makeKvServer: closed }, invariants: all };
  await expect(withCluster('kv', options, (kv) => putKeys(kv, 1))).rejects.toThrow(
    /vacuous[^]*not checked: your invariant "no version falls" \(.*add a method view\(\)/,
  );
});

describe('with many keys', () => {
  test.each<StepCheck<KvState>>([
    ({ node, before }) => isDeepStrictEqual(node.entries, before!.entries),
    ({ node, before }) => expect(node).toEqual(before),
    ({ node, before }) => node.entries === before!.entries,
    ({ node }) =>
      [...node.entries.values()].every((one) => isDeepStrictEqual(one, { value: 'v', version: 1 })),
  ])('%s notices the change of a value, and no other', async (check) => {
    const same = kvInvariant('same', (step) =>
      step.before?.entries.size === step.node.entries.size ? check(step) : true,
    );
    const run = withCluster('kv', { invariants: [same] }, async (kv) => {
      await putKeys(kv, 150);
      await kv.client().get('k7');
      await kv.client().put('k7', 'w', 1);
    });
    expect((await failureOf(run)).reason).toContain('entries["k7"].value v -> w');
  });

  test('a clone of the keys is an error, and not a map that lacks some', async () => {
    const cloned = kvInvariant(
      'cloned',
      ({ node }) => node.entries.size < 150 || !structuredClone(node.entries).has('k7'),
    );
    const run = withCluster('kv', { invariants: [cloned] }, (kv) => putKeys(kv, 150));
    await expect(run).rejects.toThrow(/"cloned" has an error .* could not be cloned/);
  });

  test('an invariant that first reads the past late in the run still sees it', async () => {
    let bodies = 0;
    const late = kvInvariant('late', ({ node, before }) => {
      if (node.entries.size < 300) return true;
      return [...before!.entries].every(
        ([key, { value }]) => node.entries.get(key)!.value === value,
      );
    });
    const run = withCluster('kv', { invariants: [late] }, async (kv) => {
      bodies++;
      await putKeys(kv, 300);
      await kv.client().put('k7', 'w', 1);
    });
    expect((await failureOf(run)).reason).toContain('entries["k7"].value v -> w');
    expect(bodies).toBe(1);
  });
});

test('inspect returns a frozen copy of all layers of a running server', async () => {
  await withCluster('kvraft', {}, async (cluster) => {
    const client = cluster.client();
    await client.put('k', 'v', 0);
    const leader = await cluster.leader();
    const state = cluster.inspect(leader)!;
    await client.put('k', 'w', 1);
    cluster.crash(leader);

    expect(state).toMatchObject({ role: 'leader', commitIndex: 1, log: [{ index: 1 }] });
    expect(state.entries).toEqual(new Map([['k', { value: 'v', version: 1 }]]));
    expect(() => Object.assign(state, { term: 9 })).toThrow(TypeError);
    expect(cluster.inspect(leader)).toBeUndefined();
    expect(() => cluster.inspect('s9')).toThrow('use one of: s0, s1, s2');
  });
});

test("a cluster's unknown method lists the valid ones, and is undefined", async () => {
  const run = withCluster('raft', {}, async (given) => {
    const cluster = await Promise.resolve(given as typeof given & { getState?(): void });
    expect(typeof cluster.getState).toBe('undefined');
    cluster.getState!();
  });
  await expect(run).rejects.toThrow(
    /no method "getState"; use one of: applied, call, crash.* inspect/,
  );
});

test('a violation is about the changed fields that its invariant reads', async () => {
  const first = raftInvariant('first term', ({ node }) => node.term < 2);
  const { result } = await runScenario(
    withInvariants(await labScenario('raft/chaos-3'), [first]),
    1,
  );
  expect(result.subject).toMatchObject({ field: ['term'] });
});

test("a worker can send a result whose subject has a state's value", async () => {
  const named = raftInvariant('named', ({ node }) => ({
    message: 'never',
    subject: { log: node.log as never },
  }));
  const { result } = await runScenario(
    withInvariants(await labScenario('raft/chaos-3'), [named]),
    1,
  );
  expect(structuredClone(result.subject)).toMatchObject({ log: [] });
});
