import { expect, test } from 'vitest';
import { FIRST_BALANCE, fleet, type Tester } from '../../framework/authoring/index.ts';
import { runScenario } from '../../tools/testing/index.ts';
import { testFake } from '../testing/fakes.ts';
import { testSystem } from '../testing/system-tests.ts';
import { type ClusterParams, connect, layoutOf } from './cluster.ts';
import { ORDER_CHECK, RETURN_CHECK } from './commit-order.ts';
import { Coordinator } from './coordinator.ts';
import { commit } from './figure.ts';
import type { FarmLayers } from './reference.ts';
import { type FarmRules, farmRules } from './rules.ts';
import { farm } from './system.ts';
import { lazy } from './testing/lazy.ts';
import * as noValidation from './testing/no-validation.ts';
import { makePlan } from '../../framework/harness/run/make-plan.ts';

const { scenarios, figures = [] } = farm;
const quiet = scenarios.find(({ name }) => name === 'farm/quiet')!;
const withoutRejoining = { params: { rejoins: false } };

testSystem(farm, {
  firstSeeds: { FA1: 12, FA2: 18, FA3: 50, FA4: 5, FA8: 11 },
});
testFake(farm, 'farm/commit-order', lazy);
testFake(farm, 'farm/quiet', noValidation);

test('a coordinator that never replies to a transaction that writes fails', async () => {
  class ReadOnlyCoordinator extends Coordinator {
    override transact(...args: Parameters<Coordinator['transact']>) {
      return args[0].steps.some((step) => 'add' in step) ? undefined : super.transact(...args);
    }
  }
  const layers: Partial<FarmLayers> = {
    makeFarmCoordinator: (...args) => new ReadOnlyCoordinator(...args),
  };
  const scenario = scenarios.find(({ name }) => name === 'farm/readers')!;

  const { result } = await runScenario(scenario, 1, { layers, params: { operations: 1 } });
  expect(result.check).toBe(RETURN_CHECK);
});

test.each(['FA2', 'FA3'])('%s is caught without any failure of a machine', async (id) => {
  const scenario = scenarios.find(({ name }) => name === 'farm/commit-order')!;
  const { layers } = farm.bugs.find((bug) => bug.id === id)!;

  const { result } = await runScenario(scenario, 1, { layers });
  expect(result.check).toBe(ORDER_CHECK);
});

test('a transaction that starts before recovery (FA8) is both committed and aborted', async () => {
  const chaos = scenarios.find(({ isChaos }) => isChaos)!;
  const { layers } = farm.bugs.find(({ id }) => id === 'FA8')!;

  // The loss that the scenario adds before the crash would hide this rare failure.
  const plan = makePlan(chaos, '5', withoutRejoining);
  const faults = plan.faults.filter(({ id }) => !id.includes(' before '));
  const buggy = await runScenario(chaos, { ...plan, faults }, { layers });
  expect(buggy.result.checkTitle).toBe('all nodes agree on the outcome of a transaction');

  const correct = await runScenario(chaos, buggy.plan);
  expect(correct.result.verdict).toBe('pass');
});

test('a removed machine does not count acknowledgements once its lease has expired', async () => {
  const chaos = scenarios.find(({ isChaos }) => isChaos)!;

  // With this seed, a removed machine that counted acknowledgements would complete a transaction
  // that one region applies and another region ignores.
  expect((await runScenario(chaos, 1893, withoutRejoining)).result.verdict).toBe('pass');
});

test('if all replicas of a region time out, the manager keeps the last one to renew', async () => {
  const chaos = scenarios.find(({ isChaos }) => isChaos)!;
  const lost = 'a region was lost';

  // With this seed, one replica of a region is removed, a second one crashes, and then the last one
  // is temporarily cut off from the manager.
  const { result, plan } = await runScenario(chaos, 3011, withoutRejoining);
  expect(result.verdict).toBe('pass');
  expect(result.activity[lost]).toBeUndefined();

  // Delay the crash until the last replica has been cut off. The crashed replica is now the last
  // one to renew its lease, so the manager keeps the wrong one, and the region is lost.
  const faults = plan.faults.map((fault) =>
    fault.kind === 'crash' ? { ...fault, atMs: 1100 } : fault,
  );
  const later = await runScenario(chaos, { ...plan, faults });
  expect(later.result).toMatchObject({ verdict: 'pass', activity: { [lost]: 1 } });
});

test('a CPU processes the records of all logs in their order of arrival', async () => {
  const failures = scenarios.find(({ name }) => name === 'farm/failures')!;

  // With this seed, reading the logs in another order would let a backup process a transaction's
  // abort before its COMMIT-BACKUP record. The backup would then apply the aborted writes.
  expect((await runScenario(failures, 30, withoutRejoining)).result.verdict).toBe('pass');
});

