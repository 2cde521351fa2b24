import type { ErrorDetails } from '../../../framework/loader/workers/node-protocol.ts';
import type { SeedRange } from '../../../framework/definitions/define/seed-range.ts';
import type { GradedTest } from '../grading.ts';
import type { GradeFailure } from '../outcome.ts';
import type { TestSelection } from '../plan.ts';
import type { TestRun } from '../run-graded.ts';
import type { GradeRow } from '../grade-rows.ts';
import type { TestHost, TestOptions } from '../run-test.ts';
import { isUsage } from '../../../framework/common/usage-error.ts';
import type { StoredFailure } from './stored-failures.ts';
import type { CodeInfo } from '../../../framework/loader/user-code/code-info.ts';

/** The inputs for grading one solution. */
export interface GradeJob extends TestSelection {
  /** The solution: a TypeScript file, or a folder with TypeScript or Go. */
  readonly file: string;
  /** The path that the user gave. It differs from `file` for an archive or an enclosing folder. */
  readonly name: string;
  /** The modules that `--pack` names. */
  readonly pack: readonly string[] | undefined;
  /** A clean copy of the course whose test files replace those of a Go solution. */
  readonly tests?: string | undefined;
  /** The seeds for each official test. Some of Faultlab's own scenarios run a multiple of them. */
  readonly range: SeedRange;
  /** The time that the chaos scenarios share for further seeds, in ms. Default: none. */
  readonly extraMs?: number | undefined;
  /** The limit for the virtual time of each run, in ms. */
  readonly timeoutMs?: number | undefined;
  /** The number of runs at a time. Default: up to one per core. */
  readonly jobs: number | undefined;
  /** The number of different failures that are explained and saved. */
  readonly maxExplained: number;
  /** True to shrink a failure before it is explained. Default: false. */
  readonly shrinks?: boolean | undefined;
  /** True to repeat the first failure on the reference implementation of the earlier labs. */
  readonly isAdvised?: boolean;
  /** True for a quick grade, which has no score and limits the time for Faultlab's scenarios. */
  readonly isQuick?: boolean;
  /** The number of failed tests after which the grade stops. Default: all tests run. */
  readonly bail?: number | undefined;
  /**
   * The stored failures that `--only-failed` runs again. If there are any, a quick grade runs no
   * other official test, and a scored grade runs nothing else.
   */
  readonly repeated?: readonly StoredFailure[];
  /** The stored failures whose tests run first. */
  readonly earlier?: readonly StoredFailure[];
}

/** Returns the options with which a grade runs a test's scenario on the code in `file`. */
export function runOptionsOf(
  { pack, reference, timeoutMs }: GradeJob,
  file: string,
  { set, schedule, faults }: GradedTest,
): TestOptions {
  const timeout = timeoutMs === undefined ? undefined : `${timeoutMs}ms`;
  return { impl: file, reference, set, schedule, faults, pack, timeout };
}

/** Workers that run one scenario at a time. */
export interface Runner extends TestHost {
  /** False if the last scenario could not be opened. */
  readonly isOpen: boolean;
  close(): Promise<void>;
}

/** Starts the workers of a grade. A solution's code never runs in the grade's own thread. */
export interface GradeHost {
  newRunner(interrupted: AbortSignal): Runner;
  /**
   * Loads a solution without a scenario, and describes it.
   * @param layers the exports to look for in a folder
   */
  inspectCode(
    file: string,
    interrupted: AbortSignal,
    layers?: readonly string[],
  ): Promise<CodeInfo>;
}

/** The hooks of a reporter that a grade calls while it runs. */
export interface GradeListener {
  onGradeStart?(job: GradeJob): void;
  /**
   * Called once before the first test.
   * @param notes sentences that say which code and tests run, and what is left out
   */
  onPlan?(tests: readonly GradedTest[], code: CodeInfo, notes: readonly string[]): void;
  /** Called as soon as one of the course's tests has failed, before the failure is explained. */
  onFailure?(test: GradedTest, seed: string, reason: string): void;
  /** Called with the row of a simulated test before its failures are explained. */
  onVerdict?(row: GradeRow): void;
  /** Called with the first failure of a scored grade, which may be long before its test's row. */
  onEarlyFailure?(test: GradedTest, failure: GradeFailure): void;
  /** @param wallMs see {@link RanOutcome.wallMs} */
  onRow?(row: GradeRow, wallMs?: number): void;
  /** Called with a description of each of the course's tests that the grade's end has cut off. */
  onUnfinished?(text: string): void;
  /** Called with a description of each step that starts. */
  onStep?(step: string): void;
}

/** The last short run of a scenario, which is repeated to check that it is deterministic. */
export interface LastRun extends TestRun {
  readonly file: string;
}

/**
 * Returns true if an error means that a test cannot run with this solution, such as a compile
 * error. Returns false for an error from saving a run, which must not turn a failed test into an
 * unsupported one.
 */
export function isAboutSolution(error: unknown): error is Error & ErrorDetails {
  return isUsage(error) && error.name !== 'FileError';
}
