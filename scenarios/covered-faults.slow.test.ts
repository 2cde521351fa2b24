/** The further faults under which progress is due, and the promises that nobody has made. */
import { describe, expect, test } from 'vitest';
import { defineScenario } from '../framework/authoring/index.ts';
import type { Run } from '../framework/harness/run/run-plan.ts';
import { summarise } from '../framework/harness/sweep/tally.ts';
import { passText } from '../framework/report/text/pass.ts';
import { sweepSurvivalTexts } from '../framework/report/text/survival.ts';
import { makeReplicatedKvClerk } from '../kvsrv/index.ts';
import { makeCoordinator, makeWorker, workerOf, workerPorts } from '../mapreduce/index.ts';
import type { Split } from '../mapreduce/index.ts';
import { makeRaft, raftOf, raftPorts } from '../raft/index.ts';
import { isDiskFailure } from '../sim/disk/disk-error.ts';
import type { FaultAction, Peer } from '../sim/index.ts';
import { detailsOf, registry, runExperiment } from './testing/run-experiment.ts';

const STALL = 'the service keeps working while tolerated faults last';
const SMALL = { clients: 2, rate: 4, time: '3s' };

const fixedLeader = {
  makeRaft: raftOf({
    rules: makeRaft.rules,
    ports: { ...raftPorts, electionTimeoutMs: ({ id }) => (id === 's0' ? 400 : 1e7) },
  }),
};

const outcomesOf = ({ result }: Run): string[] =>
  result.availability!.periods.map(({ outcome }) => outcome);

describe.for<FaultAction>([
  { id: 'ends late', kind: 'delay', atMs: 0, untilMs: 3500, extraMs: [0, 2] },
  { id: 'starts late', kind: 'duplicate', atMs: 3500, ppm: 100_000 },
  {
    id: 'has ended',
    kind: 'disk-error',
    atMs: 0,
    untilMs: 1500,
    node: 's4',
    ppm: 1e6,
    restartMs: 9,
  },
  { id: 'has no effect', kind: 'corrupt', atMs: 0, ppm: 1 },
])('a $kind that $id', (fault) => {
  const options = { ...SMALL, crash: 's0@2s', faults: [fault], layers: fixedLeader };

  test('excuses no stall', async () => {
    const { result } = await runExperiment('raft', options);

    expect(result.checkTitle).toBe(STALL);
  });
});

test('a slow disk is not called a network', async () => {
  const run = await runExperiment('raft', {
    ...SMALL,
    params: { storage: 'disk' },
    faults: [{ id: 'slow', kind: 'disk-slow', atMs: 0, node: 's0', extraMs: [200, 200] }],
  });

  expect(detailsOf(run)).toMatch(/a disk was slow, because .* progress under such delays/);
});

test('a node whose drifts add up to more than 10% is not covered', async () => {
  const run = (clock: string[]) =>
    runExperiment('raft', { ...SMALL, crash: 's0@2s', clock, layers: fixedLeader });

  expect((await run(['s1=+6%', 's2=+5%'])).result.checkTitle).toBe(STALL);
  expect(outcomesOf(await run(['s1=+6%', 's1=+5%']))).toEqual(['excused']);
});

