import { expect, test } from 'vitest';
import { DEPOSITIONS, type Plan } from '../framework/definitions/define/plan.ts';
import { makePlan } from '../framework/harness/run/make-plan.ts';
import { throughTheLog } from '../kvsrv/index.ts';
import { makeRaft, type MakeRaft } from '../raft/index.ts';
import { runScenario } from '../tools/testing/index.ts';
import { withGroup } from './lab5-shardkv/bugs/parts.ts';
import { open, registry } from './testing/caught.ts';

/**
 * Asserts that one of eight seeds exposes a bug through its faults: the buggy code passes
 * without them, and the reference implementation passes with them.
 */
async function expectExposed(
  name: string,
  runBug: (plan: Plan) => Promise<{ result: { verdict: string } }>,
  firstSeed: number = 1,
): Promise<void> {
  const scenario = registry.scenario(name);
  for (let seed = firstSeed; seed < firstSeed + 8; seed++) {
    const plan = makePlan(scenario, String(seed));
    if ((await runBug(plan)).result.verdict !== 'violation') continue;
    const clients = plan.clients.filter(({ id }) => id !== DEPOSITIONS);
    if ((await runBug({ ...plan, clients, faults: [] })).result.verdict !== 'pass') continue;
    expect((await runScenario(scenario, plan)).result.verdict).toBe('pass');
    return;
  }
  expect.fail(`the faults of ${name} did not expose the bug`);
}

test.each([
  ['mapreduce/short-windows', 'MR3', 1],
  ['raft/short-windows', 'R29', 1],
  ['kvraft/short-windows', 'K39', 1],
  ['kvraft/deposed-server', 'K11', 1],
  ['kvraft/lost-leaders', 'K47', 1],
  ['shardkv/short-windows', 'S3', 5],
])('%s catches %s', async (name, bug, seed) => {
  const target = await open(name, bug);
  await expectExposed(name, (plan) => target.run({ from: { plan }, isTraced: false }), seed);
});

test('shardkv/deposed-server catches a leader that reads its local state, as in K11', async () => {
  const layers = withGroup(
    {},
    {
      submit: (rsm, request, machine) =>
        request.op === 'get' && rsm.getState().isLeader
          ? machine.doOp(request)
          : throughTheLog(rsm, request),
    },
  );
  const scenario = registry.scenario('shardkv/deposed-server');
  await expectExposed(scenario.name, (plan) => runScenario(scenario, plan, { layers }));
});

test.each(['raft', 'kvraft', 'shardkv'])(
  '%s/disk-errors catches a Raft that ignores a failed save',
  async (lab) => {
    const ignoring = (save: () => void): void => {
      try {
        save();
      } catch {}
    };
    const careless: MakeRaft = (env, peers, me, persister, apply) => {
      const save: typeof persister.save = (...args) => ignoring(() => persister.save(...args));
      const append: typeof persister.append = (text) => ignoring(() => persister.append(text));
      return makeRaft(env, peers, me, { ...persister, save, append }, apply);
    };
    const scenario = registry.scenario(`${lab}/disk-errors`);
    const layers = { makeRaft: careless };
    await expectExposed(scenario.name, (plan) => runScenario(scenario, plan, { layers }));
  },
);

test('depositions that would outlast the fault phase are skipped and counted', async () => {
  const scenario = registry.scenario('kvraft/deposed-server');
  const { result } = await runScenario(scenario, 1, { params: { chaosMs: 1000 } });

  expect(result.activity).toMatchObject({ lost: 0, 'depositions skipped for lack of time': 3 });
});

test("a system's chaos moves all its operations to the faults in even seeds only", () => {
  const timesOf = (seed: string, load: string = 'drawn'): unknown[] =>
    makePlan(registry.scenario('chain/chaos'), seed, { params: { load } }).clients.flatMap(
      ({ intents }) => intents.map(({ atMs }) => atMs),
    );
  const steady = timesOf('2', 'steady');

  expect(new Set([...steady, ...timesOf('1'), ...timesOf('3')])).toEqual(new Set([undefined]));
  for (const times of [timesOf('2'), timesOf('1', 'faults')]) {
    expect(times.filter((atMs) => typeof atMs === 'number')).toHaveLength(steady.length);
  }
});
