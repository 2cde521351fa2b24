import { expect, test } from 'vitest';
import { DiskError } from '../../../../sim/index.ts';
import type { AutoFaults } from '../../../definitions/define/auto-faults.ts';
import { defineScenario, type Scenario } from '../../../definitions/define/scenario.ts';
import { addExtents, type SearchExtent } from '../../../definitions/define/search-extent.ts';
import { makePlan, startOfSearch, type PlanOverrides } from '../../run/make-plan.ts';
import { nodeHost } from '../../run/node-host.ts';
import { runPlan } from '../../run/run-plan.ts';
import { observe, type Runner, type SearchRun } from '../runner.ts';
import { SeedSearch } from '../seed-search.ts';
import { SingleFaults } from './single-faults.ts';

/** The outcome of each write of the latest run: `.` for a success, or the error's code. */
let writes: string[] = [];

/** Sends `count` requests, each of which the server stores with three writes in one event. */
function storeWith(autoFaults: AutoFaults, count: number = 2, more: object = {}): Scenario {
  return defineScenario({
    name: 'store',
    description: 'a server writes each request three times',
    autoFaults: { all: false, ...autoFaults },
    ...more,
    setup(t) {
      writes = [];
      t.addNode('server', (env) => {
        const write = (file: string): void => {
          try {
            env.disk.append(file, 'x');
            writes.push('.');
          } catch (error) {
            if (!(error instanceof DiskError)) throw error;
            writes.push(error.code);
          }
        };
        env.serve({ put: () => (['a', 'b', 'c'].forEach(write), 'ok'), stop: () => 'ok' });
      });
      t.addClient('client', async (env) => {
        for (let n = 0; n < count; n++) await env.call('server', 'put', n);
        await env.call('server', 'stop', null);
      });
    },
  });
}

const runnerOf = (scenario: Scenario): Runner => ({
  run: (plan, how) => runPlan(scenario, plan, { ...how, host: nodeHost() }),
});

/** Tries the first `count` single faults. Returns the last run of each, and its writes. */
async function singlesOf(
  scenario: Scenario,
  count: number = Infinity,
): Promise<(SearchRun & { writes: string })[]> {
  const runner = runnerOf(scenario);
  const singles = new SingleFaults(await observe(makePlan(scenario, '1'), runner));
  const runs = [];
  for (let i = 0; i < Math.min(count, singles.count.total); i++) {
    for await (const one of singles.runs(i, { seed: '1' }, runner))
      runs[i] = { ...one, writes: writes.join(' ') };
  }
  return runs;
}

test.for(['fifo', 'random'])('with %s ties, each write of an event fails once', async (ties) => {
  const scenario = storeWith({ disk: true }, 2, { world: { ties } });
  const outcomes = (await singlesOf(scenario)).map((one) => one.writes);
  const each = (outcome: (i: number, hit: number) => string): string[] =>
    [0, 1, 2, 3, 4, 5].map((hit) => [0, 1, 2, 3, 4, 5].map((i) => outcome(i, hit)).join(' '));

  expect(outcomes.toSorted()).toEqual(
    [
      ...each((i, hit) => (i === hit ? 'EIO' : '.')),
      ...each((i, hit) => (i >= hit ? 'ENOSPC' : '.')),
    ].toSorted(),
  );
});

test('with random ties, a fault starts in time for its site', async () => {
  const runs = await singlesOf(storeWith({ disk: true }, 10, { world: { ties: 'random' } }));

  expect(runs.map(({ run }) => run.idleFaults)).toEqual(Array.from({ length: 60 }, () => []));
});

test.for<[AutoFaults, number, number]>([
  // The run has 3 requests, 3 replies and 6 writes. It ends when the last reply arrives.
  [{ loss: true }, 6, 0],
  // A copy of the first request can also follow the writes of the second.
  [{ delay: true, duplicate: true, maxMs: 20 }, 6 + 2 * 3 + 1, 0],
  [{ crash: true }, 2 * 3 + 2 * 6 + 3 + 1, 0],
  [{ pause: ['client'] }, 3, 1],
  [{}, 0, 0],
])('with %j, %i single faults count, and %i have no effect', async ([kinds, tried, idle]) => {
  const runs = await singlesOf(storeWith(kinds));
  const [extent] = await extentsOf(storeWith(kinds), ['1']);

  expect(new Set(runs.map(({ plan }) => JSON.stringify(plan))).size).toBe(tried + idle);
  expect({ ineffective: 0, ...extent!.singleFaults }).toMatchObject({
    tried,
    total: tried,
    ineffective: idle,
  });
});

