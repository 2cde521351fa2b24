/** Tests the search on everyday protocols, each with a wrong and a correct version. */
import { expect, test } from 'vitest';
import type { Env } from '../../../sim/index.ts';
import type { AutoFaults } from '../../definitions/define/auto-faults.ts';
import { delayMs } from '../../definitions/define/combined-faults.ts';
import { defineScenario, type Scenario } from '../../definitions/define/scenario.ts';
import { openPlan } from '../../definitions/define/stored-plan.ts';
import { aimedEntries } from '../../definitions/define/tolerance.ts';
import { makePlan } from '../run/make-plan.ts';
import { nodeHost } from '../run/node-host.ts';
import { runPlan } from '../run/run-plan.ts';
import { SecondFaults } from './internal/second-faults.ts';
import { SingleFaults } from './internal/single-faults.ts';
import { observe, type Runner, type SearchRun } from './runner.ts';
import { SeedSearch } from './seed-search.ts';

const runnerOf = (scenario: Scenario): Runner => ({
  run: (plan, how) => runPlan(scenario, plan, { ...how, host: nodeHost() }),
});

async function singlesOf(scenario: Scenario, profile?: string): Promise<SingleFaults> {
  return new SingleFaults(await observe(makePlan(scenario, '1', { profile }), runnerOf(scenario)));
}

/** Tries every single fault, and returns all runs. */
async function singleRuns(scenario: Scenario, profile?: string): Promise<SearchRun[]> {
  const singles = await singlesOf(scenario, profile);
  const runs: SearchRun[] = [];
  for (const i of singles.list.keys())
    for await (const one of singles.runs(i, { seed: '1' }, runnerOf(scenario))) runs.push(one);
  return runs;
}

const failed = (runs: readonly SearchRun[]): SearchRun[] =>
  runs.filter(({ run }) => run.result.verdict !== 'pass');

async function ask(env: Env, method: string, args: unknown = null): Promise<unknown> {
  for (;;) {
    const reply = await env.call('server', method, args);
    if (reply !== undefined) return reply;
    await env.sleep(20);
  }
}

/** A register that ignores old puts, but may keep the highest number only in memory. */
function register(isFixed: boolean, more: Partial<Pick<Scenario, 'autoFaults'>> = {}): Scenario {
  return defineScenario({
    name: 'register',
    description: 'the last put stays',
    ...more,
    setup(t) {
      t.addNode('server', (env) => {
        let highest = isFixed ? env.disk.load('value', 0) : 0;
        env.serve({
          put(n: number) {
            if (n > highest) env.disk.save('value', String((highest = n)));
            return 'ok';
          },
          get: () => env.disk.load('value', 0),
        });
      });
      t.addClient('client', async (env) => {
        for (const n of [1, 2]) await ask(env, 'put', n);
        await env.sleep(3000);
      });
    },
    async run(t) {
      await t.clientsDone();
      t.heal();
      t.expect('the last put stays', (await t.call('server', 'get', null)) === 2);
    },
  });
}

test('an old request reaches a restarted server, unless the network cancels it', async () => {
  const strategies = failed(await singleRuns(register(false))).map(({ plan }) => plan.strategy);

  expect(new Set(strategies)).toEqual(new Set(['late messages after a restart']));
  expect(failed(await singleRuns(register(true)))).toEqual([]);
  expect(failed(await singleRuns(register(false), 'lab-reliable'))).toEqual([]);
});

test('a plan of 0.21.0 keeps the network that cancels old requests', async () => {
  const scenario = register(false);
  const { network: _, ...stored } = failed(await singleRuns(scenario))[0]!.plan;
  const { plan, old } = openPlan(scenario, { ...stored, faultlab: '0.21.0' });

  expect(old).toBeUndefined();
  expect((await runnerOf(scenario).run(plan, {})).result.verdict).toBe('pass');
});

test.for<AutoFaults>([{ maxFaults: 1 }, { crash: false }])(
  'with %j, no late request meets a restart',
  async (autoFaults) => {
    const runs = await singleRuns(register(false, { autoFaults }));

    expect(new Set(runs.map(({ plan }) => aimedEntries(plan).length))).toEqual(new Set([1]));
  },
);

/** A lock that is taken twice. Only a copy of the first release between 100 and 110 ms harms it. */
function lock(isFixed: boolean, hasDisk: boolean, limits: AutoFaults = {}): Scenario {
  return defineScenario({
    name: 'lock',
    description: 'a holder keeps its lock',
    autoFaults: { all: false, duplicate: true, ...limits },
    setup(t) {
      t.addNode('server', (env) => {
        let [held, latest] = [0, 0];
        const set = (grant: number): number => {
          if (hasDisk) env.disk.save('held', String(grant));
          return (held = grant);
        };
        env.serve({
          acquire: (grant: number) => (grant > latest ? set((latest = grant)) : held),
          release: (grant: number) => (grant === held || !isFixed ? set(0) : held),
          holder: () => held,
        });
      });
      t.addClient('client', async (env) => {
        for (const grant of [1, 2]) {
          await ask(env, 'acquire', grant);
          await env.sleep(10);
          t.expect('the lock is held', (await ask(env, 'holder')) === grant);
          await ask(env, 'release', grant);
          await env.sleep(90);
        }
      });
    },
  });
}

