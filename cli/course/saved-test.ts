/** Recognizes a saved run of one of the course's tests in the argument of a command. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { UsageError } from '../../framework/common/usage-error.ts';
import { LOG_FILE } from '../../tools/grade/go/log-file.ts';
import { hasChanged, readTestFile, readTrace } from '../../tools/grade/go/saved-trace.ts';
import { TEST_FILE, type SavedTestRun } from '../../tools/grade/go/saved-trace.ts';

export type { SavedTestRun };

/** The subfolder in which versions up to 0.10.0 saved a second trace with the log. */
const LOG_FOLDER = 'log';

/**
 * Returns the test that is saved in a folder, or undefined for any other argument.
 * @throws UsageError if an option asks for another run, or the failure has no trace
 */
export function savedTestRun(folder: string, options: object): SavedTestRun | undefined {
  const logFolder = path.join(folder, LOG_FOLDER);
  if ('log' in options && existsSync(path.join(logFolder, TEST_FILE)))
    return savedTestRun(logFolder, options);
  if (!existsSync(path.join(folder, TEST_FILE))) {
    if (!existsSync(path.join(folder, 'output.txt'))) return undefined;
    throw new UsageError(
      `${folder} has no trace. The test's output is in its file output.txt. If the test ` +
        'failed like an earlier one, run its "Repeat" command to trace it.',
    );
  }
  rejectChanges(options);
  return readTrace(folder);
}

/** Says that the solution has changed since the test in a folder was saved, if it has. */
export function changeSinceTest(folder: string): string | undefined {
  if (!existsSync(path.join(folder, TEST_FILE))) return undefined;
  const { code, repro } = readTestFile(folder);
  if (code === undefined || !hasChanged(code)) return undefined;
  return (
    'Your code has changed since this test ran, so this shows a run of the earlier code. ' +
    `To repeat the test:\n${repro}`
  );
}

/**
 * Returns the file with the whole log of a saved test, or undefined if there is none.
 * @throws UsageError if an option asks for another run
 */
export function savedLogFile(folder: string, options: object): string | undefined {
  const file = path.join(folder, LOG_FILE);
  if (!existsSync(file) || !existsSync(path.join(folder, 'output.txt'))) return undefined;
  rejectChanges(options);
  return file;
}

function rejectChanges(options: object): void {
  const given = (['seed', 'impl', 'set', 'faults'] as const).find((name) => name in options);
  if (given !== undefined) {
    throw new UsageError(`--${given} cannot change a saved run of the course's tests`);
  }
}
