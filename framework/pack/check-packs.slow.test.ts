import { expect, test } from 'vitest';
import { packs } from '../../scenarios/catalogue.ts';
import { packageFile } from '../common/node-package-file.ts';
import type { Pack } from './pack.ts';
import { Registry } from './registry.ts';
import { defineScenario } from '../definitions/define/scenario.ts';
import type { KnownBug } from '../definitions/define/known-bug.ts';

const scenario = defineScenario({ name: 'own/one', description: 'of a test', setup() {} });
const bug: KnownBug = {
  id: 'OWN1',
  title: 'of a test',
  seam: 'rule',
  guarantee: 'none',
  class: 'safety',
  lesson: 'none',
  scenarios: ['own/one'],
};
const view = { kind: 'table', name: 'keys', title: 'Keys', key: 'key', columns: [] } as const;
const figure = {
  name: '1',
  title: 'Of a test',
  source: 'none',
  scenario: 'own/one',
  measure: 'requests/s',
  axes: { x: 'clients', y: 'requests/s' },
  curves: [],
};
const own: Pack = {
  name: 'own',
  title: 'Of a test',
  file: 'own/pack.ts',
  scenarios: [scenario],
  bugs: [bug],
  views: [view],
};

/** Builds a pack that bypasses the type checker. */
const packWith = (change: object): Pack => ({ ...own, ...change });
const without = (entry: object, field: string): object =>
  Object.fromEntries(Object.entries(entry).filter(([name]) => name !== field));

test('a pack, its scenarios and its bugs need no lab', () => {
  const registry = new Registry([...packs, own]);

  expect(registry.scenario('own/one')).toBe(scenario);
  expect(registry.packOf(registry.bug('own1'))).toBe(own);
});

test.each([
  [{ title: undefined }, 'the pack: "title" is missing'],
  [{ scenarios: 'own/one' }, 'the pack: "scenarios" must be of type object'],
  [{ scenarios: [] }, 'the pack: "scenarios" is empty'],
  [{ scenarios: [without(scenario, 'setup')] }, 'scenario own/one: "setup" is missing'],
  [{ scenarios: [scenario, without(scenario, 'name')] }, 'scenario 2: "name" is missing'],
  [{ scenarios: [{ ...scenario, params: {} }] }, 'scenario own/one: "params" must be z.object('],
  [
    { scenarios: [{ ...scenario, invariants: 5 }] },
    'scenario own/one: "invariants" must be an array',
  ],
  [
    { scenarios: [{ ...scenario, invariants: [{ name: 'a', check() {} }, () => {}] }] },
    'scenario own/one: invariants[1] must be an object with name and check',
  ],
  [{ bugs: [without(bug, 'lesson')] }, 'bug OWN1: "lesson" is missing'],
  [
    { bugs: [{ ...bug, scenarios: ['own/two'] }] },
    'bug OWN1: "scenarios": unknown scenario "own/two"; choose one of own/one',
  ],
  [
    { bugs: [{ ...bug, layers: { makeServer: 1 } }] },
    'bug OWN1: "layers": own/one has no "makeServer"; valid names: none',
  ],
  [{ figures: [without(figure, 'source')] }, 'figure 1: "source" is missing'],
  [
    { figures: [{ ...figure, scenario: 'own/two' }] },
    'figure 1: "scenario": unknown scenario "own/two"; choose one of own/one',
  ],
  [
    { figures: [{ ...figure, curves: [{ name: 'a', set: {}, tolerance: 1, points: [] }] }] },
    'figure 1: curve a: "points" is empty: add the values from the paper',
  ],
  [
    { figures: [{ ...figure, vary: 'clients' }] },
    'figure 1: "vary": own/one has no "clients"; valid names: none',
  ],
  [
    { figures: [{ ...figure, curves: [{ name: 'a', set: { n: 1 }, points: [[1, 9]] }] }] },
    'figure 1: curve a: "set": own/one has no "n"; valid names: none',
  ],
  [
    { figures: [{ ...figure, curves: [{ name: 'a', set: {}, points: [[1, 9]], judged: [7] }] }] },
    'figure 1: curve a: "judged": "points" has no "7"; valid names: 1',
  ],
  [{ views: [without(view, 'columns')] }, 'view Keys: "columns" is missing'],
  [{ views: [{ kind: 'pie', title: 'Pie' }] }, 'view Pie: unknown kind "pie"'],
  [{ scenarios: [scenario, scenario] }, 'two scenarios are called "own/one"'],
  [{ bugs: [bug, bug] }, 'two bugs are called "OWN1"'],
  [{ views: [view, view] }, 'two views of own are called "keys"'],
])('an entry is rejected with its file and field: %j', (change, message) => {
  expect(() => new Registry([packWith(change)])).toThrow(`own/pack.ts: ${message}`);
});

test('a duplicate name is rejected, naming both files', () => {
  const other = { ...own, name: 'other', file: 'other/pack.ts' };

  expect(() => new Registry([own, other])).toThrow(
    'other/pack.ts: two scenarios are called "own/one"; the other is in own/pack.ts',
  );
});

test.each(packs.map((pack) => [pack.name, pack] as const))(
  '%s says which file exports it',
  async (_name, pack) => {
    const exported = (await import(packageFile(pack.file!))) as object;

    expect(Object.values(exported)).toContain(pack);
  },
);
