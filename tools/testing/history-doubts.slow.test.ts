/** Sends each kind of doubt through every way of checking a history, and expects one verdict. */
import { describe, expect, test } from 'vitest';
import { defineScenario, linearizable } from '../../framework/authoring/core.ts';
import type { Check } from '../../framework/definitions/define/check.ts';
import type { Scenario } from '../../framework/definitions/define/scenario.ts';
import { checkHistory } from '../../framework/definitions/judge/check-history.ts';
import { asSingleRun } from '../../framework/definitions/judge/demands.ts';
import { consistent } from '../../framework/definitions/judge/levels.ts';
import { readHistoryFile } from '../../framework/definitions/judge/read-history-file.ts';
import { makePlan } from '../../framework/harness/run/make-plan.ts';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { type Run, runPlan } from '../../framework/harness/run/run-plan.ts';
import { summarise } from '../../framework/harness/sweep/tally.ts';
import { openRecorded } from '../../porcupine-ts/formats/recorded/recorded-file.ts';
import {
  type AnyHistory,
  type AnyModel,
  checkConsistency,
  checkOperations,
  checkTransactions,
  hasConsistencyLevels,
  ILLEGAL,
  models,
  OnlineChecker,
  type Operation,
  rwRegisterModel,
} from '../../porcupine-ts/index.ts';
import { done, inSequence } from '../../porcupine-ts/testing/build-history.ts';
import type { Env } from '../../sim/index.ts';
import { judgeHistory } from './run/judge-history.ts';
import { testProperty } from './property/node-property.ts';

type Call = readonly [input: object, output: unknown];
type History = readonly Operation<unknown, unknown>[];
type Work = (env: Env) => Promise<unknown>;
type Step = readonly [input: object, work: Work];

const register = models['register']!;
const WORDS = { ok: 'pass', illegal: 'violation', unknown: 'unknown' };

/** A register that declares nothing about its operations. */
const custom: AnyModel = {
  name: 'cell',
  partitionKey: (input) => (input as { key: string }).key,
  init: () => null,
  step(state, input, output) {
    const { op, value } = input as { op: string; value?: unknown };
    if (op === 'write') return value;
    return output === undefined || (output as { value: unknown }).value === state ? state : ILLEGAL;
  },
};

const jsonl = (lines: readonly object[]): string =>
  lines.map((one) => JSON.stringify(one)).join('\n');

/** Checks a file as the command `check` and its page do. */
function ofFile(model: AnyModel, lines: readonly object[]): string {
  const reading = { format: 'jsonl', model, isChosen: true } as const;
  const { history, failed = [] } = readHistoryFile(openRecorded(jsonl(lines)), reading);
  return checkHistory({ model, history, failed, algorithm: 'auto', limits: () => ({}) }).verdict;
}

function ofLibrary(model: AnyModel, history: AnyHistory<unknown, unknown>): Record<string, string> {
  const { isLinearizable, isInconclusive } = judgeHistory(history as History, model);
  return {
    library: WORDS[checkOperations(model, history).verdict],
    search: WORDS[checkOperations(model, history, { algorithm: 'search' }).verdict],
    matcher: isLinearizable ? 'pass' : isInconclusive === true ? 'unknown' : 'violation',
    ...(hasConsistencyLevels(model) && { levels: WORDS[checkConsistency(model, history).verdict] }),
  };
}

function ofFiles(model: AnyModel, history: History): Record<string, string> {
  const inLayout = (layout: (one: History[number], id: number) => object): string =>
    ofFile(model, history.map(layout));
  return {
    general: inLayout(({ clientId: client, call, return: completed, input, output }, id) => ({
      id,
      client,
      invoked: call,
      completed,
      status: 'ok',
      input,
      output,
    })),
    ...(model !== custom && {
      flat: inLayout(({ clientId: client, call, return: end, input, output }) =>
        Object.assign({ client, call, return: end, output }, input),
      ),
    }),
  };
}

