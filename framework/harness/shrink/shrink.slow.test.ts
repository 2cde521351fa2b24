import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import { packs } from '../../../scenarios/catalogue.ts';
import type { Implementation } from '../../definitions/define/implementation.ts';
import { Registry } from '../../pack/registry.ts';
import { defineScenario } from '../../definitions/define/scenario.ts';
import { makePlan } from '../run/make-plan.ts';
import { nodeHost } from '../run/node-host.ts';
import { runPlan } from '../run/run-plan.ts';
import { shrink } from '../testing/shrink.ts';
import type { Plan } from '../../definitions/define/plan.ts';

const host = nodeHost();
const registry = new Registry(packs);

/** A scenario in which clients call servers in turn. It fails if a call is lost. */
const pings = defineScenario({
  name: 'synthetic/pings',
  description: 'no call may be lost',
  params: z.object({
    servers: z.int().min(1).default(5).describe('number of servers'),
    other: z.int().min(1).default(5).describe('no number of nodes'),
  }),
  sizes: ['servers'],
  layers: {},
  plan: (stream, { servers }) => ({
    profile: 'lab-unreliable',
    ties: 'random',
    faults: [
      {
        id: 'late',
        kind: 'delay',
        atMs: 900,
        between: ['c1', 's0'],
        extraMs: [1, 2],
        isOptional: true,
      },
    ],
    clients: ['c0', 'c1', 'c2'].map((id) => ({
      id,
      settings: {},
      intents: Array.from({ length: 20 }, () => {
        return { op: 'ping', to: `s${stream(id).below(servers)}` };
      }),
    })),
  }),
  setup(t) {
    for (let i = 0; i < t.params.servers; i++) {
      t.addNode(`s${i}`, (env) => env.serve({ ping: () => 'pong' }));
    }
    for (const { id, intents } of t.clients) {
      t.addClient(id, async (env) => {
        for (const { to } of intents) {
          const answer = await env.call(String(to), 'ping', id);
          t.expect('no call is lost', answer === 'pong', () => 'a call is lost');
        }
      });
    }
  },
});

describe('shrink, as a library', () => {
  test('reduces the network, nodes and operations to one lost message', async () => {
    const plan = makePlan(pings, '2');
    const shrunk = await shrink(pings, plan, { host });

    expect(shrunk).toMatchObject({
      verdict: 'violation',
      signature: 'no call is lost: a call is lost',
      before: { faults: 1, clients: 3, intents: 60, overrides: 0 },
      after: { faults: 0, clients: 1, intents: 1, overrides: 1 },
      isMinimal: true,
    });
    const [client] = shrunk?.plan.clients ?? [];
    const [override] = shrunk?.plan.overrides ?? [];
    expect(override).toMatchObject({ n: 0, fate: 'drop' });
    expect(override?.link.split('>')).toContain(client?.id);
    // Shrinking lowers `servers` as far as it can without removing the server that the client
    // calls.
    const asked = Number(String(client?.intents[0]?.['to']).slice(1));
    expect(shrunk?.plan.params).toEqual({ servers: asked + 1, other: 5 });
    const again = await runPlan(pings, shrunk?.plan as Plan, { host });
    expect(again.result).toMatchObject({
      signature: shrunk?.signature,
      events: shrunk?.after.events,
    });
    expect(again.unmatchedOverrides).toBe(0);
  });

  test('returns undefined for a plan that does not fail', async () => {
    const plan = makePlan(pings, '1', { profile: 'lab-reliable' });

    expect(await shrink(pings, plan, { host })).toBeUndefined();
  });

  test('rejects a plan that is invalid for its scenario', async () => {
    const plan = { ...makePlan(pings, '1'), params: { servers: 0 } };

    await expect(shrink(pings, plan, { host })).rejects.toThrow(/servers/);
  });

  test('reports its progress after each run', async () => {
    const runs: number[] = [];
    const plan = makePlan(pings, '2');
    const shrunk = await shrink(pings, plan, {
      host,
      seen: (progress) => {
        runs.push(progress.runs);
        expect(progress.maxRuns).toBe(1000);
        expect(progress.size.intents).toBeLessThanOrEqual(60);
      },
    });

    expect(runs).toEqual(runs.toSorted((a, b) => a - b));
    expect(runs.at(-1)).toBe(shrunk?.runs);
  });
});

