import { describe, expect, test } from 'vitest';
import {
  type AnyModel,
  checkConsistency,
  checkOperations,
  checkOperationsAsync,
  checkTransactions,
  ILLEGAL,
  type Model,
  models,
  openMaybe,
  parseAnnotatedHistory,
  parseHistory,
  rwRegisterModel,
  versionedKvModel,
} from '../../index.ts';
import { plainStoreOf } from '../plain-store.ts';
import { openRecorded, readRecorded } from './recorded-file.ts';

const register = models['register']!;
const NEVER = 2 ** 63;

const jsonl = (lines: readonly object[]): string =>
  lines.map((one) => `${JSON.stringify(one)}\n`).join('');
const flat = (...lines: object[]): string =>
  jsonl(lines.map((one, i) => ({ client: 1, call: 10 * i, return: 10 * i + 5, ...one })));
const foreign = (...lines: object[]): string =>
  jsonl(lines.map((one, i) => ({ proc: 1, start: 10 * i, end: 10 * i + 5, ...one })));
const put = (value: unknown, more?: object): object => ({ op: 'put', key: 'k', value, ...more });
const get = (output: unknown, more?: object): object => ({ op: 'get', key: 'k', output, ...more });
const numbered = (k: number): object => ({ key: undefined, k });

const parsed = (text: string, model = register) => parseHistory(text, 'jsonl', model);
const check = (text: string, model = register) => checkOperations(model, parsed(text, model));
const warningsOf = (text: string): string[] =>
  (parseAnnotatedHistory(text, 'jsonl', models['cas-register']!).warnings ?? [])
    .filter(({ isDescription }) => !isDescription)
    .map(({ line, message }) => `${line}: ${message}`);

describe.each<[string, (read: string) => string, number, string]>([
  [
    'a number in k',
    (read) =>
      flat(put('a', numbered(1)), put('b', numbered(read === 'a' ? 2 : 1)), get(read, numbered(1))),
    3,
    '"k" may be the key',
  ],
  [
    'a result next to a value',
    (value) => flat(put('a'), put('b'), get(undefined, { value, out: 'b' })),
    3,
    '"out" may be the result',
  ],
  [
    'a counter',
    (read) => flat(put('a', { pending: 0 }), put('b', { pending: 1 }), get(read)),
    2,
    '"pending" may say',
  ],
  [
    'a timeout next to a result',
    (read) => flat(put('a'), put('b', { timeout: true, output: { ok: true } }), get(read)),
    2,
    '"timeout" may say',
  ],
  [
    'a value next to a null output',
    (read) =>
      flat(put('b'), get(null, { value: 'b', ...(read === 'b' && { call: 1, client: 2 }) })),
    2,
    'only the expected value',
  ],
  [
    'a result at the largest integer',
    (read) => flat(put('a'), put('b'), get(read, { return: NEVER }), put('c')),
    3,
    'the largest integer in "return"',
  ],
])('a file with %s', (_, file, line, text) => {
  test('passes if both readings do', () => expect(check(file('b')).verdict).toBe('ok'));

  test('is unknown if only the first reading passes', async () => {
    const history = parsed(file('a'));
    const ambiguity = { line, message: expect.stringContaining(text) };
    const expected = { verdict: 'unknown', reason: 'ambiguous', ambiguity };
    expect(checkOperations(register, history)).toMatchObject(expected);
    expect(checkOperations(register, history).linearization).toBeUndefined();
    expect(await checkOperationsAsync(register, [...history])).toMatchObject(expected);
    expect(checkConsistency(register, history)).toMatchObject(expected);
  });

  test('is unknown if the caller has converted its operations', () => {
    const own: Model<unknown, unknown[], unknown> = {
      name: 'own',
      init: () => register.init(),
      step: (state, [input], output) => register.step(state, input, output),
      partitionKey: ([input]) => register.partitionKey!(input),
    };
    const history = parsed(file('a')).map((one) => ({ ...one, input: [one.input] }));
    const { reason, ambiguity } = checkOperations(own, history);
    expect(reason).toBe('ambiguous');
    expect(ambiguity?.message).toContain('Only the first reading could be checked');
  });
});

