import { expect, test } from 'vitest';
import { packs } from './catalogue.ts';
import { catalogueFor, packWith } from './node-on-demand.ts';

test('every scenario is found without loading all packs', async () => {
  const others: string[] = [];
  for (const pack of packs) {
    for (const { name } of pack.scenarios) if ((await packWith(name)) !== pack) others.push(name);
  }

  expect(others).toEqual([]);
});

test('a name that does not identify its pack is searched for in all packs', async () => {
  const names = ['TestReliablePut', 'kv/no-such', 'no-such/chaos', './my-scenario.ts'];
  for (const scenario of names) {
    expect((await catalogueFor({ scenario, overrides: {} })).packs).toBe(packs);
  }
  const spec = { scenario: 'kv/reliable-put', overrides: {} };
  for (const own of [{}, { specimen: 'kv1' }, { impl: 'mine.ts' }]) {
    expect((await catalogueFor({ ...spec, ...own })).packs).toHaveLength(1);
  }
  for (const own of [
    { specimen: 'R1' },
    { packs: ['mine.ts'] },
    { scenario: 'kvraft/basic', impl: 'mine.ts' },
  ]) {
    expect((await catalogueFor({ ...spec, ...own })).packs).toBe(packs);
  }
});
