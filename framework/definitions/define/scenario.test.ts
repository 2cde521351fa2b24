import { expect, test } from 'vitest';
import { z } from 'zod';
import { makePlan } from '../../harness/run/make-plan.ts';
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

test('a plan takes its defaults from the scenario', () => {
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

test('layers keep their type even if run() does not name it', () => {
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

test('a scenario can extend another one', () => {
  const busy = store({ ...quiet, name: 'store/busy', defaults: { clients: 5 } });

  expect(makePlan(busy, '1')).toMatchObject({ profile: 'lan', clients: clientsOf('c', 5) });
  expect(busy.description).toBe('nothing fails');
  expect(describeParams(busy)).toEqual([{ name: 'clients', text: '5  number of clients' }]);
});

test('a scenario from experiments() uses the shared setup, even if it extends another', () => {
  const setup = (): string => 'another cluster';
  const other = experiments({ params: z.object({}), setup })({ name: 'other', description: '' });

  expect(other.setup).toBe(setup);
  expect(store({ ...quiet, ...(other as object) }).setup).toBe(quiet.setup);
});

test('a default for an unknown parameter is rejected', () => {
  const defaults: object = { client: 5 };

  expect(() => store({ ...quiet, defaults })).toThrow(
    '"client" is not a parameter with a default; choose one of clients',
  );
});
