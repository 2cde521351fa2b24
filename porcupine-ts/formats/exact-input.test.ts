/** Tests that the parsers never round a number or drop input, which could change a verdict. */
import { describe, expect, test } from 'vitest';
import { checkOperations } from '../check.ts';
import type { AnyModel } from '../model/model.ts';
import { models } from '../models/index.ts';
import type { AnnotatedHistory } from './annotated-history.ts';
import { formatOf, transactionModelOf } from './format-of.ts';
import { parseAnnotatedHistory } from './parse-history.ts';
import { siftJsonl } from './sift-jsonl.ts';

const register = models['cas-register']!;
const custom: AnyModel = { name: 'custom', init: () => 0, step: (state) => state };
const parse = (text: string, model: AnyModel = register): AnnotatedHistory<unknown, unknown> =>
  parseAnnotatedHistory(text, formatOf(text), model);
const verdict = (text: string, model: AnyModel = register): string =>
  checkOperations(model, parse(text, model).history).verdict;

const line = (id: number, call: string, end: string, input: string, output: string): string =>
  `{"id":${id},"client":${id},"invoked":${call},"completed":${end},"status":"ok",` +
  `"input":${input},"output":${output}}\n`;

/** A write of 1 that returns at `end`, and a read of the initial value that is called at `call`. */
const staleRead = (start: string, end: string, call: string, last: string): string =>
  line(1, start, end, '{"op":"write","value":1}', '{}') +
  line(2, call, last, '{"op":"read"}', '{"value":null}');

describe('timestamps that a double cannot hold', () => {
  test.each([
    [
      'nanoseconds since 1970',
      '1700000000000000000',
      '1700000000000000001',
      '1700000000000000002',
      '1700000000000000003',
    ],
    [
      'integers around 2^53',
      '9007199254740991',
      '9007199254740992',
      '9007199254740993',
      '9007199254740994',
    ],
    [
      'a span beyond 2^53',
      '0',
      '9223372036854775805',
      '9223372036854775806',
      '9223372036854775807',
    ],
    [
      'negative integers',
      '-1700000000000000003',
      '-1700000000000000002',
      '-1700000000000000001',
      '1e-7',
    ],
    [
      'seconds with nine decimals',
      '1700000000',
      '1700000000.000000001',
      '1700000000.000000002',
      '1700000000.5',
    ],
  ])('%s keep their order', (_name, a, b, c, d) => {
    expect(verdict(staleRead(a, b, c, d))).toBe('illegal');
    expect(verdict(staleRead(a, c, b, d))).toBe('ok');
    expect(verdict(staleRead(a, b, b, d))).toBe('ok');
  });

  test('operations and annotations are shown as offsets, with a warning', () => {
    const at = (offset: number): string => `170000000000000000${offset}`;
    const annotation = `{"annotation":"crash","tag":"faults","start":${at(4)},"end":${at(6)}}`;
    const parsed = parse(staleRead(at(1), at(2), at(3), at(5)) + annotation);
    expect(parsed.history).toMatchObject([
      { call: 0, return: 1 },
      { call: 2, return: 4 },
    ]);
    expect(parsed.annotations).toMatchObject([{ start: 3, end: 5 }]);
    expect(parsed.warnings?.[0]?.message).toContain(`offsets from ${at(1)}`);
    expect(() => parse(staleRead(at(2), at(1), at(3), at(4)))).toThrow(
      'line 1: the return is before',
    );
  });

  test('the key-by-key reader of versioned histories keeps their order too', () => {
    const at = (offset: number): string => `170000000000000000${offset}`;
    const text =
      line(1, at(1), at(2), '{"op":"put","key":"k","value":"a","version":0}', '{"err":"OK"}') +
      line(2, at(3), at(4), '{"op":"get","key":"k"}', '{"value":"","version":0,"err":"ErrNoKey"}');
    const { history } = siftJsonl(text, () => true);
    expect(checkOperations(models['versioned-kv']!, history).verdict).toBe('illegal');
  });
});

/** For each file format, a function that returns a history of one write followed by one read. */
const FORMATS: Readonly<Record<string, (written: string, read: string) => string>> = {
  jsonl: (written, read) =>
    line(1, '1', '2', `{"op":"write","value":${written}}`, '{}') +
    line(2, '3', '4', '{"op":"read"}', `{"value":${read}}`),
  ...Object.fromEntries(
    Object.entries<(type: string, f: string, value: string) => string>({
      EDN: (type, f, value) => `{:process 0, :type :${type}, :f :${f}, :value ${value}}`,
      'JSON events': (type, f, value) =>
        `{"process": 0, "value": ${value.replace('nil', 'null')}, "type": "${type}", "f": "${f}"}`,
      'history.txt': (type, f, value) => `0\t:${type}\t:${f}\t${value}`,
      'the etcd log': (type, f, value) => `INFO  jepsen.util - 0\t:${type}\t:${f}\t${value}`,
    }).map(([name, event]) => [
      name,
      (written: string, read: string) =>
        [
          event('invoke', 'write', written),
          event('ok', 'write', written),
          event('invoke', 'read', 'nil'),
          event('ok', 'read', read),
        ].join('\n'),
    ]),
  ),
};

