import { describe, expect, test } from 'vitest';
import type { JsonObject } from '../../framework/definitions/define/plan.ts';
import { packageFile } from '../../framework/common/node-package-file.ts';
import { registry } from '../testing/caught.ts';
import { expectPass, results, type Least } from '../testing/passing.ts';

/**
 * The seeds to run. Seed 19 is included because it is one of the few in which `lock/chaos` delivers
 * a request late.
 */
const SEEDS = ['1', '2', '3', '4', '19'];

/**
 * For each scenario, the minimum counts of events, such as operations or crashes, summed over all
 * seeds. Runs with fewer events would pass without testing much.
 */
const ACTIVITY: Readonly<Record<string, Least>> = {
  'kv/reliable-put': { operations: 12, OK: 2, ErrVersion: 2, ErrNoKey: 2 },
  'kv/put-concurrent-reliable': { operations: 1250, OK: 125, ErrVersion: 125 },
  'kv/memory-many-clerks': { messages: 6000 },
  'kv/memory-many-clerks-2025': { messages: 6000 },
  'kv/unreliable-net': { operations: 500, lost: 50, ErrMaybe: 10, OK: 125 },
  'lock/basic': { operations: 5, acquired: 2 },
  'lock/nested': { operations: 10, acquired: 5 },
  'lock/one-client-reliable': { acquired: 125 },
  'lock/many-clients-reliable': { acquired: 125 },
  'lock/one-client-unreliable': { acquired: 7, lost: 12 },
  'lock/many-clients-unreliable': { acquired: 20, lost: 125 },
  'kv/any-version': { OK: 20, ErrVersion: 100, ErrNoKey: 3 },
  'kv/any-request': { OK: 50, ErrVersion: 25, ErrNoKey: 25, ErrMaybe: 25, crashes: 5 },
  'kv/growth': { messages: 15_000 },
  'lock/any-outcome': { acquired: 300, 'lost puts': 50, 'late puts': 50 },
  'kv/each-rpc': { 'RPC faults': 20, ErrMaybe: 5 },
  'lock/lost-puts': { acquired: 50, lost: 100 },
  'kv/long-outage': { operations: 15, lost: 2000 },
  'kv/chaos': { operations: 375, ErrMaybe: 5, crashes: 1, lost: 50, late: 1, OK: 50 },
  'kv/in-memory': { operations: 375, ErrMaybe: 5, lost: 50, OK: 50 },
  'kv/crash-points': { operations: 375, ErrMaybe: 5, crashes: 12, OK: 50 },
  'kv/disk-errors': { operations: 375, ErrMaybe: 5, crashes: 10, OK: 50 },
  'lock/in-memory': { operations: 125, acquired: 62, lost: 50 },
  'lock/chaos': { operations: 125, acquired: 62, crashes: 1, lost: 50, late: 1 },
};

const names = registry.scenarios.filter(({ lab }) => lab === 2).map(({ name }) => name);

test('every scenario of lab 2 has a bound on its activity here', () => {
  expect(Object.keys(ACTIVITY).toSorted()).toEqual(names.toSorted());
});

// The memory scenarios are slow at their full size, so only the deep tests run them that way.
const FEWER: Readonly<Record<string, JsonObject>> = {
  'kv/memory-many-clerks': { clerks: 8000 },
  'kv/memory-many-clerks-2025': { clerks: 8000 },
};

describe.each([
  { whose: 'our own code', impl: undefined },
  {
    whose: 'the independent implementation',
    impl: packageFile('examples/kv-async.ts'),
  },
])('$whose', ({ impl }) => {
  test.each(names)('passes %s with enough activity', async (name) => {
    // The long workload of kv/growth differs little between seeds.
    const seeds = name === 'kv/growth' ? 1 : SEEDS;
    const done = await results(name, { seeds, impl, params: FEWER[name] });

    expect(expectPass(name, done, ACTIVITY[name]).verdict).toBe('pass');
  });
});

test('each official test of lab 2 can be found by its name in the course', () => {
  const official = registry.scenarios.flatMap(({ lab, test: own }) =>
    lab === 2 && own !== undefined ? [own] : [],
  );

  expect(official.toSorted()).toEqual([
    'TestManyClientsReliable',
    'TestManyClientsUnreliable',
    'TestMemPutManyClientsReliable',
    'TestMemPutManyClientsReliable2025',
    'TestOneClientReliable',
    'TestOneClientUnreliable',
    'TestPutConcurrentReliable',
    'TestReliableBasic',
    'TestReliableNested',
    'TestReliablePut',
    'TestUnreliableNet',
  ]);
  for (const name of official) expect(registry.scenario(name).test).toBe(name);
});
