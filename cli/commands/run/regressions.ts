import { existsSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import pc from 'picocolors';
import type { ExpectedFailure } from '../../../framework/definitions/files/regression-file.ts';
import type { JobReport } from '../../../framework/harness/job/job.ts';
import { checkFixed } from '../../../framework/harness/regression/check-fixed.ts';
import {
  exitCodeOf,
  ExitCode,
  worstExitCode,
  exitCodeOfError,
} from '../../../framework/definitions/judge/exit-code.ts';
import { isAsExpected } from '../../../framework/definitions/judge/result.ts';
import { quoted } from '../../../framework/report/shell-word.ts';
import { runFolder } from '../../../framework/report/store/node-output-folder.ts';
import { updateRegression } from '../../../framework/report/store/node-regression-file.ts';
import { regressionFiles } from '../../../framework/report/store/node-find-regressions.ts';
import { counted } from '../../../framework/report/text/run.ts';
import { parseCount } from '../../options/seeds.ts';
import type { Runs } from '../../runs.ts';
import { isUsage, UsageError } from '../../../framework/common/usage-error.ts';
import { onInterrupt } from '../../terminal/interrupt.ts';
import { printExplainedOutcome } from '../../terminal/print-outcome.ts';
import { print, printJson } from '../../terminal/output.ts';

/** The options of `run` that apply to regressions. */
export interface NearbyOptions {
  readonly nearby?: string | undefined;
  readonly update?: boolean | undefined;
  readonly json?: boolean | undefined;
}

/**
 * Returns the files of a folder of regressions, or undefined if the argument is something else.
 * @throws UsageError if the argument is the usual folder of regressions, and there are none
 */
export function regressionsIn(what: string): string[] | undefined {
  const isFolder = statSync(what, { throwIfNoEntry: false })?.isDirectory() === true;
  // A saved run has a plan.json, and a project has JSON files that are not regressions.
  const isOther = ['plan.json', 'package.json'].some((name) => existsSync(join(what, name)));
  const files = isFolder && !isOther && !what.includes('.faultlab') ? regressionFiles(what) : [];
  if (files.length > 0) return files;
  if (isOther || basename(what) !== 'regressions') return undefined;
  const problem = isFolder ? 'this folder has no regressions' : 'no such folder';
  throw new UsageError(`${what}: ${problem}; save one with "faultlab shrink RUN --save"`);
}

/** Runs every regression, also after one has failed, and returns the worst exit code. */
export async function runEach(
  files: readonly string[],
  { json }: NearbyOptions,
  run: (file: string, interrupted: AbortSignal) => Promise<number>,
): Promise<number> {
  const interrupted = onInterrupt();
  const codes: number[] = [];
  for (const file of files) {
    if (interrupted.aborted) return ExitCode.interrupted;
    if (json !== true) print(pc.bold(file));
    const code = await run(file, interrupted).catch((error: unknown) => {
      if (!isUsage(error)) throw error;
      process.stderr.write(`faultlab: ${error.message}\n`);
      return exitCodeOfError(error);
    });
    codes.push(code);
  }
  const failed = files.filter((_, i) => codes[i] !== ExitCode.asExpected);
  const passed = `${files.length - failed.length} of ${counted(files.length, 'regression')} passed`;
  if (json !== true)
    print([`\n${passed}`, ...failed.map((file) => `  failed: ${file}`)].join('\n'));
  return worstExitCode(codes);
}

/** A regression whose own plan has passed. */
interface Passed {
  readonly file: string;
  readonly expected: ExpectedFailure;
  readonly report: JobReport;
}

/**
 * Tries the plans near a regression that has passed. If one fails, reports it and returns its exit
 * code. Otherwise returns the number of plans that were tried.
 * @throws FileError if the regression names a scenario or node that no longer exists
 */
export async function reportNearby(
  runs: Runs,
  { file, expected, report }: Passed,
  { nearby, update, json }: NearbyOptions,
): Promise<{ readonly tried: number; readonly exitCode?: number }> {
  const count = nearby === undefined || nearby === '0' ? undefined : parseCount('--nearby', nearby);
  const { tried, failure } = await checkFixed({
    file,
    passed: report,
    plan: report.plan!,
    expected,
    count: nearby === '0' ? 0 : count,
    run: (other) => runs.run({ from: { plan: other }, isTraced: false }),
  });
  if (failure === undefined) return { tried };
  const { run: found, summary } = failure;
  const target = runFolder(runs.info.name, `${basename(file, '.json')}-nearby`);
  const from = { plan: { ...found.plan!, derivation: 'varied' as const } };
  const again = await runs.run({ from, isTraced: true });
  // A failure counts even if it does not repeat.
  const failed = again === undefined || isAsExpected(again.result) ? found : again;
  const { report: traced, folder } = runs.saveDerived(target, failed);
  if (update === true) updateRegression(file, traced.plan!, traced.result);
  if (json === true) {
    printJson({ ...traced.result, folder, nearbyPlans: tried });
  } else {
    print(pc.yellow(`The saved plan passes, but ${summary}.`));
    await printExplainedOutcome(runs, traced, { folder });
    const offer = `   To save this plan in its place: npx faultlab run ${quoted(file)} --update`;
    print(update === true ? `   saved in ${file}` : offer);
  }
  return { tried, exitCode: exitCodeOf(traced.result) };
}
