import { expect, test } from 'vitest';
import { runScenario } from '../../testing/index.ts';
import { testSystem } from '../testing/system-tests.ts';
import { PartitionCache } from './partition-cache.ts';
import { sparkPrograms } from './programs.ts';
import { spark } from './system.ts';

const job = { id: 'c0.0', seed: 1, width: 3 };

testSystem(spark, { seeds: 1 });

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

test('PageRank conserves the total rank', () => {
  const outcome = sparkPrograms.runSequentially({ ...job, program: 'pagerank' });
  const { value: ranks } = outcome as { value: [number, [number]][] };

  expect(ranks).toHaveLength(9);
  expect(ranks.reduce((sum, [, [rank]]) => sum + rank, 0)).toBeCloseTo(9);
});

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
