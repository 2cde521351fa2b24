import { describe, expect, test } from 'vitest';
import {
  type AnyModel,
  checkConsistency,
  checkEvents,
  checkOperations,
  checkTransactions,
  linearizationInfo,
  minimise,
  models,
  OnlineChecker,
  parseAnnotatedHistory,
  rwRegisterModel,
  siftJsonl,
} from '../index.ts';
import { inSequence } from '../testing/build-history.ts';

type Call = readonly [input: object, output: unknown];

const write = (op: string, value: unknown): Call => [{ op, key: 'k', value }, 'OK'];
const call = (op: string, output?: unknown): Call => [{ op, key: 'k' }, output];
const [putA, appendB, writeA] = [write('put', 'a'), write('append', 'b'), write('write', 'a')];
const register = models['register']!;

test.each<[model: string, what: string, Call[], verdict: string, unchecked?: number]>([
  ['append', 'a bare value', [putA, appendB, call('get', 'ab')], 'ok'],
  ['append', 'a wrong bare value', [putA, appendB, call('get', 'abb')], 'illegal'],
  ['append', 'null before a write', [call('get', null), putA], 'ok'],
  ['append', 'null after a write', [putA, call('get', null)], 'illegal'],
  ['append', 'one marker', [putA, call('get', 'aborted'), call('get', 'a')], 'unknown', 1],
  ['append', 'only unknown forms', [putA, call('get', { val: 'a' })], 'unknown', 1],
  ['append', 'only missing results', [putA, call('get'), call('get', {})], 'unknown'],
  ['register', 'an unknown form', [writeA, call('read', { val: 'a' })], 'unknown', 1],
  ['register', 'a corrupted object', [write('write', { a: 1 }), call('read', { a: 2 })], 'illegal'],
  ['register', 'an empty object before a write', [call('read', {}), writeA], 'ok'],
  [
    'register',
    'a missing key among objects',
    [call('read', { found: false }), write('write', { a: 1 })],
    'ok',
  ],
  ['register', 'get for read', [writeA, call('get', 'a')], 'ok'],
  ['register', 'a wrong get', [writeA, call('get', null)], 'illegal'],
  ['register', 'a marker', [writeA, call('read', 'timeout')], 'illegal'],
  [
    'register',
    'equal objects',
    [write('write', { a: 1, b: 2 }), call('read', { b: 2, a: 1 })],
    'ok',
  ],
  ['register', 'other objects', [write('write', [1]), call('read', { value: [2] })], 'illegal'],
  ['set', 'objects', [write('add', [1]), write('add', [2]), call('read', [[2], [1]])], 'ok'],
  ['queue', 'an unknown form', [write('enqueue', 1), call('dequeue', { item: 1 })], 'unknown', 1],
  ['counter', 'a bare value', [call('read', 0)], 'ok'],
  ['counter', 'a bare result of an add', [[{ op: 'add', delta: 1 }, 5]], 'ok', 1],
  ['set', 'a renamed result', [[{ op: 'add', value: 1 }, { added: false }]], 'ok', 1],
  ['set', 'an acknowledgement', [[{ op: 'add', value: 1 }, { ok: true }]], 'ok'],
  ['append', 'a bare previous value', [putA, [appendB[0], 'b']], 'ok', 1],
  [
    'append',
    'only a previous value to check',
    [[appendB[0], { value: '' }], call('get', 7)],
    'unknown',
    1,
  ],
  ['mutex', 'two holders', [call('acquire'), call('acquire')], 'illegal'],
  ['mutex', 'a possible timeout', [call('acquire'), call('acquire', true)], 'unknown'],
  ['mutex', 'a refusal', [call('acquire', true), call('acquire', false)], 'ok'],
])('%s with %s', (...[name, , calls, verdict, unchecked]) => {
  const [model, history] = [models[name]!, inSequence(...calls)];
  for (const algorithm of ['auto', 'search'] as const) {
    const result = checkOperations(model, history, { algorithm, verbose: true });
    expect([result.verdict, result.unchecked?.count]).toEqual([verdict, unchecked]);
    expect(linearizationInfo(model, history, result).verdict).toBe(verdict);
    const core = result.violation && minimise(model, history, result.violation).core;
    expect(core?.at(-1)).toBe(verdict === 'illegal' ? calls.length - 1 : undefined);
  }
});

test('the weaker levels count a result that only linearizability rejects', () => {
  const history = inSequence(writeA, call('read', 'timeout'));
  expect(checkConsistency(register, history, { level: 'causal' })).toMatchObject({
    verdict: 'unknown',
    level: 'unknown',
    reason: 'unreadable',
    unchecked: { count: 1, first: { index: 1, output: 'timeout', expected: '{"value": ...}' } },
  });
});

test('a transaction needs a result only if it reads, and then for every step', () => {
  const [reads, writes] = ['r', 'w'].map((f) => ({ op: 'txn', value: [[f, 'k', 1]] }));
  const silent = inSequence([writes, undefined], [reads, undefined]) as never;
  expect(checkTransactions(rwRegisterModel, silent).unchecked).toMatchObject({
    count: 1,
    needed: 1,
  });
  const partial = inSequence([reads, { value: [] }]) as never;
  expect(checkOperations(rwRegisterModel, partial).verdict).toBe('illegal');
});