test.each(Object.entries(FORMATS))('%s: values beyond 2^53 stay distinct', (_name, write) => {
  expect(verdict(write('9007199254740993', '9007199254740993'))).toBe('ok');
  expect(verdict(write('9007199254740993', '9007199254740992'))).toBe('illegal');
});

test.each(['jsonl', 'EDN', 'JSON events', 'history.txt'])(
  '%s: the nesting limit applies',
  (name) => {
    const deep = '['.repeat(200) + ']'.repeat(200);
    expect(() => parse(FORMATS[name]!(deep, '1'), custom)).toThrow(/^line 1: .*at most 100 deep/);
  },
);

test('the limit on lines applies to EDN', () => {
  expect(() =>
    parse(`[${';\n'.repeat(2_000_001)}{:type :info}]`.replace('[', '{:type :info}')),
  ).toThrow('more than 2000000 lines');
});

describe('Jepsen events in JSON', () => {
  const events = FORMATS['JSON events']!('"a}\\""', '2').split('\n');

  test('a list may be indented, and errors name the line on which the event starts', () => {
    const indented = JSON.stringify(
      events.map((each) => JSON.parse(each) as unknown),
      undefined,
      2,
    );
    expect(parse(indented).history.map(({ metadata }) => metadata)).toEqual([
      { line: 2 },
      { line: 14 },
    ]);
    expect(verdict(indented)).toBe('illegal');
    expect(() => parse(indented.replace('"read"', 'read'))).toThrow('line 14: not JSON');
  });

  test('a truncated file is rejected', () => {
    expect(() => parse(`[${events.join(',\n')}`)).toThrow('line 4: expected an event or "]"');
    expect(() => parse(events.join('\n').slice(0, -3))).toThrow('line 4: expected a closing brace');
  });

  test('the model of transactions is detected', () => {
    expect(transactionModelOf('{"value": [["r", 1, null], ["append", 1, 2]]}')).toBe('list-append');
    expect(transactionModelOf('{:value [[:r 1 nil]]} {:value [[:w 1 2]]}')).toBe('rw-register');
    expect(transactionModelOf(events.join('\n'))).toBeUndefined();
  });
});

describe('events that are not from a numbered process', () => {
  const stale = FORMATS['EDN']!('1', 'nil');

  test.each([':process "reader", ', ':process :n1, ', ''])('are checked with %j', (field) => {
    expect(verdict(stale.replaceAll(':process 0, ', field))).toBe('illegal');
  });

  test('are rejected if they have no process and overlap', () => {
    const call = '{:type :invoke, :f :read}\n';
    expect(() => parse(call + call)).toThrow(/line 2: .* line 1, .*:process/);
  });

  test('are reported with their line if they are skipped', () => {
    const text =
      `${stale}\n{:process :nemesis, :type :invoke, :f :read}\n` +
      `{:type :info, :f :write, :value 2}`;
    expect(parse(text).warnings?.map((each) => each.line)).toEqual([5, 6]);
  });
});

describe('text that continues an error in history.txt', () => {
  const start =
    '0\t:invoke\t:write\t1\n0\t:info\t:write\t1\tindeterminate: timed out\n' +
    '  at a.b (C.java:1)\n"{\n';

  test('is skipped and reported', () => {
    const { history, warnings } = parse(`${start}1\t:invoke\t:read\tnil\n1\t:ok\t:read\t1\n`);
    expect(history).toHaveLength(2);
    expect(warnings).toEqual([
      { line: 3, lastLine: 4, message: 'skipped as the rest of the error on line 2' },
    ]);
  });

  test('is not confused with a damaged event', () => {
    expect(() => parse(`${start}1\t:invok\t:read\tnil\n`)).toThrow('line 5: expected PROCESS');
  });
});

test('a custom model receives the argument and the result of every function', () => {
  const text =
    '0 :invoke :pop nil\n0 :ok :pop 7\n0 :invoke :get :a\n0 :ok :get {:b [true]}\n' +
    '0 :invoke :has 1\n0 :ok :has false';
  expect(parse(text, custom).history.map(({ input, output }) => [input, output])).toEqual([
    [{ op: 'pop', value: null }, { value: 7 }],
    [
      { op: 'get', value: ':a' },
      { value: '{":b":[true]}', data: { ':b': [true] } },
    ],
    [{ op: 'has', value: 1 }, { value: false }],
  ]);
});

test('a mutex may be released by another process, but not acquired twice', () => {
  const call = (process: number, f: string, end = 'ok'): string =>
    `${process} :invoke :${f} nil\n${process} :${end} :${f} nil\n`;
  const mutex = models['mutex']!;
  expect(verdict(call(0, 'acquire', 'info') + call(5, 'release') + call(1, 'acquire'), mutex)).toBe(
    'ok',
  );
  expect(verdict(call(0, 'acquire') + call(1, 'acquire'), mutex)).toBe('illegal');
  expect(verdict(call(0, 'release'), mutex)).toBe('illegal');
});
