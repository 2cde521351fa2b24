/** Tests that `check` accepts common history formats and explains what is wrong with others. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { run, type Outcome } from '../testing/built-command.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'faultlab-histories-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function check(file: string, content: string | Buffer, options = ''): Promise<Outcome> {
  writeFileSync(path.join(folder, file), content);
  return run(`check ${file}${options}`, { cwd: folder });
}

const jsonl = (...lines: readonly object[]): string =>
  lines.map((line) => `${JSON.stringify(line)}\n`).join('');

/** Builds a sequential history. */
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
    expect(out).toMatch(/^VIOLATION {2}2 operations in 1 partition, model cas-register/);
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

describe('a history that starts from a non-empty state', () => {
  const history = jsonl(
    done(1, { op: 'read' }, { value: 0 }),
    done(2, { op: 'cas', from: 0, to: 5 }, { ok: true }),
  );

  test('is checked from the state given by --initial', async () => {
    const model = ' --model cas-register';
    expect((await check('h.jsonl', history, model)).code).toBe(1);
    const { code, out } = await check('h.jsonl', history, `${model} --initial 0`);
    expect(out).toMatch(/^pass {2}2 operations /);
    expect(code).toBe(0);
    expect((await check('h.jsonl', history, `${model} --initial 4`)).code).toBe(1);
  });

  test('is rejected if that state is invalid for the model', async () => {
    const { code, err } = await check('h.jsonl', history, ' --model cas-register --initial [[1]]');
    expect(err).toMatch(/--initial: input\.value: expected a string, a finite number or null, got/);
    expect(code).toBe(64);
  });
});

test('an effect of an operation recorded as failed is named, with its line', async () => {
  const history = jsonl(
    done(1, { op: 'write', value: 637 }, {}),
    done(2, { op: 'write', value: 638 }, {}, 'failed'),
    done(3, { op: 'read' }, { value: 638 }),
  );
  const { code, out } = await check('aborted.jsonl', history, ' --model register');
  expect(out.replace(/\s+/g, ' ')).toContain(
    'shows the effect of an operation that is recorded as failed: client c2: write(638) (line 2)',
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
    expect(right.out).toMatch(/^pass {2}2 operations in 1 partition, model bank: /);
    expect((await check('bank.jsonl', audit(7, 10), ' --model ./bank.ts')).code).toBe(1);
  });

  test('starts from the state given by --initial', async () => {
    const options = ['check', 'bank.jsonl', '--model', 'bank.ts', '--initial', '{"ann":3,"bob":0}'];
    writeFileSync(path.join(folder, 'bank.jsonl'), audit(0, 3));
    expect((await run(options, { cwd: folder })).code).toBe(0);
  });

  test('a file that exports none is refused', async () => {
    writeFileSync(path.join(folder, 'none.ts'), 'export const name = "bank";');
    const { code, err } = await check('bank.jsonl', audit(7, 13), ' --model none.ts');
    expect(err).toContain('none.ts exports no model; expected one object with name, init and step');
    expect(code).toBe(64);
  });
});
