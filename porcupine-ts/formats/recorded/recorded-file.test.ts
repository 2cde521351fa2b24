import { describe, expect, test } from 'vitest';
import {
  type AnnotatedHistory,
  type AnyModel,
  checkOperations,
  models,
  parseAnnotatedHistory,
  parseHistory,
} from '../../index.ts';
import { formatOf } from '../format-of.ts';
import { parseIsoTime } from '../iso-time.ts';
import { parseAnnotatedJsonl } from '../jsonl.ts';
import { plainStoreOf } from '../plain-store.ts';
import { openRecorded, readRecorded } from './recorded-file.ts';

const register = models['register']!;

/** Checks a file as the command does without `--model`. Each note starts with its line. */
function check(text: string): { verdict: string; notes: string } {
  const { model, history, warnings } = readRecorded(openRecorded(text), undefined, (chunks) => {
    const seen = [...chunks];
    const plain = plainStoreOf(seen.values());
    const model = plain?.model ?? models['versioned-kv']!;
    return { ...(plain?.parse() ?? parseAnnotatedJsonl(seen, model)), model };
  });
  return {
    verdict: checkOperations(model, history).verdict,
    notes: notesOf({ warnings: warnings ?? [] }),
  };
}

const notesOf = ({ warnings = [] }: Pick<AnnotatedHistory<unknown, unknown>, 'warnings'>): string =>
  warnings.map(({ line = '-', message }) => `${line}: ${message}`).join('\n');

const jsonl = (lines: readonly object[]): string =>
  lines.map((one) => `${JSON.stringify(one)}\n`).join('');
const flat = (...lines: object[]): string =>
  jsonl(lines.map((one, i) => ({ client: 1, call: 10 * i, return: 10 * i + 5, ...one })));
const foreign = (...lines: object[]): string =>
  jsonl(lines.map((one, i) => ({ proc: 1, start: 10 * i, end: 10 * i + 5, ...one })));
const put = (value: unknown, more?: object): object => ({ op: 'put', key: 'k', value, ...more });
const get = (output: unknown, more?: object): object => ({ op: 'get', key: 'k', output, ...more });

/** Writes `a`, then `b`, and then reads a value, in a recorder's layout. */
type Layout = (isWrite: boolean, value: string, time: number) => object;
const linesOf = (layout: Layout, read: string): object[] => [
  layout(true, 'a', 1),
  layout(true, 'b', 3),
  layout(false, read, 5),
];

const LAYOUTS: Record<string, Layout> = {
  'suffixes and capitals': (isWrite, Value, t) => ({
    ClientID: 1,
    CallNs: t,
    ReturnNs: t + 1,
    Kind: isWrite ? 'SET' : 'Get',
    Key: 'k',
    Value,
  }),
  'every field on every line': (isWrite, value, t) => ({
    proc: 0,
    inv: t,
    ret: t + 1,
    f: isWrite ? 'write' : 'read',
    arg: isWrite ? value : '',
    out: isWrite ? '' : value,
    ok: true,
  }),
  'nested arguments': (isWrite, value, t) => ({
    client_id: 1,
    call: t,
    return: t + 1,
    input: { op: isWrite ? 'put' : 'get', key: 'k', value: isWrite ? value : '' },
    output: { Value: isWrite ? '' : value },
  }),
  'a result next to a status': (isWrite, value, t) => ({
    invoked: t,
    completed: t + 1,
    type: isWrite ? 'put' : 'get',
    key: 7,
    status: 'ok',
    ...(isWrite ? { value } : { result: value }),
  }),
  'a result that is the outcome': (isWrite, value, t) => ({
    client: 1,
    start_time: t,
    end_time: t + 1,
    op: isWrite ? 'put' : 'get',
    key: 'k',
    value,
    result: 'ok',
  }),
  'ISO times that differ by nanoseconds': (isWrite, value, t) => ({
    client: 1,
    start: `2024-02-29T23:59:59.00000000${t}Z`,
    end: `2024-03-01T01:59:59.00000000${t + 1}+02:00`,
    op: isWrite ? 'put' : 'get',
    key: 'k',
    value,
  }),
};

