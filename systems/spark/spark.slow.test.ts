import { expect, test } from 'vitest';
import type { Scenario } from '../../framework/authoring/index.ts';
import { runScenario } from '../../tools/testing/index.ts';
import { testFake } from '../testing/fakes.ts';
import { testSystem } from '../testing/system-tests.ts';
import { PartitionCache } from './partition-cache.ts';
import { sparkPrograms } from './programs.ts';
import { spark } from './system.ts';
import * as driverCache from './testing/driver-cache.ts';
import { lazyLayers } from './testing/lazy.ts';

const job = { id: 'c0.0', seed: 1, width: 3 };

testSystem(spark);
testFake(spark, 'spark/all-lost', driverCache);
testFake(spark, 'spark/growth', driverCache);

test.each([
  ['throwing', 'the input has a malformed record'],
  ['unserializable', 'a message cannot carry a function'],
])("the %s function fails its job with the task's name", async (program, cause) => {
  const scenario = spark.scenarios.find(({ name }) => name === 'spark/throwing')!;
  const { result } = await runScenario(scenario, 1, { params: { program } });

  expect(result).toMatchObject({ verdict: 'pass', activity: { 'failed jobs': 1 } });
  expect(sparkPrograms.runSequentially({ ...job, program })).toEqual({
    error: `task c0.0/points[0] failed: ${cause}`,
  });
});

const scenarioOf = (name: string): Scenario => spark.scenarios.find((one) => one.name === name)!;

test('a Spark that runs each job on one worker fails an essential check', async () => {
  const { result } = await runScenario(scenarioOf('spark/parallel'), 1, { layers: lazyLayers });

  expect(result.check).toBe('a job runs in parallel, and computes each partition once');
});

test.each([
  // Nine pages have one record of links, one rank, and three contributions per iteration.
  ['pagerank-plain', 2 * 9 + 9 + 2 * 27],
  ['pagerank-partitioned', 9 + 2 * 27],
])('%s shuffles %d records', async (program, records) => {
  const scenario = scenarioOf('spark/partitioned-links');
  const { result } = await runScenario(scenario, 1, { params: { program } });

  expect(result.activity).toMatchObject({ 'shuffled records': records });
});

test.each(['pagerank', 'pagerank-plain', 'pagerank-partitioned'])(
  '%s conserves the total rank',
  (program) => {
    const outcome = sparkPrograms.runSequentially({ ...job, program });
    const { value: ranks } = outcome as { value: [number, [number]][] };

    expect(ranks).toHaveLength(9);
    expect(ranks.reduce((sum, [, [rank]]) => sum + rank, 0)).toBeCloseTo(9);
  },
);

test('the cache evicts the least recently used RDD, but never the one being stored', () => {
  const cache = new PartitionCache(2);
  cache.put('a', 0, []);
  cache.put('b', 0, []);
  cache.get('a', 0);
  cache.put('c', 0, []);
  expect(cache.names()).toEqual(['a[0]', 'c[0]']);

  cache.put('c', 1, []);
  cache.put('c', 2, []);
  expect(cache.names()).toEqual(['c[0]', 'c[1]']);
});
