import { describe, expect, test } from 'vitest';
import { checkOperations } from '../check.ts';
import { checkTransactions } from '../levels/transactions/check-transactions.ts';
import type { AnyIsolationLevel } from '../levels/transactions/isolation-level.ts';
import { models } from '../models/index.ts';
import { listAppendModel } from '../models/transactions.ts';
import { formatOf } from './format-of.ts';
import { parseAnnotatedHistory, parseHistory } from './parse-history.ts';

function check(text: string, name: string): { verdict: string; warnings: string } {
  const { history, warnings = [] } = parseAnnotatedHistory(text, formatOf(text), models[name]!);
  const { verdict } = checkOperations(models[name]!, history);
  return { verdict, warnings: warnings.map(({ message }) => message).join('\n') };
}

describe('a history without calls', () => {
  const isolation = (level: AnyIsolationLevel, ...events: string[]): object => {
    const { history, failed } = parseAnnotatedHistory(events.join('\n'), 'jepsen', listAppendModel);
    return checkTransactions(listAppendModel, history, { level, failed });
  };
  const append = '{:process 0, :type :ok, :value [[:append [:a 1] {:id 7}]]}';
  const read = (process: number, list: string): string =>
    `{:process ${process}, :type :ok, :value [[:r [:a 1] ${list}]]}`;

  test('leaves the real-time levels undecided', () => {
    expect(isolation('strict-serializable', append, read(1, '[]'), read(1, '[]'))).toMatchObject({
      verdict: 'unknown',
      reason: 'untimed',
      level: 'serializable',
    });
  });

  test('keeps the order of each client', () => {
    const level = 'strong-session-snapshot-isolation';
    expect(isolation(level, append, read(1, '[]'))).toMatchObject({ verdict: 'ok' });
    expect(isolation(level, append, read(0, '[]'))).toMatchObject({
      verdict: 'illegal',
      anomalies: [{ kind: 'G-single-process', elle: 'G-single-item-process' }],
    });
  });

  test('may have failed transactions, which only read uncommitted may read', () => {
    const events = [append.replace(':ok', ':fail'), read(1, '[{:id 7}]')];
    expect(isolation('read-uncommitted', ...events)).toMatchObject({
      verdict: 'ok',
      level: 'read-uncommitted',
      anomalies: [{ kind: 'G1a' }],
    });
  });

  test('is rejected for a model of linearizability', () => {
    expect(() => check('0 :ok :write 1', 'register')).toThrow('has no :invoke events');
  });
});

describe('a drain', () => {
  const enqueues = [1, 2, 3].map((n) => `0 :invoke :enqueue ${n}\n0 :ok :enqueue ${n}`);
  const drain = (...events: string[]): ReturnType<typeof check> =>
    check([...enqueues, '1 :invoke :drain nil', ...events].join('\n'), 'queue');

  test.each([
    ['[1 2 3]', 'ok'],
    ['[1 2]', 'illegal'],
    ['[2 1 3]', 'illegal'],
    ['[1 2 3 3]', 'illegal'],
  ])('that returns %s is %s', (elements, verdict) => {
    expect(drain(`1 :ok :drain ${elements}`)).toEqual({ verdict, warnings: '' });
  });

  test('may share the elements with a concurrent one', () => {
    const withOther = (elements: string): object =>
      drain('2 :invoke :drain nil', '1 :ok :drain [1 3]', `2 :ok :drain ${elements}`);
    const warnings = expect.stringContaining('order of its elements is compared only');
    expect(withOther('[2]')).toEqual({ verdict: 'ok', warnings });
    expect(withOther('[]')).toEqual({ verdict: 'illegal', warnings });
  });

  test('does not pass next to a concurrent one if its elements are out of order', () => {
    const others = ['2 :invoke :drain nil', '2 :ok :drain [2]'];
    expect(drain(...others, '1 :ok :drain [3 1]').verdict).toBe('unknown');
  });

  test('may list concurrently enqueued elements in either order', () => {
    const events = [
      '0 :invoke :enqueue 1, 1 :invoke :enqueue 2, 0 :ok :enqueue 1, 1 :ok :enqueue 2',
      '0 :invoke :drain nil, 1 :invoke :drain nil, 0 :ok :drain [2 1], 1 :ok :drain []',
    ];
    expect(check(events.join(', ').replaceAll(', ', '\n'), 'queue').verdict).toBe('ok');
  });

  test('may have removed elements if it timed out, but not if it failed', () => {
    const rest = ['2 :invoke :drain nil', '2 :ok :drain [3]'];
    expect(drain('1 :info :drain nil', ...rest).verdict).toBe('ok');
    expect(drain('1 :fail :drain nil', ...rest).verdict).toBe('illegal');
  });
});

