/** The plain data that the run stage of a grade passes to its score stage. */
import { isAsExpected, type RunResult } from '../../framework/definitions/judge/result.ts';
import type { Verdict } from '../../framework/definitions/define/verdict.ts';
import type { SweepSummary } from '../../framework/harness/sweep/summary.ts';
import type { GradedTest } from './grading.ts';
import {
  failureOf,
  unwrittenPart,
  type RunFailure,
} from '../../framework/definitions/judge/run-failure.ts';

/** A run of a graded solution that did not end as expected. */
export interface GradeFailure extends RunFailure {
  /** The file and line at which the solution or the tester failed, if known. */
  readonly where?: string | undefined;
  /** The length of the run. Unset for one of the course's own Go tests. */
  readonly events?: number | undefined;
  /** The part of a lab whose stub in the skeleton has ended the run. */
  readonly unwrittenPart?: string | undefined;
  /** Lines that help to find the cause. Set only for the first failure of a Go solution's test. */
  readonly details?: readonly string[] | undefined;
}

/** The results of a test's seeds. */
export interface SeedTally {
  readonly verdict: Verdict;
  /** The number of seeds that were planned. */
  readonly seeds: number;
  readonly ran: number;
  readonly passed: number;
  /** The seeds that failed. */
  readonly failed: readonly string[];
  readonly failures: readonly GradeFailure[];
  /** A warning, for example that the test never reached the situation that it is meant to test. */
  readonly remark?: string | undefined;
  /** Describes the checks that no seed could apply, for example for lack of reported events. */
  readonly unchecked?: readonly string[] | undefined;
  /** The checks on reported events that were applied. Unset if the test has no such checks. */
  readonly checkedEvents?: readonly string[] | undefined;
}

/** The outcome of a test that has started. */
export interface RanOutcome {
  readonly kind: 'ran';
  readonly test: GradedTest;
  readonly tally: SeedTally;
  /** The results with Faultlab's stricter checks enabled. Set only if they fail. */
  readonly stricter?: SeedTally | undefined;
  /** The time that the runs took together. Unset for one of the course's own Go tests. */
  readonly wallMs?: number | undefined;
  /** The guarantee of an essential check that failed. */
  readonly lacks?: string | undefined;
  /** True if the code never got as far as the test's essential checks. */
  readonly isUndecided?: boolean | undefined;
}

/** The reason why a test has no runs. `score.ts` says what each kind is worth. */
export type Unrun =
  /** The grade chose to leave the test out. */
  | { readonly kind: 'skipped'; readonly reason: string }
  /** The solution's own code made the test pointless. `cause` can follow "because". */
  | { readonly kind: 'forfeited'; readonly reason: string; readonly cause: string }
  /** Faultlab cannot run the test with this solution. */
  | { readonly kind: 'unsupported'; readonly reason: string }
  | { readonly kind: 'notCompiled'; readonly errors: string }
  /** The solution lacks the exports of one part of a system. */
  | { readonly kind: 'notImplemented' }
  /** The solution has no code for a required lab or system. */
  | { readonly kind: 'noCode' };

/** How a test of a grade has ended. `seeds` is the number of seeds that were planned. */
export type Outcome = RanOutcome | (Unrun & { readonly test: GradedTest; readonly seeds: number });

/** Returns the tally of a test for which none of the planned seeds has run. */
export function noRuns(seeds: number): SeedTally {
  return { verdict: 'unknown', seeds, ran: 0, passed: 0, failed: [], failures: [] };
}

/** @param results the runs that the summary was made from, in the order of their seeds */
export function tallyOf(
  test: GradedTest,
  seeds: number,
  { results, summary }: { results: readonly RunResult[]; summary: SweepSummary },
): SeedTally {
  const failed = results.filter((result) => !isAsExpected(result));
  return {
    verdict: summary.verdict,
    seeds,
    ran: results.length,
    passed: results.length - failed.length,
    failed: failed.map(({ seed }) => seed),
    failures: failed.map(gradeFailureOf),
    remark: warningFor(results.length, seeds, summary),
    ...(summary.unchecked !== undefined && { unchecked: summary.unchecked }),
    ...((test.eventChecks ?? []).length > 0 && { checkedEvents: checkedEvents(test, summary) }),
  };
}

export function gradeFailureOf(run: RunResult): GradeFailure {
  const { stack, events } = run;
  return { ...failureOf(run), where: placeIn(stack), events, unwrittenPart: unwrittenPart(run) };
}

function checkedEvents({ eventChecks = [] }: GradedTest, summary: SweepSummary): string[] {
  const { unchecked = [], failures, seeds } = summary;
  // Only a run that passes says which checks it could not apply.
  if (failures === seeds) return [];
  return eventChecks.filter((name) => !unchecked.some((text) => text.startsWith(name)));
}

function warningFor(ran: number, seeds: number, summary: SweepSummary): string | undefined {
  if (summary.failures > 0) return undefined;
  if (ran === 0) return 'not run';
  if (ran < seeds) return `only ${ran} of ${seeds} seeds were run`;
  return summary.tooLow.join('; ') || undefined;
}

/** Matches stack frames of Node, of Faultlab and of evaluated strings. */
const FOREIGN = /^(?:file:|https?:|node:|evalmachine|eval at|native|<)/;

/** Returns the file, line and column of the first frame that belongs to the graded code. */
export function placeIn(stack: string | undefined): string | undefined {
  const frames = (stack ?? '').split('\n').flatMap((line) => {
    const frame = /^\s*at (?:.*? \((?=.*\)$))?(?:async )?(.*:\d+(?::\d+)?)\)?$/.exec(line)?.[1];
    return frame === undefined || FOREIGN.test(frame) ? [] : [frame];
  });
  return frames.find((frame) => !frame.includes('node_modules/')) ?? frames[0];
}