function scenarioOf(check: Check, steps: readonly Step[]): Scenario {
  return defineScenario({
    name: 'recorded',
    description: 'one client records some operations',
    checks: [check],
    setup(t) {
      t.addNode('server', (env) => {
        let stored: unknown;
        env.serve({ write: (value) => void (stored = value), read: () => stored });
      });
      t.addClient('client', async (env) => {
        for (const [input, work] of steps)
          await t.record(env, input, () => work(env)).catch(() => {});
      });
    },
  });
}

function run(check: Check, steps: readonly Step[]): Promise<Run> {
  const scenario = scenarioOf(check, steps);
  return runPlan(scenario, makePlan(scenario, '1'), { host: nodeHost() });
}

/** Checks a run, its `history` and the file in which it is saved. */
async function ofRun(model: AnyModel, steps: readonly Step[]): Promise<Record<string, string>> {
  const { result, history } = await run(linearizable(model), steps);
  const weaker = hasConsistencyLevels(model) && (await run(consistent(model, 'sequential'), steps));
  const again = Object.entries(ofLibrary(model, history));
  const isWellFormed = history.every(({ output }) => typeof (output ?? {}) === 'object');
  return {
    scenario: result.verdict,
    ...(weaker && { sequential: weaker.result.verdict }),
    ...Object.fromEntries(again.map(([name, verdict]) => [`${name} of the run`, verdict])),
    ...(isWellFormed && { saved: ofFile(model, history) }),
  };
}

function expectAll(verdicts: Record<string, string>, verdict: string): void {
  expect(verdicts).toEqual(Object.fromEntries(Object.keys(verdicts).map((one) => [one, verdict])));
}

const write = (value: unknown, output: unknown = {}): Call => [{ op: 'write', value }, output];
const read = (value: unknown): Call => [{ op: 'read' }, { value }];
const failing = (output: unknown, value: string): Call[] => [
  write('a'),
  write('b', output),
  read(value),
];
const returning = ([input, output]: Call): Step => [
  input,
  (env) => env.sleep(1).then(() => output),
];

const acquire = (output: unknown): Call => [{ op: 'acquire' }, output];
const keyed = ([input, output]: Call, key = 'k'): Call => [{ ...input, key }, output];
const job = { status: 'failed' };
const notFound: Call = [{ op: 'read' }, { error: 'key not found' }];

