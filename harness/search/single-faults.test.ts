import { expect, test } from 'vitest';
import { DiskError } from '../../sim/index.ts';
import type { AutoFaults } from '../define/auto-faults.ts';
import type { Plan } from '../define/plan.ts';
import { defineScenario, type Scenario } from '../define/scenario.ts';
import { addExtents, type SearchExtent } from '../define/search-extent.ts';
import { Tolerance } from '../define/tolerance.ts';
import { makePlan, type PlanOverrides } from '../run/make-plan.ts';
import { nodeHost } from '../run/node-host.ts';
import { runPlan, type Run } from '../run/run-plan.ts';
import { Observer } from './observer.ts';
import { observe, type Runner } from './runner.ts';
import { SeedSearch } from './seed-search.ts';
import { MAX_SINGLES_PER_ROUND, SingleFaults } from './single-faults.ts';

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

function plansOf(singles: SingleFaults, round: number): Plan[] {
  const indexes = Array.from({ length: MAX_SINGLES_PER_ROUND }, (_, i) => i);
  return indexes.flatMap((i) => singles.planOf(round, i) ?? []);
}

async function singlesOf(scenario: Scenario): Promise<SingleFaults> {
  return new SingleFaults(await observe(makePlan(scenario, '1'), runnerOf(scenario)));
}

test.for(['fifo', 'random'])('with %s ties, each write of an event fails once', async (ties) => {
  const scenario = storeWith({ disk: true }, 2, { world: { ties } });
  const outcomes: string[] = [];
  for (const plan of plansOf(await singlesOf(scenario), 1)) {
    await runnerOf(scenario).run(plan, {});
    outcomes.push(writes.join(' '));
  }
  const each = (outcome: (i: number, hit: number) => string): string[] =>
    [0, 1, 2, 3, 4, 5].map((hit) => [0, 1, 2, 3, 4, 5].map((i) => outcome(i, hit)).join(' '));

  expect(outcomes.toSorted()).toEqual(
    [
      ...each((i, hit) => (i === hit ? 'EIO' : '.')),
      ...each((i, hit) => (i >= hit ? 'ENOSPC' : '.')),
    ].toSorted(),
  );
});

test.for<[AutoFaults, number]>([
  // The run has 3 requests, 3 replies and 6 writes. Each node acts at 3 different times.
  [{ loss: true }, 6],
  [{ delay: true, duplicate: true, maxMs: 20 }, 12],
  [{ crash: true }, 2 * 3 + 2 * 6 + 3],
  [{ pause: ['client'] }, 3],
  [{}, 0],
])('with %j, there are %i single faults, and each has an effect', async ([kinds, total]) => {
  const scenario = storeWith(kinds);
  const singles = await singlesOf(scenario);
  const runs: Run[] = [];
  for (const plan of plansOf(singles, 1)) runs.push(await runnerOf(scenario).run(plan, {}));

  expect(singles.total).toBe(total);
  expect(new Set(runs.map(({ plan }) => JSON.stringify(plan))).size).toBe(total);
  expect(runs.filter((run) => run.idleFaults.length + run.unmatchedOverrides > 0)).toEqual([]);
});

test('each type of message comes before the second message of any type', async () => {
  const first = plansOf(await singlesOf(storeWith({ loss: true }, 300)), 1).slice(0, 4);

  expect(first.map(({ overrides }) => overrides[0]!.type).toSorted()).toEqual([
    'put',
    'put.reply',
    'stop',
    'stop.reply',
  ]);
});

test('the rounds divide the single faults without a gap or a repetition', async () => {
  const singles = await singlesOf(storeWith({ loss: true }, 300));
  const rounds = Array.from({ length: 60 }, (_, round) => plansOf(singles, round));
  const lost = rounds.flat().map(({ overrides }) => JSON.stringify(overrides));

  expect([singles.total, lost.length, new Set(lost).size]).toEqual([602, 602, 602]);
});

test('the steps of a long run are all counted, but only some of them are stored', () => {
  const seen = new Observer();
  const link = { kind: 'message', node: 'a', peer: 'b', link: 'a>b' } as const;
  for (let n = 0; n < 200_000; n++) seen.sites.add({ ...link, type: 'beat', n, atUs: n });
  seen.sites.add({ ...link, type: 'last', n: 0, atUs: 200_000 });
  const plan = makePlan(storeWith({}), '1');
  const tolerance = new Tolerance({ autoFaults: { all: false, loss: true }, nodes: [] }, plan);
  const singles = new SingleFaults({ plan, seen, tolerance });
  const [beats] = seen.sites.groups.values();

  expect(singles.total).toBe(200_001);
  expect(beats!.stored.length).toBeLessThan(51_000);
  expect(beats!.stored.at(-1)!.atUs).toBeGreaterThan(100_000);
  expect([0, 1].map((i) => singles.planOf(1, i)!.overrides[0]!.type)).toContain('last');
});

/** Searches from the seeds in the given order, and returns the extent of each. */
async function extentsOf(
  scenario: Scenario,
  seeds: readonly string[],
  overrides: PlanOverrides = {},
  warn?: Runner['warn'],
): Promise<SearchExtent[]> {
  const search = new SeedSearch((seed) => makePlan(scenario, seed, overrides));
  const extents: SearchExtent[] = [];
  for (const seed of seeds)
    extents.push((await search.run(seed, { ...runnerOf(scenario), warn })).search);
  return extents;
}

test('consecutive seeds share one list of single faults, in whatever order they run', async () => {
  const scenario = storeWith({ crash: true, unsynced: true }, 6);
  const extents = await extentsOf(scenario, ['a/1', 'a/2']);

  expect(extents.map(({ singleFaults }) => singleFaults.tried)).toEqual([45, 12]);
  expect(extents.reduce(addExtents).singleFaults).toEqual({ tried: 57, total: 57 });
  expect(await extentsOf(scenario, ['a/2', 'a/1'])).toEqual(extents.toReversed());
});

test('a scenario that needs its own faults gets a warning instead of a failure', async () => {
  const run: Scenario['run'] = async (t) => {
    await t.clientsDone();
    t.expect('has a fault', t.plan.faults.length > 0);
  };
  const faults = [{ id: 'own', kind: 'pause', node: 'server', atMs: 1, untilMs: 2 } as const];
  const warnings: string[] = [];
  const scenario = storeWith({ loss: true }, 2, { run });
  const [extent] = await extentsOf(scenario, ['1'], { faults }, (text) => warnings.push(text));

  expect(extent).toMatchObject({ singleFaults: { tried: 0, total: 0 } });
  expect(extent).not.toHaveProperty('failedRun');
  expect(warnings).toEqual([expect.stringContaining('no single faults were tried')]);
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
