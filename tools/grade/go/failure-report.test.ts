import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { findModule } from '../../go/build/node-module.ts';
import { OUTPUT_FILE } from '../../go/course/node-run-test.ts';
import type { SeedOutcome } from '../../go/course/node-test-runner.ts';
import type { CourseTest, TestSuite } from '../../go/course/node-test-suite.ts';
import { wrapCommand } from './detail-lines.ts';
import { FailureRecorder } from './failure-report.ts';

test('a seed that fails replaces one that failed only with pacing, and is then kept', async () => {
  const root = mkdtempSync(path.join(tmpdir(), 'faultlab-failures-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  mkdirSync(path.join(root, 'src', 'mr'), { recursive: true });
  writeFileSync(path.join(root, OUTPUT_FILE), '');
  // A test of memory use has no trace, so the suite is never built.
  const memory = { lab: 1, folder: 'mr', name: 'TestMem' } as CourseTest;
  const module = findModule(path.join(import.meta.dirname, '../../go/testing/one-worker'));
  const recorder = new FailureRecorder({ module } as TestSuite, { path: 'labs' }, root, root);
  const failure = { status: 'failed', reason: 'too slow', stack: [], blocked: [] } as const;
  const runs: SeedOutcome[] = [
    { ...failure, status: 'passed', pacedFailure: failure, seed: '1' },
    { ...failure, seed: '2' },
    { ...failure, seed: '3' },
  ];
  for (const run of runs) await recorder.record(memory, run, root, new AbortController().signal);

  expect(recorder.detailsOf(memory)).toEqual([
    "Your log: npx faultlab test labs --lab mr --run '^TestMem$' --seed 2 --log",
    `Output: ${path.join(root, 'test/mr/TestMem/2', OUTPUT_FILE)}`,
  ]);
});

test('a long command is continued with backslashes, but not within quotes', () => {
  const folder = `'${'my labs '.repeat(9)}'`;
  expect(wrapCommand(`Repeat: npx faultlab test ${folder} --run '^TestBackup3B$'`)).toEqual([
    'Repeat: npx faultlab test \\',
    `  ${folder} \\`,
    "  --run '^TestBackup3B$'",
  ]);
});
