import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { beforeAll, describe, expect, test } from 'vitest';
import { registerModel, type Operation, type RegisterInput } from '../../porcupine-ts/index.ts';
import { packs } from '../../scenarios/catalogue.ts';
import type { HistoryLine } from '../../framework/definitions/define/history.ts';
import type { Plan } from '../../framework/definitions/define/plan.ts';
import { Registry } from '../../framework/pack/registry.ts';
import { defineScenario } from '../../framework/definitions/define/scenario.ts';
import { makePlan } from '../../framework/harness/run/make-plan.ts';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { runPlan } from '../../framework/harness/run/run-plan.ts';
import { plans, readPlan, runScenario } from './index.ts';
import './matchers.ts';

const registry = new Registry(packs);
const lock = registry.scenario('lock/chaos');
const wrong = { layers: registry.bug('LK1').layers, code: { specimen: 'LK1' } };

/** The first seed for which the known bug fails. */
let failing = 0;
beforeAll(async () => {
  do failing++;
  while ((await runScenario(lock, failing, wrong)).result.verdict === 'pass');
});

/** Returns the message of a failing expectation. */
async function textOf(work: () => unknown): Promise<string> {
  try {
    await work();
  } catch (error) {
    return (error as Error).message;
  }
  throw new Error('it did not fail');
}

describe('toPass', () => {
  test('takes a run, a result, or a promise of either', async () => {
    const run = await runScenario(lock, 1);

    expect(run).toPass();
    expect(run.result).toPass();
    await expect(runScenario(lock, 1)).toPass();
    await expect(Promise.resolve(run.result)).toPass();
  });

  test('fails with verdict, check, reason, story, and the line to run the seed again', async () => {
    const text = await textOf(() => expect(runScenario(lock, failing, wrong)).toPass());

    expect(text).toContain(`VIOLATION  lock/chaos  seed ${failing}  [mutual exclusion]\n`);
    expect(text).toMatch(/^ {3}digest [0-9a-f]{16}$/m);
    expect(text).toContain('failed check: "at most one client holds a lock at a time"');
    expect(text).toMatch(/c\d acquired lock "l\d" while client c\d still held it/);
    expect(text).toMatch(/^ +\d+\.\d+ s {2}c\d +acquire\("l\d"\) by "c\d" {2}\(fails here\)$/m);
    const again = `npx faultlab run lock/chaos --seed ${failing} --bug LK1  # faultlab`;
    expect(text).toContain(`\n   rerun    ${again}`);
  });

  test("names the check before the reason, because users' tests match on both", async () => {
    const own = defineScenario({
      name: 'own',
      description: 'fails its only check',
      setup() {},
      run: async (t) => t.expect('the sum is right', false, () => 'it is 7'),
    });

    expect(await textOf(() => expect(runScenario(own, 1)).toPass())).toMatch(
      /^VIOLATION .*\[the sum is right]\n +it is 7\n/,
    );
    expect(await textOf(() => expect(runScenario(lock, failing, wrong)).toPass())).toMatch(
      /mutual exclusion]\n.*acquired lock/,
    );
  });

  test('saves a plan that has no seed, and prints how to replay it', async () => {
    const plan: Plan = { ...makePlan(lock, String(failing)), seed: 'made up' };
    const run = await runScenario(lock, plan, wrong);
    const text = await textOf(async () => expect(run).toPass());
    const file = /rerun +npx faultlab replay (\S+plan\.json) /.exec(text)?.[1] ?? '';

    expect(readPlan(file)).toEqual({ ...run.plan, code: { specimen: 'LK1' } });
    const again = await runScenario(lock, readPlan(file), wrong);
    expect(text).toContain(again.result.digest);
    // The saved result must include the digest, because `faultlab replay` compares its run with it.
    const result: unknown = JSON.parse(readFileSync(file.replace('plan', 'result'), 'utf8'));
    expect(result).toMatchObject({ digest: again.result.digest, verdict: 'violation' });
  });

  test('prints code to rerun a scenario that the command does not know', async () => {
    const { layers } = wrong;
    const text = await textOf(async () =>
      expect(await runScenario(lock, failing, { layers })).toPass(),
    );
    const file = /rerun +runScenario\(scenario, readPlan\('(.*)'\)\)$/m.exec(text)?.[1] ?? '';

    expect((await runScenario(lock, readPlan(file), { layers })).result.verdict).toBe('violation');
  });

  test('also fails for a run from runPlan', async () => {
    const implementation = { name: 'LK1', evaluate: () => wrong.layers ?? {} };
    const run = await runPlan(lock, makePlan(lock, String(failing)), {
      host: nodeHost(),
      implementation,
    });

    expect(await textOf(() => expect(run).toPass())).toContain('rerun    npx faultlab replay ');
    expect(await textOf(() => expect(run.result).toPass())).toContain(`seed ${failing}`);
  });

  test('follows the expected verdict of the scenario, and can be negated', async () => {
    const broken = defineScenario({
      name: 'broken',
      description: 'a positive control',
      expect: 'violation',
      setup() {},
      run: async (t) => t.expect('a check', false, () => 'it does not hold'),
    });
    const run = await runScenario(broken, 1);

    expect(run).toPass();
    expect(await runScenario(lock, failing, wrong)).not.toPass();
    const denied = await textOf(() => expect(run.result).not.toPass());
    expect(denied).toContain('VIOLATION (expected)  broken  seed 1');
  });
});