test('an outcome next to an error holds only if the error would pass too', () => {
  const stored = { value: 'a', version: 1 };
  const file = (outcome: string, error: string, ...reads: object[]): string =>
    flat(put('a', { version: 0, outcome, output: { error } }), ...reads.map((one) => get(one)));
  const absent = { value: '', version: 0, error: 'ErrNoKey' };
  const late = parseHistory(file('maybe', 'ErrMaybe', absent, stored), 'jsonl', versionedKvModel);
  expect(checkOperations(versionedKvModel, late).reason).toBe('ambiguous');
  expect(checkOperations(versionedKvModel, openMaybe(late)).verdict).toBe('ok');
  expect(check(file('fail', 'OK', absent), models['versioned-kv']).reason).toBe('ambiguous');
  expect(check(file('unknown', 'timeout', absent), models['versioned-kv']).verdict).toBe('ok');
});

test.each([
  ['a known outcome', foreign(put('a'), put('b', { status: 'timeout' }), get('a'))],
  ['a true flag', flat(put('a'), put('b', { pending: true }), get('a'))],
  ['a number next to an error', flat(put('a'), put('b', { pending: 1, err: 'EOF' }), get('a'))],
  [
    'a placeholder at the largest integer',
    flat(put('a', { output: '' }), get('', { return: NEVER })),
  ],
  ['an empty value next to a result', flat(put('a'), get(undefined, { value: '', out: 'a' }))],
])('%s is no weak guess', (_, text) => {
  expect(check(text, models['cas-register']).verdict).toBe('ok');
  expect(warningsOf(text)).toEqual([]);
});

test.each([
  [flat(put('a'), get({ value: null }, { return: NEVER })), /^2: the empty result/],
  [flat(put('a', { output: null }), get(null, { value: 'a' })), /^2: the read has different/],
  ['call,return,op,value,output\n0,1,put,a,\n2,3,get,a,\n', /^3: the read has different/],
])('a guess that ordinary files need only warns: %#', (text, warning) => {
  expect(check(text).verdict).toBe('ok');
  expect(warningsOf(text)).toEqual([expect.stringMatching(warning)]);
});

test.each([put('b', { output: 'timeout', timeout: true }), get('unknown', { return: NEVER })])(
  'a word for an unknown outcome is not a real result: $output',
  (pending) => {
    const file = openRecorded(flat(put('a'), pending, get('a', { client: 2 })));
    const { history } = readRecorded(file, undefined, (lines) => plainStoreOf(lines)!.parse());

    expect(checkOperations(register, history).verdict).toBe('ok');
  },
);

test('an empty value next to an unread field is not an omitted one', () => {
  const lost = get(undefined, { value: '', retries: 1 });
  const { history } = readRecorded(
    openRecorded(foreign(put('a'), get('a'), lost)),
    undefined,
    (lines) => plainStoreOf(lines)!.parse(),
  );
  expect(checkOperations(register, history).verdict).toBe('illegal');
});

test('a history can fail only under two second readings together', () => {
  const never = get('a', { return: NEVER, pending: 0 });
  const { ambiguity } = check(flat(put('a', { pending: 0 }), put('b', { pending: 1 }), never));
  expect(ambiguity?.message).toMatch(/"pending" may say .* in line 3, the largest integer/);
});

test('a second reading that is malformed gives a warning', () => {
  const { verdict, warnings } = check(
    flat(put('a', { pending: 1, return: 99 }), put('b', { pending: 0 })),
  );
  expect([verdict, warnings]).toEqual([
    'ok',
    [expect.stringMatching(/^line 1: .* Only the first/)],
  ]);
});

test('the second reading keeps the order of long timestamps', () => {
  const long = (text: string): string =>
    text.replaceAll(/(?<="(?:call|return)":)\d\d?\b/g, (time) => `17${time.padStart(17, '0')}`);
  const verdictOf = (read: string): string =>
    check(long(flat(put('a'), put('b'), get(read, { return: NEVER }), put('c')))).verdict;
  expect(['a', 'b', 'c'].map(verdictOf)).toEqual(['unknown', 'ok', 'ok']);
});

