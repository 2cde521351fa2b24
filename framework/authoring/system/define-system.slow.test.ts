import { isDeepStrictEqual } from 'node:util';
import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import type { Env } from '../../../sim/index.ts';
import { overSeeds, runScenario } from '../../../tools/testing/index.ts';
import { fleet } from '../../definitions/define/fleet.ts';
import type { Pack } from '../../pack/pack.ts';
import { gradedTests, hintOn } from '../../../tools/grade/grading.ts';
import { labsOf } from '../../../scenarios/solution-exports.ts';
import { makePlan } from '../../harness/run/make-plan.ts';
import { stringWorkload } from '../workload/string-workload.ts';
import type { TextClerk } from '../workload/texts.ts';
import { defineSystem } from './define-system.ts';
import type { EventInvariant, Report } from './events.ts';

type StoreEvent = { readonly type: 'saved' | 'replied'; readonly id: string };

interface Request {
  readonly id: string;
  readonly key: string;
  readonly text: string;
}

/** The ways in which the test's server can be wrong. */
interface Flaws {
  readonly keepsRepliesInMemory?: boolean;
  readonly repliesBeforeSaving?: boolean;
  readonly reports?: readonly StoreEvent['type'][];
}

/** Returns a server that stores strings on disk, and executes each append once. */
function serverWith(flaws: Flaws): (env: Env, report: Report<StoreEvent>) => void {
  const { keepsRepliesInMemory, repliesBeforeSaving, reports = ['saved', 'replied'] } = flaws;
  return (env, report) => {
    const state = env.disk.load<Record<string, string>>('state', {});
    const executed = keepsRepliesInMemory === true ? {} : state;
    const emit = (event: StoreEvent): void =>
      reports.includes(event.type) ? report(event) : undefined;
    env.serve({
      get: ({ key }: Request) => state[key] ?? '',
      append({ id, key, text }: Request) {
        if (executed[id] === undefined) state[key] = (state[key] ?? '') + text;
        executed[id] = 'done';
        if (repliesBeforeSaving === true) emit({ type: 'replied', id });
        env.disk.save('state', JSON.stringify(state));
        emit({ type: 'saved', id });
        emit({ type: 'replied', id });
        return 'done';
      },
    });
  };
}

function makeClient(env: Env): TextClerk {
  let number = 0;
  const call = async (method: string, key: string, text: string): Promise<string> => {
    const request: Request = { id: `${env.id}/${number++}`, key, text };
    for (;;) {
      const reply = await env.call('s0', method, request, { timeoutMs: 100 });
      if (reply !== undefined) return String(reply);
      await env.sleep(10);
    }
  };
  return {
    get: (key) => call('get', key, ''),
    append: async (key, text) => void (await call('append', key, text)),
  };
}

const savedBeforeReply: EventInvariant<StoreEvent> = {
  name: 'saved before the reply',
  needs: ['saved', 'replied'],
  start() {
    const saved = new Set<string>();
    return ({ type, id }, { node }) => {
      if (type === 'saved') saved.add(id);
      return saved.has(id) ? undefined : `${node} replied to ${id} before saving it`;
    };
  },
};

function defineStore(changes: object = {}): Pack {
  return defineSystem({
    name: 'store',
    layers: { startStore: serverWith({}) },
    contract: { startStore: [] },
    workload: stringWorkload(),
    invariants: [savedBeforeReply],
    roles: {
      server: {
        nodes: () => ['s0'],
        start: (env, { layers, report }) => layers.startStore(env, report),
      },
    },
    client: makeClient,
    timeouts: () => ({ retry: 100 }),
    ...changes,
  });
}

const store = defineStore();
const scenarioOf = ({ scenarios }: Pack, kind: string) =>
  scenarios.find(({ name }) => name === `store/${kind}`)!;
const withFlaws = (flaws: Flaws) => ({ layers: { startStore: serverWith(flaws) } });
const idleRole = (crashes: string) => ({ nodes: () => fleet('s', 3), start() {}, crashes });