describe('the results of one client', () => {
  test.each<[string, string, Call[], AnyModel?]>([
    ['a rejected write that is not read', 'pass', failing({ error: 'rejected' }, 'a')],
    ['a rejected write that is read', 'violation', failing({ error: 'refused' }, 'b')],
    ['a timeout that is not read', 'pass', failing({ error: 'timeout' }, 'a')],
    ['a timeout that is read', 'pass', failing({ error: 'timeout' }, 'b')],
    ['an unknown error that is not read', 'pass', failing({ error: 'disk full' }, 'a')],
    ['an unknown error that is read', 'unknown', failing({ error: 'disk full' }, 'b')],
    ['a false flag that is read', 'unknown', failing({ ok: false }, 'b')],
    ['an HTTP error that is read', 'unknown', failing({ status: '507 No Space' }, 'b')],
    ['an HTTP success that is read', 'pass', failing({ status: '201 Created' }, 'b')],
    ['an HTTP success that is lost', 'violation', failing({ status: '204 No Content' }, 'a')],
    [
      'a success with a flag that is lost',
      'violation',
      failing({ status: 'ok', timedOut: 1 }, 'a'),
    ],
    ['an empty list of failures that is lost', 'violation', failing({ ok: true, failed: [] }, 'a')],
    ['a success with a failure that is read', 'pass', failing({ ok: true, failed: 1 }, 'b')],
    ['a success with a failure that is lost', 'unknown', failing({ ok: true, failed: 1 }, 'a')],
    ['that with an HTTP status', 'unknown', failing({ status: 200, failed: 1 }, 'a')],
    ['a read without a result', 'unknown', [write('a'), read('a'), [{ op: 'read' }, undefined]]],
    ['that read in a custom model', 'unknown', [write('a'), [{ op: 'read' }, undefined]], custom],
    ['a write without a result', 'pass', [[write('a')[0], undefined], read('a')]],
    ['that write in a custom model', 'pass', [[write('a')[0], undefined], read('a')], custom],
    ['the key "undefined"', 'pass', [keyed(write('a')), keyed(read(null), 'undefined')]],
    ['an operation without the key', 'unknown', [keyed(write('a')), read(null)]],
    [
      'that in a custom model',
      'unknown',
      [keyed(write('a')), keyed(read('a')), read(null)],
      custom,
    ],
    ['a custom operation that never has a key', 'pass', [keyed(write('a')), read(null)], custom],
    [
      'an operation with another key',
      'pass',
      [keyed(write('a')), [{ op: 'read', key: 'j' }, { value: null }]],
    ],
    ['a refused lock', 'pass', [acquire({}), acquire({ error: 'rejected' })], models['mutex']!],
    [
      'a lock with two holders',
      'violation',
      [acquire(undefined), acquire(undefined)],
      models['mutex']!,
    ],
  ])('%s: %s', async (_, verdict, calls, model = register) => {
    const history = inSequence(...calls);
    const online = new OnlineChecker(model);
    for (const [input, output] of calls) {
      online.call(1, 1, input);
      online.return(1, output);
    }
    expectAll(
      {
        ...ofLibrary(model, history),
        ...ofFiles(model, history),
        ...(await ofRun(model, calls.map(returning))),
        online: WORDS[online.finish().verdict],
      },
      verdict,
    );
  });

  test.each<[string, string, Call[]]>([
    ['an error next to a certain violation', 'violation', failing({ error: 'disk full' }, 'c')],
    ['a 404 before a write', 'pass', [[read(0)[0], { status: 404 }], write('a'), read('a')]],
    ['a 404 after a write', 'unknown', [write('a'), read('a'), [read(0)[0], { status: 404 }]]],
    ['ENOENT after a write', 'unknown', [write('a'), read('a'), [read(0)[0], { error: 'ENOENT' }]]],
    [
      'an error object with a 404 after a write',
      'unknown',
      [write('a'), read('a'), [read(0)[0], { error: { code: 'ERR_BAD_REQUEST', status: 404 } }]],
    ],
    ['a 503 after a write', 'pass', [write('a'), read('a'), [read(0)[0], { status: 503 }]]],
    ['a missing key before a write', 'pass', [notFound, write('a'), read('a')]],
    ['a missing key after a write', 'unknown', [write('a'), read('a'), notFound]],
  ])('%s: %s', async (_, verdict, calls) => {
    const model = models['cas-register']!;
    const history = inSequence(...calls);
    const ofScenario = await ofRun(model, calls.map(returning));
    expectAll({ ...ofLibrary(model, history), ...ofFiles(model, history), ...ofScenario }, verdict);
  });

  describe.each<unknown>([
    undefined,
    'NotFound',
    { found: false },
    { statusCode: 404 },
    { code: 'ENOENT' },
    { ok: false, status: 404 },
    { ok: false, error: { code: 'NoSuchKey' } },
  ])('a read that returns %j', (output) => {
    const nothing: Call = [{ op: 'read' }, output];

    test.each<[string, string, Call[]]>([
      ['before a write', 'pass', [nothing, write('a'), read('a')]],
      ['after a delete', 'pass', [write('a'), read('a'), write(null), nothing]],
      ['after a write', 'unknown', [write('a'), read('a'), nothing]],
    ])('%s: %s', async (_, verdict, calls) => {
      const ofScenario = await ofRun(register, calls.map(returning));
      expectAll({ ...ofLibrary(register, inSequence(...calls)), ...ofScenario }, verdict);
    });
  });

  test.each([
    [new Error('key not found'), 'unknown'],
    [Object.assign(new Error('failed'), { response: { status: 404 } }), 'unknown'],
    [Object.assign(new Error('leader not found'), { elapsedMs: 404 }), 'pass'],
  ])('a read that throws %o passes before a write, and is %s after it', async (error, verdict) => {
    const throwing: Step = [
      { op: 'read' },
      (env) => env.sleep(1).then(() => Promise.reject(error)),
    ];
    const others = [write('a'), read('a')].map(returning);
    expectAll(await ofRun(register, [throwing, ...others]), 'pass');
    expectAll(await ofRun(register, [...others, throwing]), verdict);
  });

  test.each([
    ['before every write', 'pass', 0],
    ['during a write', 'unknown', 2],
    ['after a write', 'unknown', 6],
  ])('a value under another name %s: %s', (_, verdict, call) => {
    const history = [
      done(1, 2, 5, ...write('a')),
      done(2, call, call + 1, { op: 'read' }, { val: 'b' }),
      done(1, 8, 9, ...read('a')),
    ];
    const online = new OnlineChecker(register);
    const events = history.flatMap(({ clientId, input, output, ...times }, id) => [
      { at: times.call, send: () => online.call(id, clientId, input) },
      { at: times.return!, send: () => online.return(id, output) },
    ]);
    for (const { send } of events.toSorted((a, b) => a.at - b.at)) send();

    expectAll({ ...ofLibrary(register, history), online: WORDS[online.finish().verdict] }, verdict);
    expect(checkOperations(register, history).ambiguity?.message).toEqual(
      verdict === 'pass' ? undefined : expect.stringContaining('expects {"value": ...}. Record'),
    );
  });

  test('reads that only may have found nothing check nothing', () => {
    const history = inSequence([{ op: 'read' }, undefined], write('a'));
    expect(checkOperations(register, history)).toMatchObject({ verdict: 'ok', isVacuous: true });
  });

  test.each<[string, string, Call[]]>([
    ['a word that is read', 'pass', [write('rejected', 'rejected'), read('rejected')]],
    ['a flag that is lost', 'violation', [write('a'), write(false, false), read('a')]],
    ['the old flag, and is read', 'pass', [write(false), write(true, false), read(true)]],
    ['the old word, and is lost', 'unknown', [write('info'), write('b', 'info'), read('info')]],
    ['the old job, and is read', 'pass', [write(job), write('b', { ...job }), read('b')]],
    ['the old job, and is lost', 'unknown', [write(job), write('b', { ...job }), read(job)]],
    ['a job that is read', 'pass', [write(job, { ...job, version: 2 }), read(job)]],
    ['a job next to an error', 'pass', [write(job, { ...job, error: 'timeout' }), read(null)]],
  ])('a write that repeats %s: %s', async (_, verdict, calls) => {
    const { result } = await run(linearizable(register), calls.map(returning));
    expectAll({ ...ofLibrary(register, inSequence(...calls)), scenario: result.verdict }, verdict);
  });

  test.each([
    ['rejected', 'illegal'],
    ['aborted', 'unknown'],
    ['timeout', 'ok'],
  ])('a transaction with the error %s that is read is %s', (error, verdict) => {
    const history = inSequence(
      [{ op: 'txn', value: [['w', 'x', 1]] }, { error }],
      [{ op: 'txn', value: [['r', 'x', null]] }, { value: [['r', 'x', 1]] }],
    ) as never;
    expect(checkTransactions(rwRegisterModel, history).verdict).toBe(verdict);
    expect(checkOperations(rwRegisterModel, history).verdict).toBe(verdict);
  });
});

