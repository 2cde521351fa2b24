import { expect, test } from 'vitest';
import type { Env } from '../../sim/index.ts';
import { runScenario } from '../../testing/index.ts';
import { testMistakes, testScenarios } from '../testing/pack-tests.ts';
import { TransactionClient } from './client.ts';
import { Outcomes } from './outcomes.ts';
import { twoPhaseCommit } from './system.ts';

const { scenarios, figures = [] } = twoPhaseCommit;

testScenarios(scenarios, (scenario) => {
  const isLong = scenario.params.parse({})['replicas'] === 3;
  return isLong ? { seeds: 2 } : { seeds: 4, atLeast: scenario.atLeast };
});

testMistakes(twoPhaseCommit, 60, { from: { TP4: 26 } });

test('a crash at each step either aborts a transaction, or leaves it committed', async () => {
  const { result } = await runScenario(
    scenarios.find(({ name }) => name === '2pc/crash-points')!,
    1,
  );

  expect(result.table!.map((row) => Object.values(row).join(' | '))).toMatchInlineSnapshot(`
    [
      "at worker:before-prepared | k2 blocked | aborted, committed",
      "at worker:after-prepared | committed | committed",
      "at worker:before-committed | committed | committed",
      "at worker:before-ack | committed | committed",
      "at coordinator:before-committed | k1 k2 blocked | aborted, aborted, committed",
      "at coordinator:after-committed | committed, k1 k2 blocked | committed",
      "at coordinator:after-first-commit | committed, k2 blocked | committed",
    ]
  `);
});

test('a coordinator that was replaced can record nothing any more', () => {
  const outcomes = new Outcomes();
  const record = { tid: 'tc0.1.0', workers: ['w0'], client: 'c0', number: 0, values: [] };
  const commit = { op: 'commit', life: 1, record, finished: [] } as const;

  expect(outcomes.doOp({ op: 'begin life' })).toBe(1);
  expect(outcomes.doOp({ op: 'begin life' })).toBe(2);
  expect(outcomes.doOp(commit)).toBe(false);
  expect(outcomes.state.unfinished).toEqual([]);
});

const vote = (outcomes: Outcomes, number: number, finished: readonly string[] = []) => {
  const record = { tid: `tc0.0.${number}`, workers: ['w0'], client: 'c0', number, values: [] };
  return outcomes.doOp({ op: 'commit', life: 0, record, worker: 'w0', finished });
};

test('what has all votes cannot be given up any more, and what was given up gets none', () => {
  const outcomes = new Outcomes();

  expect(vote(outcomes, 0)).toBe(true);
  expect(outcomes.doOp({ op: 'give up', tid: 'tc0.0.0' })).toBe(true);
  expect(outcomes.doOp({ op: 'give up', tid: 'tc0.0.1' })).toBe(false);
  expect(vote(outcomes, 1)).toBe(false);
});

test('a late vote for what all have acknowledged changes nothing', () => {
  const outcomes = new Outcomes();

  expect([vote(outcomes, 0), vote(outcomes, 1, ['tc0.0.0'])]).toEqual([true, true]);
  const { state } = outcomes;
  expect(vote(outcomes, 0)).toBe(true);
  expect(outcomes.state).toEqual(state);
  expect(state.unfinished).toHaveLength(1);
});

test.each(figures.flatMap((figure) => figure.curves.map((curve) => ({ figure, ...curve }))))(
  'a commit costs what the book says: $name',
  async ({ figure, set, tolerance, points }) => {
    const [below, above] = typeof tolerance === 'number' ? [tolerance, tolerance] : tolerance;
    const [x, expected] = points[2]!;
    const scenario = scenarios.find(({ name }) => name === figure.scenario)!;
    const { result } = await runScenario(scenario, 1, { params: { ...set, [figure.vary!]: x } });

    expect(result.activity[figure.measure]).toBeGreaterThanOrEqual(expected * (1 - below));
    expect(result.activity[figure.measure]).toBeLessThanOrEqual(expected * (1 + above));
  },
);

test.each([
  [[], 'a transaction needs a step at least'],
  [Array.from({ length: 17 }, () => ({ key: 'k' })), 'a transaction has 16 steps at most, not 17'],
  [[{ key: '' }], 'a step needs a key'],
  [[{ key: 'k', multiply: 2 }], 'unknown operation "multiply"; there is "add"'],
  [[{ key: 'k', add: 0.5 }], 'cannot add 0.5 to "k"'],
])('the client refuses what is no transaction, and tells nobody: %j', (steps, message) => {
  // Whatever it did with its node would fail in another way.
  const client = new TransactionClient({} as Env, ['tc0'], 100);

  expect(() => client.transact(steps, () => {})).toThrow(new RangeError(message));
});
