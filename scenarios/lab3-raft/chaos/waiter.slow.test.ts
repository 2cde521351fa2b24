import { expect, test } from 'vitest';
import { withBug } from '../../../framework/definitions/define/implementation.ts';
import { Registry } from '../../../framework/pack/registry.ts';
import { makePlan } from '../../../framework/harness/run/make-plan.ts';
import { nodeHost } from '../../../framework/harness/run/node-host.ts';
import { runPlan, type Run } from '../../../framework/harness/run/run-plan.ts';
import { shrink } from '../../../framework/harness/testing/shrink.ts';
import { makeRaft, type MakeRaft } from '../../../raft/index.ts';
import type { FaultAction } from '../../../sim/index.ts';
import { runScenario } from '../../../tools/testing/run/run-scenario.ts';
import { packs } from '../../catalogue.ts';

const registry = new Registry(packs);
const chaos = registry.scenario('raft/chaos-5');

/** Runs a plan in which the leader crashes, on a network with random latencies. */
function runWithCrash(polls: boolean, view: boolean): Promise<Run> {
  const node = { select: 'leader' };
  const faults = [{ id: 'c', kind: 'crash', node, atMs: 1200.5, untilMs: 2000.5 }] as const;
  const params = { polls, view, clients: 1, chaosMs: 2000, operations: 20 };
  const plan = makePlan(chaos, '1', { faults, params, profile: 'lan' });
  return runPlan(chaos, { ...plan, ties: 'fifo' }, { host: nodeHost() });
}

test.each([true, false])(
  'a client gets the same results without polling (view: %s)',
  async (view) => {
    const [polling, waiting] = [await runWithCrash(true, view), await runWithCrash(false, view)];
    const operationsOf = ({ history }: Run): unknown[] =>
      history
        .filter(({ client }) => client === 'c0')
        .map(({ output, invokedUs }) => [output, invokedUs]);

    expect(operationsOf(polling)).toHaveLength(20);
    expect(operationsOf(waiting)).toEqual(operationsOf(polling));
    expect(waiting.result.sent).toBe(polling.result.sent);
    expect(waiting.result.events).toBeLessThan(0.7 * polling.result.events);
  },
);

/** Runs a plan without faults, and counts the calls of `start` in its third to sixth second. */
async function countStarts(make: MakeRaft): Promise<{ accepted: number; rejected: number }> {
  const counts = { accepted: 0, rejected: 0 };
  const counting: MakeRaft = (env, ...others) => {
    const raft = make(env, ...others);
    return {
      ...raft,
      start(command) {
        const result = raft.start(command);
        const isCounted = env.monotonic() >= 2000 && env.monotonic() < 6000;
        if (isCounted) counts[result.isLeader ? 'accepted' : 'rejected']++;
        return result;
      },
    };
  };
  const options = { faults: [], profile: 'lan', params: { view: false } };
  const { result } = await runScenario(chaos, 1, { ...options, layers: { makeRaft: counting } });
  expect([result.verdict, result.reason]).toEqual(['pass', undefined]);
  return counts;
}

test('each of four followers still gets a command about once per second', async () => {
  const { rejected } = await countStarts(makeRaft);

  expect(rejected).toBeGreaterThanOrEqual(4 * 3);
  expect(rejected).toBeLessThanOrEqual(4 * 5);
});

test('the tester polls servers whose RPCs it cannot see', async () => {
  const { accepted, rejected } = await countStarts((env, peers, ...others) =>
    makeRaft(
      env,
      peers.map(({ id }) => env.peer(id)),
      ...others,
    ),
  );

  expect(rejected).toBeGreaterThan(accepted);
});

test.each(['restart', 'InstallSnapshot'])(
  'a follower gets a command right after: %s',
  async (moment) => {
    const fragile: MakeRaft = (env, ...others) => {
      const raft = makeRaft(env, ...others);
      let sinceMs = moment === 'restart' && env.incarnation > 1 ? env.monotonic() : -Infinity;
      const InstallSnapshot = (args: never): unknown => {
        if (moment === 'InstallSnapshot') sinceMs = env.monotonic();
        return raft.handlers['InstallSnapshot']!(args);
      };
      return {
        ...raft,
        handlers: { ...raft.handlers, InstallSnapshot },
        start(command) {
          // The tester's longest pause between extra commands is 40 ms.
          if (env.monotonic() <= sinceMs + 40) throw new Error('not ready');
          return raft.start(command);
        },
      };
    };
    const during = { id: 'f', atMs: 0, untilMs: 2500 };
    const faults: FaultAction[] =
      moment === 'restart'
        ? [{ ...during, kind: 'crash', node: 's0', atMs: 100, untilMs: 200 }]
        : [
            { ...during, kind: 'crash', node: 's0' },
            {
              ...during,
              id: 'g',
              kind: 'partition',
              groups: [['s0'], ['s1', 's2', 's3', 's4']],
              untilMs: 2700,
            },
          ];
    const options = { faults, profile: 'lan', layers: { makeRaft: fragile } };

    expect((await runScenario(chaos, 1, options)).result.reason).toBe('not ready');
  },
);

test('the tester finds a single leader, which sends no RPC, without delay', async () => {
  const params = { servers: 1, warmUpMs: 0, chaosMs: 100, convergeMs: 850 };
  const { result } = await runScenario(chaos, 1, { faults: [], profile: 'lan', params });

  expect([result.verdict, result.reason]).toEqual(['pass', undefined]);
});

test(
  'shrinking turns off the polling and most extra commands',
  { meta: { budget: [1_100_000, 'it shrinks a whole chaos run'] } },
  async () => {
    const options = { host: nodeHost(), implementation: withBug(registry.bug('R18')) };
    const plan = makePlan(chaos, '8', {
      params: { polls: true, persister: 'files', heartbeatMs: 100 },
    });
    const shrunk = await shrink(chaos, plan, options);

    expect(shrunk?.plan.params).toMatchObject({ polls: false, pumpMs: 1000 });
    expect(shrunk?.after.events).toBeLessThan(300);
  },
);
