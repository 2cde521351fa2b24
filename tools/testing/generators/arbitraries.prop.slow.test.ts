import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import { type FaultAction } from '../../../sim/index.ts';
import { packs } from '../../../scenarios/catalogue.ts';
import { parseParams } from '../../../framework/definitions/define/params.ts';
import { parseFaults, parsePlan } from '../../../framework/definitions/files/plan-file.ts';
import type { Intent, JsonObject, Plan } from '../../../framework/definitions/define/plan.ts';
import { Registry } from '../../../framework/pack/registry.ts';
import { defineScenario } from '../../../framework/definitions/define/scenario.ts';
import { makePlan } from '../../../framework/harness/run/make-plan.ts';
import {
  bearableKinds,
  clientIntents,
  faultActions,
  paramsOf,
  plans,
  runScenario,
} from '../index.ts';
import { thinned } from './thinned.ts';
import { checkProperty } from '../../test-support/check-property.ts';

const registry = new Registry(packs);
const names = registry.scenarios.map(({ name }) => name);
const nodes = ['server', 'c0', 'c1'];

/** Returns the failing values on the way to the smallest counterexample, which comes last. */
async function shrinkTo<T>(arbitrary: fc.Arbitrary<T>, holds: (value: T) => boolean): Promise<T[]> {
  const failed: T[] = [];
  await checkProperty(
    fc.property(arbitrary, (value) => {
      if (!holds(value)) return true;
      failed.push(value);
      return false;
    }),
    { seed: 7, numRuns: 1000 },
  );
  return failed;
}

describe('fault actions', () => {
  const actions = faultActions({ nodes, untilMs: 900 });

  test('end in time, have unique IDs, and are valid in a plan', async () => {
    await fc.assert(
      fc.property(actions, (list) => {
        expect(parseFaults(JSON.stringify(list), 'faults.json')).toEqual(list);
        expect(new Set(list.map(({ id }) => id)).size).toBe(list.length);
        for (const { atMs, untilMs } of list) {
          expect(atMs).toBeGreaterThanOrEqual(0);
          expect(untilMs).toBeGreaterThan(atMs);
          expect(untilMs).toBeLessThanOrEqual(900);
        }
      }),
      { numRuns: 1000 },
    );
  });

  test('can be applied to a world with the given nodes', async () => {
    const world = defineScenario({
      name: 'three nodes',
      description: 'nothing happens but faults',
      setup: (t) => nodes.forEach((id) => t.addNode(id, () => {})),
      run: (t) => t.sleep(1000),
    });
    await fc.assert(
      fc.property(plans(world, { faults: actions }), async (plan) => {
        expect((await runScenario(world, plan)).result.verdict).toBe('pass');
      }),
    );
  });

  test('cover all default kinds and all nodes, unless restricted', async () => {
    const kindsOf = async (all: fc.Arbitrary<FaultAction[]>): Promise<Set<string>> =>
      new Set(
        (await fc.sample(all, { seed: 1, numRuns: 500 })).flatMap((list) =>
          list.map((a) => a.kind),
        ),
      );
    const only = faultActions({ nodes, untilMs: 9, kinds: ['crash'], only: { crash: ['c1'] } });
    const hit = (await fc.sample(only, { seed: 1, numRuns: 100 })).flat();

    expect(await kindsOf(actions)).toEqual(new Set(bearableKinds));
    expect(await kindsOf(only)).toEqual(new Set(['crash']));
    expect(new Set(hit.map((action) => action.kind === 'crash' && action.node))).toEqual(
      new Set(['c1']),
    );
  });

  test('shrink to the one that matters, as early and short as possible, with its ID', async () => {
    const tried = await shrinkTo(actions, (list) => list.some(({ kind }) => kind === 'crash'));
    const first = new Map(tried[0]!.map((action) => [action.id, action.kind]));

    expect(tried[0]!.length).toBeGreaterThan(1);
    const id = expect.stringMatching(/^crash-\d+$/);
    expect(tried.at(-1)).toEqual([{ id, kind: 'crash', atMs: 0, untilMs: 1, node: 'server' }]);
    for (const { id, kind } of tried.flat()) expect([id, first.get(id)]).toEqual([id, kind]);
  });

  test.each([
    ['no time', { nodes, untilMs: 0 }, /untilMs must be at least 1, got 0/],
    [
      'no node',
      { nodes: [], untilMs: 9, kinds: ['crash'] as const },
      /nodes: .* needs at least 1, but got \[\]/,
    ],
    [
      'a partition with too few nodes',
      { nodes: ['a'], untilMs: 9 },
      /nodes: .* needs at least 2, but got \[a\]/,
    ],
  ])('%s is rejected', (_what, options, message) => {
    expect(() => faultActions(options)).toThrow(message);
  });
});

