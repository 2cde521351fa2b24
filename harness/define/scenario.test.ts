import { expect, test } from 'vitest';
import { z } from 'zod';
import { makePlan } from '../run/make-plan.ts';
import { experiments } from './experiments.ts';
import { describeParams } from './params.ts';
import { finishAfterHealing, phaseFields } from './phases.ts';
import type { ClientPlan } from './plan.ts';
import { defineScenario } from './scenario.ts';

const clientsOf = (prefix: string, count: number): ClientPlan[] =>
  Array.from({ length: count }, (_, i) => ({ id: `${prefix}${i}`, settings: {}, intents: [] }));

const store = experiments({
  params: z.object({ clients: z.int().default(2).describe('number of clients') }),
  world: { profile: 'lan', disk: 'lossy' },
  clients: (_, { clients }) => clientsOf('c', clients),
  setup: () => {},
});
const quiet = store({ name: 'store/quiet', description: 'nothing fails' });

test('a plan has from its scenario what it does not say itself', () => {
  const steady = store({
    name: 'store/steady',
    description: 'one client on a steady network',
    plan: () => ({ profile: 'steady', clients: clientsOf('own', 1) }),
  });

  expect(makePlan(quiet, '1')).toMatchObject({
    ...{ profile: 'lan', disk: 'lossy', ties: 'fifo', faults: [] },
    clients: clientsOf('c', 2),
  });
  expect(makePlan(steady, '1')).toMatchObject({
    ...{ profile: 'steady', disk: 'lossy' },
    clients: clientsOf('own', 1),
  });
});

test('what a node takes from the layers keeps its type beside a run that knows none', () => {
  const greets = defineScenario({
    name: 'greets',
    description: 'says hello',
    params: z.object(phaseFields),
    layers: { greet: (name: string) => `hello ${name}` },
    setup: (t) => t.addNode('s', (env) => void t.layers(env).greet('you').trim()),
    run: finishAfterHealing,
  });

  expect(Object.keys(greets.layers)).toEqual(['greet']);
});

test('a scenario begins with what another one says', () => {
  const busy = store({ ...quiet, name: 'store/busy', defaults: { clients: 5 } });

  expect(makePlan(busy, '1')).toMatchObject({ profile: 'lan', clients: clientsOf('c', 5) });
  expect(busy.description).toBe('nothing fails');
  expect(describeParams(busy)).toEqual([{ name: 'clients', text: '5  number of clients' }]);
});

test('a scenario has the set-up of its own experiments, whatever it begins with', () => {
  const setup = (): string => 'another cluster';
  const other = experiments({ params: z.object({}), setup })({ name: 'other', description: '' });

  expect(other.setup).toBe(setup);
  expect(store({ ...quiet, ...(other as object) }).setup).toBe(quiet.setup);
});

test('a default for a param that is not there is refused', () => {
  const defaults: object = { client: 5 };

  expect(() => store({ ...quiet, defaults })).toThrow('"client" is not a parameter with a default; choose one of (');
});
