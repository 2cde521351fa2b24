import { expect, test } from 'vitest';
import { fleet } from '../../../definitions/define/fleet.ts';
import { defineScenario, type Scenario } from '../../../definitions/define/scenario.ts';
import { aimedEntries } from '../../../definitions/define/tolerance.ts';
import { makePlan } from '../../run/make-plan.ts';
import { nodeHost } from '../../run/node-host.ts';
import { runPlan } from '../../run/run-plan.ts';
import { Origin } from '../origin.ts';
import type { Runner, SearchRun } from '../runner.ts';
import { searchRuns } from '../search.ts';

const NODES = fleet('s', 3);

/** Each node broadcasts once, one after the other. Only crashes are allowed. */
const broadcasts: Scenario = defineScenario({
  name: 'broadcasts',
  description: 'each node greets the others',
  autoFaults: { all: false, crash: true },
  setup(t) {
    t.addNodes(NODES, async (env) => {
      env.receive({ hello() {} });
      await env.sleep(10 + 10 * NODES.indexOf(env.id));
      for (const id of NODES) if (id !== env.id) env.send(id, 'hello', null);
    });
  },
  async run(t) {
    await t.sleep(1000);
    t.keepHealthy(['s2']);
    await t.sleep(1000);
    t.count('down', Number(t.world.machine('s0').currentIncarnation === undefined));
  },
});

/** Runs some rounds of one search, and returns the runs of the last. */
async function lastRound(...numbers: number[]): Promise<SearchRun[]> {
  const run: Runner['run'] = (plan, how) => runPlan(broadcasts, plan, { ...how, host: nodeHost() });
  const origin = new Origin(makePlan(broadcasts, '1'));
  let runs: SearchRun[] = [];
  for (const number of numbers) {
    const first = makePlan(broadcasts, String(number));
    runs = [];
    for await (const one of searchRuns(first, { run }, { origin, number })) runs.push(one);
  }
  return runs;
}

const by = (strategy: string, runs: readonly SearchRun[]): SearchRun[] =>
  runs.filter(({ plan }) => plan.strategy === strategy);

test('second faults follow the single faults, whichever thread has tried those', async () => {
  const pairsOf = async (...numbers: number[]): Promise<unknown[][]> =>
    by('second faults', await lastRound(...numbers)).map(({ plan }) => aimedEntries(plan));
  const pairs = await pairsOf(1, 2);

  expect(pairs.length).toBeGreaterThan(20);
  expect(pairs.filter(({ length }) => length !== 2)).toEqual([]);
  expect(new Set(pairs.map((pair) => JSON.stringify(pair))).size).toBe(pairs.length);
  expect(await pairsOf(2)).toEqual(pairs);
});

test('a single crash after each send lasts until keepHealthy freezes it', async () => {
  const singles = by('single faults', await lastRound(1));

  expect(singles.filter(({ run }) => run.result.activity['down'] === 1)).toHaveLength(2);
});

test('strategies whose faults are off leave their turns to aimed faults', async () => {
  const runs = await lastRound(1);

  expect(by('moving cuts', runs)).toEqual([]);
  expect(by('aimed faults', runs).length).toBeGreaterThan(40);
});
