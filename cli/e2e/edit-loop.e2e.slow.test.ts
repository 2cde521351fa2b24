/** Tests what `test` and `grade` remember between two commands: builds and failures. */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { renameSync, symlinkSync } from 'node:fs';
import { open } from 'node:fs/promises';
import path from 'node:path';
import { describe, expect, test } from 'vitest';
import {
  courseTests,
  fixedLeader,
  hasGo,
  withFiles,
} from '../../tools/go/testing/node-solutions.ts';
import { EXAMPLES, run, start } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const cwd = scratchFolder('faultlab-loop-');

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

  test('starts with the failed seeds that are among the selected ones', async () => {
    const args = ['test', failingModule().module, '--run', 'Limit2C'];
    await faultlab(...args, '--seeds', '3..4');
    expect((await faultlab(...args, '--count', '3')).out).toContain('3 of 3 seeds: 3, 1, 2\n');
  });

  test('a quick grade and test repeat the seed that failed in a scored grade', async () => {
    const args = [failingModule().module, '--lab', '2C', '--bail'];
    await faultlab('grade', ...args, '--seed', '7');
    for (const command of ['grade', 'test']) {
      const { out } = await faultlab(command, ...args, '--only-failed');
      expect(out).toMatch(/^FAIL .*TestLimit2C +seed 7$/m);
    }
  });

  test('sees an edit of a package behind a symbolic link', async () => {
    const { module, setLimit } = failingModule();
    renameSync(path.join(module, 'limits'), path.join(cwd, 'linked'));
    symlinkSync(path.join(cwd, 'linked'), path.join(module, 'limits'));
    expect((await faultlab('test', module)).code).toBe(1);
    setLimit(1);
    expect((await faultlab('test', module)).code).toBe(0);
  });

  test.each([
    [['test', '--run', 'Limit2C'], courseTests, { 'raft/test_test.go': TESTS }],
    [
      ['run', 'raft/initial-election', '--impl'],
      fixedLeader,
      {
        'raft1/check.go':
          'package raft\nimport "6.5840/limits"\nfunc init() { if limits.Max > 1 { panic(1) } }',
      },
    ],
  ])('%j forgets an edit that was saved during its build and undone', async (args, base, files) => {
    const bin = mkdtempSync(path.join(cwd, 'bin-'));
    // The comment keeps the cache from having this program from an earlier run of the test.
    const original = `package limits // ${bin}\nconst Max = 1\n`;
    const module = withFiles(base, { ...files, 'limits/limits.go': original });
    const file = path.join(module, 'limits/limits.go');
    // This Go saves the edit once, right before it first compiles.
    const edit = `! mkdir '${bin}/saved' 2>&- || echo 'package limits; const Max = 2' >'${file}'`;
    const script = `#!/bin/sh\n[ "$1" = env ] || ${edit}\nPATH=\${PATH#*:} exec go "$@"\n`;
    writeFileSync(path.join(bin, 'go'), script, { mode: 0o755 });
    const env = { PATH: `${bin}:${process.env['PATH']}` };
    expect((await run([...args, module], { cwd, env })).code).toBe(1);
    writeFileSync(file, original);
    expect((await faultlab(...args, module)).code).toBe(0);
  });

  test('a quick grade skips the rest of a part after a stuck test', async () => {
    const module = path.join(cwd, 'stuck');
    cpSync(courseTests, module, { recursive: true });
    const file = path.join(module, 'raft/test_test.go');
    const sleeping = 'go rf.Snapshot()\n\ttime.Sleep(time.Hour)';
    writeFileSync(file, readFileSync(file, 'utf8').replace('go rf.Snapshot()', sleeping));

    const { code, out } = await faultlab('grade', module, '--lab', '2D');

    expect(out).toMatch(/1 failed, \d+ not run \(a test of the same part is stuck\)/);
    expect(out).not.toContain('TestPanic2D');
    expect(code).toBe(1);
  });

  test('bounds a test in a long path with any letters, and writes nothing there', async () => {
    const module = path.join(cwd, 'лабораторные работы '.repeat(5), '分布式 #1 (copy)');
    cpSync(courseTests, module, { recursive: true });
    const files = readdirSync(module, { recursive: true });
    const args = ['grade', module, '--lab', '2D', '--timeout', '3s', '--bail'];
    for (const mode of [[], ['--count', '1']]) {
      const { code, out } = await faultlab(...args, ...mode);
      expect(out).toMatch(/TestHang2D[^]*did not finish in time[^]*--timeout 3000ms/);
      expect(code).toBe(1);
    }
    expect(readdirSync(module, { recursive: true })).toEqual(files);
    // The test has no trace, so `view` must not open an older failure.
    expect((await faultlab('view', '--no-open')).err).toContain('has no trace');
  });

  test.each(['SIGINT', 'SIGHUP'] as const)(
    '%s during a build ends the compiler',
    async (signal) => {
      const [bin, temporary] = [
        mkdtempSync(path.join(cwd, 'bin-')),
        mkdtempSync(path.join(cwd, 'tmp-')),
      ];
      const fifo = path.join(bin, 'compiling');
      execFileSync('mkfifo', [fifo]);
      // The compiler of this Go never ends. It holds the FIFO open until it is killed.
      const realGo = `[ "$1" = env ] && PATH=\${PATH#*:} exec go "$@"`;
      const script = `#!/bin/sh\n${realGo}\nsleep 600 >'${fifo}'; :\n`;
      writeFileSync(path.join(bin, 'go'), script, { mode: 0o755 });
      const env = { PATH: `${bin}:${process.env['PATH']}`, TMPDIR: temporary };
      const { child, done } = start(['test', failingModule().module, '--watch'], { cwd, env });
      const compiler = await open(fifo);
      child.kill(signal);
      await compiler.readFile();
      await Promise.all([compiler.close(), done]);
      expect(child.exitCode ?? child.signalCode).toBe(signal === 'SIGINT' ? 130 : signal);
      expect(readdirSync(temporary)).toEqual([]);
    },
  );

  test('Ctrl-C during "go env" is an interrupt, not a problem with Go', async () => {
    const bin = mkdtempSync(path.join(cwd, 'bin-'));
    const interrupt = `mkdir '${bin}/pressed' 2>&- && kill -INT $PPID $$`;
    const script = `#!/bin/sh\n${interrupt}\nPATH=\${PATH#*:} exec go "$@"\n`;
    writeFileSync(path.join(bin, 'go'), script, { mode: 0o755 });
    const env = { PATH: `${bin}:${process.env['PATH']}` };
    expect(await start(['test', courseTests], { cwd, env }).done).toMatchObject({
      code: 130,
      err: '',
    });
  });

  test.each(['test', 'grade'])(
    '%s --watch --only-failed sees a failure return',
    async (command) => {
      const { module, setLimit } = failingModule();
      // One test fails all the time, so that the list of failures is never empty.
      const tests = TESTS.replace('{ TestLimit2C(t) }', '{ t.Fatal("always") }');
      writeFileSync(path.join(module, 'raft/test_test.go'), tests);
      const args = [command, module, '--lab', '2C'];
      await faultlab(...args, '--bail', '2');
      setLimit(1);
      const { child, done } = start([...args, '--watch', '--only-failed', '--bail'], { cwd });
      let waits = 0;
      child.stderr!.on('data', (chunk) => {
        if (!String(chunk).includes('Waiting for a change')) return;
        if (++waits === 1) setLimit(2);
        else child.kill('SIGINT');
      });
      expect(verdicts((await done).out).slice(-2)).toEqual([
        'FAIL TestLimitAgain2C',
        'FAIL TestLimit2C',
      ]);
    },
  );

  test('grade still starts with the last failure after a compile error', async () => {
    const { module, setLimit } = failingModule();
    const summaries: unknown[] = [];
    for (const limit of [2, NaN, 2]) {
      setLimit(limit);
      const { out } = await faultlab('grade', module, '--lab', '2C', '--bail');
      summaries.push(/official tests: (.*)/.exec(out)?.[1]);
    }
    expect(summaries).toEqual(['1 passed, 1 failed', '3 not compiled', '1 failed']);
  });

  test('--watch runs again after an edit', async () => {
    const { module, setLimit } = failingModule();
    const { child, done } = start(['test', module, '--watch', '--run', 'Limit2C'], { cwd });
    let waits = 0;
    child.stderr!.on('data', (chunk) => {
      if (!String(chunk).includes('Waiting for a change')) return;
      if (++waits === 1) setLimit(1);
      else child.kill('SIGINT');
    });
    const { out } = await done;
    expect(verdicts(out)).toEqual(['FAIL TestLimit2C', 'pass TestLimit2C']);
  });
});

