import { expect, test } from 'vitest';
import type { RunResult } from '../judge/result.ts';
import { makePlan } from '../../harness/run/make-plan.ts';
import { nodeHost } from '../../harness/run/node-host.ts';
import { runPlan } from '../../harness/run/run-plan.ts';
import { finishWithoutStall } from './phases.ts';
import { defineScenario } from './scenario.ts';

async function runOperations(durationsMs: readonly number[]): Promise<RunResult> {
  const scenario = defineScenario({
    name: 'test/stall',
    description: 'one client runs operations of the given durations',
    setup(t) {
      t.addClient('c0', async (env) => {
        for (const ms of durationsMs) await t.record(env, { op: 'wait' }, () => env.sleep(ms));
      });
    },
    run: finishWithoutStall,
  });
  return (await runPlan(scenario, makePlan(scenario, '1'), { host: nodeHost() })).result;
}

test('slow operations pass, however long they take together', async () => {
  expect(await runOperations([9000, 9000, 9000, 9000, 9000])).toMatchObject({ verdict: 'pass' });
});

test('a stuck operation ends the run soon', async () => {
  expect(await runOperations([100, 500_000])).toMatchObject({ class: 'liveness', simMs: 20_000 });
});