const intent: fc.Arbitrary<Intent> = fc.record({
  op: fc.constantFrom('get', 'put'),
  key: fc.constantFrom('k0', 'k1'),
  thinkMs: fc.nat(100),
});

describe('client operations', () => {
  test('shrink to the one operation that matters, and the client keeps its ID', async () => {
    const tried = await shrinkTo(clientIntents(intent), ([, , c2]) =>
      (c2?.intents ?? []).some(({ op }) => op === 'put'),
    );
    const idle = (id: string): object => ({ id, settings: {}, intents: [] });

    expect(tried[0]!.flatMap(({ intents }) => intents).length).toBeGreaterThan(3);
    expect(tried.at(-1)).toEqual([
      idle('c0'),
      idle('c1'),
      { id: 'c2', settings: {}, intents: [{ op: 'put', key: 'k0', thinkMs: 0 }] },
    ]);
  });

  test('have the requested number of clients', async () => {
    const some = await fc.sample(clientIntents(intent, { clients: 5, intents: 40 }), {
      numRuns: 200,
    });
    const counts = some.flat().map(({ intents }) => intents.length);

    expect(some.every((clients) => clients.length === 5)).toBe(true);
    expect(Math.max(...counts)).toBeGreaterThan(30);
    expect(Math.max(...counts)).toBeLessThanOrEqual(40);
  });
});

describe('plans', () => {
  const kv = registry.scenario('kv/chaos');

  test('with no options are complete plans that the scenario could draw', async () => {
    await fc.assert(
      fc.property(
        fc.constantFrom(...names).chain((name) => plans(registry.scenario(name))),
        (plan) => {
          expect(parsePlan(JSON.stringify(plan), 'plan.json')).toEqual(plan);
          const drawn = makePlan(registry.scenario(plan.scenario), plan.seed);
          expect({ ...drawn, derivation: 'varied' }).toEqual(plan);
        },
      ),
    );
  });

  test('shrink drawn parts to the cause, remove network randomness and keep the seed', async () => {
    const isLate = (plan: Plan): boolean =>
      plan.faults.some(({ kind }) => kind === 'delay') &&
      plan.clients.some(({ id, intents }) => id === 'c3' && intents.some(({ op }) => op === 'put'));
    const tried = await shrinkTo(plans(kv), isLate);
    const [first, last] = [tried[0]!, tried.at(-1)!];

    expect(last).toMatchObject({
      ties: 'fifo',
      profile: /lab/.test(first.profile) ? 'lab-steady' : 'steady',
    });
    expect(last.faults).toEqual([first.faults.find(({ id }) => id === last.faults[0]?.id)]);
    expect(last.clients.flatMap(({ intents }) => intents)).toHaveLength(1);
    expect(new Set(tried.map(({ seed }) => seed)).size).toBe(1);
    expect([first.streamSeed, last.streamSeed]).toEqual([first.seed, '1']);
  });

  test('keep a client that a fault names, and drop the idle ones', async () => {
    const faults = faultActions({ nodes: ['c1'], kinds: ['crash'], untilMs: 100 });
    const clients = clientIntents(intent);
    const all = plans(kv, { faults: faults.filter((list) => list.length > 0), clients });

    expect((await shrinkTo(all, () => true)).at(-1)?.clients).toEqual([
      { id: 'c1', settings: {}, intents: [] },
    ]);
    expect((await shrinkTo(plans(kv, { clients }), () => true)).at(-1)?.clients).toEqual([]);
  });

  test('take params, profile, ties and stream seed from their arbitraries', async () => {
    const chosen = { params: { clients: 2 }, profile: 'lan', ties: 'random', streamSeed: 's' };
    const all = plans(kv, {
      params: fc.constant(chosen.params),
      profile: fc.constant(chosen.profile),
      ties: fc.constant('random'),
      streamSeed: fc.constant('s'),
    });
    for (const plan of await fc.sample(all, { numRuns: 20 })) {
      expect(plan).toMatchObject(chosen);
      expect(plan.clients).toHaveLength(2);
    }
  });
});

