import { expect, test, vi } from 'vitest';
import { z } from 'zod';
import { versionedKvModel } from '../../../../porcupine-ts/index.ts';
import type { Check } from '../../../definitions/define/check.ts';
import { rulesField } from '../../../definitions/define/params.ts';
import { defineScenario } from '../../../definitions/define/scenario.ts';
import { failureKey } from '../../../definitions/judge/failure-key.ts';
import { linearizable } from '../../../definitions/judge/linearizable.ts';
import { makePlan } from '../make-plan.ts';
import { nodeHost } from '../node-host.ts';
import { runPlan, type Run } from '../run-plan.ts';
import type { WantedFailure } from './run-types.ts';

/** A scenario in which one client reads 100 times. After ten reads it sees unwritten values. */
const reads = defineScenario({
  name: 'adhoc',
  description: 'made for a test',
  setup(t) {
    t.addClient('c0', async (env) => {
      for (let i = 0; i < 100; i++) {
        await t.record(env, { op: 'get', key: 'x' }, async () => {
          await env.sleep(1);
          return i < 10 ? { err: 'ErrNoKey', value: '', version: 0 } : FOREIGN;
        });
      }
    });
  },
  run: (t) => t.clientsDone(),
  checks: [linearizable(versionedKvModel)],
});
const FOREIGN = { err: 'OK', value: 'never written', version: 1 };

const run = (stopsAt?: WantedFailure, scenario = reads): Promise<Run> =>
  runPlan(scenario, makePlan(scenario, '1'), { host: nodeHost(), stopsAt });

test('a run stops early at the wanted violation, and at no other', async () => {
  const whole = await run();
  const { signature, check } = whole.result;
  const short = await run({ check, key: failureKey(whole.result) });

  expect(signature).toMatch(/linearizable/);
  // The run stops early with 12 operations: the eleventh read is the violation, and the twelfth
  // read starts in the event in which the eleventh returns.
  expect([whole.history.length, short.history.length]).toEqual([100, 12]);
  expect(short.result.signature).toBe(signature);
  expect((await run({ check, key: 'another' })).result).toEqual(whole.result);
});

test('only the wanted check watches a run, and every check judges its end', async () => {
  const watch = vi.fn<NonNullable<Check['watch']>>(reads.checks[0]!.watch);
  const scenario = { ...reads, checks: [{ ...reads.checks[0]!, watch }] };
  const { result } = await run({ check: 'an invariant', key: 'another' }, scenario);

  expect(watch).not.toHaveBeenCalled();
  expect(result.signature).toMatch(/linearizable/);
  await run({ check: result.check, key: 'another' }, scenario);
  expect(watch).toHaveBeenCalledOnce();
});

test("the course's rules turn off a stricter check", async () => {
  const scenario = {
    ...reads,
    params: z.object({ rules: rulesField }),
    stricter: [reads.checks[0]!.name],
  };
  const plan = makePlan(scenario, '1', { params: { rules: 'course' } });

  expect((await runPlan(scenario, plan, { host: nodeHost() })).result.verdict).toBe('pass');
});

test('a crash is reported even if the history is wrong too', async () => {
  const scenario = defineScenario({
    ...reads,
    run: (t) => t.sleep(50).then(() => Promise.reject(new Error('boom'))),
  });
  const { result } = await runPlan(scenario, makePlan(scenario, '1'), { host: nodeHost() });

  expect(result.verdict).toBe('crash');
});

test("a user's own time limit is a check of its own", async () => {
  const { result } = await runPlan(reads, makePlan(reads, '1', { timeoutMs: 5 }), {
    host: nodeHost(),
  });

  expect(result).toMatchObject({
    check: 'the run ends within --timeout',
    signature: expect.stringContaining('not finished after'),
    reason: expect.stringContaining('1 operation is pending'),
  });
});

test('a wrong history takes precedence over a missed deadline', async () => {
  const scenario = defineScenario({
    ...reads,
    run: (t) => t.expectDone('in time', 50, t.clientsDone(), () => 'late'),
  });
  const { result } = await runPlan(scenario, makePlan(scenario, '1'), { host: nodeHost() });

  expect(result.signature).toMatch(/linearizable/);
});

test('a `judging` callback without parameters is called once', async () => {
  let calls = 0;
  await runPlan(reads, makePlan(reads, '1'), { host: nodeHost(), judging: () => void calls++ });

  expect(calls).toBe(1);
});