describe('equal timestamps', () => {
  const at = (client: number, call: number, [input, output]: Call, key = 'x'): History[number] =>
    done(client, call, call + 1, { ...input, key }, output);
  const crossed = (first: Call, second: Call, key?: string): History => [
    at(1, 0, write('a')),
    at(2, 0, write('b'), key),
    at(1, 1, first, key),
    at(2, 1, second),
  ];
  /** Each client misses its own write, and many others call at the same time. */
  const crowd = (value: string | null): History =>
    Array.from({ length: 600 }, (_, client) => [
      at(client, 0, write('a'), `key ${client}`),
      at(client, 1, read(client === 300 ? value : 'a'), `key ${client}`),
    ]).flat();

  test.each<[string, string, History]>([
    ['a client reads its own write', 'pass', [at(1, 0, write('a')), at(1, 1, read('a'))]],
    ['another client misses it', 'pass', [at(1, 0, write('a')), at(2, 1, read(null))]],
    ['the client misses it', 'unknown', [at(1, 0, write('a')), at(1, 1, read(null))]],
    ['two clients agree on an order', 'pass', crossed(read('b'), read('b'))],
    ['one of two clients must swap', 'unknown', crossed(read('b'), read('a'))],
    ['one client sees the other key', 'pass', crossed(read('b'), read(null), 'y')],
    ['neither client sees the other key', 'unknown', crossed(read(null), read(null), 'y')],
    ['a long history needs no swap', 'pass', crowd('a')],
    ['a long history needs one', 'unknown', crowd(null)],
  ])('%s: %s', (_, verdict, history) => {
    expectAll({ ...ofLibrary(register, history), ...ofFiles(register, history) }, verdict);
  });
});

