import { expect, test } from 'vitest';
import { packageFile } from '../../framework/common/node-package-file.ts';
import { labScenario, loadImplementation, overSeeds } from './labs.ts';

test.each([
  ['TestWc', 'mapreduce/wc'],
  ['shardkv/chaos-3', 'shardkv/chaos-3'],
])('labScenario finds %s', async (given, name) => {
  expect((await labScenario(given)).name).toBe(name);
});

test("a folder's failure is reported with a command that repeats it", async () => {
  const scenario = await labScenario('TestWc');
  const implementation = await loadImplementation(packageFile('examples/skeletons/labs'), scenario);
  await expect(overSeeds(scenario, { seeds: 1, implementation })).rejects.toThrow(
    /not implemented[^]*--impl/,
  );
});

test('labScenario suggests names from every lab', async () => {
  await expect(labScenario('TestJoinBasic5a')).rejects.toThrow('TestJoinBasic5A');
});
