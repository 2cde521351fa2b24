import { expect, test } from 'vitest';
import { runInTest } from '../../../tools/testing/run/node-run-plan.ts';
import { defineScenario } from '../index.ts';
import type { RunResult } from '../../definitions/judge/result.ts';
import { makePlan } from '../../harness/run/make-plan.ts';
import { recordedTransact, type Transact, withAllBalances } from './transactions.ts';

async function readWith(transact: Transact): Promise<RunResult> {
  const scenario = defineScenario({
    name: 'bank/read',
    description: 'reads one account',
    setup: (t) =>
      t.addClient('c', async (env) => {
        await recordedTransact(t, env, transact)({ op: 'read', steps: [{ key: 'a' }] });
      }),
    run: (t) => t.clientsDone(),
  });
  return (await runInTest(scenario, makePlan(scenario, '1'), {})).result;
}

test('a null balance gets a warning', async () => {
  const { verdict, warnings } = await readWith(() => Promise.resolve([null]));
  expect(verdict).toBe('pass');
  expect(warnings).toContainEqual(expect.stringContaining('null for a read'));
});

test('a null balance fails if the client has declared its balances', async () => {
  const transact = withAllBalances(() => Promise.resolve([null]), { hasBlindWrites: true });
  expect((await readWith(transact)).reason).toContain('has none for step 1');
});
