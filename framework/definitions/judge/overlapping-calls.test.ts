import { expect, test } from 'vitest';
import { checkOperations, parseHistory, registerModel } from '../../../porcupine-ts/index.ts';
import { makePlan } from '../../harness/run/make-plan.ts';
import { nodeHost } from '../../harness/run/node-host.ts';
import { runPlan, type Run } from '../../harness/run/run-plan.ts';
import type { Env } from '../../../sim/index.ts';
import type { Check } from '../define/check.ts';
import { isAwaited } from '../define/history.ts';
import { defineScenario } from '../define/scenario.ts';
import type { Tester } from '../define/tester.ts';
import { consistent } from './levels.ts';
import { linearizable } from './linearizable.ts';

type Client = (t: Tester<unknown, object>, env: Env) => Promise<unknown>;

/** Runs one client next to a server that replies to `write`, and a node that is down. */
function runClient(check: Check, client: Client): Promise<Run> {
  const scenario = defineScenario({
    name: 'overlap',
    description: 'one client has several calls in progress',
    checks: [check],
    world: { faults: [{ id: 'down', kind: 'crash', node: 'down', atMs: 0 }] },
    setup(t) {
      t.addNodes(['up', 'down'], (env) => env.serve({ write: () => 'ok' }));
      t.addClient('c', async (env) => void (await client(t, env)));
    },
  });
  return runPlan(scenario, makePlan(scenario, '1'), { host: nodeHost() });
}

/** Writes 1 from 0 to 30 ms and 2 from 10 to 20 ms, and reads at the given times. */
function withReads(reads: Record<number, number | null>): Client {
  return (t, env) => {
    const call = async (atMs: number, ms: number, input: object, output: object) => {
      await env.sleep(atMs);
      await t.record(env, input, () => env.sleep(ms).then(() => output));
    };
    return Promise.all([
      call(0, 30, { op: 'write', value: 1 }, {}),
      call(10, 10, { op: 'write', value: 2 }, {}),
      ...Object.entries(reads).map(([at, value]) => call(Number(at), 1, { op: 'read' }, { value })),
    ]);
  };
}

const CHECKS = [
  linearizable(registerModel),
  consistent(registerModel, 'sequential'),
  consistent(registerModel, 'causal'),
];

test.each<[Record<number, number | null>, string]>([
  [{ 40: 1 }, 'pass'],
  [{ 40: 2 }, 'pass'],
  [{ 5: null, 25: 2, 40: 1 }, 'pass'],
  [{ 25: null }, 'violation'],
  [{ 40: null }, 'violation'],
  [{ 5: 2 }, 'violation'],
])('overlapping writes and the reads %j end as %s at every level', async (reads, verdict) => {
  for (const check of CHECKS) {
    const { result } = await runClient(check, withReads(reads));
    expect([check.name, result.verdict]).toEqual([check.name, verdict]);
  }
});

test('a saved history keeps its concurrent calls', async () => {
  const { history } = await runClient(CHECKS[0]!, withReads({ 40: 1 }));
  const text = history.map((line) => JSON.stringify(line)).join('\n');
  const operations = parseHistory(text, 'jsonl', registerModel);
  expect(checkOperations(registerModel, operations as never).verdict).toBe('ok');
  const unmarked = text.replaceAll('isConcurrent', 'other');
  expect(() => parseHistory(unmarked, 'jsonl', registerModel)).toThrow('one operation at a time');
});

test('the reply to an overlapping call does not confirm a write that got none', async () => {
  const { result } = await runClient(CHECKS[0]!, async (t, env) => {
    const write = (to: string, value: number) =>
      t.record(env, { op: 'write', value }, async () => {
        await env.call(to, 'write', value);
        if (to === 'down') await env.sleep(50);
      });
    const [lost, done] = [write('down', 1), write('up', 2)];
    await done;
    await t.record(env, { op: 'write', value: 3 }, async () => ({}));
    await lost;
    await t.record(env, { op: 'write', value: 4 }, async () => ({}));
  });
  expect(result).toMatchObject({ verdict: 'pass', operations: 3 });
});

test('a client that catches the error of a call no longer waits for that call', async () => {
  const settled: unknown[] = [];
  const { result, history } = await runClient(CHECKS[0]!, async (t, env) => {
    t.history.watchers.add({ called() {}, settled: (_line, error) => void settled.push(error) });
    const refuse = () => Promise.reject(new Error('busy'));
    await t.record(env, { op: 'write', value: 1 }, refuse).catch(() => {});
    await t.record(env, { op: 'read' }, async () => ({ value: 1 }));
  });
  expect(result.verdict).toBe('pass');
  expect(settled).toEqual([new Error('busy'), undefined]);
  expect(history.filter(isAwaited)).toEqual([]);
});
