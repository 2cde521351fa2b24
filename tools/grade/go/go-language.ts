/** The rules by which Faultlab's scenarios grade a solution in Go. */
import { isAsExpected, type RunResult } from '../../../framework/definitions/judge/result.ts';
import type { ErrorDetails } from '../../../framework/loader/workers/node-protocol.ts';
import { WorkersClosed } from '../../../framework/loader/workers/node-workers.ts';
import { quoted } from '../../../framework/report/shell-word.ts';
import { runFolder, writeRun } from '../../../framework/report/store/node-output-folder.ts';
import { isSameFailure } from '../../../framework/definitions/judge/failure-key.ts';
import {
  explanationOf,
  plainLines,
} from '../../../framework/report/store/node-explained-failure.ts';
import { stackLines } from '../../../framework/report/text/run.ts';
import { packs } from '../../../scenarios/loaded-packs.ts';
import { describeThrown } from '../../../sim/index.ts';
import type { GradeRow } from '../grade-rows.ts';
import { hintToShow, type GradedTest } from '../grading.ts';
import type { SeedTally, Unrun } from '../outcome.ts';
import { isCostly } from '../run-graded.ts';
import type { SeedResults, TestOptions } from '../run-test.ts';
import {
  isAboutSolution,
  type GradeJob,
  type GradeListener,
  type Runner,
} from '../solution/job.ts';
import type { Language } from '../solution/language.ts';
import { wrapDetail } from './detail-lines.ts';

const NOT_COMPILED = 'the lab does not compile';

/** The columns that a screen of 100 has left after a failure's indentation. */
const STORY_WIDTH = 97;

const MAX_CALLERS = 3;

export class GoLanguage implements Language {
  readonly isAboutCode: Language['isAboutCode'] = isAboutSolution;
  private readonly job: GradeJob;
  private readonly tracer: Runner;
  private readonly interrupted: AbortSignal;
  private readonly listener: GradeListener;
  private readonly explained: RunResult[] = [];

  /** @param tracer repeats failed runs with a trace, while other runners continue with the tests */
  constructor(job: GradeJob, tracer: Runner, interrupted: AbortSignal, listener: GradeListener) {
    this.job = job;
    this.tracer = tracer;
    this.interrupted = interrupted;
    this.listener = listener;
  }

  unrunAfter({ message, compilerOutput }: Error & ErrorDetails, test: GradedTest): Unrun {
    // Only an official test can blame a compile error on the solution. Faultlab's own scenarios
    // run after the official tests have compiled, so their errors mean "unsupported".
    return test.isOfficial && compilerOutput !== undefined
      ? { kind: 'notCompiled', errors: message }
      : { kind: 'unsupported', reason: message };
  }

  whyNotRun(test: GradedTest, earlier: readonly GradeRow[]): Unrun | undefined {
    if (test.isOfficial || earlier.every((row) => row.compileErrors === undefined))
      return undefined;
    // A lab that does not compile must not score higher than a lab that is missing.
    return this.job.requiresLabs === true
      ? { kind: 'forfeited', reason: NOT_COMPILED, cause: `lab ${test.lab} does not compile` }
      : { kind: 'skipped', reason: NOT_COMPILED };
  }

  async withDetails(
    tally: SeedTally,
    test: GradedTest,
    { options, results }: SeedResults,
  ): Promise<SeedTally> {
    const failure = results.find((result) => !isAsExpected(result));
    if (failure === undefined) return tally;
    // A report with one explanation prints it after the table.
    if (this.job.maxExplained === 1) return tally;
    const details = await this.explain(test, options, failure).catch((error: unknown) =>
      error instanceof WorkersClosed
        ? undefined
        : [`The failure could not be explained: ${describeThrown(error).message}`],
    );
    return { ...tally, failures: tally.failures.with(0, { ...tally.failures[0]!, details }) };
  }

  /** Repeats the first failure of each kind with a trace, to find the lines that caused it. */
  private async explain(
    test: GradedTest,
    options: TestOptions,
    failure: RunResult,
  ): Promise<string[] | undefined> {
    const { seed } = failure;
    if (this.explained.some((one) => isSameFailure(one, failure)) || isCostly(failure))
      return undefined;
    this.explained.push(failure);
    if (this.interrupted.aborted) return undefined;
    this.listener.onStep?.(`explaining the failure of ${test.name}`);
    const runs = await this.tracer.open(test.scenario, options);
    const report = await runs.run({ from: { seed }, isTraced: true });
    if (report?.plan === undefined) return undefined;
    // The reporter prints the innermost frame itself.
    const callers = plainLines(stackLines(failure.stack ?? '')).slice(1, 1 + MAX_CALLERS);
    const size = { width: STORY_WIDTH };
    // A scored grade prints hints and saves runs after its last test.
    if (this.job.isQuick !== true) {
      return [...callers, ...plainLines(await explanationOf(runs, report, size))];
    }
    const hint = hintToShow(packs, failure, test.part);
    const head = [
      ...callers,
      ...(hint === undefined ? [] : wrapDetail(`Expected: ${hint.guarantee} (${hint.source})`)),
    ];
    const story = plainLines(await explanationOf(runs, report, size));
    const folder = writeRun(runFolder(runs.info.name, seed), report);
    return [
      ...head,
      ...story,
      ...(folder === undefined
        ? []
        : [`Trace: npx faultlab replay ${quoted(folder)}  # --log shows your own log`]),
    ];
  }
}
