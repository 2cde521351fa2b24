import { expect, test } from 'vitest';
import type { Scenario } from '../../framework/authoring/index.ts';
import { runScenario } from '../../tools/testing/index.ts';
import { testFake } from '../testing/fakes.ts';
import { testSystem } from '../testing/system-tests.ts';
import { ClientLibrary } from './client.ts';
import type { Write } from './messages.ts';
import { cops } from './system.ts';
import { lazy } from './testing/lazy.ts';
import * as noDependencies from './testing/no-dependencies.ts';

const accessList: Scenario = cops.scenarios.find(({ name }) => name === 'cops/access-list')!;

testSystem(cops);
testFake(cops, 'cops/one-server', lazy);
testFake(cops, 'cops/album', noDependencies);

test.each([
  ['fetches the exact version that it lacks', 5000, ['friends', 'private']],
  ['starts again if it takes longer than transTimeMs', 1000, ['everyone', 'cleaned']],
])('a get transaction %s', async (_, transTimeMs, values) => {
  const { result, history } = await runScenario(accessList, 1, { params: { transTimeMs } });

  expect(result.verdict).toBe('pass');
  expect(history.find(({ client }) => client === 'c1')?.output).toEqual({ values });
});

test('replication continues past a write that was committed early before a restart', async () => {
  // In this run ap0 commits write 9 of us0 before write 8, restarts, and then acknowledges both.
  const chaos: Scenario = cops.scenarios.find(({ name }) => name === 'cops/chaos')!;

  expect((await runScenario(chaos, 352)).result.verdict).toBe('pass');
});

test.each([
  [{ datacenters: 1 }, 'needs 2 or 3 datacenters'],
  [{ datacenters: 4 }, 'needs 2 or 3 datacenters'],
  [{ transTimeMs: 10 }, 'too short for two rounds'],
  [{ transactions: false }, 'allow only single reads'],
])('the settings %j are rejected', async (params, message) => {
  await expect(runScenario(accessList, 1, { params })).rejects.toThrow(message);
});

test('a context with one version per key fails cops/concurrent-puts', async () => {
  class OnePerKey extends ClientLibrary {
    protected override observe(write: Write | null): string | null {
      this['nearest'] = this['nearest'].filter(({ key }) => key !== write?.key);
      return super.observe(write);
    }
  }
  const scenario = cops.scenarios.find(({ name }) => name === 'cops/concurrent-puts')!;
  const makeCopsClient = (...args: ConstructorParameters<typeof OnePerKey>): OnePerKey =>
    new OnePerKey(...args);

  const { result } = await runScenario(scenario, 1, { layers: { makeCopsClient } });

  expect(result.reason).toContain('not causal');
});
