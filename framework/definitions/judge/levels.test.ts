import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import { counterModel, registerModel, rwRegisterModel } from '../../../porcupine-ts/index.ts';
import { NO_ANSWER } from '../define/history.ts';
import { defineScenario } from '../define/scenario.ts';
import { makePlan } from '../../harness/run/make-plan.ts';
import { nodeHost } from '../../harness/run/node-host.ts';
import { runPlan } from '../../harness/run/run-plan.ts';
import { transactionsAreSerializable } from '../../authoring/workload/transactions.ts';
import type { Check } from '../define/check.ts';
import { consistent, isolated } from './levels.ts';
import { linearizable } from './linearizable.ts';
import type { RunResult } from './result.ts';

/** An operation that starts at a given time and takes 10 ms. It stays pending without an output. */
type Call = readonly [client: string, startMs: number, input: object, output?: object];

async function runWith(check: Check, calls: readonly Call[]): Promise<RunResult> {
  const scenario = defineScenario({
    name: 'adhoc',
    description: 'replays fixed operations',
    params: z.object({}),
    layers: {},
    checks: [check],
    setup(t) {
      for (const client of new Set(calls.map(([name]) => name))) {
        t.addClient(client, async (env) => {
          for (const [, startMs, input, output] of calls.filter(([name]) => name === client)) {
            await env.sleep(startMs - env.now());
            await t.record(
              env,
              input,
              () => env.sleep(10),
              () => output ?? NO_ANSWER,
            );
          }
        });
      }
    },
  });
  return (await runPlan(scenario, makePlan(scenario, '1'), { host: nodeHost() })).result;
}

describe('consistent', () => {
  const write: Call = ['a', 0, { op: 'write', value: 1 }, {}];
  const staleRead = (client: string): Call => [client, 20, { op: 'read' }, { value: null }];

  test("another client's stale read is sequential, and a failed run says so", async () => {
    const calls = [write, staleRead('b')];
    expect(await runWith(consistent(registerModel, 'sequential'), calls)).toMatchObject({
      verdict: 'pass',
    });
    expect(await runWith(linearizable(registerModel), calls)).toMatchObject({
      verdict: 'violation',
      note: 'The history still has a weaker kind of consistency: sequential.',
    });
  });

  test('a violation names the guarantee and shows the operations', async () => {
    const result = await runWith(consistent(registerModel, 'causal+'), [write, staleRead('a')]);
    expect(result.signature).toBe('causal+: read your writes');
    expect(result.story?.map(({ text }) => text)).toEqual(['write(1)', 'read() -> null']);
  });

  test('an unsupported model is rejected when the check is created', () => {
    expect(() => consistent(counterModel, 'causal')).toThrow('has no consistency levels');
  });
});

test('write skew satisfies snapshot isolation, but not serializability', async () => {
  const transaction = (client: string, other: string): Call => {
    const value = [
      ['r', other, null],
      ['w', client, 1],
    ];
    return [client, 0, { op: 'txn', value }, { value }];
  };
  const calls = [transaction('a', 'b'), transaction('b', 'a')];
  expect((await runWith(isolated(rwRegisterModel, 'snapshot-isolation'), calls)).verdict).toBe(
    'pass',
  );
  expect((await runWith(isolated(rwRegisterModel, 'serializable'), calls)).reason).toMatch(
    /^G2, write skew/,
  );
});

describe('the check of bank transactions', () => {
  const withdraw = (client: string, read: string, key: string, add: number): Call => [
    client,
    0,
    { op: 'withdraw', steps: [{ key: read }, { key, add }] },
    { values: [100, 100] },
  ];

  test.each([
    ['G2, write skew', [withdraw('a', 'x', 'y', -5), withdraw('b', 'y', 'x', -7)]],
    ['lost update', [withdraw('a', 'y', 'x', -5), withdraw('b', 'y', 'x', -7)]],
  ])('names the anomaly: %s', async (name, calls) => {
    const { reason, signature } = await runWith(transactionsAreSerializable, calls);
    expect(reason).toMatch(new RegExp(`^${name}`));
    expect(signature).toBe('strictly serializable: withdraw fits nowhere');
  });

  test('accepts a balance that a pending transaction may have written', async () => {
    const { reason } = await runWith(transactionsAreSerializable, [
      ['p', 0, { op: 'transfer', steps: [{ key: 'z', add: 3 }] }],
      ['r', 20, { op: 'read', steps: [{ key: 'z' }] }, { values: [103] }],
      withdraw('a', 'x', 'y', -5),
      withdraw('b', 'y', 'x', -7),
    ]);
    expect(reason).toMatch(/^G2, write skew/);
  });
});

test('a read of { value: undefined } has found no value', async () => {
  const read: Call = ['a', 20, { op: 'read' }, { value: undefined }];
  const verdictOf = async (...calls: Call[]): Promise<string> =>
    (await runWith(linearizable(registerModel), calls)).verdict;

  expect(await verdictOf(read)).toBe('pass');
  expect(await verdictOf(['a', 0, { op: 'write', value: 1 }, {}], read)).toBe('violation');
});
