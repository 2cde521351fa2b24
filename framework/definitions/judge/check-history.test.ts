import { describe, expect, test } from 'vitest';
import { openRecorded } from '../../../porcupine-ts/formats/recorded/recorded-file.ts';
import { formatOf, models, transactionModels } from '../../../porcupine-ts/index.ts';
import { checkHistory, type HistoryOutcome } from './check-history.ts';
import { readHistoryFile } from './read-history-file.ts';

type Call = readonly [input: object, output?: unknown, more?: object];

function checkText(text: string, name?: string, level?: string): HistoryOutcome {
  const model = { ...models, ...transactionModels }[name ?? 'versioned-kv']!;
  const format = formatOf(text);
  const file =
    format === 'jsonl'
      ? openRecorded(text)
      : { start: text, chunks: [text].values(), warnings: [] };
  const read = readHistoryFile(file, { format, model, isChosen: name !== undefined });
  return checkHistory({
    failed: [],
    ...read,
    whole: undefined,
    level,
    algorithm: 'auto',
    limits: () => ({}),
  });
}

const lines = (rows: readonly object[]): string =>
  rows.map((row) => `${JSON.stringify(row)}\n`).join('');

/** Writes one client's calls as general operations. */
const general = (...calls: Call[]): string =>
  lines(
    calls.map(([input, output, more], id) => {
      const times = { invoked: 2 * id, completed: 2 * id + 1 };
      return { id, client: 1, ...times, status: 'ok', input, output, ...more };
    }),
  );

const flat = (...rows: object[]): string =>
  lines(rows.map((row, i) => ({ client: 1, call: 2 * i, return: 2 * i + 1, key: 'x', ...row })));

const foreign = (...rows: object[]): string =>
  lines(rows.map((row, i) => ({ worker: 1, start: 2 * i, end: 2 * i + 1, key: 'x', ...row })));

const write = (value: string, output: unknown = {}): Call => [
  { op: 'write', key: 'x', value },
  output,
];
const read = (value: unknown): Call => [{ op: 'read', key: 'x' }, { value }];
const PENDING = { status: 'pending', completed: undefined };

describe('a completed operation that cannot be checked', () => {
  test.each<[string, Call]>([
    ['a read without a result', [{ op: 'read', key: 'x' }]],
    ['a read without a key', [{ op: 'read' }, { value: null }]],
    ['a write without a key', [{ op: 'write', value: 'b' }, {}]],
  ])('%s is unknown at any level, and hides no violation', (_, call) => {
    for (const level of ['linearizable', 'sequential']) {
      const outcome = checkText(general(write('a'), call, read('a')), 'register', level);
      expect(outcome).toMatchObject({ verdict: 'unknown', result: { ambiguity: { line: 2 } } });
      expect(Object.values(outcome.levels?.verdicts ?? {})).not.toContain('ok');
    }
    expect(checkText(general(write('a'), call, read('c')), 'register').verdict).toBe('violation');
  });

  test('a cas without a result is unknown, because it may have claimed a success', () => {
    const cas: Call = [{ op: 'cas', key: 'x', from: 'b', to: 'c' }];
    expect(checkText(general(write('a'), cas, read('a')), 'cas-register').verdict).toBe('unknown');
  });

  test.each<[string, Call]>([
    ['a pending read without a key', [{ op: 'read' }, undefined, PENDING]],
    ['a read that reports a timeout', [{ op: 'read', key: 'x' }, { error: 'timeout' }]],
    ['a write without a result', [{ op: 'write', key: 'x', value: 'a' }]],
  ])('%s still passes', (_, call) => {
    expect(checkText(general(write('a'), call, read('a')), 'cas-register').verdict).toBe('pass');
  });
});

describe('a history is vacuous unless a completed operation could contradict the model', () => {
  const put = { op: 'put', key: 'x', value: 'a', version: 0 };
  const txn = (step: unknown[]): Call => [{ op: 'txn', value: [step] }, { value: [step] }];
  test.each<[model: string, without: Call, decisive: Call]>([
    ['register', write('a'), read('a')],
    ['counter', [{ op: 'add', delta: 1 }, {}], [{ op: 'add', delta: 1 }, { value: 2 }]],
    ['versioned-kv', [put, { err: 'ErrMaybe' }], [{ ...put, version: 1 }, { err: 'OK' }]],
    ['mutex', [{ op: 'acquire' }, undefined, PENDING], [{ op: 'acquire' }, {}]],
    ['list-append', txn(['append', 'x', 1]), txn(['r', 'x', [1]])],
  ])('%s', (model, without, decisive) => {
    expect(checkText(general(without), model).verdict).toBe('vacuous');
    expect(checkText(general(without, decisive), model).verdict).toBe('pass');
  });

  test('failed and pending reads do not count', () => {
    const input = { op: 'read', key: 'x' };
    const text = general(
      write('a'),
      [input, undefined, { status: 'failed' }],
      [input, undefined, PENDING],
    );
    expect(checkText(text, 'register')).toMatchObject({
      verdict: 'vacuous',
      failed: 1,
      pending: 1,
    });
  });
});