test.for([true, false])('a copy arrives after each later write (disk: %s)', async (hasDisk) => {
  expect(failed(await singleRuns(lock(false, hasDisk)))).toHaveLength(1);
  expect(failed(await singleRuns(lock(true, hasDisk)))).toEqual([]);
  expect(failed(await singleRuns(lock(false, hasDisk, { maxMs: 50 })))).toEqual([]);
});

test('a copy that follows another fault stays within maxMs and maxFaults', async () => {
  const scenario = lock(true, true, { crash: true, maxMs: 150, maxFaults: 2 });
  const seconds = new SecondFaults(await singlesOf(scenario));
  const delaysMs: number[] = [];
  for (let i = 0; i < 200; i++) {
    for (const { plan } of await seconds.runs(i, { seed: '1' }, runnerOf(scenario))) {
      expect(aimedEntries(plan)).toHaveLength(2);
      if (plan.faults.length > 0) delaysMs.push(...plan.overrides.map(delayMs));
    }
  }

  // A late message at each end of an outage prolongs it.
  expect(Math.max(...delaysMs)).toBeGreaterThan(10);
  expect(Math.max(...delaysMs)).toBeLessThan(150 / 2);
});

test('the first pairs of faults disturb the recovery of a restarted node', async () => {
  const scenario = defineScenario({
    name: 'cache',
    description: 'a cache loads its content when it starts',
    setup(t) {
      t.addNode('server', (env) => env.serve({ load: () => 'content' }));
      t.addNode('cache', async (env) => {
        await ask(env, 'load');
        env.serve({ get: () => 'content' });
      });
      t.addClient('client', async (env) => {
        for (const _ of [1, 2, 3]) await env.sleep(50).then(() => env.call('cache', 'get', null));
      });
    },
  });
  const seconds = new SecondFaults(await singlesOf(scenario));
  const types: string[] = [];
  for (const i of [0, 1, 2, 3]) {
    const [one] = await seconds.runs(i, { seed: '1' }, runnerOf(scenario));
    expect(one!.run.result.activity['crashes']).toBeGreaterThan(0);
    types.push(one!.plan.overrides.at(-1)!.type.replace('.reply', ''));
  }

  expect(new Set(types)).toEqual(new Set(['load']));
});

/** A bank that `run` adds after 10 ms. */
function lateBank(saves: boolean): Scenario {
  return defineScenario({
    name: 'late-bank',
    description: 'a deposit lasts',
    setup() {},
    async run(t) {
      await t.sleep(10);
      t.addNode('server', (env) => {
        let balance = env.disk.load('balance', 0);
        const deposit = (): string => {
          balance = 10;
          if (saves) env.disk.save('balance', '10');
          return 'ok';
        };
        env.serve({ deposit, balance: () => balance });
      });
      t.addClient('client', async (env) => {
        await ask(env, 'deposit');
        t.expect('the deposit lasts', (await ask(env, 'balance')) === 10);
      });
      await t.clientsDone();
    },
  });
}

test('a node that run has added is crashed and cut off', async () => {
  const runs = await singleRuns(lateBank(true));
  const kinds = runs.flatMap(({ plan, run }) =>
    plan.faults.filter(({ id }) => !run.idleFaults.includes(id)).map(({ kind }) => kind),
  );

  expect(kinds).toEqual(expect.arrayContaining(['crash', 'crash-point', 'partition', 'pause']));
  expect(failed(runs)).toEqual([]);
  expect(failed(await singleRuns(lateBank(false)))).not.toEqual([]);
});

test('all strategies accept such a node, also with faults that precede it', async () => {
  const scenario = { ...lateBank(true), autoFaults: { all: true, corruption: false } };
  const { search } = await new SeedSearch((seed) => makePlan(scenario, seed)).run(
    '1',
    runnerOf(scenario),
  );

  expect(search.runs).toBeGreaterThan(90);
  expect(search).not.toHaveProperty('failedRun');
});

test('a round tries over ten workloads, each with its own premises', async () => {
  const scenario = defineScenario({
    name: 'workloads',
    description: 'each plan has its own number',
    autoFaults: { all: false, loss: true },
    plan(stream) {
      const id = `pause ${stream('number').uint32()}`;
      const faults = [{ id, kind: 'pause', node: 'server', atMs: 1, untilMs: 2 } as const];
      return { faults, clients: [{ id: 'client', settings: { id }, intents: [] }] };
    },
    setup(t) {
      t.addNode('server', (env) => env.serve({ ping: () => 'ok' }));
      t.addClient('client', async (env) => void (await ask(env, 'ping')));
    },
  });
  const workloads = new Set<unknown>();
  const run: Runner['run'] = async (plan, how) => {
    const done = await runnerOf(scenario).run(plan, how);
    const { id } = plan.clients[0]!.settings;
    workloads.add(id);
    expect([plan.seed, done.limits!.premises!.names]).toEqual(['1', [id]]);
    return done;
  };
  await new SeedSearch((seed) => makePlan(scenario, seed)).run('1', { run });

  expect(workloads.size).toBeGreaterThan(10);
});