test('a custom model is reported only if it gets no result at all', () => {
  const model: AnyModel = { name: 'own', init: () => 0, step: (state, _input, _output) => state };
  expect(checkOperations(model, inSequence(call('a'), call('b'))).unchecked?.count).toBe(2);
  expect(checkOperations(model, inSequence(call('a'), call('b', 1))).unchecked).toBeUndefined();
});

test.each<[model: string, Call[], verdict: string]>([
  ['register', [writeA, call('load', 'a')], 'ok'],
  ['register', [writeA, call('load', null)], 'illegal'],
  ['mutex', [call('lock', {}), call('release', {}), call('lock', {})], 'ok'],
  ['set', [write('add', 'a'), write('delete', 'a'), call('read', [])], 'ok'],
])('%s warns of another name for an operation (%#)', (name, calls, verdict) => {
  const online = new OnlineChecker(models[name]!);
  for (const [id, [input, output]] of calls.entries()) {
    online.call(id, 1, input);
    online.return(id, output);
  }
  for (const result of [checkOperations(models[name]!, inSequence(...calls)), online.finish()])
    expect(result).toMatchObject({ verdict, warnings: [expect.stringContaining('checked as')] });
});

test('an additional operation is not taken for a renamed one', () => {
  const history = inSequence(call('delete', {}), call('read', null));
  expect(() => checkOperations(register, history)).toThrow(/operation 0: .*"delete"/);
});

test('a status may be a symbol', () => {
  const history = inSequence([writeA[0], { status: Symbol('ok') }]);
  expect(checkOperations(register, history).verdict).toBe('ok');
});

test('an unknown operation is rejected', () => {
  const [history, message] = [inSequence(putA), 'unknown operation "put"; expected read or write'];
  expect(() => checkOperations(register, history)).toThrow(message);
  expect(() => checkConsistency(register, history, { level: 'causal' })).toThrow(message);
  expect(() => new OnlineChecker(register).call(1, 1, putA[0])).toThrow(message);
});

test.each<[string, unknown]>([
  ['await it', Promise.resolve([])],
  ['pass its field "history"', { history: [] }],
  ['Array.from', new Set()],
  ['parseHistory', ''],
])('the advice for something that is not a history is: %s', (advice, given) => {
  expect(() => checkOperations(register, given as never)).toThrow(advice);
  expect(() => checkEvents(register, given as never)).toThrow(advice);
  expect(() => checkTransactions(rwRegisterModel, given as never)).toThrow(advice);
});

describe('a file', () => {
  const fields = { client: 1, key: 'k', value: 'a', version: 0 };
  const parse = (model: string, op: string, ...outputs: object[]) => {
    const lines = outputs.map((output, i) =>
      JSON.stringify({ ...fields, op, call: 2 * i, return: 2 * i, output }),
    );
    const { history, warnings } = parseAnnotatedHistory(lines.join('\n'), 'jsonl', models[model]!);
    const all = [...(warnings ?? []), ...(checkOperations(models[model]!, history).warnings ?? [])];
    return { outputs: history.map(({ output }) => output), warnings: all };
  };

  test('may have a message next to an error code, but not a second code', () => {
    const outputsWith = (err: string) =>
      parse('versioned-kv', 'put', { error: 'ErrVersion', err }).outputs;
    expect(outputsWith('wrong version')).toEqual([{ err: 'ErrVersion' }]);
    expect(() => outputsWith('OK')).toThrow('expected one error');
  });

  test.each(['error', 'err', 'Err'])('keeps the error in "%s"', (name) => {
    const output = { [name]: 'ErrVersion' };
    expect(parse('versioned-kv', 'put', output).outputs).toEqual([{ err: 'ErrVersion' }]);
    expect(parse('versioned-kv', 'put', output).warnings).toEqual([]);
  });

  test('gets a warning for a put with another result', () => {
    expect(parse('versioned-kv', 'put', {}, { done: 1 }).warnings).toMatchObject([{ line: 2 }]);
  });

  test('keeps the previous values of appends, unless all are empty', () => {
    const [empty, full] = [{ value: '' }, { value: 'a' }];
    expect(parse('append', 'append', empty, full).outputs).toEqual([empty, full]);
    expect(parse('append', 'append', empty, empty).outputs).toEqual([{}, {}]);
  });

  test.each<[what: string, outputs: object[], warnings: number]>([
    ['the new string', [{ value: 'a' }, { value: 'aa' }], 1],
    ['another field', [{ old: 'b' }], 1],
    ['an acknowledgement', [{ value: 'OK' }], 0],
  ])('does not take %s for the previous value of an append', (_, given, count) => {
    const { outputs, warnings } = parse('append', 'append', ...given);
    expect(outputs).toEqual(given.map(() => ({})));
    expect(warnings).toHaveLength(count);
  });

  test('keeps a key without results in the fast reader', () => {
    const line = {
      id: 1,
      client: 1,
      invoked: 0,
      completed: 1,
      status: 'ok',
      input: call('get')[0],
    };
    expect(siftJsonl(JSON.stringify(line), () => true).history).toHaveLength(1);
  });
});
