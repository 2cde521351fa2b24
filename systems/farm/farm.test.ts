import { expect, test } from 'vitest';
import { runScenario } from '../../testing/index.ts';
import { testMistakes, testScenarios } from '../testing/pack-tests.ts';
import { commit } from './figure.ts';
import { farm } from './system.ts';

const { scenarios, specimens, figures = [] } = farm;

testScenarios(scenarios, (scenario) => {
  // What breaks an assumption need not show in every run.
  return { seeds: scenario.expect === 'pass' ? 2 : 1 };
});

// FA3 takes long: see rare.deep.test.ts.
testMistakes(farm, 60, { rare: ['FA3'], from: { FA1: 12, FA2: 18, FA4: 5, FA8: 11 } });

test('what locks a region before its recovery is not both committed and aborted', async () => {
  const chaos = scenarios.find(({ isChaos }) => isChaos)!;
  const { layers } = specimens.find(({ id }) => id === 'FA8')!;

  const wrong = await runScenario(chaos, 5, { layers });
  expect(wrong.result.check).toBe('all or nothing');

  const right = await runScenario(chaos, wrong.plan);
  expect(right.result.verdict).toBe('pass');
});

test('who was removed and cannot know it does not go on by acknowledgements', async () => {
  const chaos = scenarios.find(({ isChaos }) => isChaos)!;

  // Else one region ignores the end of a transaction that another one has written already.
  expect((await runScenario(chaos, 1893)).result.verdict).toBe('pass');
});

test('of silent machines, a region keeps the one that was heard last', async () => {
  const chaos = scenarios.find(({ isChaos }) => isChaos)!;
  const lost = 'a region was lost';

  // One replica is removed, one crashes, and then the last one is cut off for a while.
  const { result, plan } = await runScenario(chaos, 3011);
  expect(result.verdict).toBe('pass');
  expect(result.activity[lost]).toBeUndefined();

  // If it is cut off before the crash, nobody can know that it is the one that lives.
  const faults = plan.faults.map((fault) =>
    fault.kind === 'crash' ? { ...fault, atMs: 1100 } : fault,
  );
  const later = await runScenario(chaos, { ...plan, faults });
  expect(later.result).toMatchObject({ verdict: 'pass', activity: { [lost]: 1 } });
});

test('a processor takes records of all machines in the order in which they came', async () => {
  const failures = scenarios.find(({ name }) => name === 'farm/failures')!;

  // Else a backup hears of an abort before it knows the transaction, and then writes its values.
  expect((await runScenario(failures, 30)).result.verdict).toBe('pass');
});

test.each(['farm/half-known', 'farm/one-by-one'])(
  'a machine of several regions fails once, and none of them is lost: %s',
  async (name) => {
    const scenario = scenarios.find((one) => one.name === name)!;
    const { result } = await runScenario(scenario, 1, { params: { regions: 6 } });
    expect(result.verdict).toBe('pass');
  },
);

test.each(figures.flatMap((figure) => figure.curves.map((curve) => ({ figure, ...curve }))))(
  'a commit costs what the paper says: $name',
  async ({ figure, set, points }) => {
    const [x, expected] = points[1]!;
    const params = { ...set, [figure.vary!]: x };
    const { result } = await runScenario(commit, 1, { params });

    expect(result.activity[figure.measure]).toBe(expected);
  },
);
