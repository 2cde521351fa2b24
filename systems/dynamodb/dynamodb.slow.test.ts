import { expect, test } from 'vitest';
import { makePlan } from '../../framework/harness/run/make-plan.ts';
import type { Env } from '../../sim/index.ts';
import { runScenario } from '../../tools/testing/index.ts';
import { testFake } from '../testing/fakes.ts';
import { testSystem } from '../testing/system-tests.ts';
import { TableClient } from './client.ts';
import { tableOf } from './cluster.ts';
import type { MakeDynamoPartition } from './contract.ts';
import { hotPartition, steps, stepsInARow } from './figure.ts';
import { capacityCheck } from './invariants.ts';
import { Partition, partitionRules } from './partition.ts';
import { dynamodb } from './system.ts';
import { withoutLedger, withoutTimestamps } from './testing/lazy.ts';
import * as noRecovery from './testing/no-recovery.ts';

const scenarioNamed = (name: string) => dynamodb.scenarios.find((one) => one.name === name)!;

testSystem(dynamodb);
testFake(dynamodb, 'dynamodb/partition', withoutTimestamps);
testFake(dynamodb, 'dynamodb/ledger', withoutLedger);
testFake(dynamodb, 'dynamodb/abandoned', noRecovery);
testFake(dynamodb, 'dynamodb/torn-reads', noRecovery);

test('single gets see half of a transfer even if the first transfer is slow', async () => {
  const { result } = await runScenario(scenarioNamed('dynamodb/single-gets'), 38);

  expect(result.check).toBe('strictly serializable');
});

test('a transaction survives a crash of its coordinator at each step', async () => {
  const { result } = await runScenario(scenarioNamed('dynamodb/crash-points'), 1);

  expect(result.table!.map((row) => Object.values(row).join(' | '))).toEqual([
    'at coordinator:after-ledger | committed | committed',
    'at coordinator:after-one-prepare | committed | committed',
    'at coordinator:decided | committed | committed',
    'at coordinator:after-one-commit | committed | committed',
  ]);
});

test.each(['ledger', 'p1'])(
  '%s may crash between saving a change and reporting it',
  async (node) => {
    const scenario = scenarioNamed('dynamodb/quiet');
    const transfer = [
      { key: 'k1', add: -1 },
      { key: 'k2', add: 1 },
    ];
    const intents = [
      { op: 'write', steps: [{ key: 'k1', add: 1 }], thinkMs: 0 },
      { op: 'transfer', steps: transfer, thinkMs: 0 },
    ];
    const reads = Array.from({ length: 10 }, () => {
      return { op: 'audit', steps: [{ key: 'k0' }, { key: 'k1' }], thinkMs: 20 };
    });
    const clients = [
      { id: 'c0', settings: {}, intents },
      { id: 'c1', settings: {}, intents: reads },
    ];
    for (let call = 1; call <= 25; call++) {
      const crash = { id: 'crash', kind: 'crash-point', node, call, when: 'after' } as const;
      const plan = makePlan(scenario, '1', { faults: [{ ...crash, atMs: 0, downMs: 1 }] });

      expect((await runScenario(scenario, { ...plan, clients })).result.verdict).toBe('pass');
    }
  },
);

test('a partition without a summary passes', async () => {
  const scenario = scenarioNamed('dynamodb/chaos');
  const makeDynamoPartition: MakeDynamoPartition = (config) =>
    Object.assign(new Partition(config, partitionRules), { summary: undefined as never });
  const layers = { ...scenario.layers, makeDynamoPartition };

  expect((await runScenario({ ...scenario, layers }, 1)).result.verdict).toBe('pass');
});

test.each(stepsInARow.curves)(
  '$name takes as many steps as in the paper',
  async ({ set, points }) => {
    const [items, expected] = points.at(-1)!;
    const { result } = await runScenario(steps, 1, { params: { ...set, items } });

    expect(result.activity['steps']).toBe(expected);
  },
);

test.each([
  [{ load: 2000, hot: 10 }, 50],
  [{ mode: 'static', hot: 50 }, 62.5],
  [{ mode: 'burst', hot: 50 }, 100],
])('with %j, the table admits %d percent', async (params, expected) => {
  const { result } = await runScenario(hotPartition, 1, { params: { ...params, measureMs: 2000 } });

  expect(result.verdict).toBe('pass');
  expect(result.activity['% admitted']).toBeCloseTo(expected, 0);
});

test('the capacity check finds a burst that follows an idle period', () => {
  const check = capacityCheck(10, 0);
  const problems = Array.from({ length: 11 }, () => check(60_000));

  expect(problems.findIndex((problem) => problem !== undefined)).toBe(10);
});

test.each([
  [[], /at least/],
  [[{ key: 'k', multiply: 2 }], /unknown operation "multiply"/],
  [[{ key: 'k', set: 0.5 }], /0\.5/],
])('the client rejects the invalid steps %j before it sends anything', (invalid, message) => {
  const table = tableOf({ partitions: 1, coordinators: 1, replicas: 1 });
  // `env` is empty, so an attempt to send a message would throw an error other than `message`.
  const client = new TableClient({} as Env, table, 100);

  expect(() => client.transact('t', invalid, () => {})).toThrow(message);
});
