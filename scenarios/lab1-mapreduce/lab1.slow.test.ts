import { describe, expect, test } from 'vitest';
import type { JsonObject } from '../../framework/definitions/define/plan.ts';
import { packageFile } from '../../framework/common/node-package-file.ts';
import type { RunResult } from '../../framework/definitions/judge/result.ts';
import { registry } from '../testing/caught.ts';
import { expectPass, results, type Least } from '../testing/passing.ts';

const five = (name: string, impl?: string, params?: JsonObject): Promise<RunResult[]> =>
  results(name, { seeds: 5, impl, params });

/**
 * For each scenario, the minimum total of each activity counter (such as crashes) over all seeds.
 * This ensures that a scenario does not pass merely because little happened.
 */
const ACTIVITY: Readonly<Record<string, Least>> = {
  'mapreduce/wc': { 'map attempts': 40, outputs: 50 },
  'mapreduce/indexer': { 'map attempts': 40, outputs: 50 },
  'mapreduce/map-parallelism': { 'map attempts': 40, outputs: 50 },
  'mapreduce/reduce-parallelism': { 'map attempts': 40, outputs: 50 },
  'mapreduce/job-count': { 'map attempts': 40, outputs: 50 },
  'mapreduce/early-exit': { 'map attempts': 40, outputs: 50 },
  'mapreduce/crash': { crashes: 15, 'maps done again': 10, outputs: 50 },
  'mapreduce/long-job': { 'map attempts': 150, outputs: 50 },
  'mapreduce/any-pairs': { 'map attempts': 40, outputs: 50 },
  'mapreduce/dead-worker': { crashes: 5, 'maps done again': 25, outputs: 40 },
  'mapreduce/each-rpc': { crashes: 10, 'RPC faults': 30 },
  'mapreduce/any-duration': { 'maps done again': 5, outputs: 40 },
  'mapreduce/growth': { 'map attempts': 40, outputs: 30 },
  'mapreduce/unsynced-shared': { 'map attempts': 40, outputs: 15 },
  'mapreduce/unsynced-local': { 'map attempts': 40, outputs: 15 },
  'mapreduce/chaos-shared': { crashes: 15, 'maps done again': 10, 'outputs refused': 1, lost: 50 },
  'mapreduce/chaos-local': { crashes: 15, 'maps done again': 20, 'outputs refused': 2, lost: 100 },
  'mapreduce/power-cuts': { crashes: 6, 'maps done again': 3, outputs: 23 },
  'mapreduce/moved-outputs': { crashes: 15, 'maps done again': 30, outputs: 145 },
  'mapreduce/short-windows': { crashes: 100, 'maps done again': 25, outputs: 47 },
  'mapreduce/disk-errors': { crashes: 40, 'maps done again': 20, outputs: 45 },
  'mapreduce/chaos': { crashes: 5, 'map attempts': 40, outputs: 40 },
  // The minimum for `outputs` is slightly below the number of output files, because a file is not
  // counted if its worker crashes after the commit but before it receives the reply.
  'mapreduce/word-count': { crashes: 7, 'map attempts': 125, outputs: 47 },
  'mapreduce/inverted-index': { crashes: 7, 'map attempts': 125, outputs: 47 },
  'mapreduce/grep': { crashes: 7, 'map attempts': 125, outputs: 47, lines: 250 },
  'mapreduce/sort': { crashes: 7, 'map attempts': 125, outputs: 47, lines: 3750 },
  'mapreduce/cluster-sort': { crashes: 20, 'map attempts': 1550, outputs: 500 },
};

/** The minimum totals of the counters that only the reference coordinator reports. */
const REFERENCE_ONLY_ACTIVITY: Readonly<Record<string, Least>> = {
  'mapreduce/crash': { 'done again': 15 },
  'mapreduce/chaos-shared': { 'done again': 10, backups: 10, 'late completions': 3 },
  'mapreduce/chaos-local': {
    'done again': 30,
    backups: 10,
    'late completions': 10,
    'map outputs lost': 5,
  },
  'mapreduce/cluster-sort': { backups: 25, 'map outputs lost': 50 },
};

const names = registry.scenarios.filter(({ lab }) => lab === 1).map(({ name }) => name);

test('every scenario of lab 1 has a bound on its activity here', () => {
  expect(Object.keys(ACTIVITY)).toEqual(names);
});

describe.each([
  { whose: 'the reference implementation', impl: undefined },
  { whose: 'the independent implementation', impl: packageFile('examples/mapreduce-async.ts') },
])('$whose', ({ impl }) => {
  const able = names.filter((name) => {
    return impl === undefined || registry.scenario(name).referenceOnlyReason === undefined;
  });

  test.each(able)('passes %s with enough activity', async (name) => {
    const least = {
      ...ACTIVITY[name],
      ...(impl === undefined ? REFERENCE_ONLY_ACTIVITY[name] : {}),
    };

    expect(expectPass(name, await five(name, impl), least).verdict).toBe('pass');
  });

  test.each(names.slice(0, 8))('passes %s as in 2025', async (name) => {
    expectPass(name, await results(name, { seeds: 2, impl, params: { edition: 2025 } }));
  });
});

test.each<{ what: string; name: string; params: JsonObject }>([
  {
    what: 'power cuts can be drawn for the shortest of phases',
    name: 'mapreduce/power-cuts',
    params: { chaosMs: 1 },
  },
  {
    what: 'the inverted index comes through chaos, too',
    name: 'mapreduce/chaos-local',
    params: { app: 'inverted-index' },
  },
])('$what', async ({ name, params }) => {
  expectPass(name, await five(name, undefined, params));
});

test.each([
  { what: 'two workers may die in one instant', name: 'mapreduce/crash', seed: '1582' },
  {
    // With this seed, two faults slow down the same worker at once, so its map task takes 323 times
    // as long as usual.
    what: 'the job does not wait for a slow worker whose task another worker has completed',
    name: 'mapreduce/chaos-shared',
    seed: '1237',
  },
])('$what', async ({ name, seed }) => {
  expectPass(name, await results(name, { seeds: [seed] }));
});

test('each official test of lab 1 can be found by its name in the course', () => {
  const official = registry.scenarios.flatMap(({ lab, test: own, name }) =>
    lab === 1 && own !== undefined ? [[own, name]] : [],
  );

  expect(official).toEqual([
    ['TestWc', 'mapreduce/wc'],
    ['TestIndexer', 'mapreduce/indexer'],
    ['TestMapParallel', 'mapreduce/map-parallelism'],
    ['TestReduceParallel', 'mapreduce/reduce-parallelism'],
    ['TestJobCount', 'mapreduce/job-count'],
    ['TestEarlyExit', 'mapreduce/early-exit'],
    ['TestCrashWorker', 'mapreduce/crash'],
  ]);
  for (const [own, name] of official) expect(registry.scenario(own!).name).toBe(name);
});
