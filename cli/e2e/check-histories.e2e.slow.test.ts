/** Tests that `check` accepts common history formats and explains what is wrong with others. */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, test } from 'vitest';
import { run, type Outcome } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const folder = scratchFolder('faultlab-histories-');

function check(file: string, content: string | Buffer, options = ''): Promise<Outcome> {
  writeFileSync(path.join(folder, file), content);
  return run(`check ${file}${options}`, { cwd: folder });
}

const jsonl = (...lines: readonly object[]): string =>
  lines.map((line) => `${JSON.stringify(line)}\n`).join('');

/** Builds one operation of a history. Operations with different IDs do not overlap in time. */
const done = (id: number, input: object, output: object, status = 'ok'): object => ({
  id,
  client: `c${id}`,
  invoked: 10 * id,
  completed: 10 * id + 5,
  status,
  input,
  ...(status === 'ok' ? { output } : {}),
});

describe('the format and the model are detected from the file', () => {
  const event = (type: string, f: string, value: string): string =>
    `{:type :${type}, :process 0, :f :${f}, :value ${value}}\n`;
  const stale =
    event('invoke', 'write', '3') +
    event('ok', 'write', '3') +
    event('invoke', 'read', 'nil') +
    event('ok', 'read', 'nil');
  const windows = stale.replaceAll('\n', '\r\n');

  test.each([
    ['history.edn', stale],
    ['HISTORY.EDN', `[${stale}]`],
    ['marked.edn', `\uFEFF\n\n${windows}\n`],
    ['powershell.edn', Buffer.from(`\uFEFF${windows}`, 'utf16le')],
  ])('%s', async (name, content) => {
    const { code, out } = await check(name, content);
    expect(out).toMatch(/^VIOLATION {2}2 operations, model cas-register/);
    expect(code).toBe(1);
  });

  test('a title line is reported as the problem', async () => {
    const { code, err } = await check('titled.edn', `My history\n${stale}`);
    expect(err).toMatch(/titled\.edn: line 1: .*My history/);
    expect(code).toBe(64);
  });

  test('a saved history is checked with the model of its scenario', async () => {
    await run('run lock/basic', { cwd: folder });
    const file = '.faultlab/latest/history.jsonl';
    expect((await run(`check ${file}`, { cwd: folder })).out).toMatch(/^pass .* model lock: /);
    // Older history files did not name their model.
    const text = readFileSync(path.join(folder, file), 'utf8').replace(',"model":"lock"', '');
    expect((await check('older.jsonl', text)).out).toMatch(/^pass .* model lock: /);
  });
});

