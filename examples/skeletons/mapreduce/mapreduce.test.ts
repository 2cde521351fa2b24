import { packs, Registry } from 'faultlab/scenarios';
import { overSeeds } from 'faultlab/testing';
import { test } from 'vitest';
import { makeCoordinator, makeWorker } from './mapreduce.ts';

const registry = new Registry(packs);

test('word count produces the same output as a sequential run', () =>
  overSeeds(registry.scenario('TestWc'), { seeds: 5, layers: { makeCoordinator, makeWorker } }));