describe.each(Object.entries(LAYOUTS))('a file with %s', (_, layout) => {
  test.each([
    ['lines', jsonl],
    ['an array', (lines: object[]) => JSON.stringify(lines)],
    ['an object', (ops: object[]) => JSON.stringify({ nodes: ['s0'], ops })],
    ['an indented object', (ops: object[]) => JSON.stringify({ meta: { ops: [1] }, ops }, null, 1)],
  ])('is read from %s', (_name, write) => {
    for (const [read, verdict] of [
      ['b', 'ok'],
      ['a', 'illegal'],
    ] as const) {
      const text = write(linesOf(layout, read));
      expect(check(text).verdict).toBe(verdict);
      expect(checkOperations(register, parseHistory(text, 'jsonl', register)).verdict).toBe(
        verdict,
      );
    }
  });
});

test('one line names the fields that were read as others, and those that were ignored', () => {
  expect(check(foreign({ kind: 'set', key: 'k', arg: 1, node: 's0' })).notes.split('\n')[0]).toBe(
    '-: the check read "proc" as client, "start" as call, "end" as return, "kind" as op, ' +
      '"arg" as value, "set" as put; ignored "node"',
  );
});

test('the operations of an enclosed list keep their lines', () => {
  const text = `{"seed": 1,\n"ops": [\n${flat(put('a')).trim()}\n]}`;
  expect(parseHistory(text, 'jsonl', register)).toMatchObject([{ metadata: { line: 3 } }]);
});

describe.each([flat, foreign])('the second of two puts, in a file that is %o,', (file) => {
  const verdicts = (more: object): string[] =>
    ['a', 'b'].map((read) => check(file(put('a'), put('b', more), get(read))).verdict);
  test.each([
    [{ outcome: 'unknown' }, 'ok', 'ok'],
    [{ indeterminate: true, ok: false }, 'ok', 'ok'],
    [{ output: { unknown: true } }, 'ok', 'ok'],
    [{ [file === flat ? 'return' : 'end']: 2 ** 63 }, 'ok', 'ok'],
    [{ outcome: 'fail', error: 'context deadline exceeded' }, 'ok', 'ok'],
    [{ status: 'Refused' }, 'ok', 'illegal'],
    [{ result: 'fail' }, 'ok', 'illegal'],
    [{ status: 'ok', indeterminate: false }, 'illegal', 'ok'],
  ])('has %j', (more, ...expected) => expect(verdicts(more)).toEqual(expected));
});

test.each<[string, string, string, string]>([
  ['a delete', flat(put('a'), { op: 'delete', key: 'k' }, get(null)), 'ok', 'as a put of null'],
  [
    'a lost delete',
    flat(put('a'), { op: 'DEL', key: 'k', output: false }, get('a')),
    'illegal',
    'DEL',
  ],
  [
    'a delete among appends',
    flat({ op: 'append', key: 'k', value: 'a' }, { op: 'del', key: 'k' }, get('')),
    'ok',
    'put of ""',
  ],
  [
    'a cas among puts',
    foreign(put(1), { op: 'cas', key: 'k', old: 1, new: 2, ok: false }),
    'illegal',
    'cas-register',
  ],
  ['a word for an absent key', foreign(get('NotFound'), put('a')), 'ok', '"NotFound" as an absent'],
  ['that word as a value', foreign(get('NotFound'), put('NotFound')), 'illegal', 'as call'],
  [
    'a flag for an absent key',
    foreign(put(0), get(0, { found: false })),
    'illegal',
    '"found": false',
  ],
  ['an error', foreign(put('a'), put('b', { err: 'EOF' }), get('a')), 'ok', '"err" as pending'],
  ['an unread part of a result', flat(put(0), get({ value: 0, hit: false })), 'ok', '"output.hit"'],
  ['a read that timed out', foreign(put('a'), get('timeout')), 'ok', '"timeout" as pending'],
  [
    'a placeholder as output',
    flat(put(1), get('ok', { value: 1 })),
    'ok',
    '2: the read has different',
  ],
  [
    'an invented value',
    flat(get(null, { value: 7 }), put(1)),
    'illegal',
    '1: the read has different',
  ],
  ['a stored "ok"', flat(put('ok'), get('ok', { value: '' })), 'ok', 'plain store'],
  [
    'an unread outcome',
    flat(put('a'), put('b', { how: 'timeout' }), get('a')),
    'illegal',
    '2: the field "how" was not read',
  ],
  [
    'another name next to ours',
    flat(put('a'), get('a', { out: 'b' })),
    'ok',
    '2: the field "out" was not read',
  ],
  [
    'two results in a flat file',
    flat(put('a'), get(undefined, { out: 1, output_val: 2, value: 'a' })),
    'ok',
    '2: the fields "out", "output_val"',
  ],
])('%s', (_, text, verdict, note) => {
  expect(check(text)).toEqual({ verdict, notes: expect.stringContaining(note) });
});

