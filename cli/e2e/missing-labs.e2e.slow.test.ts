/** Tests the score of a solution that lacks code for some of the labs that `--lab` names. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import {
  courseTests,
  hasGo,
  unlockedServer,
  withFiles,
} from '../../tools/go/testing/node-solutions.ts';
import { temporaryFolder } from '../../tools/go/testing/node-temporary.ts';
import type { Grade } from '../../tools/grade/grade-rows.ts';
import { EXAMPLES, run, start } from '../testing/built-command.ts';

const RAFT = join(EXAMPLES, 'raft-async.ts');
const NO_LOCK = 'because the solution does not export makeLock';

function command(file: string, options: string): string[] {
  return ['grade', file, ...`${options} --count 1 --jobs 1`.split(' ')];
}

async function grade(file: string, options: string): Promise<Grade> {
  const { out } = await run(command(file, `${options} --json`), { cwd: temporaryFolder() });
  return (JSON.parse(out.trim().split('\n').at(-1)!) as { grade: Grade }).grade;
}

test('a missing lab lowers the score, and every report says why', async () => {
  const cwd = temporaryFolder();
  const options = '--lab 2,3A --csv g.csv --reporter default --reporter junit=g.xml';
  const { code, out } = await run(command(RAFT, options), { cwd });
  const [csv, xml] = ['g.csv', 'g.xml'].map((name) => readFileSync(join(cwd, name), 'utf8'));

  expect(out).toContain('score 45: 15 of 33 tests count (3 of 14 official, 12 of 19 extra); 18 ');
  expect(out).toContain(`No points for 8 tests, ${NO_LOCK}.`);
  expect(csv).toContain(',45,15,33,0 of 18,15 of 15,');
  expect(csv).toContain(NO_LOCK);
  expect(xml).toContain(`not run and no points, ${NO_LOCK}`);
  expect(code).toBe(2);
});

test('a missing system, and a lab that --reference replaces, earn no points', async () => {
  const result = await grade(RAFT, '--lab 1,3A,paxos --reference mapreduce');

  expect(result.unearned).toMatchObject([
    { reason: '--reference replaces mapreduce', tests: 18 },
    { reason: 'the solution has no code for paxos' },
  ]);
  expect(result.official).toEqual({ counted: 3, tests: 10 });
});

test('the watch screen does not say that all tests pass', async () => {
  const env = { NODE_OPTIONS: '--import=data:text/javascript,process.stdout.isTTY=true' };
  const cwd = temporaryFolder();
  const { child, done } = start(command(RAFT, '--watch --lab 2,3A'), { cwd, env });
  let output = '';
  child.stdout!.on('data', (text: string) => (output += text));
  try {
    await expect.poll(() => output, { timeout: 120_000 }).toContain('tests pass.');
    expect(output).toContain('15 of 33 tests pass.');
    expect(output).toContain(NO_LOCK);
  } finally {
    child.kill('SIGINT');
    await done;
  }
});

describe.skipIf(!hasGo)('in Go', () => {
  const kvraft = (source: string): string =>
    withFiles(courseTests, {
      'kvraft/server.go': `package kvraft\n${source}\n`,
      'kvraft/test_test.go':
        'package kvraft\nimport "testing"\nfunc TestBasic3A(t *testing.T) {}\n',
    });

  test('a skeleton and a lab that does not compile lose the same points', async () => {
    const skeleton = await grade(kvraft('func Get() {}'), '--lab 3A,4B');
    const broken = await grade(kvraft('var _ = lost'), '--lab 3A,4B');

    expect(skeleton).toMatchObject({ official: { counted: 2, tests: 3 }, exitCode: 2 });
    expect(broken).toMatchObject({ parts: skeleton.parts, exitCode: 64 });
  });

  test('without test files, the ports of a missing lab or package earn no points', async () => {
    // The results of the server's own tests do not matter here, so their runs end at once.
    const { unearned, withoutCode } = await grade(unlockedServer, '--lab 2,3A --timeout 1ms');

    expect(unearned).toMatchObject([
      { reason: 'the package kvsrv1/lock is missing or not started' },
      { reason: 'the package raft1 is missing or not started', tests: 15 },
    ]);
    expect(withoutCode).toContain('TestInitialElection3A');
  });
});
