import { expect, test } from 'vitest';
import { packs } from './catalogue.ts';
import { labPacks } from './labs.ts';
import { catalogueFor, packWith } from './node-on-demand.ts';

test('every scenario is found without loading all packs', async () => {
  const others: string[] = [];
  for (const pack of packs) {
    for (const { name } of pack.scenarios) if ((await packWith(name)) !== pack) others.push(name);
  }

  expect(others).toEqual([]);
});

test("an error in any scenario of the catalogue counts as Faultlab's own", () => {
  const unmarked = packs.flatMap(({ scenarios }) => scenarios.filter((one) => !one.isBuiltIn));

  expect(unmarked.map(({ name }) => name)).toEqual([]);
});

test('a name that does not identify its pack is searched for in all packs', async () => {
  const names = ['TestNoSuch', 'kv/no-such', 'no-such/chaos'];
  for (const scenario of names) {
    expect((await catalogueFor({ scenario, overrides: {} })).packs).toBe(packs);
  }
  const spec = { scenario: 'kv/reliable-put', overrides: {} };
  for (const own of [{}, { bug: 'kv1' }, { impl: 'mine.ts' }]) {
    expect((await catalogueFor({ ...spec, ...own })).packs).toHaveLength(1);
  }
  for (const own of [{ bug: 'R1' }, { packs: ['mine.ts'] }]) {
    expect((await catalogueFor({ ...spec, ...own })).packs).toBe(packs);
  }
});

test("an official test, or a user's lab 4, loads the labs but no other system", async () => {
  const tests = packs.flatMap(({ scenarios }) => scenarios.flatMap((one) => one.test ?? []));
  const specs = [
    ...tests.map((scenario) => ({ scenario })),
    { scenario: 'kvraft/basic', impl: 'mine.ts' },
  ];
  expect(tests.length).toBeGreaterThan(90);
  for (const spec of specs) {
    expect((await catalogueFor({ ...spec, overrides: {} })).packs).toBe(labPacks);
  }
});
