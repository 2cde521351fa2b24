import { expect, test } from 'vitest';
import { z } from 'zod';
import type { JsonObject, Plan } from '../../../definitions/define/plan.ts';
import { rulesField } from '../../../definitions/define/params.ts';
import { ours } from '../../../definitions/define/implementation.ts';
import { defineScenario, type Scenario } from '../../../definitions/define/scenario.ts';
import type { Tester } from '../../../definitions/define/tester.ts';
import type { RunResult } from '../../../definitions/judge/result.ts';
import { searchRuns } from '../../search/search.ts';
import { makePlan } from '../make-plan.ts';
import { nodeHost } from '../node-host.ts';
import { runPlan } from '../run-plan.ts';

/** The server rejects all requests until this time, in ms. */
const READY_MS = 90_000;

interface Options {
  readonly script?: (t: Tester<unknown, unknown>) => Promise<unknown>;
  readonly retryMs?: number;
  readonly plan?: Partial<Plan>;
  readonly params?: JsonObject;
  readonly isSlow?: boolean;
}

function scenarioOf(options: Options, readyMs: number = READY_MS): Scenario {
  const { script = (t) => t.clientsDone(), retryMs = 50 } = options;
  return defineScenario({
    name: 'stall',
    description: 'a client retries until its server is ready',
    params: z.object({ rules: rulesField }),
    plan: () => ({ endsAtStall: true }),
    setup(t) {
      t.addNode('server', (env) => env.serve({ get: () => t.now() >= readyMs }));
      t.addClient('c0', (env) =>
        t.record(env, 'get', async () => {
          while ((await env.call('server', 'get', {})) !== true) await env.sleep(retryMs);
        }),
      );
    },
    run: async (t) => void (await script(t)),
  });
}

async function resultOf(options: Options = {}): Promise<RunResult> {
  const { params = {}, isSlow = false } = options;
  const scenario = scenarioOf(options);
  const plan = { ...makePlan(scenario, '1', { params }), ...options.plan };
  const implementation = { ...ours, isSlow };
  return (await runPlan(scenario, plan, { host: nodeHost(), implementation })).result;
}

async function poll(t: Tester<unknown, unknown>): Promise<void> {
  while (t.history.completed === 0) await t.sleep(5);
}

test.each<[string, Options]>([
  ['waits for it', {}],
  ['polls for it', { script: poll }],
  ["has the course's rules and slow code", { params: { rules: 'course' }, isSlow: true }],
])('an operation that is retried for 30 s fails a run that %s', async (_, options) => {
  const result = await resultOf(options);

  expect(result).toMatchObject({ verdict: 'violation', class: 'liveness', simMs: 30_000 });
  expect(result.reason).toMatch(/^an operation of c0 has been pending for 30 s\. .* \d+ replies$/);
  expect(result.note).toMatch(/^c0 has been waiting for .* since 0\.000 s\.$/);
});

test('the watch resumes when a deadline of the script is over', async () => {
  const script: Options['script'] = async (t) => {
    await t.inTime(42_000, t.clientsDone());
    await t.clientsDone();
  };

  expect(await resultOf({ script })).toMatchObject({ verdict: 'violation', simMs: 55_000 });
});

const pause = { id: 'pause', kind: 'pause', node: 'server', atMs: 1, untilMs: 2 } as const;

test.each<[string, Options]>([
  ['the script has its own deadline', { script: (t) => t.inTime(100_000, t.clientsDone()) }],
  ['the script sleeps', { script: (t) => t.sleep(READY_MS - 5000).then(() => t.clientsDone()) }],
  ['the client gets few replies', { retryMs: 2000 }],
  ['the plan has a fault', { plan: { faults: [pause] } }],
  ["the course's rules apply", { params: { rules: 'course' } }],
  ['the plan was stored without the field', { plan: { endsAtStall: undefined } }],
])('a slow operation may finish if %s', async (_, options) => {
  expect(await resultOf(options)).toMatchObject({ verdict: 'pass', operations: 1 });
});

test('a search turns the watch off after its first run, since faults cause delays', async () => {
  const scenario = scenarioOf({}, 200);
  const isWatched: boolean[] = [];
  const runs = searchRuns(makePlan(scenario, '1'), {
    run: (plan, how) => runPlan(scenario, plan, { ...how, host: nodeHost() }),
  });

  for await (const { plan } of runs) isWatched.push(plan.endsAtStall === true);

  expect(isWatched.length).toBeGreaterThan(1);
  expect(isWatched.lastIndexOf(true)).toBe(0);
});
