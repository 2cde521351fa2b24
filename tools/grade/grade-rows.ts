/** The results of a grade in the form that `grade --json` prints and the reports read. */
import type { Hint } from '../../framework/pack/pack.ts';
import {
  exitCodeOfVerdict,
  ExitCode,
  worstExitCode,
} from '../../framework/definitions/judge/exit-code.ts';
import type { RunResult } from '../../framework/definitions/judge/result.ts';
import type { Verdict } from '../../framework/definitions/define/verdict.ts';
import type { Authorship } from './authorship.ts';
import type { Coverage } from './coverage.ts';
import type { GradedTest, ScoreCap } from './grading.ts';
import { noRuns, type Outcome, type SeedTally } from './outcome.ts';

/** The result of one test of a grade. It is one line of `grade --json`. */
export interface GradeRow extends SeedTally {
  readonly format: 1;
  readonly file: string;
  readonly test: string;
  /** The name of the scenario, or `go test ./PACKAGE` for a test from the course's own files. */
  readonly scenario: string;
  readonly set: readonly string[];
  readonly lab?: number | undefined;
  readonly part: string;
  readonly isOfficial: boolean;
  /** True if the test ran under Go's race detector. */
  readonly isRaced?: boolean | undefined;
  /** True if all checks of the test are stricter than the course's, so that it is not scored. */
  readonly isUnscored?: boolean | undefined;
  /** The result with Faultlab's stricter checks enabled. Set only if that run fails. */
  readonly stricter?: Omit<GradeRow, 'stricter'> | undefined;
  /** The compiler's messages, if the test could not be built. */
  readonly compileErrors?: string | undefined;
  /** Why Faultlab cannot run the test with this solution. The test is then not scored. */
  readonly unsupported?: string | undefined;
  /** Why the test was deliberately left out. The test is then not scored. */
  readonly notRun?: string | undefined;
  /** The exports that the solution lacks for the test's part. The test is then not scored. */
  readonly missingExports?: readonly string[] | undefined;
  /** True if the test counts as not passed when its part is not implemented. */
  readonly isRequired?: boolean | undefined;
  /**
   * Why the test can earn no points, as a clause that can follow "because". Such a test always
   * lowers the score, even if it has not run.
   */
  readonly unearned?: string | undefined;
  /** True if the test did not run because there is no code for it to grade. See `unearned`. */
  readonly hasNoCode?: boolean | undefined;
}

/** The result of a row in words. Only an official test can fail; another scenario finds a bug. */
export type RowStatus =
  | 'passed'
  | 'passed with a bug found'
  | 'failed'
  | 'found a bug'
  | 'inconclusive'
  | 'not compiled'
  | 'unsupported'
  | 'not implemented'
  | 'not run';

/** All failures of one check in a grade, or all crashes at one place. */
export interface FailureKind {
  /** The signature of {@link smallest}. */
  readonly signature: string;
  readonly check: string;
  /** The number of runs that failed in this way. */
  readonly count: number;
  /** The names of the tests that failed in this way. */
  readonly tests: readonly string[];
  /** The one of `tests` that has no faults, if any. */
  readonly baseline?: string | undefined;
  /**
   * The failed run with the fewest events in the first test that failed in this way. A run that
   * fails an essential check takes precedence. `test` and `file` belong to that run.
   */
  readonly smallest: RunResult;
  readonly test: GradedTest;
  readonly file: string;
  readonly where?: string | undefined;
  readonly hint?: Hint | undefined;
  /** The section that states the violated rule, if the solution's folder has the handouts. */
  readonly handout?: string | undefined;
  /** The folder of the saved run. */
  readonly folder?: string | undefined;
  /** The time from which to print the saved run, in ms. Set if the whole trace is very long. */
  readonly fromMs?: number | undefined;
  /** The lines that explain {@link smallest}, or a smaller run that fails in the same way. */
  readonly explanation?: readonly string[] | undefined;
  /** Sentences on whether the cause may be in an earlier lab. */
  readonly advice?: readonly string[] | undefined;
  /** Why the failure could not be shrunk or saved. */
  readonly shrinkError?: string | undefined;
  /** The message of the explained run. After shrinking, it may name other nodes and values. */
  readonly shrunkReason?: string | undefined;
  /** The number of faults in the plan before and after shrinking. */
  readonly faults?: readonly [before: number, after: number] | undefined;
}

/** The number of tests in a group (`tests`), and how many passed with every seed (`counted`). */
export interface Share {
  readonly counted: number;
  readonly tests: number;
}

/** A limit on the points of one unit. */
export interface UnitCap extends ScoreCap {
  /** The system, or the lab part with its component if the part has several. */
  readonly unit: string;
  readonly component: string;
  /** The lab part. Unset for a system, whose parts share the limit. */
  readonly part?: string | undefined;
  /** The defining guarantee that the unit lacks, if that is the reason. */
  readonly lacks?: string | undefined;
}

