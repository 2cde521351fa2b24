/** Tests what `test` and `grade` remember between two commands: builds and failures. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { courseTests, hasGo, withFiles } from '../../go/testing/node-solutions.ts';
import { MAIN, run } from '../testing/built-command.ts';

const cwd = mkdtempSync(path.join(tmpdir(), 'faultlab-loop-'));
afterAll(() => rmSync(cwd, { recursive: true }));

const faultlab = (...args: string[]): ReturnType<typeof run> => run(args, { cwd });

const TESTS = `package raft
import ("testing"; "6.824/limits")
func TestFine2C(t *testing.T) {}
func TestLimit2C(t *testing.T) { if limits.Max > 1 { t.Fatal("above the limit") } }
func TestLimitAgain2C(t *testing.T) { TestLimit2C(t) }`;

/** Returns a module whose tests fail, and a function that changes a package which they import. */
function failingModule(): { module: string; setLimit(limit: number): void } {
  const limits = (limit: number): string => `package limits\nconst Max = ${limit}\n`;
  const module = withFiles(courseTests, {
    'raft/test_test.go': TESTS,
    'limits/limits.go': limits(2),
  });
  const file = path.join(module, 'limits/limits.go');
  return { module, setLimit: (limit) => writeFileSync(file, limits(limit)) };
}

const verdicts = (out: string): string[] =>
  [...out.matchAll(/^(pass|FAIL) +(?:raft +)?(\w+)/gm)].map((match) => match.slice(1).join(' '));

describe.skipIf(!hasGo || process.platform === 'win32')('the edit loop', () => {
  test('runs failures first, stops on request, and sees every edit', async () => {
    const { module, setLimit } = failingModule();
    const first = await faultlab('test', module);
    const failures = ['FAIL TestLimit2C', 'FAIL TestLimitAgain2C'];
    expect(verdicts(first.out)).toEqual(['pass TestFine2C', ...failures]);
    expect(first.out).toContain('Fails like TestLimit2C');
    const bailed = await faultlab('test', module, '--bail');
    expect([verdicts(bailed.out), bailed.code]).toEqual([['FAIL TestLimit2C'], 1]);
    expect(bailed.out).toContain('2 not run because of --bail');
    const graded = await faultlab('grade', module, '--lab', '2C', '--bail');
    expect([verdicts(graded.out), graded.code]).toEqual([['FAIL TestLimit2C'], 1]);

    setLimit(1);
    const fixed = await faultlab('test', module, '--only-failed');
    expect(verdicts(fixed.out)).toEqual(['pass TestLimit2C', 'pass TestLimitAgain2C']);
    expect((await faultlab('test', module, '--only-failed')).err).toContain('no failure');

    const testFile = path.join(module, 'raft/test_test.go');
    writeFileSync(testFile, readFileSync(testFile, 'utf8').replace('> 1', '> 0'));
    expect((await faultlab('test', module, '--run', 'Limit2C')).code).toBe(1);
    writeFileSync(path.join(module, 'go.mod'), 'module 6.824\ngo 1.999');
    expect((await faultlab('test', module)).code).toBe(64);
  });

  test('--watch runs again after an edit', async () => {
    const { module, setLimit } = failingModule();
    const child = spawn(process.execPath, [MAIN, 'test', module, '--watch', '--run', 'Limit2C'], {
      cwd,
    });
    let out = '';
    let waits = 0;
    child.stdout.on('data', (chunk) => (out += String(chunk)));
    child.stderr.on('data', (chunk) => {
      if (!String(chunk).includes('Waiting for a change')) return;
      if (++waits === 1) setLimit(1);
      else child.kill('SIGINT');
    });
    await once(child, 'close');
    expect(verdicts(out)).toEqual(['FAIL TestLimit2C', 'pass TestLimit2C']);
  });
});