describe('in a property', () => {
  test("the error has fast-check's seed and path, the smallest plan, and its file", async () => {
    const property = fc.property(plans(lock), async (plan) => {
      expect(await runScenario(lock, plan, wrong)).toPass();
    });
    const error = await fc.assert(property, { seed: 5 }).then(
      () => undefined,
      (reason: unknown) => reason as Error,
    );
    const { message = '', cause } = error ?? {};
    const text = (cause as Error).message;
    const shown = JSON.parse(/^Counterexample: \[(.*)\]$/m.exec(message)?.[1] ?? '{}') as Plan;
    const file = /rerun +npx faultlab replay (\S+) /.exec(text)?.[1] ?? '';

    expect(message).toMatch(/\{ seed: 5, path: "[\d:]+", endOnFailure: true \}/);
    expect(text).toMatch(
      /^VIOLATION {2}lock\/chaos {2}varied from seed generated-\d+ .*\n.* acquired lock /,
    );
    // The file must hold the smallest plan, not an earlier one.
    expect(readPlan(file)).toEqual({ ...shown, code: { specimen: 'LK1' } });
    expect(shown.clients.flatMap(({ intents }) => intents).length).toBeLessThan(6);
  });
});

describe('toBeLinearizable', () => {
  type Input = RegisterInput;
  const operation = (
    clientId: string,
    input: Input,
    call: number,
    value?: number,
  ): Operation<Input, { value?: number }> => ({
    clientId,
    input,
    call,
    return: call + 1,
    output: value === undefined ? {} : { value },
  });
  const good = [operation('a', { op: 'write', value: 1 }, 0), operation('b', { op: 'read' }, 2, 1)];
  const bad = [
    ...good,
    operation('b', { op: 'write', value: 2 }, 4),
    operation('a', { op: 'read' }, 6, 1),
  ];

  const line = (
    { clientId, input, call, output }: (typeof good)[number],
    id: number,
  ): HistoryLine => ({
    id,
    client: String(clientId),
    invoked: call,
    completed: call + 1,
    status: 'ok',
    input,
    output,
    invokedUs: 0,
  });

  test('takes operations as well as lines of a history', () => {
    expect(good).toBeLinearizable(registerModel);
    expect(good.map(line)).toBeLinearizable(registerModel);
    expect(bad).not.toBeLinearizable(registerModel);
    expect(bad.map(line)).not.toBeLinearizable(registerModel);
  });

  test('omits failed operations, and treats those that never returned as pending', () => {
    const [write, read] = good.map(line);
    const later = { ...write!, id: 2, invoked: 4, input: { op: 'write', value: 2 } };
    const readsTwo = { ...read!, id: 3, invoked: 6, completed: 7, output: { value: 2 } };
    const pending: HistoryLine = { ...later, status: 'pending' };
    delete pending.completed;

    expect([write!, read!, pending, readsTwo]).toBeLinearizable(registerModel);
    expect([write!, read!, { ...later, status: 'failed' as const }]).toBeLinearizable(
      registerModel,
    );
    expect([write!, { ...later, status: 'failed' as const }, readsTwo]).not.toBeLinearizable(
      registerModel,
    );
  });

  /**
   * Two variants of the register model. `searched` has no specialized algorithms, so the checker
   * uses its general search. `decided` has a stub algorithm that always reports a stale read.
   */
  const { decide: _exact, findOrder: _quick, ...searched } = registerModel;
  const decided: typeof registerModel = {
    ...registerModel,
    decide: () => ({
      verdict: 'illegal',
      kind: 'stale read',
      reason: 'client a read 1 after 2 had been written',
      culprit: 3,
      operations: [3, 2],
    }),
  };

  test('fails with the operation that cannot be linearized, and its predecessors', async () => {
    const text = await textOf(() => expect(bad).toBeLinearizable(searched));

    expect(text).toMatchInlineSnapshot(`
      "not linearizable for the model register
         client a: read() -> 1 (called at 6, returned at 7) cannot be linearized. The longest valid
         sequence without it has 3 of 4 operations and ends in state 2
         the longest valid order ends with:
           client a: write(1) (called at 0, returned at 1)
           client b: read() -> 1 (called at 2, returned at 3)
           client b: write(2) (called at 4, returned at 5)
         this operation cannot come next:
           client a: read() -> 1 (called at 6, returned at 7)"
    `);
  });

  test('fails with the reason and the operations from an exact algorithm', async () => {
    const text = await textOf(() => expect(bad).toBeLinearizable(decided));

    expect(text).toMatchInlineSnapshot(`
      "not linearizable for the model register
         client a read 1 after 2 had been written
           client b: write(2) (called at 4, returned at 5)
           client a: read() -> 1 (called at 6, returned at 7)"
    `);
  });

  test('fails if the search is inconclusive', async () => {
    const text = await textOf(() => expect(good).toBeLinearizable(searched, { maxSteps: 0 }));

    expect(text).toBe(
      'inconclusive: the search gave up after 0 steps on 2 operations; raise maxSteps',
    );
  });
});
