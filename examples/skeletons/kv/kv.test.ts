import { packs, Registry } from 'faultlab/scenarios';
import { overSeeds } from 'faultlab/testing';
import { test } from 'vitest';
import { makeKvClerk, makeKvServer } from './kv.ts';

const registry = new Registry(packs);

test('get and put return the results that the lab specifies', () =>
  overSeeds(registry.scenario('TestReliablePut'), {
    seeds: 20,
    layers: { makeKvServer, makeKvClerk },
  }));