describe('a small history', () => {
  const timed = (...operations: object[]): object[] =>
    operations.map((one, i) => ({ client: i, call: 10 * i, return: 10 * i + 5, ...one }));
  const write = (value: number, more?: object): object => ({ op: 'write', value, ...more });
  const read = (output: unknown, more?: object): object => ({ op: 'read', output, ...more });
  const stale = timed(write(1), write(2), read(1));

  test.each([
    ['on one line', JSON.stringify(stale), /^ +\|-\| +3 +2 [^]*"line N" means the Nth/m],
    ['indented', JSON.stringify(stale, undefined, 2), /^ +\|-\| +16 +2 /m],
  ])('is read from an array %s', async (_, text, lines) => {
    const { code, out } = await check('list.json', text);
    expect(out).toMatch(lines);
    expect(out).toContain('must have held 1 from time 5 to time 20');
    expect(out).toContain('so it was checked with the model register');
    expect(code).toBe(1);
  });

  test.each<[string, object[], number, string]>([
    ['', [read(0), write(1), { op: 'read', value: 1 }], 0, 'line 1: 0 has no earlier write'],
    ['', [read(0), write(1), write(0), read(0)], 0, 'pass  4 operations'],
    ['', [read(null), read(0)], 1, 'read 0, which no client wrote'],
    ['', [read(0), { op: 'cas', from: 0, to: 1, output: false }], 1, 'VIOLATION'],
    [' --model register', [write(1), write(2, { output: 'timeout' }), read(1)], 0, '1 pending'],
    [' --model register', [write(1), read(null, { error: 'timeout' })], 64, 'a failure'],
    [' --model counter', [read({ value: null, error: 'timeout' })], 64, 'a failure'],
    ['', [write(1), read(0)], 1, 'VIOLATION'],
    [' --initial 0', [read(0), write(1)], 0, 'pass'],
    ['', [write(1), write(2, { output: { ok: false } }), read(1)], 0, '1 pending'],
    ['', [write(1), write(2, { output: { ok: false } }), read(2)], 2, 'line 2: '],
    ['', [{ op: 'cas', from: 0, to: 1, output: false }, read(null)], 0, 'model cas-register'],
    ['', [write(1, { name: 'x' }), read(null, { name: 'y' })], 64, 'the field "name" is unknown'],
    ['', [write(1, { node: 'a' }), read(1)], 0, 'the field "node" is unknown'],
    ['', [write(1, { call: undefined, t0: 0 })], 64, 'as in {client, call, return, op'],
    ['', [write(1), { op: 'Peek' }], 64, 'line 2: unknown operation "Peek"'],
    ['', [write(1), read('timeout')], 64, 'line 2: output: expected an object'],
    ['', [write(1), read(undefined, { value: 0, got: 1 })], 0, 'read "got" as output'],
    [' --model register', [write(1), write(2), read({ value: 1 })], 1, 'VIOLATION'],
    [' --model counter', [read(null), { op: 'add', delta: 1 }], 0, 'line 1: a read of nil or null'],
  ])('is not failed by a guess:%s %j', async (options, operations, code, text) => {
    const outcome = await check('small.jsonl', jsonl(...timed(...operations)), options);
    expect(outcome.out + outcome.err).toContain(text);
    expect(outcome.code).toBe(code);
  });

  test.each([
    ['nil', 1, 0, /called at 3\)[^]*line 4: a read of nil/],
    ['nil', 1, 1e7, /called at 0\.020000003 s/],
    ['"many"', 64, 0, /line 4: model counter: output\.value/],
  ])('cites the line and time of a result %s (%i, %i)', async (result, code, gap, text) => {
    const events = [
      'invoke :f :add :value 1',
      'ok :f :add',
      'invoke :f :read',
      `ok :f :read :value ${result}`,
    ];
    const edn = events.map((one, i) => `{:process 0 :time ${i * gap + i + 1} :type :${one}}\n`);
    const outcome = await check('counter.edn', edn.join(''), ' --model counter');
    expect(outcome.out + outcome.err).toMatch(text);
    expect(outcome.code).toBe(code);
  });
});

test('a table is read with its own names, and the report says how', async () => {
  const rows = [
    'proc,start,end,kind,key,arg,out',
    '1,0,5,SET,k,a,',
    '1,6,9,del,k,,',
    '2,10,12,get,k,,a',
  ];
  const { code, out } = await check('run.csv', rows.join('\n'));
  expect(out).toMatch(/^ +\|-\| +4 +2 +\[10, 12\] +read\("k"\) -> "a"/m);
  expect(out).toContain('The check read "proc" as client');
  expect(code).toBe(1);
});

