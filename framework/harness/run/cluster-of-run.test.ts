import { expect, test } from 'vitest';
import { defineScenario, type Scenario } from '../../definitions/define/scenario.ts';
import { makePlan } from './make-plan.ts';
import { nodeHost } from './node-host.ts';
import { runPlan, type Run } from './run-plan.ts';

const run = (scenario: Scenario): Promise<Run> =>
  runPlan(scenario, makePlan(scenario, '1'), { host: nodeHost() });

test('the result of setup is passed to selectors, invariants, run and checks', async () => {
  const told: string[] = [];
  const scenario = defineScenario({
    name: 'adhoc',
    description: 'made for a test',
    plan: () => ({
      faults: [{ id: 'p', kind: 'pause', atMs: 1, untilMs: 2, node: { select: 'one' } }],
    }),
    setup(t) {
      t.addNode('n1', (env) => env.show({ role: 'leader' }));
      return { leader: 'n1', tell: (who: string) => void told.push(who) };
    },
    selectors: {
      one(_t, { leader, tell }) {
        tell('selector');
        return leader;
      },
    },
    invariants: [
      {
        name: 'told',
        watches: ['role'],
        check(_state, _change, { tell }) {
          tell('invariant');
          return undefined;
        },
      },
    ],
    async run(t, { tell }) {
      await t.sleep(5);
      tell('run');
    },
    checks: [
      {
        name: 'told',
        description: '',
        judge(_run, { tell }) {
          tell('check');
          return undefined;
        },
      },
    ],
  });
  const { result, idleFaults } = await run(scenario);

  expect([result.verdict, idleFaults]).toEqual(['pass', []]);
  expect(told).toEqual(['invariant', 'selector', 'run', 'check']);
});

test('a setup that returns a promise is rejected', async () => {
  const scenario = defineScenario({
    name: 'adhoc',
    description: 'made for a test',
    setup: () => Promise.resolve(),
  });

  expect((await run(scenario)).result).toMatchObject({
    verdict: 'crash',
    reason: 'setup() must not return a promise',
  });
});