describe.each([flat, foreign])('in a file that is %o,', (file) => {
  test.each([get({ value: '', found: false, error: 'EOF' }), get(undefined, { err: 'EOF' })])(
    'the failed read %j does not show an absent key',
    (failed) => {
      expect(check(file(put('a'), get('a', { found: true }), failed)).verdict).toBe('ok');
    },
  );

  test('a read may return a stored word that is also an outcome', () => {
    const verdictOf = (result: string): string =>
      check(file(put('pending'), put('done'), get(undefined, { result }))).verdict;
    expect(['done', 'pending'].map(verdictOf)).toEqual(['ok', 'illegal']);
  });

  test('a timeout of 1 on every line does not make the operations pending', () => {
    const timeout = 1;
    const text = file(put('a', { timeout }), get({ value: null }, { timeout }));
    expect(check(text).verdict).toBe('illegal');
  });

  test.each([
    [[put('a', { ok: true }), put('b')], '2: the line lacks the field "ok"'],
    [[put('a'), put('b', { code: 504 })], '2: the field "code" was not read'],
    [[put('a'), get('a', { found: true }), get(undefined)], 'a missing "found" as an absent key'],
    [['x', 'y', 'x'].map((path) => ({ op: 'put', path, value: 1 })), 'If it holds the key'],
  ])('%j gets a warning', (lines, note) => expect(check(file(...lines)).notes).toContain(note));
});

test.each<[string, string, string, string]>([
  [
    'an error next to an unset flag',
    foreign(put('a'), put('b', { found: false, err: 'EOF' }), get('a')),
    'ok',
    '"err" as pending',
  ],
  [
    'a put that returns None',
    foreign(put('a', { out: 'None' }), get(undefined, { out: 'a' })),
    'ok',
    '"out" as',
  ],
  ['a put without its key', flat(put('a', { outcome: 'NotFound' })), 'ok', '"NotFound" does not'],
  [
    'a versioned put with an unset flag',
    foreign(put('a', { version: 0, found: false })),
    'ok',
    'as call',
  ],
  ['a new version', foreign(put('a', { version: 1 })), 'illegal', 'the version that it expects'],
  [
    'an outcome inside a result',
    foreign(put('a'), get({ type: 'nil' })),
    'illegal',
    '"nil" as an absent key',
  ],
  [
    'a flat line after a general one',
    jsonl([{ id: 1, client: 2, invoked: 0, status: 'pending', input: put('a') }]) +
      flat(put('b', { outcome: 'unknown' }), get(null)),
    'illegal',
    '2: the field "outcome" was not read',
  ],
])('%s is reported', (_, text, verdict, note) => {
  expect(check(text)).toEqual({ verdict, notes: expect.stringContaining(note) });
});

test.each(['<nil>', 'None', 'false', '-'])('the error %s is no error', (err) => {
  const verdictOf = (read: unknown): string =>
    check(foreign(put('a', { err }), get({ value: read, err }))).verdict;
  expect(['a', null].map(verdictOf)).toEqual(['ok', 'illegal']);
});

test("a type of ok next to two times is not Jepsen's format", () => {
  expect(formatOf(foreign(put('a', { type: 'ok' })))).toBe('jsonl');
  expect(formatOf(foreign({ type: 'ok', f: 'write', value: 1 }))).toBe('jepsen');
});

const HEADER = 'client,start,end,op,key,value,result';
const iso = (call: string, end: string): object => put('a', { call, return: end });

