/** Sends loosely written histories through every way of checking one, and expects one verdict. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  defineScenario,
  linearizable,
  NO_ANSWER,
  NO_EFFECT,
} from '../../framework/harness/core.ts';
import { checkHistory } from '../../framework/harness/judge/check-history.ts';
import { asSingleRun, type RunResult } from '../../framework/harness/judge/result.ts';
import { summarise } from '../../framework/harness/sweep/tally.ts';
import {
  type AnyModel,
  checkConsistency,
  checkOperations,
  hasConsistencyLevels,
  models,
  OnlineChecker,
  parseHistory,
} from '../../porcupine-ts/index.ts';
import { inSequence } from '../../porcupine-ts/testing/build-history.ts';
import { judgeHistory } from './judge-history.ts';
import { makePlan } from '../../framework/harness/run/make-plan.ts';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { runPlan } from '../../framework/harness/run/run-plan.ts';

type Call = readonly [input: object, output: unknown];

/** For each model, a write, a read, and the right result of the read after the write. */
const OPERATIONS: Readonly<Record<string, readonly [write: object, read: object, result: object]>> =
  {
    register: [{ op: 'write', value: 'a' }, { op: 'read' }, { value: 'a' }],
    'cas-register': [{ op: 'write', value: 'a' }, { op: 'read' }, { value: 'a' }],
    'write-once-register': [{ op: 'write', value: 'a' }, { op: 'read' }, { value: 'a' }],
    append: [{ op: 'append', value: 'a' }, { op: 'get' }, { value: 'a' }],
    'append-list': [{ op: 'append', value: 'a' }, { op: 'read' }, { values: ['a'] }],
    log: [{ op: 'append', value: 'a' }, { op: 'get', index: 1 }, { value: 'a' }],
    set: [{ op: 'add', value: 'a' }, { op: 'read' }, { values: ['a'] }],
    queue: [{ op: 'enqueue', value: 'a' }, { op: 'dequeue' }, { value: 'a' }],
    counter: [{ op: 'add', delta: 1 }, { op: 'read' }, { value: 1 }],
    mutex: [{ op: 'acquire' }, { op: 'release' }, {}],
    'versioned-kv': [
      { op: 'put', value: 'a', version: 0 },
      { op: 'get' },
      { value: 'a', version: 1, err: 'OK' },
    ],
  };

function histories(name: string): fc.Arbitrary<Call[]> {
  const [write, read, right] = OPERATIONS[name]!;
  const calls = (input: object, ...outputs: unknown[]): fc.Arbitrary<Call> =>
    fc.constantFrom(...outputs.map((output): Call => [{ ...input, key: 'k' }, output]));
  const [bare] = Object.values(right) as unknown[];
  const writes = calls(write, undefined, null, 'OK', { err: 'OK', ok: true, index: 1 });
  const reads = calls(read, right, right, bare, undefined, null, 'timeout', {}, { val: bare });
  const others = fc.array(reads, { minLength: 1, maxLength: 3 });
  return fc.tuple(writes, others).map(([first, rest]) => [first, ...rest]);
}

async function inScenario(model: AnyModel, calls: readonly Call[]): Promise<RunResult> {
  const scenario = defineScenario({
    name: 'recorded',
    description: 'one client records the given results',
    checks: [linearizable(model)],
    setup(t) {
      t.addClient('c', async (env) => {
        for (const [input, output] of calls)
          await t.record(
            env,
            input,
            () => env.sleep(1),
            () => output,
          );
      });
    },
  });
  return (await runPlan(scenario, makePlan(scenario, '1'), { host: nodeHost() })).result;
}

/** Checks a file as the `check` command and its page do. */
function inFile(model: AnyModel, calls: readonly Call[]): string {
  const lines = calls.map(([input, output], id) => {
    const times = { invoked: 2 * id, completed: 2 * id + 1 };
    return JSON.stringify({ id, client: 1, ...times, status: 'ok', input, output });
  });
  const history = parseHistory(lines.join('\n'), 'jsonl', model);
  return checkHistory({ model, history, failed: [], algorithm: 'auto', limits: () => ({}) })
    .verdict;
}

const RUN_VERDICTS = { ok: 'pass', illegal: 'violation', unknown: 'vacuous' };

test.each(Object.keys(OPERATIONS))('every entrance agrees on histories of %s', async (name) => {
  const model = models[name]!;
  const seen = new Set<string>();
  const property = fc.asyncProperty(histories(name), async (calls) => {
    const history = inSequence(...calls);
    const { verdict, unchecked, warnings } = checkOperations(model, history);
    seen.add(verdict);

    const online = new OnlineChecker(model);
    for (const [id, [input, output]] of calls.entries()) {
      online.call(id, 1, input);
      online.return(id, output);
    }
    for (const other of [online.finish(), checkOperations(model, history, { algorithm: 'search' })])
      expect([other.verdict, other.unchecked]).toEqual([verdict, unchecked]);

    const matched = judgeHistory(history, model);
    const run = asSingleRun(await inScenario(model, calls));
    expect([matched.isLinearizable, run.verdict]).toEqual([
      verdict === 'ok',
      RUN_VERDICTS[verdict],
    ]);
    const hasDoubt = (unchecked ?? warnings) !== undefined;
    expect(matched.warning !== undefined).toBe(verdict === 'ok' && hasDoubt);
    expect(run.uncheckedResults).toBe(verdict === 'illegal' ? undefined : unchecked?.count);

    // With one client the levels coincide, but the weaker ones do not reject a result for its form.
    for (const level of hasConsistencyLevels(model) ? (['sequential', 'causal'] as const) : []) {
      const weak = checkConsistency(model, history, { level });
      expect(weak.unchecked?.count === unchecked?.count ? weak.verdict : 'illegal').toBe(verdict);
    }

    // A file must have the model's forms, and is also vacuous if its results are merely missing.
    if (calls.some(([input, output]) => model.validate!(input, output) !== undefined)) return;
    const isEmpty =
      verdict === 'ok' && unchecked !== undefined && unchecked.count === unchecked.needed;
    expect(inFile(model, calls)).toBe(isEmpty ? 'vacuous' : RUN_VERDICTS[verdict]);
  });
  await fc.assert(property, { seed: 1, numRuns: 60 });
  expect([...seen]).toEqual(expect.arrayContaining(['ok', 'illegal']));
});

test('a sweep is vacuous only if no run has a readable result', async () => {
  const model = models['cas-register']!;
  const unreadable = await inScenario(model, [[{ op: 'read' }, 'timeout']]);
  const readable = await inScenario(model, [[{ op: 'read' }, null]]);
  expect(summarise('recorded', [unreadable, unreadable], [], false).verdict).toBe('vacuous');
  expect(summarise('recorded', [unreadable, readable], [], false)).toMatchObject({
    verdict: 'pass',
    uncheckedResults: 1,
    warning: { seeds: 1 },
  });
});

test.each([
  [NO_ANSWER, null, 'pass'],
  [NO_ANSWER, 'a', 'pass'],
  [NO_EFFECT, 'a', 'violation'],
])('after a write with %s, a read of %s is a %s', async (output, value, verdict) => {
  const [write, read] = OPERATIONS['register']!;
  const run = await inScenario(models['register']!, [
    [write, output],
    [read, { value }],
  ]);
  expect(run.verdict).toBe(verdict);
});