describe('the standard scenarios', () => {
  test('do not depend on isBuiltIn', () => {
    const plansOf = ({ scenarios }: Pack): unknown[] => scenarios.map((one) => makePlan(one, '5'));

    expect(plansOf(defineStore({ isBuiltIn: true }))).toEqual(plansOf(store));
    expect(scenarioOf(store, 'dense-faults')).toBeDefined();
  });

  test('have an adverse load in every fifth seed, unless the system turns it off', () => {
    const mild = defineStore({ hasAdverseLoad: false });
    const isAdverse = (seed: string): boolean =>
      !isDeepStrictEqual(
        ...([store, mild].map((pack) => makePlan(scenarioOf(pack, 'chaos'), seed)) as [
          unknown,
          unknown,
        ]),
      );

    expect(['4', '5'].map(isAdverse)).toEqual([false, true]);
  });

  test.each(store.scenarios.map(({ name }) => name))('%s passes a correct system', async (name) => {
    const scenario = store.scenarios.find((one) => one.name === name)!;

    expect(await overSeeds(scenario, { seeds: 3 })).toMatchObject({ verdict: 'pass' });
  });

  test('late-duplicates catches duplicate detection that a restart erases', async () => {
    const layers = withFlaws({ keepsRepliesInMemory: true });
    const sweep = overSeeds(scenarioOf(store, 'late-duplicates'), { seeds: 3, ...layers });

    await expect(sweep).rejects.toThrow('linearizable');
  });

  test('never crash a role that must not crash', () => {
    const { scenarios } = defineStore({ roles: { server: idleRole('never') } });
    const faults = scenarios.flatMap((one) =>
      fleet('', 20).flatMap((s) => makePlan(one, s).faults),
    );

    expect(scenarios.map(({ name }) => name)).not.toContain('store/crash-at-point');
    expect(faults.length).toBeGreaterThan(200);
    expect(faults.filter(({ kind }) => kind.startsWith('crash'))).toEqual([]);
  });

  test('leave recoveryMs between the crashes of an in-memory role', () => {
    const pack = defineStore({
      roles: { server: idleRole('one-at-a-time') },
      recoveryMs: () => 700,
    });
    const plans = pack.scenarios.flatMap((one) => fleet('', 20).map((seed) => makePlan(one, seed)));
    const gapsMs = plans.flatMap(({ faults }) => {
      const crashes = faults.filter(({ kind }) => kind.startsWith('crash'));
      return crashes.slice(1).map(({ atMs }, i) => atMs - crashes[i]!.untilMs!);
    });

    expect(gapsMs.length).toBeGreaterThan(20);
    expect(gapsMs.every((ms) => ms >= 700)).toBe(true);
  });

  test('near-timeouts holds links for both less and more than the timeout', () => {
    const scenario = scenarioOf(store, 'near-timeouts');
    const lengthsMs = fleet('', 20)
      .flatMap((seed) => makePlan(scenario, seed).faults)
      .filter(({ kind }) => kind === 'clog')
      .map(({ atMs, untilMs }) => untilMs! - atMs);

    expect(Math.min(...lengthsMs)).toBeGreaterThanOrEqual(75);
    expect(Math.max(...lengthsMs)).toBeLessThanOrEqual(125);
    expect(new Set(lengthsMs.map((ms) => Math.sign(ms - 100)))).toEqual(new Set([-1, 1]));
  });

  test('can be left out or modified', () => {
    const pack = defineStore({
      without: { 'slow-network': 'the test says so' },
      scenarios: [{ name: 'store/chaos', defaults: { clients: 1 } }],
    });

    expect(scenarioOf(pack, 'slow-network')).toBeUndefined();
    expect(makePlan(scenarioOf(pack, 'chaos'), '1').clients).toHaveLength(1);
  });
});

describe('an invariant on events', () => {
  const run = async (flaws: Flaws) =>
    (await runScenario(scenarioOf(store, 'slow-network'), 1, withFlaws(flaws))).result;

  test('reports a violation, even one from before all of its events were seen', async () => {
    expect(await run({ repliesBeforeSaving: true })).toMatchObject({
      check: 'saved before the reply',
      reason: expect.stringMatching(/^s0 replied to c\d\/\d+ before saving it/),
    });
  });

  test('is not checked, with a note, if the code omits an event that it needs', async () => {
    expect(await run({ reports: ['replied'] })).toMatchObject({
      verdict: 'pass',
      unchecked: ['saved before the reply (no "saved" event)'],
    });
  });

  test('leaves no note if the code reports all events', async () => {
    expect(await run({})).not.toHaveProperty('unchecked');
  });
});

describe('grading a system', () => {
  test('finds the system by its export, and leaves out variants and expected failures', () => {
    const scenarios = [
      { name: 'store/variant', description: 'a variant', ...withFlaws({}) },
      { name: 'store/broken', description: 'a positive control', expect: 'violation' },
    ];
    const packs = [defineStore({ scenarios })];
    const tests = gradedTests(packs, labsOf(packs, ['startStore']), ['startStore']);

    expect(tests.filter(({ faults }) => faults).map(({ name }) => name)).toEqual([
      'store/near-timeouts search',
    ]);
    expect(tests.filter(({ faults }) => !faults).map(({ name }) => name)).toEqual(
      store.scenarios.map(({ name }) => name).filter((name) => name !== 'store/dense-faults'),
    );
  });

  test("gives the workload's hint for a failed check", () => {
    const run = { scenario: 'store/chaos', activity: {} };

    expect(hintOn([store], undefined, 'linearizable', run)?.guarantee).toContain('exactly once');
  });
});

test.each([
  [{ role: {} }, 'a system has no "role"'],
  [{ client: undefined }, '"client" is missing'],
  [{ workload: stringWorkload }, '"workload" must be of type object'],
  [{ params: { clients: z.int().default(1) } }, 'params: "clients" already exists'],
  [{ params: { depth: z.int() } }, 'params: "depth" needs a valid default'],
  [{ roles: {} }, '"roles" is empty'],
  [{ roles: { server: { nodes: () => [] } } }, 'roles.server: "start" is missing'],
  [{ roles: { server: idleRole('some') } }, 'roles.server: "crashes" is "some"'],
  [{ roles: { server: { ...idleRole('any'), crashesFor: 'any' } } }, 'must be of type function'],
  [{ roles: { server: { ...idleRole('any'), crashesFor: () => 'some' } } }, 'returned "some"'],
  [{ invariants: [{ name: 'x', start() {} }] }, 'invariants[0]: "needs" is missing'],
  [{ contract: { other: [] } }, 'contract: "layers" has no "other"'],
  [{ without: { storm: 'no' } }, 'without: the list of standard scenarios has no "storm"'],
  [{ timeouts: () => ({}) }, '"timeouts" must return at least one duration'],
  [{ scenarios: [{ name: 'store/x' }] }, 'scenario store/x: "description" is missing'],
  [{ scenarios: [{ name: 'store/x', basedOn: 'y' }] }, '"basedOn": no earlier scenario'],
])('an invalid definition is rejected with the field: %#', (changes, message) => {
  expect(() => defineStore(changes)).toThrow(message);
});
