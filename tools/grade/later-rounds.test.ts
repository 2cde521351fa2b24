import { expect, test } from 'vitest';
import { defineScenario } from '../../framework/definitions/define/scenario.ts';
import type { RunResult } from '../../framework/definitions/judge/result.ts';
import type { FixtureInfo } from '../../framework/harness/job/job.ts';
import { makePlan } from '../../framework/harness/run/make-plan.ts';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { runPlan } from '../../framework/harness/run/run-plan.ts';
import {
  RPC_FAULTS,
  RpcFaults,
  withSkippableFaults,
} from '../../framework/authoring/workload/rpc-faults.ts';
import { failuresOfLaterRounds } from './later-rounds.ts';
import type { TestHost, TestOptions } from './run-test.ts';

/** A client that repeats neither `get` nor `put`, but does repeat `list`. */
const scenario = withSkippableFaults(
  defineScenario({
    name: 'two-bugs',
    description: 'each of three RPCs loses a reply',
    atLeast: { [RPC_FAULTS]: 1 },
    setup(t) {
      t.addNode('s0', (env) => env.serve({ get: () => 1, list: () => 1, put: () => 1 }));
    },
    run(t) {
      let rounds = 0;
      const work = (): Promise<void> => {
        t.addClient(`c${rounds++}`, async (env) => {
          for (const method of ['get', 'list', 'put']) {
            const reply = await env.call('s0', method, null);
            t.expect(`${method} succeeds`, method === 'list' || reply === 1, () => 'no reply');
          }
        });
        return t.clientsDone();
      };
      return new RpcFaults(t, () => ({})).inRounds(work, async () => {});
    },
  }),
);

async function run({ set = [] }: TestOptions): Promise<RunResult> {
  const entries = set.map((setting) => setting.split('='));
  const params = Object.fromEntries(entries.map(([name, value]) => [name, JSON.parse(value!)]));
  return (await runPlan(scenario, makePlan(scenario, '1', { params }), { host: nodeHost() }))
    .result;
}

const host: TestHost = {
  open: async (_, options) => ({
    options,
    info: {} as FixtureInfo,
    run: async () => undefined,
    async *results() {
      yield await run(options);
    },
  }),
};

test('finds the failure that an earlier round has hidden', async () => {
  const first = await run({});

  const later = await failuresOfLaterRounds(host, { options: {}, results: [first] });

  expect(first.check).toBe('get succeeds');
  expect(later.map(({ result }) => result.check)).toEqual(['put succeeds']);
  expect(await run(later[0]!.options)).toMatchObject({ digest: later[0]!.result.digest });
});

test("a repetition keeps the test's code and settings", async () => {
  const options = { impl: 'solution.ts', set: ['skippedFaults=[]'], schedule: 'late-wakes' };

  const [later] = await failuresOfLaterRounds(host, { options, results: [await run(options)] });

  expect(later!.options).toEqual({ ...options, set: [...options.set, expect.any(String)] });
});
