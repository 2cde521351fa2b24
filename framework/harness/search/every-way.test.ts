import { expect, test } from 'vitest';
import { nodeHost } from '../run/node-host.ts';
import type { Env } from '../../../sim/index.ts';
import { ours } from '../../definitions/define/implementation.ts';
import { defineScenario, type Scenario } from '../../definitions/define/scenario.ts';
import { runJob, type JobReport } from '../job/job.ts';
import { makePlan } from '../run/make-plan.ts';
import { everyWay, type RunAll, type Scope } from './every-way.ts';

/** A scenario in which one node sends two messages to another in quick succession. */
function telling(check: (told: string[], lives: number) => boolean): Scenario {
  return defineScenario({
    name: 'toy/telling',
    description: 'two messages',
    plan: () => ({ profile: 'steady' }),
    setup(t) {
      let lives = 0;
      const told: string[] = [];
      t.addNode('b', (env: Env) => {
        lives++;
        const hear = (what: string): void => {
          told.push(what);
          t.expect('it is what was thought', check(told, lives), () => told.join());
        };
        env.receive({ hear });
      });
      t.addNode('a', async (env: Env) => {
        for (const what of ['one', 'two']) {
          env.send('b', 'hear', what);
          await env.sleep(10);
        }
      });
    },
    run: (t) => t.sleep(2000),
  });
}

const scope: Scope = { messages: 2, after: 0, lateMs: 100 };

async function reportsOf(scenario: Scenario, within: Scope): Promise<JobReport[]> {
  const platform = { host: nodeHost(), clockMs: () => 0 };
  const how = { isTraced: false, recordFates: true, recordCalls: true };
  const runAll: RunAll = async function* (plans) {
    for (const plan of plans) {
      yield await runJob({ scenario, implementation: ours }, plan, how, platform);
    }
  };
  const reports: JobReport[] = [];
  for await (const report of everyWay(makePlan(scenario, '1'), within, runAll)) {
    reports.push(report!);
  }
  return reports;
}

/** Returns the changes of the first variant that fails. */
async function firstFailure(scenario: Scenario, within: Scope): Promise<string[] | undefined> {
  const failed = (await reportsOf(scenario, within)).find(
    ({ result }) => result.verdict !== 'pass',
  );
  const { overrides, faults } = failed?.plan ?? {};
  return failed && [...overrides!.map(({ n }) => `late ${n}`), ...faults!.map(({ id }) => id)];
}

test('each variant is tried once, those with the fewest changes first', async () => {
  const reports = await reportsOf(
    telling(() => true),
    scope,
  );
  const changes = reports.map(({ plan }) => [...plan!.overrides, ...plan!.faults]);
  const counts = changes.map(({ length }) => length);

  expect(counts).toEqual(counts.toSorted((a, b) => a - b));
  expect(new Set(changes.map((each) => JSON.stringify(each))).size).toBe(reports.length);
  // Each of the two messages is on time, late or lost. That gives 7 variants instead of 9, because
  // losing the first message cuts the link, so the second is always lost too.
  expect(reports).toHaveLength(7);
});

test('a delayed message is overtaken by the next one', async () => {
  const inOrder = telling((told) => told[0] === 'one' || told.length === 1);

  expect(await firstFailure(inOrder, scope)).toEqual(['late 0']);
});

test('a node crashes at each step of its code', async () => {
  const onlyOnce = telling((told, lives) => lives === 1 || told.length < 2);

  expect(await firstFailure(onlyOnce, scope)).toBeUndefined();
  expect(await firstFailure(onlyOnce, { ...scope, downMs: 1 })).toBeDefined();
});
