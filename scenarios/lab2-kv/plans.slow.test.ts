import { describe, expect, test } from 'vitest';
import type { FaultAction } from '../../sim/index.ts';
import { packs } from '../catalogue.ts';
import { expectCompletePlan, planned } from '../testing/complete-plan.ts';
import type { Plan } from '../../framework/definitions/define/plan.ts';
import { Registry } from '../../framework/pack/registry.ts';
import type { Scenario } from '../../framework/definitions/define/scenario.ts';
import { makePlan } from '../../framework/harness/run/make-plan.ts';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { runPlan, type Run } from '../../framework/harness/run/run-plan.ts';

const registry = new Registry(packs);

const run = (scenario: Scenario, plan: Plan): Promise<Run> =>
  runPlan(scenario, plan, { host: nodeHost() });
const digestOf = async (name: string, seed: string): Promise<string> => {
  const scenario = registry.scenario(name);
  return (await run(scenario, makePlan(scenario, seed))).result.digest;
};

describe('a plan is complete', () => {
  // The systems share most of the code that reads a plan, so their scenarios are only sampled.
  const sample = planned.filter(
    (name, i) => registry.scenario(name).lab !== undefined || i % 5 === 0,
  );

  // To save time, run only the start of each plan. plans.deep.test.ts runs all plans to the end.
  test.each(sample)('%s runs from its saved plan without the generator', async (name) => {
    await expectCompletePlan(name, 400);
  });

  test('the stream seed determines the run', async () => {
    const scenario = registry.scenario('kv/chaos');
    const plan = makePlan(scenario, '5');
    const other = await run(scenario, { ...plan, streamSeed: '6' });

    expect(other.result.digest).not.toBe((await run(scenario, plan)).result.digest);
  });
});

describe('message overrides in a plan', () => {
  const scenario = registry.scenario('kv/reliable-put');
  const withOverrides = (overrides: Plan['overrides']): Promise<Run> =>
    run(scenario, { ...makePlan(scenario, '1'), overrides });

  test('a dropped request is lost and changes the run', async () => {
    const { result, unmatchedOverrides } = await withOverrides([
      { link: 'c0>server', type: 'get', n: 0, fate: 'drop' },
    ]);

    expect(result.activity['lost']).toBe(1);
    expect(unmatchedOverrides).toBe(0);
  });

  test('overrides that match no message are counted', async () => {
    const { unmatchedOverrides } = await withOverrides([
      { link: 'c0>server', type: 'get', n: 0, fate: { delayUs: 50 } },
      { link: 'c0>server', type: 'get', n: 99, fate: 'drop' },
      { link: 'c7>server', type: 'get', n: 0, fate: 'drop' },
    ]);

    expect(unmatchedOverrides).toBe(2);
  });
});

describe('an invalid plan is rejected before it runs', () => {
  const scenario = registry.scenario('kv/chaos');
  const plan = makePlan(scenario, '1', { faults: [] });
  const crash: FaultAction = { id: 'f', kind: 'crash', node: 'server', atMs: 5, untilMs: 9 };
  const cases: readonly [string, Partial<Plan>, RegExp][] = [
    [
      'an unknown node',
      { faults: [{ ...crash, node: 's1' }] },
      /faults\[0\].*unknown node "s1"; use one of/,
    ],
    ['an end before the start', { faults: [{ ...crash, untilMs: 5 }] }, /faults\[0\].*untilMs/],
    ['an action twice', { faults: [crash, crash] }, /faults\[1\]\.id \(f\)/],
    ['the tester as a target', { faults: [{ ...crash, node: 'tester' }] }, /faults\[0\].*tester/],
    ['an unknown profile', { profile: 'moon' }, /unknown network profile "moon"; use one of: /],
    [
      'an unknown hardware profile',
      { hardware: 'fast' },
      /unknown hardware profile "fast"; use one of: /,
    ],
    ['an unknown disk profile', { disk: 'tape' }, /unknown disk profile "tape"; use one of: /],
    ['wrong params', { params: { clients: 'x' } }, /clients/],
    ['params that are missing', { params: { nope: 1 } }, /nope/],
    ['two clients with one name', { clients: [plan.clients[0]!, plan.clients[0]!] }, /"c0"/],
    [
      'a client operation that the scenario does not know',
      { clients: [{ ...plan.clients[0]!, intents: [{ op: 'gett', key: 'k', thinkMs: 1 }] }] },
      /clients\[0\]\.intents\[0\]\.op: /,
    ],
    [
      'a setting of the wrong type',
      { clients: [{ ...plan.clients[0]!, settings: { patienceMs: 'long' } }] },
      /clients\[0\]\.settings\.patienceMs: /,
    ],
    ['a client called server', { clients: [{ ...plan.clients[0]!, id: 'server' }] }, /"server"/],
    [
      'a delay whose minimum exceeds its maximum',
      {
        faults: [
          {
            id: 'd',
            kind: 'delay',
            atMs: 1,
            untilMs: 9,
            between: ['c0', 'server'],
            extraMs: [9, 2],
          },
        ],
      },
      /faults\[0\].*extraMs/,
    ],
  ];

  test.each(cases)('%s', async (_what, change, message) => {
    await expect(run(scenario, { ...plan, ...change })).rejects.toThrow(message);
  });
});

