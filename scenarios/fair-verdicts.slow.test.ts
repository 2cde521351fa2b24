/** Tests the means by which an experiment avoids blaming correct code. */
import { describe, expect, test } from 'vitest';
import { MAX_SERVERS } from '../framework/harness/define/experiment-support.ts';
import { nodeHost } from '../framework/harness/run/node-host.ts';
import { runPlan } from '../framework/harness/run/run-plan.ts';
import { reasonLines } from '../framework/report/text/run.ts';
import { makeKvServer, type GetArgs, type MakeKvServer } from '../kvsrv/index.ts';
import type { FaultAction } from '../sim/index.ts';
import { registry, runExperiment } from './testing/run-experiment.ts';

const small = { servers: 3, clients: 1, rate: 5 };
const onAll = { id: 'fault', node: ['s0', 's1', 's2'], atMs: 1500 };

describe('a deadline starts only after', () => {
  test('a harsh profile has been healed, unless the plan is older', async () => {
    const { result, plan } = await runExperiment('farm', { profile: 'jepsen', time: 300, loss: 0 });
    const stored = { ...plan, hasChosenEnvironment: undefined };
    const before = await runPlan(registry.scenario('farm'), stored, { host: nodeHost() });

    expect([result.verdict, result.unrecovered]).toEqual(['pass', undefined]);
    expect(before.result.verdict).toBe('violation');
  });

  test.for<FaultAction>([
    { ...onAll, kind: 'disk-slow', extraMs: [60_000, 60_000] },
    { ...onAll, kind: 'disk-slow', extraMs: [60_000, 60_000], untilMs: 2000 },
    { ...onAll, kind: 'slow', stepMs: [60_000, 60_000] },
  ])('the work that $kind until $untilMs has delayed', async (fault) => {
    const options = { ...small, time: '14s', faults: [fault], params: { storage: 'disk' } };
    const { result } = await runExperiment('kvraft', options);

    expect([result.reason, result.unrecovered]).toEqual([undefined, undefined]);
    expect(result.simMs).toBeGreaterThan(60_000);
  });

  test('a lost call whose timeout covers a long latency', async () => {
    const options = { time: '2s', latency: 'b2=10s', partition: 'monitor' };
    const { result } = await runExperiment('certificate-transparency', options);

    expect([result.reason, result.simMs > 20_000]).toEqual([undefined, true]);
  });
});

test('a healed profile keeps the default timeout of its calls', async () => {
  const slowServer: MakeKvServer = (env, ...rest) => {
    const server = makeKvServer(env, ...rest);
    const get = (args: GetArgs) => env.sleep(80).then(() => server.handlers.get(args));
    return { ...server, handlers: { ...server.handlers, get } };
  };
  const layers = { makeKvServer: slowServer };
  const { result } = await runExperiment('kv', { profile: 'wan', time: '2s', layers });

  expect(result.reason).toBeUndefined();
});

test('the delays of a priority schedule count as latency', async () => {
  const options = { clients: 1, rate: 10, loss: 0, profile: 'lan', schedule: 'priorities' };
  const { result } = await runExperiment('kv', options, 747);

  expect(result.reason).toBeUndefined();
  expect(result.availability!.periods[0]!.condition).toContain('round trips took');
});

describe('a final check', () => {
  test('waits for a controller that has just restarted', async () => {
    const { result } = await runExperiment('shardkv', { crash: 'ctrl0', time: '3s', rate: 5 });

    expect(result.reason).toBeUndefined();
  });

  test('waits for a Paxos server only while its backlog shrinks', async () => {
    const options = { crash: 's0', time: '40s', rate: 8, hardware: 'cluster-2004' };
    const { result } = await runExperiment('paxos', options);
    const stuck = await runExperiment('paxos', {
      ...{ crash: 's0', time: '1s', bug: 'PX5' },
      params: { checkEvents: false },
    });

    expect(result.reason).toBeUndefined();
    expect(result.simMs).toBeGreaterThan(42_000);
    expect(stuck.result.check).toBe('every server learns what was chosen');
  });

  test.for(['kvraft', 'shardkv'])('lets a clerk of %s try many servers', async (lab) => {
    const options = { servers: MAX_SERVERS, clients: 1, time: '300ms', loss: 0 };

    expect((await runExperiment(lab, options)).result.reason).toBeUndefined();
  });
});

describe('a broken assumption', () => {
  test.for([
    { latency: '60ms' },
    { faults: [{ id: 'far', kind: 'delay', atMs: 0, extraMs: [60, 60] }] },
    { profile: 'jepsen', loss: 0 },
  ] as const)('is the same for the delay of %j', async (options) => {
    const { result } = await runExperiment('farm', { ...options, time: 300 });

    expect(result.brokenAssumptions).toEqual([
      'a round trip takes at most 75 ms, the limit for leaseMs=100',
    ]);
  });

  test.for([
    ['kv', { profile: 'vopr', time: 300, loss: 0 }, 'duplicate'],
    ['spark', { params: { program: 'nondeterministic' }, time: 1500 }, 'deterministic'],
    ['raft', { params: { electionMs: '400..400', convergeMs: 1000 }, time: 1 }, 'timeouts differ'],
    ['grove', { time: 2000, faults: [{ ...onAll, kind: 'clock', offsetMs: 500 }] }, 'bound'],
    ['farm', { time: 2000, faults: [{ ...onAll, kind: 'clock', driftPpm: 300_000 }] }, 'drift'],
    ['paxos', { time: 2000, faults: [{ ...onAll, kind: 'crash', wipe: true }] }, 'synced'],
  ] as const)('of %s is named with %j', async ([name, options, word]) => {
    const { result } = await runExperiment(name, options);

    expect(result.brokenAssumptions).toEqual([expect.stringContaining(word)]);
  });

  test('of a healed profile does not excuse a clerk that hangs', async () => {
    const hang = (): Promise<never> => new Promise(() => {});
    const layers = { makeKvClerk: () => ({ get: hang, put: hang }) };
    const { result } = await runExperiment('kv', { profile: 'vopr', time: 300, loss: 0, layers });

    expect([result.verdict, result.class]).toEqual(['violation', 'liveness']);
  });

  test('is printed before the stack of an error', async () => {
    const faults = [{ ...onAll, kind: 'disk-full' } as const];
    const { result } = await runExperiment('kvraft', { ...small, time: '3s', faults });

    expect(reasonLines(result, 500).join('\n')).toMatch(/assumption.*restartMs.*\n.* at /);
  });
});
