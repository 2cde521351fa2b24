import type { Hint } from '../define/pack.ts';
import type { GradedTest } from './grading.ts';
import { isAsExpected, type RunResult } from '../judge/result.ts';
import type { Verdict } from '../judge/verdict.ts';
import { ExitCode, exitCodeOfVerdict, worstExitCode } from '../judge/exit-code.ts';
import { worstVerdict, type SweepSummary } from '../sweep/summary.ts';
import { coverageOf, EVENTS_PART, type Coverage } from './coverage.ts';
import { failureOf, type SuiteFailure } from './suite-rows.ts';
import type { Authorship } from './authorship.ts';
import { unwrittenPart } from './course-progress.ts';

/** A run of a graded solution that did not end as expected. */
export interface GradeFailure extends SuiteFailure {
  /** The file and line at which the solution or the tester failed, if known. */
  readonly where?: string | undefined;
  /** The part of a lab whose stub in the skeleton has ended the run. */
  readonly unwrittenPart?: string | undefined;
  /** Lines that help to find the cause. Set only for the first failure of a Go solution's test. */
  readonly details?: readonly string[] | undefined;
}

/** The result of one test of a grade. It is one line of `grade --json`. */
export interface GradeRow {
  readonly format: 1;
  readonly file: string;
  readonly test: string;
  /** The name of the scenario, or `go test ./PACKAGE` for a test from the course's own files. */
  readonly scenario: string;
  readonly set: readonly string[];
  readonly lab?: number | undefined;
  readonly part: string;
  readonly isOfficial: boolean;
  readonly verdict: Verdict;
  /** The number of seeds that were planned. */
  readonly seeds: number;
  readonly ran: number;
  readonly passed: number;
  /** The seeds that failed. */
  readonly failed: readonly string[];
  readonly failures: readonly GradeFailure[];
  /** The result with Faultlab's stricter checks enabled. Set only if that run fails. */
  readonly stricter?: Omit<GradeRow, 'stricter'> | undefined;
  /** A warning, for example that the test never reached the situation that it is meant to test. */
  readonly remark?: string | undefined;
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
  /** Describes the checks that no seed could apply, for example for lack of reported events. */
  readonly unchecked?: readonly string[] | undefined;
  /** The checks on reported events that were applied. Unset if the test has no such checks. */
  readonly checkedEvents?: readonly string[] | undefined;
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

/** All failures of a grade that have the same signature. */
export interface FailureKind {
  readonly signature: string;
  readonly check: string;
  /** The number of runs that failed in this way. */
  readonly count: number;
  /** The names of the tests that failed in this way. */
  readonly tests: readonly string[];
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
  /** The folder of the saved run, or of its shrunk version if there is one. */
  readonly folder?: string | undefined;
  /** The time from which to print the saved run, in ms. Set if the whole trace is very long. */
  readonly fromMs?: number | undefined;
  /** The lines that explain {@link smallest}. */
  readonly explanation?: readonly string[] | undefined;
  /** Sentences on whether the cause may be in an earlier lab. */
  readonly advice?: readonly string[] | undefined;
  /** Why the failure could not be shrunk or saved. */
  readonly shrinkError?: string | undefined;
  /** The message of the saved run. After shrinking, it may name other nodes and values. */
  readonly shrunkReason?: string | undefined;
  /** The number of faults in the plan before and after shrinking. */
  readonly faults?: readonly [before: number, after: number] | undefined;
}

/** The number of tests in a group (`tests`), and how many passed with every seed (`counted`). */
export interface Share {
  readonly counted: number;
  readonly tests: number;
}

/** A limit on a score, and its reason as a clause that can follow "because". */
export interface ScoreCap {
  readonly score: number;
  readonly reason: string;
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
  /** The percentage of tests that passed with every seed, rounded down. 0 if interrupted. */
  readonly score: number;
  /** The defining guarantee that the solution lacks, which limits its score. */
  readonly lacks?: string | undefined;
  /** A limit on the score for another reason than `lacks`. */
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

/** The highest score of a solution that fails a check on the idea that defines its protocol. */
export const MAX_SCORE_WITHOUT_PROTOCOL = 50;

/** Returns the row of a test for which no seed has run. */
export function emptyRow(file: string, test: GradedTest, seeds: number): GradeRow {
  const { name, scenario, set, lab, part, isOfficial, isRequired, unearned } = test;
  const identity = { file, test: name, scenario, set, lab, part, isOfficial };
  return {
    format: 1,
    ...identity,
    ...(isRequired && { isRequired }),
    ...(unearned !== undefined && { unearned }),
    verdict: 'unknown',
    seeds,
    ran: 0,
    passed: 0,
    failed: [],
    failures: [],
  };
}

/** Returns the row of a required test for which the solution has no code. */
export function missingRow(file: string, test: GradedTest): GradeRow {
  const hasEventChecks = (test.eventChecks ?? []).length > 0;
  return {
    ...emptyRow(file, test, 0),
    hasNoCode: true,
    ...(hasEventChecks && { checkedEvents: [] }),
  };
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

/** @param results the runs that the summary was made from, in the order of their seeds */
export function gradeRow(
  file: string,
  test: GradedTest,
  seeds: number,
  { results, summary }: { results: readonly RunResult[]; summary: SweepSummary },
): GradeRow {
  const failed = results.filter((result) => !isAsExpected(result));
  return {
    ...emptyRow(file, test, seeds),
    verdict: summary.verdict,
    ran: results.length,
    passed: results.length - failed.length,
    failed: failed.map(({ seed }) => seed),
    failures: failed.map((run) => ({
      ...failureOf(run),
      where: placeIn(run.stack),
      unwrittenPart: unwrittenPart(run),
    })),
    remark: warningFor(results.length, seeds, summary),
    ...(summary.unchecked !== undefined && { unchecked: summary.unchecked }),
    ...((test.eventChecks ?? []).length > 0 && { checkedEvents: checkedEvents(test, summary) }),
  };
}

function checkedEvents({ eventChecks = [] }: GradedTest, summary: SweepSummary): string[] {
  const { unchecked = [], failures, seeds } = summary;
  // Only a run that passes says which checks it could not apply.
  if (failures === seeds) return [];
  return eventChecks.filter((name) => !unchecked.some((text) => text.startsWith(name)));
}

/** Returns true if a test has not failed, but some of its seeds did not run. */
export function isOpen({ ran, seeds, failed }: GradeRow): boolean {
  return ran < seeds && failed.length === 0;
}

/** Returns true if a test counts toward the score, which requires every seed to pass. */
export function counts({ verdict, ran, seeds, unearned }: GradeRow): boolean {
  return verdict === 'pass' && ran === seeds && unearned === undefined;
}

/** Matches stack frames of Node, of Faultlab and of evaluated strings. */
const FOREIGN = /^(?:file:|node:|evalmachine|eval at|native|<)/;

/** Returns the file, line and column of the first frame that belongs to the graded code. */
export function placeIn(stack: string | undefined): string | undefined {
  const frames = (stack ?? '').split('\n').flatMap((line) => {
    const frame = /^\s*at (?:.*? \()?(?:async )?(.*:\d+(?::\d+)?)\)?$/.exec(line)?.[1];
    return frame === undefined || FOREIGN.test(frame) ? [] : [frame];
  });
  return frames.find((frame) => !frame.includes('node_modules/')) ?? frames[0];
}

function warningFor(ran: number, seeds: number, summary: SweepSummary): string | undefined {
  if (summary.failures > 0) return undefined;
  if (ran === 0) return 'not run';
  if (ran < seeds) return `only ${ran} of ${seeds} seeds were run`;
  const never = summary.probes.filter(({ status }) => status === 'never');
  const remarks = never.map(({ name, within }) => `"${name}" did not happen in ${within} seeds`);
  return [...remarks, ...summary.tooLow].join('; ') || undefined;
}

/** The inputs of {@link gradeOf}. */
export interface GradeParts extends Pick<
  Grade,
  'file' | 'code' | 'about' | 'notes' | 'authorship' | 'kinds' | 'remarks' | 'cap' | 'limitedBy'
> {
  readonly rows: readonly GradeRow[];
  readonly runs: number;
  readonly elapsedMs: number;
  readonly isInterrupted: boolean;
  /** True if two runs of the same seed differed. */
  readonly isNondeterministic: boolean;
}

/** Computes the score and the verdict of a solution. A grade without any test is not a pass. */
export function gradeOf({ rows: allRows, isNondeterministic, ...given }: GradeParts): Grade {
  const rows = allRows.filter(
    (row) => (row.notRun ?? row.unsupported ?? row.missingExports ?? row.hasNoCode) === undefined,
  );
  const scored = allRows.filter((row) => rows.includes(row) || row.unearned !== undefined);
  // If Faultlab could not run an official test, it cannot say that the solution passes.
  const missing = allRows.filter((row) => row.isOfficial && row.unsupported !== undefined);
  const verdicts = [...rows, ...missing].map(({ verdict }) => verdict);
  const verdict: Verdict = isNondeterministic
    ? 'nondeterministic'
    : rows.length === 0 || passedWithoutOwnCode(verdicts, given.authorship)
      ? 'vacuous'
      : worstVerdict([...verdicts, ...rows.flatMap(verdictOnEvents)]);
  const coverage = coverageOf(allRows);
  // The checks on reported events count as one test of their own, and the other tests are scored
  // without them. Leaving out the events can therefore only lower a score.
  const events = coverage.events && { counted: Number(coverage.events === 'held'), tests: 1 };
  const lacking = allRows.filter((row) => row.isRequired && row.missingExports !== undefined);
  const all = sum(share([...scored, ...lacking]), events);
  const lacks = given.kinds.find(({ hint }) => hint?.isEssential === true)?.hint!.guarantee;
  const percent = all.tests === 0 ? 0 : Math.floor((100 * all.counted) / all.tests);
  const stricter = rows.flatMap((row) => row.stricter?.verdict ?? []);
  const compiled = [...rows, ...missing].filter((row) => row.compileErrors === undefined);
  const overall = compiled.length < verdicts.length && !isNondeterministic ? [] : [verdict];
  const codes = [...overall, ...compiled.map((row) => row.verdict), ...stricter].map(codeOf);
  const exitCode = worstExitCode(given.isInterrupted ? [...codes, ExitCode.interrupted] : codes);
  const isIncomplete = given.isInterrupted || given.limitedBy !== undefined;
  const hasOnlyCompileErrors =
    exitCode === ExitCode.asExpected && compiled.length < verdicts.length;
  return {
    format: 1,
    ...all,
    ...given,
    ...coverage,
    isInterrupted: isIncomplete,
    score: isIncomplete ? 0 : Math.min(percent, limitOf(lacks, given.cap)),
    ...(lacks !== undefined && { lacks }),
    official: share(scored.filter(({ isOfficial }) => isOfficial)),
    beyond: sum(share(scored.filter(({ isOfficial }) => !isOfficial)), events),
    parts: [
      ...sharesByPart(scored),
      ...(events === undefined ? [] : [{ part: EVENTS_PART, ...events }]),
    ],
    verdict,
    courseFailures: [...new Set(rows.flatMap(courseFailureOf))],
    exitCode: hasOnlyCompileErrors ? ExitCode.usage : exitCode,
  };
}

/** Returns the results of the parts of labs in course order, followed by those of systems. */
function sharesByPart(rows: readonly GradeRow[]): Grade['parts'] {
  const ofLabs = rows.filter(({ lab }) => lab !== undefined).map(({ part }) => part);
  const parts = new Set([...ofLabs.toSorted(), ...rows.map(({ part }) => part)]);
  return [...parts].map((part) => ({ part, ...share(rows.filter((row) => row.part === part)) }));
}

function passedWithoutOwnCode(
  verdicts: readonly Verdict[],
  authorship: readonly Authorship[] = [],
): boolean {
  const authors = new Set(authorship.map(({ author }) => author));
  const isOnlyImported = authors.has('imported') && !authors.has('user') && !authors.has('mixed');
  return isOnlyImported && verdicts.every((verdict) => verdict === 'pass');
}

/** Returns the percentage of official tests that count. Undefined if there is no such score. */
export function officialScore({ official, isInterrupted }: Grade): number | undefined {
  if (isInterrupted || official.tests === 0) return undefined;
  return Math.floor((100 * official.counted) / official.tests);
}

function limitOf(lacks: string | undefined, cap: ScoreCap | undefined): number {
  return Math.min(lacks === undefined ? 100 : MAX_SCORE_WITHOUT_PROTOCOL, cap?.score ?? 100);
}

function verdictOnEvents({ isOfficial, stricter }: GradeRow): Verdict[] {
  return isOfficial || stricter === undefined ? [] : [stricter.verdict];
}

function courseFailureOf({ test, scenario, failures, compileErrors }: GradeRow): string[] {
  if (compileErrors !== undefined) return [compileErrors.split(':\n')[0]!];
  const [first] = failures;
  return first !== undefined && scenario.startsWith('go test ') ? [`${test}: ${first.reason}`] : [];
}

/**
 * Returns the exit code for a verdict. Nondeterminism gets the code of a violation, because in a
 * graded solution it is the solution's fault.
 */
function codeOf(verdict: Verdict): number {
  if (verdict === 'pass') return ExitCode.asExpected;
  return verdict === 'nondeterministic' ? ExitCode.violation : exitCodeOfVerdict(verdict);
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

function sum(a: Share, b: Share = { counted: 0, tests: 0 }): Share {
  return { counted: a.counted + b.counted, tests: a.tests + b.tests };
}

function share(rows: readonly GradeRow[]): Share {
  return { counted: rows.filter(counts).length, tests: rows.length };
}