const moves = Array.from({ length: 9 }, () => ({ op: 'move', coins: 3 }));

/** A scenario whose server moves coins between two files. A crash in between loses coins. */
const coins = defineScenario({
  name: 'synthetic/coins',
  description: 'no coin gets lost',
  plan: () => ({
    profile: 'lab-steady',
    faults: [
      {
        id: 'x',
        kind: 'crash-point',
        atMs: 0,
        node: 's',
        life: 1,
        call: 29,
        downMs: 1,
        isOptional: true,
      },
    ],
    clients: [{ id: 'c', settings: {}, intents: moves }],
  }),
  setup(t) {
    t.addNode('s', (env) => {
      const [left, right] = ['left', 'right'].map((file) => env.disk.load(file, 50)) as [
        number,
        number,
      ];
      t.expect('no coin is lost', left + right === 100, () => 'some are gone');
      let moved = 0;
      env.serve({
        move({ coins: more }: { coins: number }) {
          moved += more;
          env.disk.save('left', JSON.stringify(left - moved));
          env.disk.save('right', JSON.stringify(right + moved));
        },
      });
    });
    for (const { id, intents } of t.clients) {
      t.addClient(id, async (env) => {
        for (const intent of intents) await env.call('s', 'move', intent);
        await env.sleep(500);
      });
    }
  },
});

test('shrink moves a crash point to the first request and removes the others', async () => {
  const shrunk = await shrink(coins, makePlan(coins, '1'), { host });

  expect(shrunk?.after).toMatchObject({ faults: 1, intents: 1 });
  expect(shrunk?.plan.clients[0]?.intents).toEqual([{ op: 'move', coins: 1 }]);
});

/** Returns the first chaos plan on which a known bug fails, and the options to run it. */
async function failing(id: string, name: string): Promise<[Plan, Implementation]> {
  const scenario = registry.scenario(name);
  const { layers = {} } = registry.bug(id);
  const implementation = { name: id, evaluate: () => layers };
  for (let seed = 1; seed <= 100; seed++) {
    const plan = makePlan(scenario, String(seed));
    const { result } = await runPlan(scenario, plan, { host, implementation });
    if (result.signature !== undefined) return [plan, implementation];
  }
  throw new Error(`${id} does not fail in ${name}`);
}

describe('shrinking a known bug of lab 2', () => {
  test.each([
    ['KV1', 'kv/chaos'],
    ['KV9', 'lock/chaos'],
    ['LK1', 'lock/chaos'],
  ])('%s in %s: few faults and overrides', async (id, name) => {
    const scenario = registry.scenario(name);
    const [plan, implementation] = await failing(id, name);
    const { result } = await runPlan(scenario, plan, { host, implementation });
    const shrunk = await shrink(scenario, plan, { host, implementation });

    expect(shrunk).toMatchObject({ verdict: result.verdict, signature: result.signature });
    expect(shrunk?.after.faults).toBeLessThanOrEqual(3);
    expect(shrunk?.after.overrides).toBeLessThanOrEqual(20);
    expect(shrunk?.after.intents).toBeLessThanOrEqual(20);
    // The reference implementation passes, so the failure comes from the bug and not from the plan.
    const ours = await runPlan(scenario, shrunk?.plan as Plan, { host });
    expect(ours.result.verdict).toBe('pass');
  });

  test('is the same every time', async () => {
    const scenario = registry.scenario('lock/chaos');
    const [plan, implementation] = await failing('LK1', scenario.name);
    const [one, other] = [
      await shrink(scenario, plan, { host, implementation }),
      await shrink(scenario, plan, { host, implementation }),
    ];

    expect(one).toBeDefined();
    expect(other).toEqual(one);
  });
});