test.each([
  [
    foreign(put('a'), put('b', { invoke: 1 })),
    'line 2: the fields "start", "invoke" could each be "call". Rename',
  ],
  [
    foreign({ op: 1, key: 'k' }),
    'line 1: the operation is the number 1, whose meaning is unknown. Write',
  ],
  [
    foreign(put('a'), put('b', { ok: false })),
    'line 2: "ok": false does not say whether the operation took effect. Replace',
  ],
  [foreign(get('', { ok: false, found: false })), 'line 1: "ok": false does not say'],
  [foreign(put('a', { status: 'error' })), 'line 1: "error" does not say'],
  [
    jsonl([{ call_ms: 1, return_ns: 2, op: 'get' }]),
    'line 1: "call_ms" and "return_ns" have different units',
  ],
  [
    jsonl([{ t0: 1, t1: 2, op: 'get' }]),
    'no field has the time of the call. The file has the fields "t0", "t1", "op"',
  ],
  [
    foreign({ op: 'put', key: 'k', text: 'a' }),
    'got nothing. The line has the fields "proc", "start", "end", "op", "key", "text"',
  ],
  [
    flat(
      iso('2024-01-01T00:00:00Z', '2024-01-01T00:00:01Z'),
      iso('2024-01-01T00:00:02', '2024-01-01T00:00:03'),
    ),
    /line 2: .* only one has a time zone/,
  ],
  [
    flat(
      iso('2024-01-01T00:00:00Z', '2024-01-01T00:00:05Z'),
      iso('2024-01-01T00:00:02Z', '2024-01-01T00:00:06Z'),
    ),
    /called at 2024-01-01T00:00:02Z, .* at 2024-01-01T00:00:05Z/,
  ],
  [
    flat(iso('1700000000000000009', '1700000000000000001')),
    '1700000000000000001 is before 1700000000000000009',
  ],
  [
    JSON.stringify({ ops: [put('a')], faults: [{}] }),
    'line 1: the lists "ops", "faults" could each',
  ],
  ['1,0,5,put,k,a\n1,6,9,get,k,a\n', 'line 1: the columns have no known names'],
  [`${HEADER}\n1,0,5,put,k,a,,x\n`, 'line 2: column 8 has the value "x" but no name'],
  [`${HEADER},op\n`, 'line 1: two columns have the name "op"'],
  [`${HEADER}\n1,0,5,put,k,"a,\n`, 'line 2: a quoted cell is not closed'],
  [`${HEADER}\n\n\n1,0,5,put,k,"a"b",\n`, 'line 4: a quoted cell has text after its closing quote'],
  [jsonl([{ proc: 1, t0: 1, op: 'get' }]), 'use a pipe: jq'],
])('an unclear file is refused: %#', (text, message) => {
  expect(() => check(text)).toThrow(message);
});

describe('a table', () => {
  const table = (read: string): string => `${HEADER}\n1,0,5,put,k,007,\n2,6,9,get,k,,${read}\n`;

  test.each<[string, (text: string) => string]>([
    ['is clean', (text) => text],
    ['has a title', (text) => `Run 3, with 2 clients\n\n${text}`],
    ['has semicolons', (text) => text.replaceAll(',', ';')],
    ['comes from Excel', (text) => `\uFEFF${text.replaceAll('\n', ',\r\n,,,,,,,\r\n')}`],
  ])('that %s keeps its text', (_, saved) => {
    const verdicts = ['007', '7', ''].map((read) => check(saved(table(read))).verdict);
    expect(verdicts).toEqual(['ok', 'illegal', 'illegal']);
  });

  test('keeps its lines after a cell with a line break', () => {
    const history = parseHistory(table('x').replace('007', '"a\nb"'), 'jsonl', register);
    expect(history).toMatchObject([{ input: { value: 'a\nb' } }, { metadata: { line: 4 } }]);
  });

  test('keeps its lines after blank ones, which count towards the limit', () => {
    const text = `title\n\n${table('x').replace('007,\n', '"a\n\n\nb",\n\n \n\n')}\n\n`;
    expect(parseHistory(text, 'jsonl', register)).toMatchObject([
      { input: { value: 'a\n\n\nb' }, metadata: { line: 4 } },
      { metadata: { line: 11 } },
    ]);
    expect(() => check(HEADER + '\n'.repeat(2_000_001))).toThrow('more than 2000000 lines');
  });

  test('may have any number of columns, of which a row may leave out a thousand', () => {
    const wide = (names: readonly string[]): string =>
      table('007').replace('\n', `,${names.join()}\n`);
    const numbered = (length: number): string[] => Array.from({ length }, (_, i) => `x${i}`);

    expect(check(wide(numbered(30_000).fill(''))).verdict).toBe('ok');
    expect(check(wide(numbered(1000))).verdict).toBe('ok');
    expect(() => check(wide(numbered(1001)))).toThrow('the row lacks more than 1000 of its cells');
    const full = wide(numbered(3000)).replaceAll(/^\d.*/gm, (row) => row + ',7'.repeat(3000));
    expect(check(full).verdict).toBe('ok');
  });

  test('may have versions', () => {
    const rows = 'call,return,op,key,value,version,err\n0,1,put,k,7,0,OK\n2,3,get,k,7,';
    expect([1, 2].map((one) => check(`${rows}${one},OK`).verdict)).toEqual(['ok', 'illegal']);
  });
});

