import { expect, test } from 'vitest';
import type { Env } from '../../sim/index.ts';
import { runScenario } from '../../testing/index.ts';
import { testMistakes, testScenarios } from '../testing/pack-tests.ts';
import { TableClient } from './client.ts';
import { Cluster } from './cluster.ts';
import { dynamodb } from './system.ts';

const { scenarios, figures = [] } = dynamodb;

testScenarios(scenarios, (scenario) => {
  const { name, once, atLeast } = scenario;
  const isLong = name === 'dynamodb/raft';
  return isLong || once ? { seeds: 1 } : { seeds: 3, atLeast };
});

testMistakes(dynamodb, 60);

test('a transaction survives a crash of its coordinator at each step', async () => {
  const crashPoints = scenarios.find(({ name }) => name === 'dynamodb/crash-points')!;
  const { result } = await runScenario(crashPoints, 1);

  expect(result.table!.map((row) => Object.values(row).join(' | '))).toMatchInlineSnapshot(`
    [
      "at coordinator:after-ledger | committed | committed",
      "at coordinator:after-one-prepare | committed | committed",
      "at coordinator:decided | committed | committed",
      "at coordinator:after-one-commit | committed | committed",
    ]
  `);
});

test.each([
  ['a write', 525],
  ['a decision', 856],
])('a server may crash between %s and saying so', async (_what, seed) => {
  const chaos = scenarios.find(({ name }) => name === 'dynamodb/chaos')!;

  expect((await runScenario(chaos, seed)).result.verdict).toBe('pass');
});

test.each(figures.flatMap((figure) => figure.curves.map((curve) => ({ figure, ...curve }))))(
  'a point of $figure.name: $name',
  async ({ figure, set, points }) => {
    const [x, expected] = points.at(-1)!;
    const scenario = scenarios.find(({ name }) => name === figure.scenario)!;
    const { result } = await runScenario(scenario, 1, { params: { ...set, [figure.vary!]: x } });

    expect(result.activity[figure.measure]).toBe(expected);
  },
);

test('a table that is asked for too much gives no more than it has', async () => {
  const scenario = scenarios.find(({ name }) => name === 'dynamodb/hot-partition')!;
  const params = { load: 2000, hot: 10, measureMs: 5000 };
  const { result } = await runScenario(scenario, 1, { params });

  expect(result.verdict).toBe('pass');
  expect(result.activity['% admitted']).toBe(50);
});

test.each([
  [[], 'a transaction needs a step at least'],
  [[{ key: 'k', multiply: 2 }], 'unknown operation "multiply"; there is "add"'],
  [[{ key: 'k', set: 0.5 }], 'cannot add 0.5 to "k"'],
])('the client refuses what is no transaction, and tells nobody: %j', (steps, message) => {
  const { table } = new Cluster({ partitions: 1, coordinators: 1, replicas: 1 });
  // Whatever it did with its node would fail in another way.
  const client = new TableClient({} as Env, table, 100, () => {});

  expect(() => client.transact('t', steps, () => {})).toThrow(new RangeError(message));
});
