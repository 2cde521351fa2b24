import { describe, expect, test } from 'vitest';
import { plainStoreOf } from '../formats/plain-store.ts';
import {
  type AnyModel,
  checkConsistency,
  checkOperations,
  ILLEGAL,
  models,
  OnlineChecker,
  parseAnnotatedHistory,
  toModel,
} from '../index.ts';
import { done, inSequence } from '../testing/build-history.ts';

type Call = readonly [input: object, output: unknown];

const register = models['register']!;
const [write, read] = [{ op: 'write', value: 1 }, { op: 'read' }];
const file = (...lines: object[]): string =>
  lines
    .map((one, i) => JSON.stringify({ client: 1, call: 2 * i, return: 2 * i + 1, ...one }))
    .join('\n');

/** Returns the verdict and the number of warnings, on which both checkers must agree. */
function outcomeOf(model: AnyModel, ...calls: Call[]): [string, number] {
  const { verdict, warnings } = checkOperations(model, inSequence(...calls));
  const online = new OnlineChecker(model);
  for (const [input, output] of calls) {
    online.call(1, 1, input);
    online.return(1, output);
  }
  expect([online.finish().verdict, online.finish().warnings]).toEqual([verdict, warnings]);
  return [verdict, warnings?.length ?? 0];
}

describe('a custom step', () => {
  test.each<[unknown, number]>([
    [{ value: 1 }, 0],
    [2, 1],
    [{ val: 2 }, 1],
  ])('with the result %j has %i warnings', (output, count) => {
    const base = models['cas-register']!;
    const model: AnyModel = { ...base, step: (...args) => base.step(...args) };
    expect(outcomeOf(model, [write, {}], [read, output])).toEqual(['ok', count]);
  });

  const tickets = (rejection: unknown): AnyModel => ({
    name: 'tickets',
    init: () => 0,
    step(count, input, output) {
      if (input !== write) return ILLEGAL;
      const next = Number(count) + 1;
      return output === undefined || output === next ? next : rejection;
    },
  });

  test.each([undefined, null, false])('must not reject with %j', (rejection) => {
    expect(outcomeOf(tickets(rejection), [write, 1], [write, 2])).toEqual(['ok', 0]);
    expect(() => outcomeOf(tickets(rejection), [write, 1], [write, 1])).toThrow('return ILLEGAL');
  });

  test('gets a warning if it seems to reject with an object', () => {
    expect(outcomeOf(tickets({ ok: false }), [write, 1], [write, 1])).toEqual(['ok', 1]);
  });

  test('of a nondeterministic model must not reject with false', () => {
    const step = (state: unknown, _: unknown, output: unknown) => output === state && [state];
    const model = toModel({ name: 'cell', init: () => [1], step: step as never }) as AnyModel;
    expect(outcomeOf(model, [read, 1])).toEqual(['ok', 0]);
    expect(() => outcomeOf(model, [read, 2])).toThrow('Return a list');
  });

  test.each<[string, (state: unknown, output: unknown) => unknown, unknown]>([
    ['only a success clears', (state, ok) => (ok ? null : state), true],
    ['all but a refusal clears', (state, ok) => (ok === false ? state : null), true],
    ['all but one word clears', (state, word) => (word === 'busy' ? state : null), 'done'],
    ['every result clears', () => null, 'held'],
  ])('may have null as a state that %s', (_, release, output) => {
    const step = (state: unknown, input: object, result: unknown): unknown =>
      input === write ? 'held' : release(state, result);
    const model: AnyModel = { name: 'lock', init: () => null, step };
    expect(outcomeOf(model, [write, {}], [read, output])[0]).toBe('ok');
  });

  test('may delete to null next to ILLEGAL, although its initial state is another one', () => {
    const step = (state: unknown, input: object, output: unknown): unknown => {
      if (input === write) return output === false ? state : null;
      return output === undefined || output === state ? state : ILLEGAL;
    };
    const model: AnyModel = { name: 'file', init: () => 'text', step };
    expect(outcomeOf(model, [write, true], [read, null])[0]).toBe('ok');
  });

  test.each<[(holder: unknown) => unknown]>([
    [(holder) => [false, holder]],
    [(state) => ({ ok: false, state })],
  ])('may reject with ILLEGAL and with %s, also for only one result', (reject) => {
    const step = (holder: unknown, input: object, isGranted: unknown): unknown => {
      if (input !== write) return holder === null ? ILLEGAL : null;
      if (!isGranted) return holder;
      return holder === null ? 'held' : reject(holder);
    };
    const model: AnyModel = { name: 'lock', init: () => null, step };
    expect(outcomeOf(model, [write, true], [write, false])).toEqual(['ok', 0]);
    expect(outcomeOf(model, [write, true], [write, true])).toEqual(['ok', 1]);
  });

  test('may have pairs as its states, although the initial one is null', () => {
    const step = (lease: [boolean, string] | null, input: object): unknown => {
      if (input === write) return lease?.[0] ? ILLEGAL : [true, 'holder'];
      return lease?.[0] ? [false, lease[1]] : ILLEGAL;
    };
    const model: AnyModel = { name: 'lease', init: () => null, step };
    expect(outcomeOf(model, [write, {}], [read, {}])).toEqual(['ok', 0]);
  });

  test('may store an argument that is false next to its earlier state', () => {
    const step = (stack: unknown[], input: { value?: unknown }, output: unknown): unknown => {
      if (input !== read) return [input.value, stack];
      return output === stack[0] ? stack[1] : ILLEGAL;
    };
    const model: AnyModel = { name: 'stack', init: () => [], step };
    expect(outcomeOf(model, [{ ...write, value: false }, {}], [read, false])).toEqual(['ok', 0]);
  });

  test.each([
    [ILLEGAL, 'illegal', 0],
    [false, 'ok', 1],
  ])('may have a state of booleans, and rejects with %s', (rejection, ...outcome) => {
    const step = (taken: boolean[]): unknown => (taken[1] ? rejection : taken.with(1, true));
    const model: AnyModel = { name: 'seats', init: () => [false, false], step };
    expect(outcomeOf(model, [{}, {}])).toEqual(['ok', outcome[1]]);
    expect(outcomeOf(model, [{}, {}], [{}, {}])).toEqual(outcome);
  });
});