test("a user's model receives its operations and arguments unchanged", () => {
  const own: AnyModel = { name: 'own', init: () => 0, step: (state) => state };
  const inputOf = (text: string): unknown => parseHistory(text, 'jsonl', own)[0]!.input;
  const input = { op: 'Delete', arg: 1, status: 'sold', type: 2 };
  expect(inputOf(foreign({ ...input, out: {} }))).toEqual(input);
  const nested = { op: 0, id: 5, client: 'ann', start: 3, end: 4, outcome: 'fail' };
  expect(inputOf(foreign({ input: nested, output: 1 }))).toEqual(nested);
  const text = flat({ op: 'SET', outcome: 'fail', output: {} });
  expect(inputOf(text)).toEqual({ op: 'SET', outcome: 'fail' });
  expect(notesOf(parseAnnotatedHistory(text, 'jsonl', own))).toMatch(/^1: .* "outcome" as an arg/);
});

const ownModel: AnyModel = { name: 'own', init: () => 0, step: (state) => state };

test('a long fraction changes neither the times nor the type of an argument', () => {
  const times = '"call":1700000000000000001,"return":1700000000000000002';
  const text = `{"proc":1,${times},"op":"book","start":0.10000000000000001,"output":{}}`;
  expect(parseHistory(text, 'jsonl', ownModel)).toMatchObject([
    { call: 0, return: 1, input: { start: 0.1 } },
  ]);
});

test.each([
  [foreign({ op: 'drop', id: 5, out: 1 }), { op: 'drop', id: 5 }, 1],
  [foreign({ op: 'lock', result: true }), { op: 'lock' }, true],
  [foreign({ op: 'find', result: 'missing' }), { op: 'find' }, 'missing'],
  [
    flat({ op: 'run', input: { key: 1 }, output: {} }),
    { op: 'run', input: { key: 1 } },
    { err: 'OK' },
  ],
])("a user's model receives exactly the input and result of %s", (text, ...expected) => {
  const read = parseAnnotatedHistory(text, 'jsonl', ownModel);
  expect(read.history.flatMap(({ input, output }) => [input, output])).toEqual(expected);
  expect(notesOf(read)).not.toContain('absent key');
});

test.each([
  [[put('a', { outcome: 'failed', return: null }), get('a', { client: 2 })], 'ok'],
  [[put('a', { outcome: 'failed', error: 'connection reset' }), get('a')], 'ok'],
  [
    [
      put('a', { version: 0, outcome: 'fail', output: { error: 'ErrMaybe' } }),
      get({ value: 'a', version: 1 }),
    ],
    'ok',
  ],
  [[put('a', { version: 0, outcome: 'fail', error: 'ErrVersion', output: {} })], 'illegal'],
  [[put('a'), get({ value: null }, { outcome: 'fail', error: 'not found' })], 'illegal'],
])('the failed operation in %j is not discarded', (lines, verdict) => {
  expect(check(flat(...lines)).verdict).toBe(verdict);
});

test.each([{ found: false }, { pending: 1 }, { timed_out: true }])(
  'a read of a written value counts despite %j',
  (flag) => {
    const [fresh, stale] = ['b', 'a'].map((value) =>
      check(flat(put('a'), put('b'), get({ value }, flag))),
    );
    expect([fresh!.verdict, stale!.verdict]).toEqual(['ok', 'illegal']);
    expect(stale!.notes).toContain('as a result despite');
  },
);

test.each([
  ['1,0,1,append,k,a ,\n1,2,3,append,k,b,\n1,4,5,get,k,,a b', 'ok'],
  ['1,0,1,put,k,"a ",\n1,2,3,get,k,,a', 'illegal'],
  ['1, 0, 1, put, k, a  ,\n1, 2, 3, get, k,    , a', 'ok'],
  ['1, 0, 1, "put", k, "a, ""b""" ,\n1,2,3,get,"k",,"a, ""b"""', 'ok'],
  ['1, 0, 1, put, k, "a ",\n1, 2, 3, get, k, , a', 'illegal'],
  ['1, 0, 1, put, k, "a" b,\n1, 2, 3, get, k, , "a" b', 'ok'],
])('spaces in %j count unless they pad the table', (rows, verdict) => {
  expect(check(`${HEADER}\n${rows}`).verdict).toBe(verdict);
});

