import { existsSync, mkdtempSync, writeFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { run, start, type Outcome } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const cwd = scratchFolder('faultlab-debug-');
beforeAll(async () => {
  await faultlab('run kv/chaos --seed 3');
});

function faultlab(line: string, input: string = ''): Promise<Outcome> {
  return run(line, { cwd, env: { COLUMNS: '80' }, input });
}

describe('replay --step', () => {
  test('executes piped commands and exits when the input ends', async () => {
    const input = 'next 2\nbreak message put.reply\nc\nsx\nstate server\nfork drop 2\nsave f.json';
    const { code, out, err } = await faultlab('replay .faultlab/latest --step', input);

    expect(err).toBe('');
    expect(code).toBe(0);
    expect(out).toMatch(/^0\/\d+> next 2$/m);
    expect(out).toContain('stopped by: break message put.reply');
    expect(out).toContain('unknown command "sx"; choose one of next, back');
    expect(out).toMatch(/^server$/m);
    expect(out).toContain('First difference:');
    expect(out.split('\n').filter((line) => line.length > 80)).toEqual([]);
    // A saved fork is an ordinary plan.
    expect(existsSync(join(cwd, 'f.json'))).toBe(true);
    const diff = await faultlab('diff .faultlab/latest/plan.json f.json');
    expect(diff.code).toBe(1);
    expect(diff.out).toContain('+ override server>');
  });

  test('rejects incompatible options', async () => {
    const { code, err } = await faultlab('replay kv/chaos --step --json');
    expect(code).toBe(64);
    expect(err).toContain('--json cannot be combined with --step');
  });
});

describe('diff', () => {
  test('compares a saved run with a new run', async () => {
    const same = await faultlab('diff .faultlab/latest');
    expect(same.out).toMatch(/The runs are identical: \d+ events\./);
    expect(same.code).toBe(0);

    const other = await faultlab(`diff .faultlab/latest --impl examples/kv-async.ts --json`);
    expect(other.code).toBe(1);
    const { first, b } = JSON.parse(other.out) as { first: object; b: object };
    expect(first).toMatchObject({ kind: 'content', words: expect.stringContaining('server') });
    expect(b).toMatchObject({ verdict: 'pass', name: expect.stringContaining('kv-async.ts') });
  });

  test.each([
    ['diff kv/chaos --seed 1 --seed 2', '\u001b[1mA\u001b[22m  kv/chaos seed 1\n'],
    ['sweep mapreduce/power-cuts --faults none --count 14', '\u001b[33mvacuous'],
  ])('%s: colour codes are not escaped', async (line, coloured) => {
    const env = { COLUMNS: '80', NO_COLOR: '', FORCE_COLOR: '1' };
    const { out } = await start(line, { cwd, env, input: '' }).done;

    expect(out).toContain(coloured);
    expect(out).not.toContain('\\u001b');
  });

  test('rejects a folder whose files belong to different runs', async () => {
    const folder = mkdtempSync(join(cwd, 'mixed-'));
    for (const name of ['result.json', 'plan.json', 'history.jsonl', 'trace.ndjson']) {
      const text = readFileSync(join(cwd, '.faultlab/kv/chaos/3', name), 'utf8');
      writeFileSync(
        join(folder, name),
        name === 'plan.json' ? text.replace('"seed": "3"', '"seed": "4"') : text,
      );
    }
    const { code, err } = await faultlab(`diff ${folder}`);
    expect(code).toBe(64);
    expect(err).toContain('belong to different runs');
  });
});
