/** Traces the tests in go/testing/traced-service, whose comments mark the expected lines. */
import { readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import type { RunResult } from '../../../../framework/definitions/judge/result.ts';
import { watchRaft } from '../../../../scenarios/lab3-raft/node-go-watch.ts';
import { findModule } from '../../build/node-module.ts';
import { explanationText, hasGo, withFiles } from '../../testing/node-solutions.ts';
import { runCourseTests } from '../node-test-runner.ts';
import { readTestSuite } from '../node-test-suite.ts';
import { RunTracer } from './node-trace-run.ts';

const testing = path.join(import.meta.dirname, '../../testing');
const read = (file: string): string => readFileSync(path.join(testing, file), 'utf8');
const SERVER = 'shardkv1/shardgrp/server.go';

/** Matches an excerpt's line that ends with the comment `// MARK`, and the values below it. */
function shown(mark: string, values: string = ''): RegExp {
  return new RegExp(`\\| .*// ${mark}(  \\(in .*)?$${values && `\n.*${values}`}`, 'm');
}

/** Returns `file:line` for the line of the fixture that ends with the comment `// MARK`. */
function at(file: string, mark: string): string {
  const lines = read(`traced-service/${file}`).split('\n');
  return `${file}:${lines.findIndex((line) => line.endsWith(`// ${mark}`)) + 1}`;
}

/** Returns the explanation of each test. The tracer throws if a traced run has another digest. */
async function explain(
  files: Record<string, string>,
  only = '',
  timeoutMs = 20_000,
): Promise<Map<string, string>> {
  const labrpc = { 'labrpc/labrpc.go': read('traced/labrpc/labrpc.go') };
  const folder = withFiles(path.join(testing, 'traced-service'), { ...labrpc, ...files });
  const suite = readTestSuite(findModule(folder));
  const tracer = new RunTracer(suite, watchRaft);
  const { signal } = new AbortController();
  const settings = { timeoutMs, isStress: false };
  const tests = suite.tests.filter(({ name }) => name.includes(only));
  const session = { ...settings, suite, tests, seedsOf: () => ['1'], jobs: 1, isVetted: false };
  const explanations = new Map<string, string>();
  try {
    for await (const result of runCourseTests(
      { ...session, onRun() {}, onProgress() {} },
      signal,
    )) {
      expect(result.compileErrors).toBeUndefined();
      const run = { ...settings, test: result.test, seed: '1' };
      const traced = await tracer.trace(run, result.runs[0], signal);
      const failure = { ...traced!.facts, reason: result.runs[0]!.reason } as unknown as RunResult;
      const text = explanationText({ ...traced!, result: failure });
      explanations.set(result.test.name, [text, ...traced!.briefRemarks].join('\n'));
    }
  } finally {
    tracer.close();
    rmSync(folder, { recursive: true });
  }
  return explanations;
}

describe.skipIf(!hasGo || process.platform === 'win32')('a failure of a service', () => {
  let explanations: Map<string, string>;
  beforeAll(async () => {
    explanations = await explain({});
  });

  test("shows the clerk's return, and the line that chose the Err on another goroutine", () => {
    const text = explanations.get('TestWrongErr5A');
    expect(text).toContain('Its RPCs: Get on g1.s0: ErrNoKey.');
    expect(text).toMatch(shown('result', 'ErrNoKey'));
    expect(text).toMatch(shown('missing', '"" -> ErrNoKey'));
  });

  test("shows the RPC that a stuck clerk repeats, and the moves of its key's shard", () => {
    const text = explanations.get('TestOutdatedDelete5A');
    expect(text).toMatch(
      /Clerk\.Get .* has not returned\. Its RPCs: \d+ x Get on g1\.s0: ErrWrongGroup/,
    );
    expect(text).toMatch(/InstallShard .*shard:10 num:3.*\n.*DeleteShard .*shard:10 num:2/);
  });

  test('traces only the first 10 s of a long stall', async () => {
    const text = (await explain({}, 'OutdatedDelete', 150_000)).get('TestOutdatedDelete5A')!;
    const [, since, end] = /only waits from (\S+) s on, so the trace ends at (\S+) s/.exec(text)!;
    // The steps of a loop have their times in its heading.
    const lastS = Math.max(...text.match(/(?<=^ +|until )\d+\.\d{3}/gm)!.map(Number));

    expect(Number(end) - Number(since)).toBeCloseTo(10);
    expect(lastS).toBeGreaterThan(Number(since));
    expect(lastS).toBeLessThanOrEqual(Number(end));
    expect(text).toMatch(/Clerk\.Get .* has not returned\. Its RPCs: \d+ x Get on g1\.s0/);
  });

  test('shows the put that a restart has lost', () => {
    expect(explanations.get('TestRestart5A')).toMatch(
      /g1\.s0 set kv\.data\[.*After the restart.*\n.*produced that value/,
    );
  });

  test("shows the controller's call whose effect the tester has checked", () => {
    const text = explanations.get('TestRecovery5B');
    expect(text).toContain('called ShardCtrler.InitController');
    expect(text).toMatch(shown('recovered'));
  });

  test('names the missing call of labgob.Register and the start function', () => {
    const text = explanations.get('TestUnregistered5A');
    expect(text).toContain('Call labgob.Register with a value of type shardgrp.Op');
    expect(text).toContain(`${at(SERVER, 'start')} (StartServerShardGrp)`);
  });

  test('says that slow calls returned, and where one of them waited', () => {
    const text = explanations.get('TestSlow5A');
    expect(text).toMatch(/Calls kept returning: \d+ of Clerk\.Put did, with a median of 3\d\d ms/);
    expect(text).toMatch(shown('slow'));
  });

  test('starts at the line of a panic, with the values that it had read', () => {
    expect(explanations.get('TestPanic5A')).toMatch(
      new RegExp(`${at(SERVER, 'panics')} in .*: ended the process`),
    );
    expect(explanations.get('TestPanic5A')).toMatch(shown('panics', 'Value\\) = 8'));
  });

  test('marks no call or statement if the message is unknown', () => {
    const text = explanations.get('TestUnknownMessage5A');
    expect(text).toContain('Get');
    expect(text).not.toMatch(/called Clerk|\d +\* |\.go:\d+ in /);
  });

  test('keeps a 64-bit number exact', () => {
    expect(explanations.get('TestLargeNumber5A')).toMatch(/args\.Num = 4611686018427387905/);
  });

  test('is still traced, with a note, if the recording does not compile', async () => {
    const text = 'package shardgrp\n\nvar faultlabRecorder int\n';
    const reduced = await explain({ 'shardkv1/shardgrp/flag.go': text }, 'WrongErr');
    expect(reduced.get('TestWrongErr5A')).toMatch(
      /Get on g1\.s0[^]*Note: the code was not recorded/,
    );
  });
});