describe.for<[string, FaultAction]>([
  ['paused', { id: 'f', kind: 'pause', atMs: 700, node: 'w0' }],
  ['clogged', { id: 'f', kind: 'clog', atMs: 700, between: ['w0'] }],
])('a call to a %s worker', ([, fault]) => {
  const options = { servers: 3, time: '2s', faults: [fault], params: { intermediate: 'local' } };

  test('excuses the stall behind it', async () => {
    const run = await runExperiment('mapreduce', options);

    expect(run.result.verdict).toBe('pass');
    expect(detailsOf(run)).toContain('because a call need not have a timeout');
  });

  test('fails as fast as a call to a worker that is cut off', async () => {
    // A reduce task that tries each of 1,000 map outputs makes as many calls.
    const fetch: typeof workerPorts.fetch = async (env, holder, args) => {
      for (let n = 0; n < 1000 && !(await holder.call('fetch', args)); n++);
      return workerPorts.fetch(env, holder, args);
    };
    const layers = { makeWorker: workerOf({ ...workerPorts, fetch }) };

    expect((await runExperiment('mapreduce', { ...options, layers })).result.verdict).toBe('pass');
  });

  test('excuses no stall that outlasts it', async () => {
    // This worker leaves its call behind, and then waits forever.
    const fetch: typeof workerPorts.fetch = async (env, holder, args) =>
      (await Promise.race([workerPorts.fetch(env, holder, args), env.sleep(500)])) ??
      new Promise(() => {});
    const layers = { makeWorker: workerOf({ ...workerPorts, fetch }) };
    const { result } = await runExperiment('mapreduce', { ...options, layers });

    expect(result.reason).toMatch(/no progress .* even after all blocked calls had been failed/);
  });
});

test('a clerk that may wait for its leader may also do so under total loss', async () => {
  const withoutTimeout = (server: Peer): Peer =>
    Object.create(server, { call: { value: (name: string, args: {}) => server.call(name, args) } });
  const clerk: typeof makeReplicatedKvClerk = (env, servers) =>
    makeReplicatedKvClerk(env, servers.map(withoutTimeout));
  const run = await runExperiment('kvraft', {
    ...{ servers: 3, rate: 2000, time: '1100ms', loss: 'leader=100%@1s' },
    layers: { makeReplicatedKvClerk: Object.assign(clerk, { mayWaitForLeader: true }) },
  });

  expect([run.result.reason, ...outcomesOf(run)]).toEqual([undefined, 'waived']);
});

test('a job that repeats its work without further faults has stalled', async () => {
  let splits: readonly Split[] = [];
  const coordinator: typeof makeCoordinator = (env, job, ...others) => {
    splits = job.splits;
    return makeCoordinator(env, job, ...others);
  };
  const repeatingWorker: typeof makeWorker = async (env, host, app) => {
    for (let i = 0; ; i++) {
      await env.sleep(env.id === 'w0' ? 10 : 50_000);
      const split = splits[i % splits.length]!;
      await app.map(split.file, await host.input(split));
    }
  };
  const { result } = await runExperiment('mapreduce', {
    ...{ servers: 2, crash: 'w0@1s', time: '2s', params: { files: 4, mapMs: 0 } },
    layers: { makeCoordinator: coordinator, makeWorker: repeatingWorker },
  });

  expect(result.checkTitle).toBe(STALL);
});

test('a worker that maps its splits again after another fault makes progress', async () => {
  // Each partition loses the map outputs, so w0 needs more than the limit to repeat its own work.
  const { result } = await runExperiment('mapreduce', {
    ...{ servers: 2, partition: ['w1@0s..280s', 'w0@280s..500s', 'w1@500s'], time: '502s' },
    params: { intermediate: 'local', files: 300, words: 5, mapMs: 2000, reduces: 2 },
  });

  expect([result.verdict, result.reason]).toEqual(['pass', undefined]);
});

test('a job that keeps losing its work is not judged, and gets its end', async () => {
  // The healthy worker starts late, so that the other one gets every task.
  const lateWorker: typeof makeWorker = async (env, ...others) => {
    if (env.id === 'w1') await env.sleep(130_000);
    return makeWorker(env, ...others);
  };
  const run = await runExperiment('mapreduce', {
    servers: 2,
    time: '1s',
    diskError: 'w0=100%',
    params: { intermediate: 'local', files: 4 },
    layers: { makeWorker: lateWorker },
  });

  expect(run.result.verdict).toBe('pass');
  expect(detailsOf(run)).toMatch(/not checked .* because the job kept losing its work/);
});