/** The grade of one solution. In `grade --json` it follows the solution's rows. */
export interface Grade extends Share, Coverage {
  readonly format: 1;
  readonly file: string;
  readonly code?: string | undefined;
  /** The Go version and the edition of the labs. */
  readonly about?: string | undefined;
  /** Notes for the user that say which tests decided the verdict, and which were not run. */
  readonly notes?: readonly string[] | undefined;
  /** Whose code ran in each component of the labs. */
  readonly authorship?: readonly Authorship[] | undefined;
  /** Why the solution has no score, if that is not the solution's fault. */
  readonly notJudged?: string | undefined;
  /** The percentage of points earned, within `caps` and rounded down. 0 if interrupted. */
  readonly score: number;
  /** The limits on the points of single units. Unset if there are none. */
  readonly caps?: readonly UnitCap[] | undefined;
  /** The first defining guarantee that a unit lacks; see `caps`. */
  readonly lacks?: string | undefined;
  /** The first of `caps` that has another reason than `lacks`. */
  readonly cap?: ScoreCap | undefined;
  readonly official: Share;
  readonly beyond: Share;
  readonly parts: readonly (Share & { readonly part: string })[];
  readonly verdict: Verdict;
  readonly kinds: readonly FailureKind[];
  /** One line for each of the course's own tests that failed or did not compile. */
  readonly courseFailures?: readonly string[] | undefined;
  /** Warnings about the solution that do not belong to one test. */
  readonly remarks: readonly string[];
  /** Why the solution could not be loaded. No test has run then. */
  readonly error?: string | undefined;
  readonly runs: number;
  readonly elapsedMs: number;
  /** True if the grade is incomplete, because of Ctrl-C or `limitedBy`. It then has no score. */
  readonly isInterrupted: boolean;
  /** The option that has left out tests, if any. */
  readonly limitedBy?: '--bail' | '--only-failed';
  readonly exitCode: number;
}

/** Converts the outcome of a test to its line of `grade --json`. */
export function rowOf(file: string, outcome: Outcome): GradeRow {
  const { name, scenario, set, lab, part, isOfficial, isRequired, unearned, goTest } = outcome.test;
  const row: GradeRow = {
    format: 1,
    file,
    test: name,
    scenario,
    set,
    lab,
    part,
    isOfficial,
    ...(goTest === 'race' && { isRaced: true }),
    ...(outcome.test.unscored === 'all' && { isUnscored: true }),
    ...(isRequired && { isRequired }),
    ...(unearned !== undefined && { unearned }),
    ...noRuns('seeds' in outcome ? outcome.seeds : 0),
  };
  switch (outcome.kind) {
    case 'ran': {
      const { tally, stricter } = outcome;
      return { ...row, ...tally, ...(stricter && { stricter: { ...row, ...stricter } }) };
    }
    case 'skipped':
      return { ...row, notRun: outcome.reason };
    case 'forfeited':
      return { ...row, notRun: outcome.reason, unearned: unearned ?? outcome.cause };
    case 'unsupported':
      return { ...row, unsupported: outcome.reason };
    case 'notCompiled':
      return { ...row, verdict: 'crash', compileErrors: outcome.errors };
    case 'notImplemented':
      return { ...row, missingExports: outcome.test.missingExports };
    case 'noCode': {
      const hasEventChecks = (outcome.test.eventChecks ?? []).length > 0;
      return { ...row, hasNoCode: true, ...(hasEventChecks && { checkedEvents: [] }) };
    }
  }
}

/** Returns the result of a row in words. */
export function statusOf(row: GradeRow): RowStatus {
  const { verdict, ran, isOfficial, stricter } = row;
  if (row.compileErrors !== undefined) return 'not compiled';
  if (row.unsupported !== undefined) return 'unsupported';
  if (row.missingExports !== undefined) return 'not implemented';
  if (ran === 0) return 'not run';
  if (verdict === 'unknown' || verdict === 'vacuous') return 'inconclusive';
  if (verdict !== 'pass') return isOfficial ? 'failed' : 'found a bug';
  return stricter === undefined ? 'passed' : 'passed with a bug found';
}

/** Returns true if a test has not failed, but some of its seeds did not run. */
export function isOpen({ ran, seeds, failed }: GradeRow): boolean {
  return ran < seeds && failed.length === 0;
}

/** Returns true if a test counts toward the score, which requires every seed to pass. */
export function counts({ verdict, ran, seeds, unearned }: GradeRow): boolean {
  return verdict === 'pass' && ran === seeds && unearned === undefined;
}

/** Returns the percentage of official tests that count. Undefined if there is no such score. */
export function officialScore({ official, isInterrupted }: Grade): number | undefined {
  if (isInterrupted || official.tests === 0) return undefined;
  return Math.floor((100 * official.counted) / official.tests);
}

/** Returns the grade of a solution that could not be loaded. */
export function unloadable(file: string, error: string): Grade {
  const nothing = { counted: 0, tests: 0 };
  return {
    format: 1,
    file,
    ...nothing,
    score: 0,
    official: nothing,
    beyond: nothing,
    parts: [],
    verdict: 'crash',
    kinds: [],
    remarks: [],
    error,
    runs: 0,
    elapsedMs: 0,
    isInterrupted: false,
    exitCode: ExitCode.usage,
  };
}

/** Returns the grade of a solution that was not run for a reason that is not its fault. */
export function unjudged(file: string, why: string): Grade {
  const { error: _error, ...nothing } = unloadable(file, why);
  return { ...nothing, verdict: 'unknown', notJudged: why, exitCode: ExitCode.undecided };
}

/**
 * Returns the first exit code that applies: interrupted, failed, inconclusive, not loaded, passed.
 */
export function exitCodeOfGrades(grades: readonly Grade[]): number {
  const codes = grades.map(({ exitCode }) => exitCode);
  const ran = worstExitCode(codes.filter((code) => code !== ExitCode.usage));
  return ran === ExitCode.asExpected && codes.includes(ExitCode.usage) ? ExitCode.usage : ran;
}

/** Returns the exit code of a test's failed seeds, including those that fail a stricter check. */
export function exitCodeOfSeeds(row: GradeRow): number {
  return worstExitCode(
    [row, row.stricter ?? row]
      .filter(({ failed }) => failed.length > 0)
      .map(({ verdict }) => exitCodeOfVerdict(verdict)),
  );
}
