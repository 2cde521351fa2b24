import { expect, test } from 'vitest';
import { definePack } from './define-pack.ts';
import { defineScenario } from '../definitions/define/scenario.ts';

const rules = { answers: () => 'all', asks: () => 'one' };
const scenario = defineScenario({
  name: 'own/one',
  description: 'of a test',
  layers: { rules, makeServer: (): string => 'ours' },
  setup() {},
});
const own = { name: 'own', scenarios: [scenario] };
const bug = {
  id: 'OWN1',
  title: 'of a test',
  guarantee: 'none',
  lesson: 'none',
  scenarios: ['own/one'],
};

test('a bug needs to list only the rules that it replaces', () => {
  const wrong = { asks: () => 'none' };
  const { bugs } = definePack({ ...own, bugs: [{ ...bug, layers: { rules: wrong } }] });

  expect(bugs[0]!.layers).toEqual({ rules: { answers: rules.answers, asks: wrong.asks } });
});

test.each([
  [
    { bugs: [{ ...bug, layers: { rules: { aks: rules.asks } } }] },
    'bug OWN1: "layers": rules has no "aks"; valid names: answers, asks',
  ],
  [{ bugs: [{ ...bug, layers: {} }] }, 'bug OWN1: "layers": is empty; name at least one layer'],
  [{ bug: [] }, 'a pack has no "bug"; valid names: name, title, file, scenarios, bugs, '],
])('a definition that would have no effect is rejected: %j', (change, message) => {
  expect(() => definePack({ ...own, ...change })).toThrow(`pack own: ${message}`);
});
