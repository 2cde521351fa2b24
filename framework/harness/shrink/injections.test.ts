import { expect, test } from 'vitest';
import type { Implementation } from '../../definitions/define/implementation.ts';
import { defineScenario, type Scenario } from '../../definitions/define/scenario.ts';
import { parsePlan } from '../../definitions/files/plan-file.ts';
import { makePlan } from '../run/make-plan.ts';
import { nodeHost } from '../run/node-host.ts';
import { runPlan } from '../run/run-plan.ts';
import type { ShrinkLimits, Shrunk } from './shrink-plan.ts';
import { shrink } from '../testing/shrink.ts';

const LAYERS = { isSaved: (_key: number): boolean => true, acceptsAlone: (): boolean => false };
const losesKey7: Implementation = {
  name: 'loses key 7',
  evaluate: () => ({ isSaved: (key: number) => key !== 7 }),
};

/** Writes ten keys, and disturbs the server in three ways after each. */
function store(layers: typeof LAYERS): Scenario {
  return defineScenario({
    name: 'store',
    description: 'a server restarts after each write',
    layers,
    setup(t) {
      t.addNode('s', (env) => {
        const keys = new Set(env.disk.load<number[]>('keys', []));
        env.serve({
          has: (key: number) => keys.has(key),
          put(key: number) {
            keys.add(key);
            env.disk.save('keys', JSON.stringify([...keys].filter(t.layers(env).isSaved)));
          },
        });
      });
    },
    async run(t) {
      for (let key = 0; key < 10; key++) {
        if (t.skips(`write ${key}`)) continue;
        await t.call('s', 'put', key);
        t.heal(t.inject({ kind: 'pause', node: 's', isOptional: true }));
        t.world.inject([
          { id: `slow ${key}`, kind: 'disk-slow', node: 's', extraMs: [1, 1], atMs: t.now() },
        ]);
        t.restart('s');
        await t.sleep(1);
        t.expect('keys are kept', (await t.call('s', 'has', key)) === true);
      }
    },
  });
}

async function shrunk(
  scenario: Scenario,
  implementation?: Implementation,
  limits: ShrinkLimits = {},
): Promise<Shrunk> {
  const options = { host: nodeHost(), implementation, ...limits };
  return (await shrink(scenario, makePlan(scenario, '1'), options))!;
}

test('a script keeps its premises, although the reference passes without them', async () => {
  const [scenario, code] = [store(LAYERS), losesKey7];
  const { plan, before, after, signature } = await shrunk(scenario, code);
  const saved = parsePlan(JSON.stringify(plan), 'plan.json');
  const again = await runPlan(scenario, saved, { host: nodeHost(), implementation: code });

  expect(before).toMatchObject({ scriptedFaults: 24, scriptedSteps: 8 });
  expect(after).toMatchObject({ scriptedFaults: 2, scriptedSteps: 1 });
  expect(again.injected).toEqual({ faults: ['slow 7', 'scripted crash 1'], steps: ['write 7'] });
  expect(again.result.signature).toBe(signature);
});

test("without a reference, only a script's optional faults and steps are removed", async () => {
  const scenario = store({ ...LAYERS, isSaved: (key) => key !== 7 });
  const again = await runPlan(scenario, (await shrunk(scenario)).plan, { host: nodeHost() });

  expect(again.injected).toEqual({ faults: ['slow 7', 'scripted crash 1'], steps: ['write 7'] });
});

/** Asserts the effect of its own partition, so that correct code fails without that fault. */
function isolation(layers: typeof LAYERS): Scenario {
  return defineScenario({
    name: 'isolation',
    description: 'a server without its peer rejects a write',
    layers,
    setup(t) {
      t.addNode('peer', (env) => env.serve({ copy: () => true }));
      t.addNode('s', (env) => {
        const put = async (): Promise<boolean> =>
          (await env.call('peer', 'copy', null)) === true || t.layers(env).acceptsAlone();
        env.serve({ put });
      });
    },
    async run(t) {
      t.partition(['s'], ['peer']);
      t.expect('a minority rejects writes', (await t.call('s', 'put', null)) !== true);
    },
  });
}

const acceptsAlone = (): boolean => true;

test.each([
  ['with', isolation(LAYERS), { name: 'accepts alone', evaluate: () => ({ acceptsAlone }) }],
  ['without', isolation({ ...LAYERS, acceptsAlone }), undefined],
])('%s a reference, a fault stays if the check presupposes it', async (_, scenario, code) => {
  const { plan, after } = await shrunk(scenario, code);

  expect(plan.skipped).toBeUndefined();
  expect(after.scriptedFaults).toBe(1);
});

test('a budget of events ends the shrinking early, and always at the same plan', async () => {
  const within = (eventBudget: number): Promise<Shrunk> =>
    shrunk(store(LAYERS), losesKey7, { eventBudget });
  const [first, second, whole] = [await within(1500), await within(1500), await within(100_000)];

  expect(first).toEqual(second);
  expect([first.isMinimal, whole.isMinimal]).toEqual([false, true]);
  expect(first.runs).toBeLessThan(whole.runs);
});