test('a truncated table is refused', () => {
  expect(() => check(`${HEADER}\n1,0,1,put,k,a,\n1,2,3,get,k`)).toThrow(/line 3: .* truncated/);
});

test('"null" in an unused column is not a written value', () => {
  const rows = [
    '0,1,read,null,null,null,null',
    '2,3,write,1,null,null,ok',
    '4,5,cas,null,1,2,true',
  ];
  expect(check(['call,return,op,value,from,to,output', ...rows].join('\n')).verdict).toBe('ok');
});

test('a dequeue that has found nothing returns null', () => {
  const text = foreign({ op: 'dequeue', out: 0, found: false });
  expect(parseHistory(text, 'jsonl', models['queue']!)[0]!.output).toEqual({ value: null });
});

test.each([{ response: 200 }, { read: 'quorum' }])('%j on each line is not the result', (more) => {
  const checked = (value: string) =>
    check(flat(put('a', more), put('b', more), get(undefined, { value, ...more })));
  expect([checked('b').verdict, checked('a').verdict]).toEqual(['ok', 'illegal']);
  expect(checked('b').notes).toContain('was not read');
});

test.each([
  [{ node: 's0', latency: 3 }, 'only'],
  [{ node: 'timeout' }, 'first'],
  [{ got: 1 }, 'first'],
])('a flat file with the extra fields %j is read in the %s pass', (more, expected) => {
  const passes: string[] = [];
  readRecorded(openRecorded(flat(put('a', more))), undefined, (_lines, pass) => {
    passes.push(pass);
    return { history: [], annotations: [] };
  });
  expect(passes).toEqual([expected]);
});

test('a log level is not an outcome', () => {
  const more = { type: 'info', output: { value: null } };
  expect(check(flat(put('a', more), get(null, more))).verdict).toBe('illegal');
});

test.each([
  [0, flat({ op: 'read', output: { value: 0, found: false } })],
  ['none', foreign(get('none'))],
  ['pending', foreign(get('pending'))],
])('a read may return the initial value %j', (value, text) => {
  const file = { ...openRecorded(text), initial: value };
  const { history } = readRecorded(file, register, (lines) => parseAnnotatedJsonl(lines, register));
  expect(history).toMatchObject([{ output: { value } }]);
});

test("a status is not a result for a user's model", () => {
  const [only] = parseHistory(foreign({ op: 'read', status: 'ok' }), 'jsonl', ownModel);
  expect(only!.output).toBeUndefined();
});

test('ISO times agree with Date', () => {
  for (let time = -4e12; time < 5e12; time += 77_777_777_777)
    expect(parseIsoTime(new Date(time).toISOString())?.digits).toBe(BigInt(time));
  expect(parseIsoTime('2023-02-29T00:00:00Z')).toBeUndefined();
});

test.each([
  [0, [{ op: 'delete', key: 'k' }]],
  [{ other: 0 }, []],
])('with the initial state %j, a key can be absent after %j', (initial, before) => {
  const file = { ...openRecorded(foreign(...before, get(0, { found: false }))), initial };
  const { history } = readRecorded(file, register, (lines) => parseAnnotatedJsonl(lines, register));
  expect(history.at(-1)).toMatchObject({ output: { value: null } });
});

test('a failed delete does not explain a lost write', () => {
  const failed = { op: 'delete', key: 'k', status: 'fail', error: 'not found' };
  expect(check(foreign(put('a'), failed, get(null))).verdict).toBe('illegal');
});

test.each([{ timeout: true }, { key: 'other', found: false }])(
  'another recorder may leave an old result next to %j',
  (flag) => expect(check(foreign(put('a'), put('b'), get('a', flag))).verdict).toBe('ok'),
);

test('a padded table may start with the call time', () => {
  const rows = '1, 2, 1, put, x, 1,\n3, 4, 2, get, y, , \n';
  expect(check(`call,return,client,op,key,value,output\n${rows}`).verdict).toBe('ok');
});
