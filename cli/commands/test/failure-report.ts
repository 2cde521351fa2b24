/** Saves and describes failed runs of the course's tests, for `test` and `grade`. */
import { cpSync, readdirSync, rmSync } from 'node:fs';
import path from 'node:path';
import { explainOutcome } from '../../../go/course/explain.ts';
import { DEFAULT_TIMEOUT_MS, OUTPUT_FILE } from '../../../go/course/node-run-test.ts';
import type { SeedOutcome } from '../../../go/course/node-test-runner.ts';
import type { CourseTest } from '../../../go/course/node-test-suite.ts';
import { quoted } from '../../../report/shell-word.ts';
import { orFileError } from '../../../report/store/node-file-errors.ts';
import { prepareFolder, runFolder } from '../../../report/store/node-output-folder.ts';

/** The arguments of `faultlab test` that a failure depends on, apart from the test and the seed. */
export interface TestInvocation {
  readonly path: string;
  readonly tests?: string | undefined;
  readonly timeoutMs?: number;
  readonly isStress?: boolean | undefined;
}

/** Returns true if a run failed or was inconclusive. */
export function isUnsuccessful({ status }: SeedOutcome): boolean {
  return status === 'failed' || status === 'inconclusive';
}

/** Returns the folder in which a run's output is saved. */
export function savedRunFolder(test: CourseTest, seed: string, root?: string): string {
  return runFolder(`test/${test.folder}/${test.name}`, seed, root);
}

/** Copies a run's output, and the visualizations that the tester wrote, to a permanent folder. */
export function saveRun(source: string, test: CourseTest, target: string): void {
  orFileError(target, () => rmSync(target, { recursive: true, force: true }));
  prepareFolder(target);
  cpSync(path.join(source, OUTPUT_FILE), path.join(target, OUTPUT_FILE));
  const cwd = path.join(source, 'src', test.folder);
  for (const name of readdirSync(cwd).filter((file) => file.endsWith('.html'))) {
    cpSync(path.join(cwd, name), path.join(target, name));
  }
}

/** Returns the command that repeats one run. */
export function repeatCommand(from: TestInvocation, test: CourseTest, seed: string): string {
  const { tests, timeoutMs = DEFAULT_TIMEOUT_MS } = from;
  return [
    `npx faultlab test ${quoted(from.path)} --lab ${test.folder}`,
    `--run '^${test.name}$' --seed ${quoted(seed)}`,
    ...(from.isStress === true ? ['--stress'] : []),
    ...(tests === undefined ? [] : [`--tests ${quoted(tests)}`]),
    ...(timeoutMs === DEFAULT_TIMEOUT_MS ? [] : [`--timeout ${timeoutMs}ms`]),
  ].join(' ');
}

/** Returns the lines that follow the reason of a failure. */
export function failureDetails(outcome: SeedOutcome, savedFolder: string): string[] {
  return [...explainOutcome(outcome), `Output: ${path.join(savedFolder, OUTPUT_FILE)}`];
}