describe('a history that starts from a non-empty state', () => {
  const history = jsonl(
    done(1, { op: 'read' }, { value: 0 }),
    done(2, { op: 'cas', from: 0, to: 5 }, { ok: true }),
  );

  test('is checked from the state given by --initial', async () => {
    const model = ' --model cas-register';
    expect((await check('h.jsonl', history, model)).code).toBe(1);
    const { code, out } = await check('h.jsonl', history, `${model} --initial 0`);
    expect(out).toMatch(/^pass {2}2 operations, /);
    expect(code).toBe(0);
    expect((await check('h.jsonl', history, `${model} --initial 4`)).code).toBe(1);
  });

  test('gets the advice to use --initial, unless the store was seen to be empty', async () => {
    const late = jsonl(
      done(1, { op: 'read' }, { value: null }),
      done(2, { op: 'read' }, { value: 3 }),
    );
    const model = ' --model cas-register';

    expect((await check('h.jsonl', history, model)).out).toMatch(/line 1: no earlier[^]*--initial/);
    expect(await check('h.jsonl', late, model)).toMatchObject({
      code: 1,
      out: expect.not.stringContaining('--initial'),
    });
  });

  test('is rejected if that state is invalid for the model', async () => {
    const { code, err } = await check('h.jsonl', history, ' --model cas-register --initial [[1]]');
    expect(err).toMatch(
      /--initial: initial state: expected a string, a finite number or null, got/,
    );
    expect(code).toBe(64);
  });
});

test('an operation recorded as failed is named as one possible cause, with its line', async () => {
  const history = jsonl(
    done(1, { op: 'write', value: 637 }, {}),
    done(2, { op: 'write', value: 638 }, {}, 'failed'),
    done(3, { op: 'read' }, { value: 638 }),
  );
  const { code, out } = await check('aborted.jsonl', history, ' --model register');
  expect(out.replace(/\s+/g, ' ')).toContain(
    'One possible cause is that an operation took effect although it is recorded as failed: ' +
      'client c2: write(638) (line 2)',
  );
  expect(code).toBe(1);
});

describe('a custom model', () => {
  writeFileSync(
    path.join(folder, 'bank.ts'),
    `import { ILLEGAL, type Model } from 'faultlab/porcupine-ts';
    type Accounts = Readonly<Record<string, number>>;
    type Input = { op: 'transfer'; from: string; to: string; amount: number } | { op: 'audit' };
    export const bank: Model<Accounts, Input, { accounts?: Accounts }> = {
      name: 'bank',
      init: () => ({ ann: 10, bob: 10 }),
      step: (accounts, input, output) => {
        if (input.op === 'transfer') {
          const { from, to, amount } = input;
          return { ...accounts, [from]: accounts[from]! - amount, [to]: accounts[to]! + amount };
        }
        const same = JSON.stringify(output?.accounts) === JSON.stringify(accounts);
        return output === undefined || same ? accounts : ILLEGAL;
      },
      isReadOnly: (input) => input.op === 'audit',
    };`,
  );
  const transfer = { op: 'transfer', from: 'ann', to: 'bob', amount: 3 };
  const audit = (ann: number, bob: number): string =>
    jsonl(done(1, transfer, {}), done(2, { op: 'audit' }, { accounts: { ann, bob } }));

  test('checks transfers and audits across several accounts', async () => {
    const right = await check('bank.jsonl', audit(7, 13), ' --model ./bank.ts');
    expect(right.out).toMatch(/^pass {2}2 operations, model bank: /);
    expect((await check('bank.jsonl', audit(7, 10), ' --model ./bank.ts')).code).toBe(1);
  });

  test('starts from the state given by --initial', async () => {
    const options = ['check', 'bank.jsonl', '--model', 'bank.ts', '--initial', '{"ann":3,"bob":0}'];
    writeFileSync(path.join(folder, 'bank.jsonl'), audit(0, 3));
    expect((await run(options, { cwd: folder })).code).toBe(0);
  });

  test('a file that exports none is rejected', async () => {
    writeFileSync(path.join(folder, 'none.ts'), 'export const name = "bank";');
    const { code, err } = await check('bank.jsonl', audit(7, 13), ' --model none.ts');
    expect(err).toContain('none.ts exports no model; expected one object with name, init and step');
    expect(code).toBe(64);
  });
});

