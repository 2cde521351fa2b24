/** Tests that the result of a searched seed stands for all runs of its round. */
import { expect, test } from 'vitest';
import { defineScenario, type Scenario } from '../../definitions/define/scenario.ts';
import type { RunResult } from '../../definitions/judge/result.ts';
import { makePlan } from '../run/make-plan.ts';
import { nodeHost } from '../run/node-host.ts';
import { runPlan } from '../run/run-plan.ts';
import type { Runner } from './runner.ts';
import { SeedSearch } from './seed-search.ts';

/** Searches a scenario that calls `act` in the first run with the given strategy. */
async function searched(
  strategy: string | undefined,
  act: (t: Parameters<Scenario['run']>[0]) => Promise<void>,
): Promise<RunResult> {
  let hasActed = false;
  const scenario = defineScenario({
    name: 'ping',
    description: 'a client calls a server',
    setup(t) {
      t.addNode('server', (env) => env.serve({ ping: () => 1 }));
      t.addClient('client', async (env) => void (await env.call('server', 'ping', null)));
    },
    async run(t) {
      await t.clientsDone();
      if (hasActed || t.plan.strategy !== strategy) return;
      hasActed = true;
      await act(t);
    },
  });
  const run: Runner['run'] = (plan, how) => runPlan(scenario, plan, { ...how, host: nodeHost() });
  const { plan, resultFrom } = await new SeedSearch((seed) => makePlan(scenario, seed)).run('1', {
    run,
  });
  return resultFrom((await run(plan, {})).result);
}

test('a pass has the warnings and the probes of every run', async () => {
  const result = await searched(undefined, async (t) => {
    t.warn?.('the cache is cold');
    t.world.probes.set('cold', 1);
  });

  expect(result).toMatchObject({
    verdict: 'pass',
    warnings: ['the cache is cold'],
    probes: { cold: 1 },
  });
});

test.each(['single faults', 'triggers'])(
  'a failure of %s that does not repeat is nondeterministic',
  async (strategy) => {
    const result = await searched(strategy, async (t) =>
      t.expect('is lucky', false, () => 'bad luck'),
    );

    expect(result).toMatchObject({
      verdict: 'nondeterministic',
      reason: expect.stringContaining('"is lucky": bad luck'),
    });
  },
);