describe('a write whose line reports a failure', () => {
  const put = (value: string, more?: object): object => ({ op: 'put', value, ...more });
  const get = (value: string): object => ({ op: 'get', output: { value } });
  /** Each layout has a write of "a", a write of "b" with some fields, and a read. */
  const LAYOUTS: Record<string, (more: object, value: string) => HistoryOutcome> = {
    general: (more, value) =>
      checkText(general(write('a'), write('b', more), read(value)), 'register'),
    flat: (more, value) => checkText(flat(put('a'), put('b', more), get(value))),
    'flat with an output': (output, value) =>
      checkText(flat(put('a'), put('b', { output }), get(value))),
    'flat register': (more, value) =>
      checkText(
        flat(
          { op: 'write', value: 'a' },
          { op: 'write', value: 'b', ...more },
          { op: 'read', value },
        ),
      ),
    foreign: (more, value) => checkText(foreign(put('a'), put('b', more), get(value))),
  };

  describe.each(Object.entries(LAYOUTS))('%s', (layout, check) => {
    test.each([
      [{ error: 'rejected' }, 'pass', 'violation'],
      [{ error: 'timeout' }, 'pass', 'pass'],
      [{ error: 'ErrWrongLeader' }, 'pass', 'unknown'],
      [{ result: 'conflict' }, 'pass', 'unknown'],
      [{ error: '' }, 'violation', 'pass'],
      [{ result: 'OK' }, 'violation', 'pass'],
      [{ result: 'a' }, 'violation', 'pass'],
      [{ result: 'rev-7', ok: true }, 'violation', 'pass'],
    ])('after %j, the old value is a %s and the new one a %s', (more, ...verdicts) => {
      expect([check(more, 'a').verdict, check(more, 'b').verdict]).toEqual(verdicts);
    });

    test.each([{ result: 'stale' }, ...(layout === 'foreign' ? [{ ok: false }] : [])])(
      '%j is refused',
      (more) => {
        expect(() => check(more, 'b')).toThrow(/^line 2: .* does not say whether/);
      },
    );
  });

  test.each([
    ['written', 'written'],
    ['rev-1', 'rev-2'],
  ])('the results %j and %j of all puts are no failures', (first, second) => {
    const puts = [put('a', { output: first }), put('b', { output: second })];
    expect(checkText(flat(...puts, get('b'))).verdict).toBe('pass');
  });

  test("a model's own field keeps its meaning", () => {
    const cas = (from: string): Call => [{ op: 'cas', key: 'x', from, to: 'c' }, { ok: false }];
    expect(checkText(general(write('a'), cas('b')), 'cas-register').verdict).toBe('pass');
    expect(checkText(general(write('a'), cas('a')), 'cas-register').verdict).toBe('violation');
  });

  test("is pending in a run's saved history, which must open", () => {
    const header = '{"kind":"history","format":1,"model":"register"}\n';
    const text = header + general(write('a'), write('b', { ok: false }), read('a'));
    expect(checkText(text, 'register')).toMatchObject({ verdict: 'pass', pending: 1 });
  });

  test("is refused in Jepsen's :ok event", () => {
    const text =
      '{:type :invoke, :f :write, :value 1, :process 0}\n' +
      '{:type :ok, :f :write, :value 1, :process 0, :error :rejected}\n';
    expect(() => checkText(text, 'register')).toThrow(/^line 2: .*:fail/);
  });
});

test.each(['5e-05', '5.0E-5', '5.0000000000000004e-05'])('a table may have the time %s', (time) => {
  const table = (call: string): string =>
    'client,call,return,op,key,value,output\n' +
    `1,0,${time},put,x,a,\n2,${call},1,get,x,,\n2,2,3,get,x,,a\n`;
  expect(checkText(table('0.00004')).verdict).toBe('pass');
  expect(checkText(table('0.00006')).verdict).toBe('violation');
});