test.each(['farm/half-known', 'farm/one-by-one'])(
  '%s spares a replica of every region, even if machines store several regions',
  async (name) => {
    const scenario = scenarios.find((one) => one.name === name)!;
    const { result } = await runScenario(scenario, 1, { params: { regions: 6 } });
    expect(result.verdict).toBe('pass');
  },
);

test.each(figures.flatMap((figure) => figure.curves.map((curve) => ({ figure, ...curve }))))(
  'the cost of a commit matches the paper: $name',
  async ({ figure, set, points }) => {
    const [x, expected] = points[1]!;
    const params = { ...set, [figure.vary!]: x };
    const { result } = await runScenario(commit, 1, { params });

    expect(result.activity[figure.measure]).toBe(expected);
  },
);

test('an attempt that a new configuration ends after its last read locks nothing', async () => {
  // The paused coordinator gets the reply to its read and the new configuration at once. Its LOCK
  // records then arrive too late for recovery to release their locks.
  const faults = [
    { id: 'crash', kind: 'crash', node: 's4', atMs: 100 },
    { id: 'read', kind: 'clog', to: 's0', types: ['read.reply'], atMs: 0, untilMs: 260 },
    { id: 'lease', kind: 'clog', from: 'manager', to: 's0', atMs: 170, untilMs: 261 },
    { id: 'pause', kind: 'pause', node: 's0', atMs: 259, untilMs: 262 },
    { id: 'lock', kind: 'cut', types: ['LOCK'], atMs: 0, untilMs: 500 },
  ] as const;
  let values: unknown;
  const run = async (t: Tester<unknown, object>): Promise<void> => {
    t.addNode('application', async (env) => {
      values = await connect(env, layoutOf(t.params as ClusterParams), 0)([{ key: 'k0', add: 1 }]);
    });
    await t.sleep(800);
  };
  await runScenario({ ...quiet, run }, { ...makePlan(quiet, '1', { faults }), clients: [] });

  expect(values).toEqual([FIRST_BALANCE]);
});

test.each([
  ['volatile', 1],
  ['non-volatile', undefined],
])(
  'a crash of all machines loses a region only if memory is volatile: %s',
  async (memory, lost) => {
    const chaos = scenarios.find(({ isChaos }) => isChaos)!;
    const node = fleet('s', 5);
    const faults = [{ id: 'all', kind: 'crash', node, atMs: 100, untilMs: 300 }] as const;
    const plan = makePlan(chaos, '1', { params: { memory, operations: 10 } });

    const { result } = await runScenario(chaos, { ...plan, faults });
    expect([result.verdict, result.activity['a region was lost']]).toEqual(['pass', lost]);
    expect(result.brokenAssumptions === undefined).toBe(lost === undefined);
  },
);

test('a machine that was removed while it was down does not use its stale memory', async () => {
  const scenario = scenarios.find(({ name }) => name === 'farm/power-failure')!;
  // Transactions commit without s0, which later is the only replica of r0 that has not crashed.
  const faults = [
    { id: 'early', kind: 'crash', node: 's0', atMs: 10, untilMs: 600 },
    { id: 'late', kind: 'crash', node: 's1', atMs: 500, untilMs: 1200 },
  ] as const;

  const { result } = await runScenario(scenario, { ...makePlan(scenario, '1'), faults });
  expect(result.verdict).toBe('pass');
});

test('recovery must commit a transaction that one of its regions has truncated', async () => {
  const scenario = scenarios.find(({ name }) => name === 'farm/half-known')!;
  const decide: FarmRules['decide'] = (votes, regions) =>
    farmRules.decide(
      votes.map((vote) => (vote === 'truncated' ? 'unknown' : vote)),
      regions,
    );

  const wrong = await runScenario(scenario, 1, { layers: { rules: { ...farmRules, decide } } });
  expect(wrong.result.verdict).toBe('violation');
  expect(
    (await runScenario(scenario, wrong.plan, { implementation: 'reference' })).result.verdict,
  ).toBe('pass');
});

test('non-volatile memory is rejected if machines cannot rejoin', async () => {
  const run = runScenario(quiet, 1, { params: { memory: 'non-volatile', rejoins: false } });

  await expect(run).rejects.toThrow('non-volatile needs rejoins=true');
});

test('a power failure is rejected if it must erase all regions', async () => {
  const scenario = scenarios.find(({ name }) => name === 'farm/power-failure')!;
  const run = runScenario(scenario, 1, { params: { memory: 'volatile' } });

  await expect(run).rejects.toThrow('this scenario needs non-volatile');
});

test('more replicas per region than machines are rejected', async () => {
  const run = runScenario(quiet, 1, { params: { machines: 2 } });

  await expect(run).rejects.toThrow('backups: 2 needs at least 3 machines, got 2');
});