describe('an operation without the key that the others have', () => {
  const custom: AnyModel = {
    ...register,
    step: (...args) => register.step(...args),
    partitionKey: (input) => String((input as { key?: string }).key),
  };

  test.each([
    [register, 'unknown', 0],
    [custom, 'ok', 1],
  ])('is a gap only for a built-in model (%#)', (model, ...outcome) => {
    const stale = (first: object, second: object): [string, number] =>
      outcomeOf(model, [{ ...write, ...first }, {}], [{ ...read, ...second }, { value: null }]);
    expect(stale({ key: 'x' }, {})).toEqual(outcome);
    expect(stale({ key: 'x' }, { key: '' })).toEqual(['ok', 0]);
    expect(stale({}, {})).toEqual(['illegal', 0]);
  });

  test('is named by its line', () => {
    const text = file({ ...write, key: 'x', output: {} }, { ...read, output: { value: null } });
    const { history } = parseAnnotatedHistory(text, 'jsonl', register);
    expect(checkOperations(register, history).ambiguity).toMatchObject({
      line: 2,
      message: expect.stringMatching(/no key/),
    });
  });

  test.each([
    ['[1 5]', []],
    ['5', [{ line: 1 }]],
  ])("is found among Jepsen's pairs if its value is %s", (value, expected) => {
    const text =
      `{:process 0, :type :invoke, :f :enqueue, :value ${value}}\n` +
      '{:process 1, :type :invoke, :f :dequeue, :value [1 nil]}';
    const { warnings } = parseAnnotatedHistory(text, 'jepsen', models['queue']!);
    expect(warnings).toMatchObject(expected);
  });
});

describe('a reported failure', () => {
  test.each([false, { ok: false }, { Err: 'ErrWrongLeader' }, { status: 503 }])(
    '%j passes only if the write had no effect',
    (output) => {
      expect(outcomeOf(register, [write, output], [read, 1])).toEqual(['unknown', 0]);
      expect(outcomeOf(register, [write, output], [read, null])).toEqual(['ok', 0]);
    },
  );

  test.each(['timeout', { err: 'ErrMaybe' }])('%j makes the write pending', (output) => {
    for (const value of [1, null])
      expect(outcomeOf(register, [write, output], [read, value])).toEqual(['ok', 0]);
  });

  test('is neither the result of a cas, nor a value that was read', () => {
    const value = { ok: false };
    const calls: Call[] = [
      [{ op: 'cas', from: 1, to: 2 }, value],
      [{ ...write, value }, { error: '' }],
      [read, value],
    ];
    expect(outcomeOf(models['cas-register']!, ...calls)).toEqual(['ok', 0]);
  });
});