test.for([{}, { maxMs: 500 }])('with %j, a delay makes no slow message faster', async (limit) => {
  const faults = [{ id: 'slow', kind: 'delay', atMs: 0, extraMs: [2000, 2000] }];
  const runs = await singlesOf(storeWith({ delay: true, ...limit }, 2, { world: { faults } }));

  expect(runs.length).toBe('maxMs' in limit ? 0 : 6);
  expect(runs.filter(({ run }) => run.result.simMs < 6 * 2000)).toEqual([]);
});

test('each type of message comes before the second message of any type', async () => {
  const first = await singlesOf(storeWith({ loss: true }, 300), 4);

  expect(new Set(first.map(({ plan }) => plan.overrides[0]!.type)).size).toBe(4);
});

test('a long run lists a sample of its late steps, and says so', async () => {
  const scenario = storeWith({ loss: true });
  const base = await observe(makePlan(scenario, '1'), runnerOf(scenario));
  const groups = [...base.seen.sites.groups.values()];
  const { stored } = groups.find((group) => group.stored[0]!.kind === 'message')!;
  for (let atUs = 0; atUs < 200_000; atUs++) base.seen.sites.add({ ...stored[0]!, atUs });
  const { total, isSampled } = new SingleFaults(base).count;

  expect(isSampled).toBe(true);
  expect(total).toBeLessThan(51_000);
  expect(stored.at(-1)!.atUs).toBeGreaterThan(100_000);
});

/** Searches from the seeds in the given order, and returns the extent of each. */
async function extentsOf(
  scenario: Scenario,
  seeds: readonly string[],
  overrides: PlanOverrides = {},
): Promise<SearchExtent[]> {
  const search = new SeedSearch((seed) =>
    startOfSearch(scenario, makePlan(scenario, seed, overrides), overrides),
  );
  const extents: SearchExtent[] = [];
  for (const seed of seeds) extents.push((await search.run(seed, runnerOf(scenario))).search);
  return extents;
}

test('consecutive seeds share one list of single faults, in whatever order they run', async () => {
  const scenario = storeWith({ crash: true, unsynced: true }, 4);
  const extents = await extentsOf(scenario, ['a/1', 'a/2']);

  // Each of the 40 crashes is tried once with and once without the loss of unsynced writes.
  expect(extents.reduce(addExtents).singleFaults).toEqual({
    tried: 80,
    total: 80,
  });
  expect(extents[1]!.singleFaults.tried).toBeGreaterThan(0);
  expect(await extentsOf(scenario, ['a/2', 'a/1'])).toEqual(extents.toReversed());
});

test('a scenario that fails without the faults of its plan keeps them', async () => {
  const run: Scenario['run'] = async (t) => {
    await t.clientsDone();
    t.expect('has a fault', t.plan.faults.length > 0);
  };
  const faults = [{ id: 'own', kind: 'pause', node: 'server', atMs: 1, untilMs: 2 } as const];
  const scenario = storeWith({ loss: true }, 2, { run });
  const [extent] = await extentsOf(scenario, ['1'], { faults });

  expect(extent).toMatchObject({ singleFaults: { tried: 6, total: 6 } });
  expect(extent).not.toHaveProperty('failedRun');
});

test('a failure is numbered among the runs of all seeds', async () => {
  let runs = 0;
  const run: Scenario['run'] = async (t) => {
    await t.clientsDone();
    runs++;
    t.expect('is not in seed 2', t.plan.seed !== '2');
  };
  const extents = await extentsOf(storeWith({ loss: true }, 2, { run }), ['1', '2']);

  expect(extents.reduce(addExtents)).toMatchObject({ runs, failedRun: runs });
});
