/** Implements `--reporter` for all commands. */
import { ExitCode } from '../../framework/definitions/judge/exit-code.ts';
import { UsageError } from '../../framework/common/usage-error.ts';
import type { EndedSweep } from '../../framework/harness/sweep/summary.ts';
import { commandFailure, type TestCase } from '../../framework/report/export/test-case.ts';
import { describeThrown } from '../../sim/index.ts';
import {
  parseReporters,
  type FileFormat,
  type Printer,
  type ReporterOptions,
} from '../options/reporters.ts';
import { defaultReporter } from './default.ts';
import { dotReporter } from './dot.ts';
import { githubReporter } from './github.ts';
import { htmlReporter } from './html.ts';
import { jsonReporter } from './json.ts';
import { junitReporter } from './junit.ts';
import { together, type Reporter } from './reporter.ts';
import { csvReporter } from './csv.ts';
import { withComparisons } from './comparison.ts';
import { comparisonsOf } from '../../framework/report/compare/comparison.ts';

const PRINTING: Readonly<Record<Printer, (hasMetrics?: boolean) => Reporter>> = {
  default: (hasMetrics) => withComparisons(defaultReporter(hasMetrics)),
  dot: (hasMetrics) => withComparisons(dotReporter(hasMetrics)),
  json: jsonReporter,
  github: githubReporter,
};

/** Only `grade` accepts `gradescope`, and adds that reporter itself. */
const WRITING: Partial<Record<FileFormat, (file: string) => Reporter>> = {
  junit: junitReporter,
  html: htmlReporter,
  csv: csvReporter,
};

/** The errors that mean an invalid argument, if nothing has run yet. */
const REFUSALS: ReadonlySet<string> = new Set([
  'FileError',
  'ParamsError',
  'PlanError',
  'UnknownNameError',
]);

/**
 * Runs a command with the reporters that its options select: one that prints, and any number that
 * write files. If the command ends early or does not succeed, the reports have a failure too,
 * because a CI system may read only them. Invalid arguments leave the files unchanged.
 * @param interrupted unset for a command that cannot be interrupted
 * @throws UsageError before the command starts, if a reporter cannot be used
 */
export async function withReporter(
  options: ReporterOptions & {
    /** True if the input consists of results, so that the files must report an invalid one. */
    readonly reportsBadInput?: boolean;
  },
  interrupted: AbortSignal | undefined,
  command: (reporter: Required<Reporter>) => Promise<number> | number,
): Promise<number> {
  const choice = parseReporters(options);
  const writers = choice.files.flatMap(({ format, file }) => WRITING[format]?.(file) ?? []);
  const printer = PRINTING[choice.printer](options.metrics);
  const sweeps: EndedSweep[] = [];
  const tests: TestCase[] = [];
  const notes: string[] = [];
  const reporter = together(printer, ...writers, {
    onSweepEnd: (sweep) => void sweeps.push(sweep),
    onTests: (added) => void tests.push(...added),
    onNote: (text) => void notes.push(text),
  });
  const failedEnding = (message: string): Parameters<typeof reporter.onClose>[0] => ({
    sweeps: [],
    tests: [...tests, commandFailure(message)],
    notes: [],
    hasError: true,
  });
  // A closed pipe or a second Ctrl-C ends the process at once, and must not leave earlier files.
  const onExit = (code: number): void =>
    together(...writers).onClose(failedEnding(`the command ended early, with exit code ${code}`));
  process.once('exit', onExit);
  let exitCode: number;
  try {
    exitCode = await command(reporter);
  } catch (error) {
    const ending = failedEnding(describeThrown(error).message);
    const isInvalid =
      error instanceof UsageError || (error instanceof Error && REFUSALS.has(error.name));
    if (isInvalid && options.reportsBadInput !== true && sweeps.length + tests.length === 0)
      printer.onClose?.({ ...ending, tests: [] });
    else reporter.onClose(ending);
    throw error;
  } finally {
    process.off('exit', onExit);
  }
  if (
    exitCode === ExitCode.asExpected &&
    comparisonsOf(sweeps).some(({ missing }) => missing > 0)
  ) {
    exitCode = ExitCode.undecided;
    tests.push(commandFailure('some rows of the comparison are missing'));
  }
  // The summary of a sweep says why it has failed.
  const isExplained = sweeps.length > 0 || tests.some(({ failure }) => failure);
  if (exitCode === ExitCode.interrupted && interrupted?.aborted === true)
    tests.push(commandFailure('the command was interrupted'));
  else if (exitCode !== ExitCode.asExpected && !isExplained)
    tests.push(commandFailure(`no test failed, but the command ended with exit code ${exitCode}`));
  reporter.onClose({ sweeps, tests, notes, hasError: false });
  return exitCode;
}
