import { expect, test } from 'vitest';
import { runScenario } from '../../testing/index.ts';
import { testSystem } from '../testing/system-tests.ts';
import { commit } from './figure.ts';
import { farm } from './system.ts';

const { scenarios, specimens, figures = [] } = farm;

testSystem(farm, {
  seeds: 1,
  slow: ['FA3', 'farm/one-by-one', 'farm/crash-points'],
  firstSeeds: { FA1: 12, FA2: 18, FA4: 5, FA8: 11 },
});

test('a transaction that starts before recovery (FA8) is both committed and aborted', async () => {
  const chaos = scenarios.find(({ isChaos }) => isChaos)!;
  const { layers } = specimens.find(({ id }) => id === 'FA8')!;

  const wrong = await runScenario(chaos, 5, { layers });
  expect(wrong.result.check).toBe('all or nothing');

  const right = await runScenario(chaos, wrong.plan);
  expect(right.result.verdict).toBe('pass');
});

test('a removed machine does not count acknowledgements once its lease has expired', async () => {
  const chaos = scenarios.find(({ isChaos }) => isChaos)!;

  // Otherwise one region ignores the end of a transaction that another has already applied.
  expect((await runScenario(chaos, 1893)).result.verdict).toBe('pass');
});

test("of a region's silent replicas, the manager keeps the one it heard last", async () => {
  const chaos = scenarios.find(({ isChaos }) => isChaos)!;
  const lost = 'a region was lost';

  // One replica is removed, one crashes, and then the last one is cut off for a while.
  const { result, plan } = await runScenario(chaos, 3011);
  expect(result.verdict).toBe('pass');
  expect(result.activity[lost]).toBeUndefined();

  // If it is cut off before the crash, the manager cannot know that it is the survivor.
  const faults = plan.faults.map((fault) =>
    fault.kind === 'crash' ? { ...fault, atMs: 1100 } : fault,
  );
  const later = await runScenario(chaos, { ...plan, faults });
  expect(later.result).toMatchObject({ verdict: 'pass', activity: { [lost]: 1 } });
});

test('a CPU processes the records of all logs in their order of arrival', async () => {
  const failures = scenarios.find(({ name }) => name === 'farm/failures')!;

  // Otherwise a backup processes an abort before its transaction, and then applies the writes.
  expect((await runScenario(failures, 30)).result.verdict).toBe('pass');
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