describe('times that contradict the order of the events', () => {
  /** The file has the read's call before the write's return, which is at time 20. */
  const log = (time: number, value: string): string =>
    [
      '{:process 0, :type :invoke, :f :write, :value 1, :time 10}',
      `{:process 1, :type :invoke, :f :read, :value nil, :time ${time}}`,
      '{:process 0, :type :ok, :f :write, :value 1, :time 20}',
      `{:process 1, :type :ok, :f :read, :value ${value}, :time 40}`,
    ].join('\n');

  test.each([
    [30, 'nil', 'unknown'],
    [30, '1', 'ok'],
    [20, 'nil', 'ok'],
  ])('a read at time %d of %s is %s', (time, value, verdict) => {
    expect(check(log(time, value), 'register').verdict).toBe(verdict);
    const model = models['register']!;
    const converted = parseHistory(log(time, value), 'jepsen', model).map((one) =>
      Object.assign(one, { input: structuredClone(one.input) }),
    );
    expect(checkOperations(model, converted).verdict).toBe(verdict);
  });
});

test('other log messages do not change the meaning of a failed compare-and-set', () => {
  const events = [':invoke :write 1', ':ok :write 1', ':invoke :cas [1 2]', ':fail :cas [1 2]'];
  const log = events.map((event) => `INFO  jepsen.util - 0 ${event}`);
  const other = 'INFO  jepsen.core - Worker 0 starting';
  for (const lines of [log, [other, ...log], [...log, other]]) {
    expect(check(lines.join('\n'), 'cas-register')).toEqual({
      verdict: 'illegal',
      warnings: expect.stringContaining('checked as a comparison that failed'),
    });
  }
  expect(check(`${log.join('\n')} :no-leader`, 'cas-register').verdict).toBe('ok');
});

test('a workload without a model is named', () => {
  const text = '0 :invoke :read nil\n1 :invoke :broadcast 5';
  expect(() => check(text, 'set')).toThrow('line 2: :broadcast belongs to the broadcast workload');
});

describe('line ends and commas', () => {
  const line = (call: number): string =>
    `{"client": 1, "call": ${call}, "op": "put", "key": "a,}", "value": "", "version": 0}`;

  test.each([
    ['versioned-kv', [line(1), line(2)]],
    ['register', ['0 :invoke :write 1', '0 :ok :write 1']],
    ['register', ['; a comment', '{:process 0, :type :invoke, :f :write, :value 1}']],
  ])('CR is read like LF: %s %j', (name, lines) => {
    const parse = (text: string): unknown =>
      parseAnnotatedHistory(text, formatOf(text), models[name]!);
    expect(parse(lines.join('\r'))).toEqual(parse(lines.join('\n')));
  });

  test.each([
    [`${line(1)}\n${line(2)},\n`, 2],
    [`${line(1)}\n${line(2).replace(/}$/, ',}')}\n`, 2],
    ['[{"type": "invoke",\n"process": 0,\n"f": "read",\n}]', 3],
  ])('a trailing comma is named: %j', (text, number) => {
    const message = `line ${number}: not JSON: remove the trailing comma`;
    expect(() => check(text, 'versioned-kv')).toThrow(message);
  });
});

describe('a write whose :invoke has nil', () => {
  const edn = (events: string[]): string =>
    events
      .map((event) =>
        event.replace(/^(\S+) (\S+) (\S+) (.*)/, '{:process $1, :type :$2, :f :$3, :value $4}'),
      )
      .join('\n');
  const late = ['0 invoke write nil', '0 ok write 5'];
  const read = (value: string): string[] => ['1 invoke read nil', `1 ok read ${value}`];
  const keyed = ['0 invoke write [:k nil]', '0 ok write [:k 5]', '1 invoke read [:k nil]'];

  test.each([
    [[...late, ...read('5')], 'ok'],
    [[...late, ...read('nil')], 'illegal'],
    [['0 invoke write nil', '0 ok write nil', ...read('nil')], 'ok'],
    [[...keyed, '1 ok read [:k 5]'], 'ok'],
    [[...keyed, '1 ok read [:k nil]'], 'illegal'],
    [[...late, '2 invoke write nil', '2 info write 6', ...read('6')], 'ok'],
    [[...late, '2 invoke write nil', '2 info write nil', ...read('5')], 'ok'],
    [[...late, '2 invoke write nil', '2 info write nil', ...read('nil')], 'unknown'],
  ])('takes the value of its completion: %j', (events, verdict) => {
    expect(check(edn(events), 'register').verdict).toBe(verdict);
  });
});

test('bytes that are not UTF-8 reject only a line that is used', () => {
  const parse = (value: string, message: string) =>
    parseHistory(
      `INFO jepsen.util - 0 :invoke :write "${value}"\nINFO ${message}`,
      'jepsen',
      models['register']!,
    );
  expect(parse('a\uFFFD', 'done \uDCFF')).toHaveLength(1);
  expect(() => parse('a\uDCFF', 'done')).toThrow('line 1: not UTF-8');
});