describe('params', async () => {
  test.each(names)('of %s fit its schema', async (name) => {
    const scenario = registry.scenario(name);
    await fc.assert(
      fc.property(paramsOf(scenario), (params) => {
        expect(parseParams(scenario, params)).toEqual(params);
      }),
    );
  });

  const scenario = defineScenario({
    name: 'params',
    description: 'of many types',
    params: z.object({
      count: z.int().min(2).max(50).default(8),
      isFast: z.boolean().default(true),
      mode: z.enum(['a', 'b', 'c']).default('b'),
      balance: z.int().default(-3),
      label: z.string().default('x'),
    }),
    setup() {},
  });
  const defaults = { count: 8, isFast: true, mode: 'b', balance: -3, label: 'x' };
  const sample = await fc.sample(paramsOf(scenario), { seed: 1, numRuns: 2000 });
  const valuesOf = (name: string): unknown[] => [...new Set(sample.map((p) => p[name]))];

  test('range from the minimum to twice the default, and flags and enums take every value', () => {
    const numbers = (name: string): number[] => valuesOf(name).map(Number);
    expect([Math.min(...numbers('count')), Math.max(...numbers('count'))]).toEqual([2, 16]);
    expect([Math.min(...numbers('balance')), Math.max(...numbers('balance'))]).toEqual([-6, 1]);
    expect(valuesOf('isFast')).toHaveLength(2);
    expect(new Set(valuesOf('mode'))).toEqual(new Set(['a', 'b', 'c']));
    expect(valuesOf('label')).toEqual(['x']);
  });

  test('shrink to the defaults, except for the one that matters', async () => {
    const smallest = async (holds: (params: JsonObject) => boolean): Promise<unknown> =>
      (await shrinkTo(paramsOf(scenario), holds)).at(-1);

    expect(await smallest(() => true)).toEqual(defaults);
    expect(await smallest(({ count }) => Number(count) < 5)).toEqual({ ...defaults, count: 4 });
    expect(await smallest(({ isFast }) => isFast === false)).toEqual({
      ...defaults,
      isFast: false,
    });
  });

  test.each([
    ['an exclusive minimum', z.int().positive().default(3), 6],
    ['an exclusive maximum', z.int().min(1).lt(4).default(3), 3],
    ['a step', z.int().multipleOf(5).default(10), 5],
    [
      'a refinement',
      z
        .int()
        .refine((n) => n % 2 === 1)
        .default(3),
      3,
    ],
  ])('fit %s, and still vary', async (_, n, count) => {
    const params = z.object({ n });
    const own = defineScenario({ name: 'n', description: 'a count', params, setup() {} });
    const values = await fc.sample(paramsOf(own), { seed: 1, numRuns: 200 });
    expect(values.filter((one) => !params.safeParse(one).success)).toEqual([]);
    expect(new Set(values.map((one) => one['n'])).size).toBe(count);
  });

  test('fit a refinement of several fields', async () => {
    const params = z
      .object({ quorum: z.int().default(2), servers: z.int().default(3) })
      .refine(({ quorum, servers }) => quorum <= servers);
    const own = defineScenario({ name: 'n', description: 'a quorum', params, setup() {} });
    const values = await fc.sample(paramsOf(own), { seed: 1, numRuns: 200 });
    expect(values.filter((one) => !params.safeParse(one).success)).toEqual([]);
  });

  test('reject unknown names, and vary only the named ones', async () => {
    expect(() => paramsOf(scenario, ['cuont'])).toThrow(
      /no parameter "cuont"; its parameters are: count, /,
    );
    expect(
      Object.keys((await fc.sample(paramsOf(scenario, ['mode']), { numRuns: 1 }))[0]!),
    ).toEqual(['mode']);
  });
});

test('a thinned list shrinks to exactly the items that matter, in their order', async () => {
  const items = Array.from({ length: 40 }, (_, i) => i);
  await fc.assert(
    fc.property(fc.subarray(items), async (needed) => {
      const holds = (list: readonly number[]): boolean => needed.every((n) => list.includes(n));
      const tried = await shrinkTo(thinned(items), holds);

      expect(tried[0]).toEqual(items);
      expect(tried.at(-1)).toEqual(needed);
    }),
  );
});