test('a worker that survives its disk errors may keep taking the tasks', async () => {
  const survivingWorker: typeof makeWorker = async (env, ...others) => {
    if (env.id === 'w1') await env.sleep(130_000);
    for (;;) {
      try {
        return await makeWorker(env, ...others);
      } catch (error) {
        if (!isDiskFailure(error)) throw error;
      }
    }
  };
  const run = await runExperiment('mapreduce', {
    servers: 2,
    time: '1s',
    diskError: 'w0=100%',
    params: { intermediate: 'local', files: 4 },
    layers: { makeWorker: survivingWorker },
  });

  expect(detailsOf(run)).toMatch(/not checked .* because the job kept losing its work/);
});

describe('a deaf leader', () => {
  const deaf = { ...SMALL, cut: 'all:leader@1500ms' };

  test.for([
    ['zookeeper', 'all:leader'],
    ['zookeeper', 'all:follower'],
    ['spanner', 'all:leader'],
    ['chardonnay', 'all:leader'],
    ['aurora', 'all:writer'],
  ])('does not stop %s under --cut %s', async ([name, cut]) => {
    const run = await runExperiment(name!, { ...SMALL, cut: `${cut}@1500ms`, time: '6s' });

    expect([run.result.verdict, ...outcomesOf(run)]).toEqual(['pass', 'served']);
    expect(run.result.measured!.outageMs).toBeLessThan(3000);
  });

  test("gives up Aurora's lease if it hears only the control plane", async () => {
    const run = await runExperiment('aurora', { ...SMALL, cut: 'g0,g1:writer@1s', time: '6s' });

    expect(run.result.measured!.outageMs).toBeLessThan(3000);
  });

  test('is not blamed in a lab, and the report names the missing promise', async () => {
    const run = await runExperiment('raft', { ...deaf, cut: ['all:s0@0s..1s', 'all:s1@1500ms'] });
    const sweep = sweepSurvivalTexts(summarise('raft', [run.result, run.result], [], false));
    const promise = 'because the service does not promise progress under a one-way cut';

    expect(detailsOf(run)).toMatch(RegExp(`not checked for 2.5 s in total, .* ${promise}`));
    expect(sweep.join()).toMatch(RegExp(`for a total of 5 s in 2 seeds .* ${promise}`));
  });

  test("fails a system's solution only if that declares the family", async () => {
    const [[name, make]] = Object.entries(registry.bug('RB7').layers!) as [[string, () => void]];
    const run = (declared: object) => {
      const copy = Object.assign((...args: []) => make(...args), make, declared);
      return runExperiment('raft-beyond', { ...deaf, layers: { [name]: copy } });
    };

    expect(outcomesOf(await run({}))).toEqual(['excused']);
    expect((await run({ covers: ['one-way cuts'] })).result.checkTitle).toBe(STALL);
    await expect(run({ covers: ['cuts'] })).rejects.toThrow(/covers: expected .*'one-way cuts'/);
  });

  test("is not blamed in a user's scenario that extends a system with other layers", async () => {
    const builtIn = registry.scenario('raft-beyond');
    const layers = { ...builtIn.layers, ...registry.bug('RB7').layers };
    const extended = defineScenario({ ...builtIn, name: 'mine/chaos', layers });

    expect(outcomesOf(await runExperiment(extended, deaf))).toEqual(['excused']);
  });
});

test('a clock is covered only while the assumptions of a system hold', async () => {
  const run = async (name: string) =>
    outcomesOf(await runExperiment(name, { ...SMALL, clock: 's0=+1%' }));

  expect([await run('chain'), await run('grove')]).toEqual([['served'], ['excused']]);
});

test("the time without an answer after a fault's end lasts until the first answer", async () => {
  const run = await runExperiment('kvraft', { crash: 'all@2s..3s', time: '5s', rate: 40 });
  const firstUs = Math.min(...run.history.map(({ completedUs: us = 0 }) => (us > 3e6 ? us : 1e9)));

  expect(passText(run, 300)).toContain(
    `none for ${Math.round(firstUs / 1000 - 3000)} ms after it ended`,
  );
});