test.each([foreign(put('a'), get('a'), get(undefined)), flat(put('a'), get('a'), get(undefined))])(
  'a read without a value is no pass after a write: %#',
  (text) => {
    expect(check(text, models['cas-register'])).toMatchObject({
      verdict: 'unknown',
      ambiguity: { line: 3 },
    });
  },
);

test('a guess applies only to the operations of its file that the history still has', () => {
  const late = parsed(flat(put('a'), get('b', { return: NEVER })));
  const other = parsed(foreign(put('c', { proc: 2, key: 'j' }), get('c', { proc: 2, key: 'j' })));
  expect(checkOperations(register, [...other, ...late]).ambiguity?.line).toBe(2);
  expect(checkOperations(register, [...other, late[0]!]).verdict).toBe('ok');
  expect(structuredClone(late)).toHaveLength(2);
});

test('a weaker level holds if it does under both readings', () => {
  const text = flat(put('a', { pending: 0 }), put('b', { pending: 1 }), get('a', { client: 2 }));
  expect(checkConsistency(register, parsed(text), { level: 'sequential' }).verdict).toBe('ok');
  expect(checkConsistency(register, parsed(text))).toMatchObject({ level: 'sequential' });
});

test("a result at the largest integer counts for transactions and for a user's model", () => {
  const txn = (read: unknown): string =>
    flat(
      { op: 'txn', value: [['w', 'x', 1]], output: { value: [['w', 'x', 1]] } },
      {
        op: 'txn',
        value: [['r', 'x', null]],
        output: { value: [['r', 'x', read]] },
        return: NEVER,
      },
    );
  const verdictOf = (read: unknown): string =>
    checkTransactions(rwRegisterModel, parseHistory(txn(read), 'jsonl', rwRegisterModel)).verdict;
  expect([1, 2, null].map(verdictOf)).toEqual(['ok', 'unknown', 'ok']);
  const own: AnyModel = {
    name: 'own',
    init: () => 0,
    step: (state, _input, output) => (output === 'wrong' ? ILLEGAL : state),
  };
  expect(check(foreign({ op: 'ask', out: 'wrong', end: NEVER }), own).reason).toBe('ambiguous');
});

test('each error of unknown meaning is quoted with its count', () => {
  const errors = [
    'i/o timeout',
    'redis: nil',
    'dial s1: refused',
    'redis: nil',
    'dial s2: refused',
  ];
  expect(warningsOf(foreign(put('a'), ...errors.map((error) => get('', { error }))))).toEqual([
    expect.stringMatching(/^3: 2 reads with the error "redis: nil" were not checked/),
    expect.stringMatching(/^4: 2 reads with the error "dial s1: refused"/),
  ]);
});

test.each(['preset', 'timeout_ms'])('an error that names the key %s is still quoted', (key) => {
  const errors = [`get ${key}: i/o timeout`, `no entry for ${key}`];
  const lines = [put('a', { key }), ...errors.map((error) => get('', { key, error }))];
  expect(warningsOf(foreign(...lines))).toEqual([
    expect.stringContaining(`3: 1 read with the error "no entry for ${key}" was not checked`),
  ]);
});

test('every ignored field that could be the key is named', () => {
  const inputs = ['x', 'y', 'x'].map((name) => ({ op: 'write', value: 1, name }));
  const general = inputs.map((input, id) => ({
    id,
    client: id,
    invoked: 0,
    status: 'pending',
    input,
  }));
  const advice = (name: string): string =>
    `1: the field "${name}" was not read. If it holds the key, name it "key"`;
  expect(warningsOf(jsonl(general))).toEqual([advice('name')]);
  const lines = inputs.map((one, seq) => ({ ...one, seq, id: one.name }));
  expect(warningsOf(foreign(...lines))).toEqual([advice('name'), advice('id')]);
  expect(() => parsed(flat(...lines))).toThrow('If it holds the key');
});