describe('levels', () => {
  const put = { op: 'put', key: 'x', value: 'a', version: 0 };
  const missing = { value: '', version: 0, err: 'ErrNoKey' };
  const stale = jsonl(done(1, put, { err: 'OK' }), done(2, { op: 'get', key: 'x' }, missing));

  test('--consistency decides the exit code', async () => {
    const strict = await check('stale.jsonl', stale, ' --json');
    const weak = await check('stale.jsonl', stale, ' --json --consistency causal+');
    expect([strict.code, weak.code]).toEqual([1, 0]);
    expect(JSON.parse(strict.out)).toMatchObject({ verdict: 'violation', level: 'sequential' });
    expect(JSON.parse(weak.out)).toMatchObject({ verdict: 'pass', level: 'sequential' });
  });

  test('the level considers all keys, and not only the key with the violation', async () => {
    const by = (client: string, line: object): object => ({ ...line, client });
    const history = jsonl(
      by('a', done(1, put, { err: 'OK' })),
      by('a', done(2, { ...put, key: 'y' }, { err: 'OK' })),
      by('b', done(3, { op: 'get', key: 'y' }, { value: 'a', version: 1, err: 'OK' })),
      by('b', done(4, { op: 'get', key: 'x' }, missing)),
    );
    const { out } = await check('keys.jsonl', history, ' --json');
    expect(JSON.parse(out)).toMatchObject({ level: 'none', broken: 'monotonic writes' });
  });

  test('a level that the model does not have is rejected', async () => {
    const { code, err } = await check('stale.jsonl', stale, ' --consistency serializable');
    expect(err).toContain('has no level "serializable"; choose linearizable, sequential');
    expect(code).toBe(64);
  });

  test('a value that was written twice is reported only if a level depends on it', async () => {
    const write = (id: number, value = 7): object => done(id, { op: 'write', value }, {});
    const checkRead = async (value: number | null): Promise<string> => {
      const history = jsonl(write(1), write(2), write(3, 8), done(4, { op: 'read' }, { value }));
      return (await check('twice.jsonl', history, ' --model register --max-steps 1')).out;
    };
    expect(await checkRead(7)).toContain('warning: line 2: writes 7, as line 1 does');
    const twice = jsonl(write(1), write(2), done(3, { op: 'read' }, { value: null }));
    const { out } = await check('twice.jsonl', twice, ' --model register');
    expect(out).toContain('The strongest level that holds is sequential.');
    expect(out).not.toContain('writes 7');
  });
});

test('a file with too many lines is refused before any of them is parsed', async () => {
  const { code, err } = await check('long.jsonl', '{}\n'.repeat(2_000_001));

  expect(err).toMatch(/^faultlab: long\.jsonl: line 2000001: more than 2000000 lines/);
  expect(code).toBe(64);
});

test('--timeout ends a search, and the output says what made it expensive', async () => {
  const overlapping = Array.from({ length: 40 }, (_, id) => ({
    ...done(id, { op: 'add', delta: 2 * id }, {}),
    invoked: 0,
    completed: 1,
  }));
  const history = jsonl(...overlapping, done(40, { op: 'read' }, { value: 1 }));
  const search = ' --model counter --search';
  const { code, out } = await check('hard.jsonl', history, `${search} --timeout 200ms`);
  expect(out).toContain('inconclusive: the search reached --timeout');
  expect(code).toBe(2);
  const limited = await check('hard.jsonl', history, `${search} --max-steps 1000`);
  expect(limited.out).toContain('Up to 40 completed ones overlap');
  expect((await check('hard.jsonl', history, ' --timeout soon')).code).toBe(64);
});

test('--closed-maybe says that a model without versions ignores it', async () => {
  const text = jsonl(done(1, { op: 'write', value: 1 }, { err: 'ErrMaybe' }));
  const { out } = await check('maybe.jsonl', text, ' --model register --closed-maybe');
  expect(out).toContain('--closed-maybe has no effect');
});