test.each([
  [5, 1],
  [15, 0],
])('a call at time %i after a return at 10 has %i warnings', (time, count) => {
  const events = [
    ['invoke', 0],
    ['ok', 10],
    ['invoke', time],
  ].map(([type, at]) => `{:process 0, :type :${type}, :f :read, :time ${at}}`);
  expect(parseAnnotatedHistory(events.join('\n'), 'jepsen', register).warnings).toHaveLength(count);
});

describe('with tied timestamps, a client that misses its own write', () => {
  const stale = (call: number, value: unknown = null) => [
    done(1, call, 5, write, {}),
    done(1, 5, 9, read, { value }),
  ];

  test('is not shown to be linearizable, and satisfies no weaker level', () => {
    expect(checkOperations(register, stale(0)).ambiguity).toMatchObject({ index: 1 });
    expect(checkConsistency(register, stale(0)).verdicts).toMatchObject({
      linearizable: 'unknown',
      sequential: 'illegal',
      causal: 'illegal',
    });
    expect(checkConsistency(register, stale(0, 1)).verdict).toBe('ok');
  });

  test('is only a doubt if its calls have the same time', () => {
    expect(checkConsistency(register, stale(5), { level: 'causal' })).toMatchObject({
      verdict: 'unknown',
      ambiguity: { message: expect.stringContaining('finer clock') },
    });
  });

  test('is still found next to calls with the same time', () => {
    const burst = Array.from({ length: 50 }, () => done(1, 5, 5, { ...read, key: 'y' }, null));
    for (const history of [
      [done(1, 5, 5, write, {}), ...burst, done(1, 9, 9, read, null)],
      [...stale(0), ...burst],
    ]) {
      expect(checkConsistency(register, history, { level: 'causal' })).toMatchObject({
        verdict: 'illegal',
        anomalies: [{ kind: 'read your writes' }],
      });
    }
  });
});

test('a violation that depends on which put has made a version is unknown', () => {
  const put = (client: number, key: string, version: number, err: string = 'OK') =>
    [client, { op: 'put', key, value: `v${client}`, version }, { err }] as const;
  const get = [3, { op: 'get', key: 'y' }, { value: '', version: 0, err: 'ErrNoKey' }] as const;
  const check = (err: string) => {
    const calls = [put(1, 'y', 0), put(1, 'x', 0), put(2, 'x', 0, err), put(3, 'x', 1), get];
    const history = calls.map(([id, input, output], i) =>
      done(id, 2 * i, 2 * i + 1, input, output),
    );
    return checkConsistency(models['versioned-kv']!, history, { level: 'causal' });
  };
  expect(check('ErrVersion').verdict).toBe('illegal');
  expect(check('ErrMaybe')).toMatchObject({
    verdict: 'unknown',
    verdicts: { sequential: 'illegal' },
    warnings: [expect.stringContaining('version 1 of key "x"')],
  });
});

describe('a plain store', () => {
  const put = { op: 'put', key: 'k', value: 1 };

  test.each<[object, string]>([
    [{ output: { value: 1 } }, 'ok'],
    [{ output: 1 }, 'ok'],
    [{ value: 2 }, 'illegal'],
    [{ output: null }, 'illegal'],
    [{ output: { error: 'ErrNoKey' } }, 'illegal'],
    [{ output: { value: '', error: 'timeout' } }, 'ok'],
    [{ key: 7, output: { value: '' } }, 'ok'],
  ])('with a get that has %j is %s', (fields, verdict) => {
    const store = plainStoreOf([file(put, { op: 'get', key: 'k', ...fields })].values())!;
    expect(checkOperations(store.model, store.parse().history).verdict).toBe(verdict);
  });

  test('has no put with a version, even in a later chunk', () => {
    expect(plainStoreOf([file(put), file({ ...put, version: 0 })].values())).toBeUndefined();
  });
});
