/** Measures the README's property, and what a failing attempt adds while fast-check shrinks. */
import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { ClusterFailed, clustersFor, withCluster } from '../testing/labs.ts';
import { median, cpuNs } from './measure.ts';
import type { Table } from './table.ts';

const inputs = await fc.sample(fc.tuple(clustersFor('kvraft'), fc.string()), {
  seed: 1,
  numRuns: 100,
});

/** Returns the CPU time of all attempts, in seconds. */
async function timeAttempts(fails: boolean): Promise<number> {
  const startNs = cpuNs();
  for (const [options, value] of inputs) {
    const attempt = withCluster('kvraft', options, async (cluster) => {
      const client = cluster.client();
      await client.put('k', value, 0);
      cluster.crash(await cluster.leader());
      assert.equal((await client.get('k')).value, fails ? undefined : value);
    });
    await (fails ? assert.rejects(attempt, ClusterFailed) : attempt);
  }
  return (cpuNs() - startNs) / 1e9;
}

export async function run(): Promise<Table[]> {
  const first = await timeAttempts(false);
  const [passing, failing]: [number[], number[]] = [[], []];
  for (let round = 0; round < 5; round++) {
    passing.push(await timeAttempts(false));
    failing.push(await timeAttempts(true));
  }
  const rows = Object.entries({
    'the first, which load the lab': first,
    passing: median(passing),
    failing: median(failing),
  }).map(([name, seconds]) => [name, seconds, seconds / median(passing)]);
  return [
    {
      title: "100 attempts of the README's property",
      columns: ['attempts', ['CPU s', 2], ['relative to passing', 2]],
      rows,
    },
  ];
}
