/** Traces the tests in go/testing/traced-service, whose comments mark the expected lines. */
import { readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { watchRaft } from '../../../../scenarios/node-user-modules.ts';
import { findModule } from '../../../build/node-module.ts';
import { hasGo, withFiles } from '../../../testing/node-solutions.ts';
import { runCourseTests } from '../../node-test-runner.ts';
import { readTestSuite } from '../../node-test-suite.ts';
import { RunTracer } from '../node-trace-run.ts';

const testing = path.join(import.meta.dirname, '../../../testing');
const read = (file: string): string => readFileSync(path.join(testing, file), 'utf8');
const [SERVER, CLERK] = ['shardkv1/shardgrp/server.go', 'shardkv1/shardgrp/client.go'];
const CONTROLLER = 'shardkv1/shardctrler/shardctrler.go';

/** Returns `file:line` for the line of the fixture that ends with the comment `// MARK`. */
function at(file: string, mark: string): string {
  const lines = read(`traced-service/${file}`).split('\n');
  return `${file}:${lines.findIndex((line) => line.endsWith(`// ${mark}`)) + 1}`;
}

/** Returns the explanation of each test. The tracer throws if a traced run has another digest. */
async function explain(files: Record<string, string>, only = ''): Promise<Map<string, string>> {
  const labrpc = { 'labrpc/labrpc.go': read('traced/labrpc/labrpc.go') };
  const folder = withFiles(path.join(testing, 'traced-service'), { ...labrpc, ...files });
  const suite = readTestSuite(findModule(folder));
  const tracer = new RunTracer(suite, watchRaft);
  const { signal } = new AbortController();
  const settings = { timeoutMs: 20_000, isStress: false };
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
      explanations.set(result.test.name, traced!.facts.join('\n'));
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

  test("names the clerk's return, and the line that chose the Err on another goroutine", () => {
    const text = explanations.get('TestWrongErr5A');
    expect(text).toContain(`Clerk.Get("k0") returned ("", "ErrNoKey") at ${at(CLERK, 'result')} `);
    expect(text).toContain(`g1.s0 chose ErrNoKey at ${at(SERVER, 'missing')} (KVServer.apply)`);
  });

  test('shows the RPC that a stuck clerk repeats, and a step with an outdated number', () => {
    const text = explanations.get('TestOutdatedDelete5A');
    expect(text).toMatch(/Clerk\.Get\("k0"\) has not returned since .*\n {2}\d+ x Get on g1\.s0/);
    expect(text).toContain(`ErrWrongGroup, chosen at ${at(SERVER, 'disowned')} `);
    expect(text).toMatch(/steps for shard 10: .*InstallShard number 3 on g1 \(shardctrler\.go:/);
    expect(text).toContain('DeleteShard number 2, and earlier to InstallShard with the');
    expect(text).toContain(`It chose OK at ${at(SERVER, 'deleted')} `);
  });

  test('does not point out an outdated step that the group has ignored', () => {
    const text = explanations.get('TestIgnoredInstall5A');
    expect(text).toContain('InstallShard number 2 on g1');
    expect(text).not.toContain('higher number');
  });

  test('names a restart after which a put is lost', () => {
    const text = explanations.get('TestRestart5A');
    expect(text).toMatch(/accepted a put of "k0" at .* g1\.s0 restarted at 1\.\d+ s in /);
    expect(text).toContain(`${at(SERVER, 'start')} (StartServerShardGrp)`);
  });

  test("names the controller's call whose effect the tester has checked", () => {
    expect(explanations.get('TestRecovery5B')).toContain(
      `returned at ${at(CONTROLLER, 'recovered')} (ShardCtrler.InitController), and made no RPC`,
    );
  });

  test('names the missing call of labgob.Register and the start function', () => {
    expect(explanations.get('TestUnregistered5A')).toBe(
      'Call labgob.Register with a value of type shardgrp.Op before one is encoded, ' +
        `for example in ${at(SERVER, 'start')} (StartServerShardGrp)`,
    );
  });

  test('is still traced, with a note, if the hooks do not compile', async () => {
    const text =
      'package shardgrp\n\nfunc text() string {\n\terr := "" + ""\n\terr = OK\n\treturn err\n}\n';
    const reduced = await explain({ 'shardkv1/shardgrp/text.go': text }, 'Unregistered');
    expect(reduced.get('TestUnregistered5A')).toMatch(/StartServerShardGrp.*\nThe trace lacks/);
  });
});