describe('undefined in a run', () => {
  const writeTo = (server: string, value: string): Step => [
    write(value)[0],
    async (env) => void (await env.call(server, 'write', value, { timeoutMs: 100 })),
  ];
  const confirmed: Step = [
    write('a')[0],
    (env) => env.call('server', 'write', 'a').then(() => ({})),
  ];
  const reply: Step = [{ op: 'read' }, (env) => env.call('server', 'read', null)];
  const own: Step = [reply[0], async (env) => await reply[1](env)];
  const value: Step = [reply[0], async (env) => ({ value: await reply[1](env) })];
  const lost: Step = [reply[0], (env) => env.call('client', 'read', null, { timeoutMs: 100 })];
  const unsent = returning(write('a'));

  test.each<[string, string, Step[]]>([
    ['a reply before any write', 'pass', [reply, confirmed]],
    ['a reply after a write', 'violation', [unsent, reply]],
    ["the client's own result before any write", 'pass', [own, confirmed, value]],
    ["the client's own result after a write", 'unknown', [unsent, own]],
    ['a read without an answer', 'pass', [confirmed, lost, value]],
    [
      'a lost write like an answered one',
      'unknown',
      [writeTo('server', 'a'), writeTo('client', 'b'), value],
    ],
    ['a lost write unlike an answered one', 'pass', [confirmed, writeTo('client', 'b'), value]],
    [
      'a lost write that is overwritten',
      'pass',
      [writeTo('client', 'b'), writeTo('server', 'a'), value],
    ],
  ])('%s: %s', async (_, verdict, steps) => {
    expectAll(await ofRun(register, steps), verdict);
  });

  test('the message names the operation and the remedy', async () => {
    const { result } = await run(linearizable(register), [
      confirmed,
      value,
      returning([reply[0], undefined]),
    ]);
    expect(result.reason).toMatch(/^client at .*"read".* returned nothing.* NO_ANSWER/);
  });

  test("a doubt is reported instead of another check's exhausted budget", async () => {
    const hasty = linearizable(custom, { name: 'hasty', maxSteps: 0 });
    const steps = [confirmed, value, returning([reply[0], undefined])];
    const scenario = { ...scenarioOf(hasty, steps), checks: [hasty, linearizable(register)] };
    const { result } = await runPlan(scenario, makePlan(scenario, '1'), { host: nodeHost() });
    expect((await run(hasty, steps)).result.reason).toContain('gave up');
    expect(result.reason).toContain('returned nothing');
  });

  test('a search reports a doubt that only a fault causes', async () => {
    const scenario = scenarioOf(linearizable(register), [
      writeTo('server', 'a'),
      writeTo('server', 'b'),
      reply,
    ]);
    const options = {
      seed: '1',
      runs: 200,
      autoFaults: { crash: false },
      regressions: false,
    } as const;
    await expect(testProperty(scenario, options)).rejects.toThrow(
      'returned undefined, which may mean',
    );
  });
});

test('a sweep is vacuous only if none of its histories has a checked result', async () => {
  const results = async (...calls: Call[]) =>
    (await run(linearizable(register), calls.map(returning))).result;
  const [writes, reads] = [await results(write('a')), await results(read(null))];
  expect(writes.verdict).toBe('pass');
  expect(summarise('recorded', [writes, writes], [], false).verdict).toBe('vacuous');
  expect(summarise('recorded', [writes, reads], [], false).verdict).toBe('pass');
});

