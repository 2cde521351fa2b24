import { Digest } from '../../sim/index.ts';
import type { CourseFigure } from '../../framework/pack/pack.ts';
import { isAsExpected, type RunResult } from '../../framework/definitions/judge/result.ts';
import { failureOf, type RunFailure } from '../../framework/definitions/judge/run-failure.ts';
import type { SuiteTest } from '../../scenarios/suite.ts';
import type { Verdict } from '../../framework/definitions/define/verdict.ts';
import { ExitCode, worstExitCode } from '../../framework/definitions/judge/exit-code.ts';
import {
  median,
  mixHex,
  worstVerdict,
  type SweepSummary,
} from '../../framework/harness/sweep/summary.ts';
import { sum } from '../../framework/common/sum.ts';

/** The measurements of a simulated run. */
export interface SuiteFigures {
  /** Virtual time, in ms. */
  readonly simMs: number;
  /** Number of RPCs. */
  readonly calls: number;
  readonly bytes: number;
  /** Real time, in ms. */
  readonly wallMs: number;
}

/** The result of one course test, with medians over its seeds. It is one line of `suite --json`. */
export interface SuiteRow extends SuiteFigures {
  readonly format: 1;
  readonly test: string;
  readonly scenario: string;
  readonly lab: number;
  readonly part: string;
  readonly verdict: Verdict;
  readonly seeds: number;
  /** Number of seeds that ended as expected. */
  readonly passed: number;
  readonly course?: CourseFigure | undefined;
  readonly failure?: RunFailure | undefined;
  /** The result with Faultlab's stricter checks enabled. Set only if that run fails. */
  readonly stricter?: Omit<SuiteRow, 'stricter'> | undefined;
  /** Warnings, such as the reason for `vacuous` or a failure that did not reproduce. */
  readonly remarks: readonly string[];
  /** The checks that no passing run has made, each with its reason. */
  readonly unchecked?: readonly string[] | undefined;
  /** The rules of `vacuous` that the scenario turns off. */
  readonly allowed?: SweepSummary['allowed'];
  /** The assumptions of the protocol that a run has broken. */
  readonly brokenAssumptions?: readonly string[] | undefined;
  readonly digest: string;
  /** The exit code for this test, taking the stricter checks into account. */
  readonly exitCode: number;
}

/** The totals of a group of tests. Each measurement is the sum of the tests' medians. */
export interface SuiteTotal extends SuiteFigures {
  /** The lab part, such as `3A`, or `all` for the whole suite. */
  readonly name: string;
  readonly tests: number;
  readonly passed: number;
  /** The sums of the measurements that the course publishes, and how many tests they cover. */
  readonly course: CourseFigure & { readonly tests: number };
}

/** The summary of a complete or interrupted suite. It is the last line of `suite --json`. */
export interface SuiteSummary extends SuiteTotal {
  readonly format: 1;
  readonly verdict: Verdict;
  readonly runs: number;
  /** Number of tests that also pass Faultlab's stricter checks. */
  readonly passedStricter: number;
  readonly parts: readonly SuiteTotal[];
  /** Wall time of the whole suite, including all seeds and overhead, in ms. */
  readonly elapsedMs: number;
  readonly digest: string;
  readonly isInterrupted: boolean;
  readonly exitCode: number;
}

/** Builds the row of a test from its sweep. `results` are the sweep's runs, in seed order. */
export function suiteRow(
  { test, lab, part, course }: SuiteTest,
  summary: SweepSummary,
  results: readonly RunResult[],
): SuiteRow {
  const { scenario, verdict, digest, exitCode } = summary;
  const middle = (of: (result: RunResult) => number): number => median(results.map(of));
  const failed = results.find((result) => !isAsExpected(result));
  const broken = new Set(results.flatMap(({ brokenAssumptions = [] }) => brokenAssumptions));
  return {
    format: 1,
    test,
    scenario,
    lab,
    part,
    verdict,
    seeds: results.length,
    passed: results.filter(isAsExpected).length,
    simMs: middle((result) => result.simMs),
    calls: middle((result) => result.calls),
    bytes: middle((result) => result.bytes),
    wallMs: middle((result) => result.wallMs),
    course,
    failure: failed && failureOf(failed),
    remarks: warningsFor(summary),
    ...(summary.allowed !== undefined && { allowed: summary.allowed }),
    ...(summary.unchecked !== undefined && { unchecked: summary.unchecked }),
    ...(broken.size > 0 && { brokenAssumptions: [...broken] }),
    digest,
    exitCode,
  };
}

/** Combines a test's result under the course's checks with its failure under Faultlab's. */
export function besideStricter(ofCourse: SuiteRow, stricter: SuiteRow): SuiteRow {
  const exitCode = worstExitCode([ofCourse.exitCode, stricter.exitCode]);
  return { ...ofCourse, stricter, exitCode };
}

function warningsFor({ tooLow, drift }: SweepSummary): string[] {
  if (drift !== undefined) return [drift];
  return tooLow.map((text) => `vacuous: ${text}`);
}

export function suiteTotal(name: string, rows: readonly SuiteRow[]): SuiteTotal {
  const figures = rows.flatMap(({ course }) => course ?? []);
  return {
    name,
    tests: rows.length,
    passed: rows.filter(({ verdict }) => verdict === 'pass').length,
    // Sum integers to avoid floating-point noise in the last digits.
    simMs: sum(rows, ({ simMs }) => Math.round(simMs * 1000)) / 1000,
    calls: sum(rows, ({ calls }) => calls),
    bytes: sum(rows, ({ bytes }) => bytes),
    wallMs: sum(rows, ({ wallMs }) => wallMs),
    course: {
      seconds: sum(figures, ({ seconds }) => Math.round(seconds * 10)) / 10,
      calls: sum(figures, ({ calls }) => calls),
      tests: figures.length,
    },
  };
}

/** Summarizes a suite. If no test ran, the verdict is `vacuous`. */
export function summariseSuite(
  rows: readonly SuiteRow[],
  elapsedMs: number,
  isInterrupted: boolean,
): SuiteSummary {
  const parts = [...new Set(rows.map(({ part }) => part))];
  const digest = new Digest();
  for (const row of rows) mixHex(digest, row.digest);
  const codes = rows.map(({ exitCode }) => exitCode);
  return {
    format: 1,
    ...suiteTotal('all', rows),
    verdict: rows.length === 0 ? 'vacuous' : worstVerdict(rows.map(({ verdict }) => verdict)),
    runs: sum(rows, ({ seeds }) => seeds),
    passedStricter: rows.filter((row) => (row.stricter ?? row).verdict === 'pass').length,
    parts: parts.map((part) =>
      suiteTotal(
        part,
        rows.filter((row) => row.part === part),
      ),
    ),
    elapsedMs: Math.round(elapsedMs),
    digest: digest.hex(),
    isInterrupted,
    exitCode: worstExitCode(isInterrupted ? [...codes, ExitCode.interrupted] : codes),
  };
}
