import { expect, test } from 'vitest';
import type { KnownBug } from '../../framework/definitions/define/known-bug.ts';
import { Registry } from '../../framework/pack/registry.ts';
import { packs } from '../catalogue.ts';
import { proveBug } from './prove-bug.ts';

const registry = new Registry(packs);
const bug = registry.bug('KV5');
const pack = registry.packOf(bug);

test('catches a bug that is an edit of a source file', async () => {
  const edited = registry.bug('KV7');
  expect(edited.edit).toBeDefined();
  expect(await proveBug(pack, edited, 50)).toHaveLength(edited.scenarios.length);
});

test.each<[Partial<KnownBug>, string]>([
  [{ scenarios: [] }, 'names no scenario'],
  [{ layers: {} }, 'was not caught in 2 seeds'],
  [{ class: 'liveness' }, 'expected a liveness violation'],
])('rejects a bug with %j', async (change, message) => {
  await expect(proveBug(pack, { ...bug, scenarios: ['kv/chaos'], ...change }, 2)).rejects.toThrow(
    message,
  );
});

test('rejects a scenario that the reference implementation fails too', async () => {
  const scenarios = pack.scenarios.map((one) => ({
    ...one,
    layers: { ...one.layers, ...bug.layers },
  }));
  await expect(proveBug({ ...pack, scenarios }, bug, 50)).rejects.toThrow('fails too');
});