describe('healing after the chaos phase ends permanent faults', () => {
  const endless: FaultAction[] = [
    { id: 'c', kind: 'crash', node: 'server', atMs: 700 },
    { id: 'p', kind: 'partition', atMs: 900, groups: [['server'], ['c0', 'c1']] },
    { id: 'd', kind: 'delay', atMs: 100, between: ['c2', 'server'], extraMs: [100, 300] },
  ];

  test.each(['kv/chaos', 'lock/chaos'])(
    '%s passes despite faults without an end time',
    async (name) => {
      const scenario = registry.scenario(name);
      const { result } = await run(scenario, makePlan(scenario, '1', { faults: endless }));

      expect(result).toMatchObject({ verdict: 'pass', activity: { crashes: 1 } });
      expect(result.simMs).toBeGreaterThan(1500);
    },
  );
});

/**
 * A digest is a hash of all events of a run. If one of these digests changes, existing seeds
 * produce different runs than before, which must be recorded in the changelog.
 */
describe('known seeds keep their digests', () => {
  test('official tests', async () => {
    expect({
      'kv/reliable-put 1': await digestOf('kv/reliable-put', '1'),
      'kv/unreliable-net 1': await digestOf('kv/unreliable-net', '1'),
      'kv/unreliable-net x/2': await digestOf('kv/unreliable-net', 'x/2'),
      'lock/many-clients-unreliable 1': await digestOf('lock/many-clients-unreliable', '1'),
    }).toMatchInlineSnapshot(`
      {
        "kv/reliable-put 1": "0c19948e3e9c1caa",
        "kv/unreliable-net 1": "16235035a7e4e006",
        "kv/unreliable-net x/2": "178750d4a5becb80",
        "lock/many-clients-unreliable 1": "cd802a78825a35af",
      }
    `);
  });

  test('chaos', async () => {
    expect({
      'kv/chaos 1': await digestOf('kv/chaos', '1'),
      'kv/chaos 2': await digestOf('kv/chaos', '2'),
      'lock/chaos 1': await digestOf('lock/chaos', '1'),
      'lock/chaos 2': await digestOf('lock/chaos', '2'),
    }).toMatchInlineSnapshot(`
      {
        "kv/chaos 1": "25e5b8be981f6590",
        "kv/chaos 2": "e37dd12c199ddfe8",
        "lock/chaos 1": "e097b6f4521ae8e4",
        "lock/chaos 2": "6a17a0fb9e94889d",
      }
    `);
  });
});

test('a hundred seeds give a hundred different runs', async () => {
  const scenario = registry.scenario('kv/reliable-put');
  const digests = new Set<string>();
  for (let seed = 1; seed <= 100; seed++) {
    digests.add((await run(scenario, makePlan(scenario, String(seed)))).result.digest);
  }

  expect(digests.size).toBe(100);
});
