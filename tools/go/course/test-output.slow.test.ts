import { closeSync, openSync, writeSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../testing/node-temporary.ts';
import { readReports } from './node-read-output.ts';
import { vetFindings } from './node-vet.ts';
import { confirmedOutcome } from './node-test-runner.ts';
import { describeFrame } from './stacks.ts';
import { parseTestOutput } from './test-output.ts';

const context = { test: 'TestOne', module: '6.5840', exit: 1, maxTurnMs: 20_000, maxRunMs: 90_000 };

function access(kind: string, file: string, line: number): string {
  return (
    `${kind} at 0x00c0 by goroutine 7:\n  runtime.growslice()\n      runtime/slice.go:1 +0x0\n` +
    `  6.5840/raft1.(*Raft).f${line}()\n      6.5840/${file}:${line} +0x1\n`
  );
}

function race(first: string, second: string): string {
  return `==================\nWARNING: DATA RACE\n${first}\n${second}\n==================\n`;
}

test('a race in a server fails a test that passes, and is listed once in either order', () => {
  const [read, write] = [access('Read', 'raft1/raft.go', 5), access('Write', 'raft1/raft.go', 9)];
  const output = `${race(read, write)}${race(write, read)}--- PASS: TestOne (1s)\n`;
  const { status, reason, races } = parseTestOutput(output, { ...context, exit: 0 });
  expect({ status, count: races?.length }).toEqual({ status: 'failed', count: 1 });
  expect(reason).toBe(
    'data race: write at raft1/raft.go:9 (Raft.f9) and read at raft1/raft.go:5 (Raft.f5)',
  );
});

test('a frame omits the number of a closure, which differs from that of go test', () => {
  const frame = { function: 'Raft.vote.func7.1', file: 'raft.go', line: 5 };
  expect(describeFrame(frame)).toBe('raft.go:5 (Raft.vote.func)');
});

test("a race within the course's tester is not the student's", () => {
  const report = race(access('Read', 'tester1/group.go', 5), access('Write', 'raft1/test.go', 9));
  const output = `${report}--- PASS: TestOne (1s)\n`;
  expect(parseTestOutput(output, { ...context, exit: 0 }).status).toBe('passed');
});

function failure(message: string): string {
  const report =
    'faultlab: failed after 1 ms\ntesting.(*common).Errorf()\nfaultlab: test continues';
  return `    testing.go:1: ${message}\n\n${report}\n`;
}

const raceIn = (file: string): string => race(access('Read', file, 5), access('Write', file, 9));
const [OWN, FOREIGN] = [raceIn('raft1/raft.go'), raceIn('tester1/group.go')];
const DETECTED = failure('race detected during execution of test');
const END = '--- FAIL: TestOne (1s)\n';
const PARSED_BYTES = 2 ** 18;
const LOG = 'a print\n'.repeat(PARSED_BYTES / 4);

test.for([
  ["the tester's race and a long log", [FOREIGN, LOG, DETECTED, END], 'passed'],
  ['a race within a long log', [LOG, OWN, LOG, FOREIGN, DETECTED, END], 'failed data race'],
  ['an error and a long log', [failure('no leader'), LOG, END], 'failed no leader'],
  ['too many races to read', [FOREIGN.repeat(1000), OWN, LOG, DETECTED, END], 'failed race'],
  ['a race without a report', [DETECTED, END], 'failed race'],
  ['a race and a limit', [OWN, 'faultlab: stopped output\n'], 'failed data race'],
  ["the tester's race and an error", [FOREIGN, DETECTED, 'Fatal: lost\n', LOG, END], 'failed lost'],
  ["the tester's race and a hang", [FOREIGN, DETECTED, 'faultlab: stopped timeout\n'], 'failed'],
] as const)('decides a test with %s', ([, output, expected]) => {
  const file = openSync(path.join(temporaryFolder(), 'output.txt'), 'a+');
  writeSync(file, output.join(''));
  const { text, isPartial } = readReports(file, PARSED_BYTES);
  closeSync(file);

  const { status, reason } = parseTestOutput(text, { ...context, isPartial });

  expect(`${status} ${reason}`).toContain(expected);
});

test.each([
  [
    'loop on s2',
    'failed',
    'endless loop on s2: a goroutine used 20 s of CPU time without blocking',
  ],
  ['output on g1.s0', 'inconclusive', 'stopped because g1.s0 printed more than 1 GB'],
  ['memory', 'inconclusive', 'stopped because the test used more than 3 GB of memory'],
])('a stop for "%s" names its process', (stop, status, reason) => {
  expect(parseTestOutput(`\nfaultlab: stopped ${stop}\n`, context)).toMatchObject({
    status,
    reason,
  });
});

test('a timeout with slowed clients counts only if the seed fails at their real speed', () => {
  const slowed = { status: 'failed', reason: 'too late', stack: [], blocked: [] } as const;
  const outcomes = (['passed', 'failed', 'inconclusive'] as const).map((status) =>
    confirmedOutcome(slowed, { status, stack: [], blocked: [] }),
  );
  expect(outcomes).toMatchObject([
    { status: 'passed', pacedFailure: slowed },
    { status: 'failed', reason: expect.stringMatching(/^too late; .* also fails if /) as string },
    { status: 'inconclusive', reason: expect.stringMatching(/^too late; /) as string },
  ]);
});

test('a timeout is to be confirmed only if clients were paced and no lock is stuck', () => {
  const timeout = '\nfaultlab: stopped timeout\n';
  const paced = '\nfaultlab: the clients were paced\n';
  const stuck =
    '\nfaultlab: blocked for 9000 ms in sync.Mutex.Lock on s1\n' +
    '6.5840/raft1.(*Raft).Start(0x1)\n\t6.5840/raft1/raft.go:3 +0x1\n';
  const outputs = [timeout + paced, timeout, timeout + stuck + paced];
  const flags = outputs.map((output) => parseTestOutput(output, context).mayDependOnPacing);
  expect(flags).toEqual([true, undefined, undefined]);
});

test("vet's findings count only in the student's files", () => {
  const inTester = 'raft1/test.go:3:2: non-constant format string in call';
  expect(vetFindings(`# 6.5840/raft1\n${inTester}`)).toBeUndefined();
  expect(vetFindings(`${inTester}\nraft1/raft.go:7:2: wrong`)).toMatch(
    /^raft1\/raft\.go:7:2: wrong\n/,
  );
});

const PANIC =
  '\nfaultlab: died after 6742 ms\npanic: boom\n\ngoroutine 1 [running]:\n' +
  '6.5840/mr.Worker(...)\n\t6.5840/mr/worker.go:64 +0x307\n\n';

test('a panic has its virtual time', () => {
  expect(parseTestOutput(PANIC, context)).toMatchObject({ reason: 'panic: boom', virtualMs: 6742 });
});

test("a failure of lab 1 mentions a worker's earlier panic", () => {
  const death = 'faultlab: process worker3 ended with exit status 2\n';

  expect(parseTestOutput(`${PANIC}${death}\nfaultlab: stopped timeout\n`, context)).toMatchObject({
    stop: 'timeout',
    workerPanic: 'worker3 crashed at mr/worker.go:64 (Worker): panic: boom',
  });
});

test('endless goroutines are reported at the line that has started most of them', () => {
  const samples = [7, 9, 9].map(
    (line) =>
      `\nfaultlab: goroutine started at\n6.5840/raft1.Make(...)\n\t6.5840/raft1/raft.go:${line}\n`,
  );
  const { stack } = parseTestOutput(`\nfaultlab: stopped goroutines\n${samples.join('')}`, context);
  expect(stack).toEqual([{ function: 'Make', file: 'raft1/raft.go', line: 9 }]);
});