test.each([
  ['a', 'a ', 'in spaces or quotes'],
  [1, '1.0', 'as the spelling of a number'],
  ['007', 7, 'as the spelling of a number'],
  ['9007199254740993', '9007199254740992', undefined],
  ['a', 'b', undefined],
])('a violation says how the written %j differs from %j', (written, read, difference) => {
  const history = parsed(flat(put(written), get(read)));
  const expected = difference && [expect.stringMatching(`^line 2: .*${difference} .* line 1`)];
  expect(checkOperations(register, history).warnings).toEqual(expected);
  expect(checkConsistency(register, history, { level: 'causal' }).warnings).toEqual(expected);
});

describe.each([
  ['other names', (error: string) => foreign(put('a'), get('a'), get(undefined, { error }))],
  ['our names', (error: string) => flat(put('a'), get('a'), get({ error }))],
])("a read's error under %s", (_, file) => {
  const verdictOf = (error: string): string => {
    const { model, history } = readRecorded(openRecorded(file(error)), undefined, (lines) => {
      const store = plainStoreOf(lines)!;
      return { ...store.parse(), model: store.model };
    });
    return checkOperations(model, history).verdict;
  };

  test.each([
    'leveldb: not found',
    'redis: nil',
    'no such key',
    'rpc error: code = NotFound desc = no value',
    'key "timeout" does not exist',
    'key k not found',
    'get k: redis: nil',
    'no such key in the bucket',
    'no such key /app/k at revision 3',
    'no key named k',
    'zk: node does not exist',
  ])('is a weak guess if it is %s', (error) => expect(verdictOf(error)).toBe('unknown'));

  test.each([
    'leader not found',
    'lookup db: no such host',
    'leader: nil',
    'deadline exceeded',
    'node not found',
    'no keyspace has been specified',
    'No such keystore: client.jks',
    'ssh: unknown key type',
    'call failed: <nil>',
    'status=503, body=null',
  ])('leaves it unchecked if it is %s', (error) => expect(verdictOf(error)).toBe('ok'));
});

describe('a put with a word as its result', () => {
  const file = (first: unknown, result: unknown, more?: object): string =>
    foreign(put('a', { result: first }), put('b', { result, ...more }), {
      ...get(undefined),
      result: 'b',
    });

  test.each([
    ['ok', 'conflict'],
    ['STORED', 'NOT_STORED'],
    ['inserted', 'conflict'],
  ])('is refused if others have %s, and it has %s', (first, word) => {
    expect(() => check(file(first, word))).toThrow(`line 2: "${word}" does not say`);
    const verdicts = ['ok', 'fail', 'unknown'].map(
      (outcome) => check(file(first, undefined, { outcome })).verdict,
    );
    expect(verdicts).toEqual(['ok', 'illegal', 'ok']);
  });

  test.each([
    ['ok', 'stored'],
    ['ok', 'Updated'],
    ['inserted', 'updated'],
    ['created', 'replaced'],
    ['added', 'overwritten'],
    ['ok', '17'],
    ['ok', 'a'],
    ['v1', 'v2'],
  ])('is applied if others have %s, and it has %s', (first, word) => {
    expect(check(file(first, word)).verdict).toBe('ok');
  });

  test('is not refused if its line states the outcome, or has no return time', () => {
    const verdicts = [{ status: 'ok' }, { status: 'fail' }, { end: null }, { ok: true }].map(
      (more) => check(file('ok', 'merged', more)).verdict,
    );

    expect(verdicts).toEqual(['ok', 'illegal', 'ok', 'ok']);
  });
});

test('a flat read without a result is not checked, unless another field may be the result', () => {
  const write = { op: 'write', value: 1 };

  expect(parsed(flat(write, { op: 'read' }))[1]).toMatchObject({ return: 15, output: undefined });
  expect(() => parsed(flat(write, { op: 'read', answer7: 1 }))).toThrow('an object with "value"');
});

test('a cas with the status 404 has not swapped', () => {
  const cas = { op: 'cas', key: 'k', from: 'x', to: 'y', status: 404 };
  const history = (value: unknown): string => foreign(cas, get(value, { status: 200 }));
  const verdictOf = (value: unknown): string =>
    check(history(value), models['cas-register']).verdict;

  expect([verdictOf(null), verdictOf('y')]).toEqual(['ok', 'illegal']);
});