test('a grade in TypeScript stops on request, and repeats its failures', async () => {
  const file = path.join(cwd, 'raft.ts');
  const grade = (...args: string[]): ReturnType<typeof run> =>
    faultlab('grade', file, '--lab', '3A', '--jobs', '1', ...args);
  const tested = (out: string): string[] =>
    out.match(/^ Test\w+ +\w+/gm)!.map((line) => line.trim().replace(/ +/, ' '));
  writeFileSync(
    file,
    `export const makeRaft = () => ({
      start: () => ({ index: -1, term: 0, isLeader: false }),
      getState: () => ({ term: 0, isLeader: false }),
      snapshot() {},
      handlers: {},
    });`,
  );
  const bailed = await grade('--bail', '2', '--seeds', 'a/7..7');
  expect(tested(bailed.out)).toEqual(['TestInitialElection3A FAIL', 'TestReElection3A FAIL']);
  expect([bailed.out, bailed.code]).toEqual([
    expect.stringContaining('no score, because of --bail'),
    1,
  ]);
  const again = await grade('--only-failed', '--bail');
  expect(again.out).toContain('FAIL 1/1 seeds: a/7');

  cpSync(path.join(EXAMPLES, 'raft-async.ts'), file);
  // A grade of another part must leave the failures of 3A stored.
  await faultlab('grade', file, '--lab', '3B', '--count', '1', '--jobs', '1');
  const fixed = await grade('--only-failed');
  expect(tested(fixed.out)).toEqual(['TestInitialElection3A pass', 'TestReElection3A pass']);
  expect([fixed.out, fixed.code]).toEqual([expect.stringContaining('no score'), 0]);
  expect((await grade('--only-failed')).err).toContain('no failure');
  expect((await grade('--bail', '--csv', 'grades.csv')).err).toContain('--bail gives no score');
});