test('one run is vacuous if all of its reads have failed', async () => {
  const steps = [write('a'), [{ op: 'read' }, { error: 'internal' }] as const].map(returning);
  expect(asSingleRun((await run(linearizable(register), steps)).result).verdict).toBe('vacuous');
  const writes = await run(linearizable(register), steps.slice(0, 1));
  expect(asSingleRun(writes.result).verdict).toBe('pass');
});

describe('a file', () => {
  test('may have a write that repeats a word for a failure', () => {
    const lost = [
      { op: 'write', value: 'pending', output: 'pending' },
      { op: 'read', output: { value: null } },
    ];
    const lines = lost.map((one, i) =>
      Object.assign({ client: 1, call: 2 * i, return: 2 * i + 1 }, one),
    );
    expect(ofFile(register, lines)).toBe('violation');
  });

  test.each([
    [{}, 'sequential', 1, 'unknown'],
    [{}, 'sequential', 2, 'pass'],
    [{ call: 0, return: 0 }, 'sequential', 1, 'unknown'],
    [{}, 'causal', 1, 'unknown'],
    [{}, 'causal', 3, 'violation'],
    [{}, 'linearizable', 2, 'pass'],
    [{ client: 1 }, 'sequential', 2, 'pass'],
  ])('with the fields %j, %s with a read of %i is %s', (fields, level, value, verdict) => {
    const lines = [
      { op: 'write', value: 1 },
      { op: 'write', value: 2 },
      { op: 'read', output: { value } },
    ].map((one, i) => Object.assign({ call: 2 * i, return: 2 * i + 1 }, one, fields));
    const reading = { format: 'jsonl', model: register, isChosen: true } as const;
    const { history, lacksClients } = readHistoryFile(openRecorded(jsonl(lines)), reading);
    const request = { model: register, history, failed: [], lacksClients, level };

    expect(checkHistory({ ...request, algorithm: 'auto', limits: () => ({}) }).verdict).toBe(
      verdict,
    );
  });

  test.each([
    [200, 200, 'b', 'pass'],
    [204, '200 OK', 'a', 'violation'],
    [202, 200, 'a', 'pass'],
    [503, 200, 'a', 'pass'],
    [503, 200, 'b', 'pass'],
    [200, 404, undefined, 'violation'],
  ])('with the HTTP statuses %j and %j, and a read of %j: %s', (put, get, result, verdict) => {
    const lines = [
      { op: 'get', status: 404 },
      { op: 'put', value: 'a', status: 201 },
      { op: 'put', value: 'b', status: put },
      { op: 'get', result, status: get },
    ].map((one, i) => Object.assign({ client: i, key: 'x', start: 2 * i, end: 2 * i + 1 }, one));
    expect(ofFile(register, lines)).toBe(verdict);
  });

  const foreign = (more: object, value: string): object[] =>
    [
      { kind: 'write', value: 'a' },
      { kind: 'write', value: 'b', ...more },
      { kind: 'read', result: value },
    ].map((one, i) => Object.assign({ worker: 1, start: 2 * i, end: 2 * i + 1 }, one));

  test.each<[object, string, string]>([
    [{ error: 'disk full' }, 'a', 'pass'],
    [{ error: 'disk full' }, 'b', 'unknown'],
    [{ error: 'i/o timeout' }, 'b', 'pass'],
    [{ timeout: 1 }, 'a', 'pass'],
    [{ timeout: 1, status: 'ok' }, 'a', 'violation'],
    [{ timeout: true, status: 'fail' }, 'b', 'violation'],
    [{ error: 'timeout', status: 'ok' }, 'a', 'pass'],
    [{ error: 'timeout', status: 'fail' }, 'b', 'pass'],
  ])('with other names, a write with %j and a read of %s: %s', (more, value, verdict) => {
    expect(ofFile(register, foreign(more, value))).toBe(verdict);
  });
});
