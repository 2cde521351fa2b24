import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import { ILLEGAL, type Model } from '../../../porcupine-ts/index.ts';
import type { RunResult } from './result.ts';
import { defineScenario } from '../define/scenario.ts';
import { exitCodeOf } from './exit-code.ts';
import { makePlan } from '../../harness/run/make-plan.ts';
import { nodeHost } from '../../harness/run/node-host.ts';
import { runPlan } from '../../harness/run/run-plan.ts';
import { linearizable, type LinearizableOptions } from './linearizable.ts';

/**
 * A model whose state is the order of the writes, so that concurrent writes make the search long.
 */
const orders: Model<string, { op: string; value: string }, string> = {
  name: 'orders',
  init: () => '',
  step: (state, { op, value }, output) => {
    if (op === 'write') return state + value;
    return output === undefined || output === state ? state : ILLEGAL;
  },
  describeOperation: ({ op, value }, output) => `${op}(${value}) -> ${output ?? '?'}`,
};

/** Writers that all write at once, and a reader that reads afterwards. */
async function judged(
  writers: string,
  read: string,
  options: Partial<LinearizableOptions<{ op: string; value: string }, string>> = {},
  model: typeof orders = orders,
): Promise<RunResult> {
  const scenario = defineScenario({
    name: 'adhoc',
    description: 'made for a test',
    params: z.object({}),
    layers: {},
    checks: [linearizable(model, { name: 'lin', description: 'of all orders', ...options })],
    setup(t) {
      for (const value of writers) {
        t.addClient(value, (env) => t.record(env, { op: 'write', value }, () => env.sleep(10)));
      }
      t.addClient('reader', async (env) => {
        await env.sleep(20);
        await t.record(env, { op: 'read', value: '' }, () => Promise.resolve(read));
      });
    },
  });
  return (await runPlan(scenario, makePlan(scenario, '1'), { host: nodeHost() })).result;
}

describe('the check of linearizability', () => {
  test('a linearizable history passes', async () => {
    expect((await judged('abc', 'cab')).verdict).toBe('pass');
  });

  test('a violation reports the operation, the event and the preceding operations', async () => {
    const result = await judged('abc', 'aab');

    expect(result).toMatchObject({
      verdict: 'violation',
      class: 'safety',
      check: 'lin',
      signature: 'lin: read fits nowhere',
      event: expect.any(Number),
    });
    expect(result.reason).toMatch(/saw that read .*returns aab, but/);
    expect(result.story?.map(({ who }) => who)).toEqual(['a', 'b', 'c', 'reader']);
    expect(result.story?.map(({ isCulprit = false }) => isCulprit)).toEqual([
      false,
      false,
      false,
      true,
    ]);
    expect(exitCodeOf(result)).toBe(1);
  });

  test('a violation from an exact algorithm lists the conflicting operations', async () => {
    const decide: (typeof orders)['decide'] = ({ operations }) => ({
      verdict: 'illegal',
      kind: 'a letter twice',
      reason: 'a is read twice',
      culprit: operations.length - 1,
      operations: [0, operations.length - 1],
    });
    const result = await judged('abc', 'aab', {}, { ...orders, decide });

    expect(result).toMatchObject({ signature: 'lin: a letter twice', reason: 'a is read twice' });
    const story = result.story?.map(({ who, isCulprit }) => [who, isCulprit]);
    expect(story).toEqual([
      ['a', false],
      ['reader', true],
    ]);
  });

  test('a search that exceeds its step limit is unknown, never a pass', async () => {
    const result = await judged('abcdefghijkl', 'nonsense', { maxSteps: 10_000 });

    expect(result).toMatchObject({
      verdict: 'unknown',
      check: 'lin',
      signature: 'lin: undecided after # steps',
    });
    expect(exitCodeOf(result)).toBe(2);
  });

  test.each([
    ['result', 'violation', (_: unknown, output: unknown) => output === 'nonsense'],
    ['input', 'crash', () => true],
  ])('a model that throws for an invalid %s gives a %s', async (_, verdict, isInvalid) => {
    const model: typeof orders = {
      ...orders,
      validate: (input, output) => (isInvalid(input, output) ? 'not a word' : undefined),
      step(state, input, output) {
        if (output === 'nonsense') throw new TypeError('cannot read it');
        return orders.step(state, input, output);
      },
    };
    const outcome = await judged('a', 'nonsense', {}, model).catch(() => ({ verdict: 'crash' }));

    expect(outcome.verdict).toBe(verdict);
  });

  test('a scenario can adjust operations before they are checked', async () => {
    const reading: LinearizableOptions<{ op: string; value: string }, string>['reading'] =
      ({ history }) =>
      (operation) =>
        operation.input.op === 'read' && history.length === 4
          ? { ...operation, output: 'abc' }
          : operation;

    expect((await judged('abc', 'nonsense', { reading })).verdict).toBe('pass');
  });
});
