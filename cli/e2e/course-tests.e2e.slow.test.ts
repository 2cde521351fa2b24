/** Runs `test` and `grade` on a Go module that has its own test files. */
import { appendFileSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, test } from 'vitest';
import type { TestResult } from '../../tools/go/course/node-test-runner.ts';
import {
  courseTests,
  edited,
  hasGo,
  tracedModule,
  withFiles,
  withNewLanguage,
} from '../../tools/go/testing/node-solutions.ts';
import { run } from '../testing/built-command.ts';
import { scratchFolder } from '../../tools/test-support/scratch-folder.ts';

const cwd = scratchFolder('faultlab-course-');

const faultlab = (...args: string[]): ReturnType<typeof run> => run(args, { cwd });

async function runsOf(module: string, ...args: string[]): Promise<TestResult['runs']> {
  const { out } = await faultlab('test', module, '--json', ...args);
  return (JSON.parse(out) as TestResult).runs;
}

describe.skipIf(!hasGo || process.platform === 'win32')("the course's own tests", () => {
  test('a seed decides time, map order and random numbers; nothing is written', async () => {
    const before = readdirSync(courseTests, { recursive: true });
    const printed = async (seed: string): Promise<string | undefined> => {
      const args = ['--run', 'Randomness', '--verbose', '--seed', seed];
      return /^\[.* 00:01:00\..*$/m.exec((await faultlab('test', courseTests, ...args)).out)?.[0];
    };
    const first = await printed('1');
    expect(first).toBeDefined();
    expect(await printed('1')).toBe(first);
    expect(await printed('2')).not.toBe(first);
    expect(readdirSync(courseTests, { recursive: true })).toEqual(before);
  });

  test('a loop that waits without blocking lets time pass', async () => {
    const [outcome] = await runsOf(courseTests, '--run', 'BusyWait');
    expect(outcome).toMatchObject({ status: 'passed' });
  });

  test('Go 1.27 runs as under go test, and testing/synctest is refused by name', async () => {
    const source = `package raft
      import ("testing"; "testing/synctest")
      func TestLanguage3A(t *testing.T) { checkLanguage() }
      func TestBubble3A(t *testing.T) { synctest.Test(t, func(*testing.T) {}) }`;
    const module = withFiles(withNewLanguage(tracedModule()), { 'raft1/new_test.go': source });
    expect(await runsOf(module, '--run', 'Language')).toMatchObject([{ status: 'passed' }]);
    expect(await runsOf(module, '--run', 'Bubble')).toMatchObject([
      { status: 'inconclusive', reason: expect.stringContaining('testing/synctest') },
    ]);
  });

  test('code finds its files in the ways that work under go test', async () => {
    const source = `package raft
      import ("os"; "path/filepath"; "runtime"; "testing")
      func TestFiles(t *testing.T) {
        _, self, _, _ := runtime.Caller(0)
        for _, folder := range []string{filepath.Dir(self), ".", os.Getenv("PWD")} {
          for _, file := range []string{"testdata/limits", "../go.mod"} {
            if _, err := os.Stat(filepath.Join(folder, file)); err != nil { t.Fatal(err) }
          }
        }
      }`;
    const files = { 'raft/files_test.go': source, 'raft/testdata/limits': '1' };
    expect(await runsOf(withFiles(courseTests, files), '--run', 'Files')).toMatchObject([
      { status: 'passed' },
    ]);
  });

  test('gob encodes a log correctly when it reuses unchanged entries', async () => {
    const source = readFileSync(path.join(courseTests, '../gob-cache/cache_test.go'), 'utf8');
    const module = withFiles(courseTests, { 'raft/cache_test.go': source });
    const { out } = await faultlab('test', module, '--run', 'GobCache');
    expect(out).toMatch(/^4 passed;/m);
  });

  test('a memory test has time for millions of goroutine switches', async () => {
    const source = `package raft
      import "testing"
      func TestMemMany(t *testing.T) {
        ping, pong := make(chan int), make(chan int)
        go func() { for n := range ping { pong <- n } }()
        for i := 0; i < 2000000; i++ { ping <- i; <-pong }
      }`;
    const module = withFiles(courseTests, { 'raft/memory_test.go': source });
    expect(await runsOf(module, '--run', 'MemMany')).toMatchObject([{ status: 'passed' }]);
  });

  test('a rare race fails with the same seeds after prints are added', async () => {
    const args = ['--lab', '2B', '--count', '40'];
    const quiet = await runsOf(courseTests, ...args);
    const failed = quiet.filter(({ status }) => status === 'failed');
    expect(failed.length).toBeGreaterThan(0);
    expect(failed.length).toBeLessThan(20);
    expect(failed[0]!.reason).toMatch(/^2 votes in round \d+$/);
    const noisy = edited(courseTests, 'raft/raft.go', 'Debug = false', 'Debug = true');
    expect(await runsOf(noisy, ...args)).toEqual(quiet);
    const stressed = await runsOf(courseTests, ...args, '--stress');
    expect(stressed.filter(({ status }) => status === 'failed').length).toBeGreaterThan(20);
  });

  test('a hang, a panic and log.Fatal each point to their line', async () => {
    const { code, out } = await faultlab('test', courseTests, '--lab', '2D');
    expect(out).toMatch(/1 sending on a channel for 150 s at raft\/raft\.go:\d+ \(Raft\.Apply\)/);
    expect(out).toMatch(/1 waiting for a lock for 149 s at raft\/raft\.go:\d+ \(Raft\.Snapshot\)/);
    expect(out).toMatch(
      /panic: assignment to entry in nil map\n +at raft\/raft\.go:\d+ \(Raft\.Vote/,
    );
    expect(out).toMatch(/ apply error: index 7\n +at raft\/test_test\.go:\d+ \(TestFatal2D\)/);
    const saved = /Output: (.*)/.exec(out)![1]!;
    expect(readFileSync(path.join(cwd, saved), 'utf8')).toContain('=== RUN   TestHang2D');
    expect(code).toBe(1);
  });

  test('a replay says that the code has changed, and shrink asks for a scenario', async () => {
    const module = tracedModule();
    expect((await faultlab('test', module, '--bail')).code).toBe(1);
    expect((await faultlab('replay')).err).not.toContain('has changed');

    appendFileSync(path.join(module, 'raft1/raft.go'), '\nvar added int\n');

    expect((await faultlab('replay')).err).toMatch(/has changed.*\n.*faultlab test /);
    expect((await faultlab('shrink')).err).toContain('Only runs of scenarios');
  });

  test('--tests replaces a test that the student has emptied', async () => {
    const emptied = edited(courseTests, 'raft/test_test.go', '(&Raft{}).Vote(1)', '');
    expect((await faultlab('test', emptied, '--run', 'Panic')).code).toBe(0);
    expect((await faultlab('test', emptied, '--run', 'Panic', '--tests', courseTests)).code).toBe(
      1,
    );
  });

  test("grade takes its verdict from them, under the edition's own names", async () => {
    const { code, out } = await faultlab('grade', courseTests, '--lab', '2D');
    expect(out).toContain('Official tests of lab 2: the test files in your folder');
    expect(out).toContain('FAIL  TestHang2D  seed 1');
    expect(out).toContain('Lab 2D, official tests: 3 failed');
    expect(out).toMatch(/Lab 2D, Faultlab's scenarios: \d+ not run \(an official test/);
    expect(code).toBe(1);
  });

  test('a test that skips itself is named by grade, and is no pass for test', async () => {
    const skipping = edited(courseTests, 'raft/test_test.go', '(&Raft{}).Vote(1)', 't.Skip()');
    const { out } = await faultlab('grade', skipping, '--lab', '2D');
    expect(out).toContain('2 failed, 1 not run (TestPanic2D: the test called t.Skip)');
    expect(await faultlab('test', skipping, '--run', 'TestPanic2D')).toMatchObject({ code: 2 });
  });

  test('grade prints its verdict if it cannot save a failure', async () => {
    const here = mkdtempSync(path.join(cwd, 'blocked-'));
    writeFileSync(path.join(here, '.faultlab'), '');
    const { code, out, err } = await run(['grade', courseTests, '--lab', '2D'], { cwd: here });
    expect(out).not.toMatch(/unsupported/i);
    expect(err).toMatch(/^warning: \.faultlab.*: cannot be written: /);
    expect(out).toContain('official tests: 3 failed');
    expect(code).toBe(1);
  });

  test('grade does not score scenarios that cannot run with the solution', async () => {
    const { code, out } = await faultlab('grade', courseTests, '--lab', '2A', '--count', '1');
    expect(out).toMatch(/^ raft\/election-chaos +unsupported$/m);
    expect(out).toContain('score 100: 2 of 2 tests pass');
    expect(code).toBe(0);
  });

  test.each([
    [{ 'raft/more.go': 'package raft\nvar _ = lost' }, [], 'raft/more.go:2:9: undefined: lost'],
    [{ 'raft/more.go': 'package raft\nimport _ "6.824/lost"' }, [], 'there is no folder lost'],
    [
      { 'raft/more.go': 'package raft\nimport "fmt"\nfunc f() { fmt.Printf("%d %d", 1) }' },
      [],
      'format %d reads arg #2, but call has 1 arg\n"go test" runs no test until',
    ],
    [
      { 'raft/more.go': 'package raft\nimport "6.824/simrpc"\nvar _ *simrpc.ClientEnd' },
      [],
      "it has renamed the course's labrpc",
    ],
    [{}, ['--debug'], '--debug needs one test, but 6 are selected'],
    [{}, ['--stop-at', '1s'], 'need --debug'],
    [{ 'raft/test_test.go': 'package raft' }, [], 'has no _test.go files'],
    [{ 'raft/test_test.go': 'package raft' }, ['--lab', '2B'], ' --lab raft", which runs'],
    [{ 'go.mod': 'module 6.824\ngo 1.999' }, [], 'Install Go 1.999 or newer'],
    [{}, ['--lab', '3C'], 'Choose from 2A, 2B, 2D, raft'],
    [{}, ['--lab', 'kv'], 'Choose from 2A, 2B, 2D, raft'],
    [{}, ['--run', 'Nothing'], 'no test of the selected labs matches "Nothing"'],
  ])('bad input gets one message: %j %j', async (files, args, message) => {
    const { code, err } = await faultlab('test', withFiles(courseTests, files), ...args);
    expect(err).toContain(message);
    expect(err).not.toMatch(/^\s+at /m);
    expect(code).toBe(64);
  });
});
