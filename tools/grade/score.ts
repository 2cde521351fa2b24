/**
 * The last stage of a grade: a pure function from the outcomes of the tests to the score.
 *
 * Each test is worth one point, and belongs to one unit. A unit is a system, or one component in
 * one part of a lab. Its points depend only on its own outcomes, so that a limit or a failure in
 * one unit never costs points in another.
 */
import { INTERNAL_ERROR } from '../../framework/definitions/define/check-class.ts';
import {
  ExitCode,
  exitCodeOfVerdict,
  worstExitCode,
} from '../../framework/definitions/judge/exit-code.ts';
import type { Verdict } from '../../framework/definitions/define/verdict.ts';
import { sum } from '../../framework/common/sum.ts';
import { worstVerdict } from '../../framework/harness/sweep/summary.ts';
import type { Authorship } from './authorship.ts';
import { coverageOf, EVENTS_PART } from './coverage.ts';
import {
  counts,
  rowOf,
  type Grade,
  type GradeRow,
  type Share,
  type UnitCap,
} from './grade-rows.ts';
import type { GradedTest } from './grading.ts';
import type { Outcome } from './outcome.ts';

/** The highest percentage of its points that a unit earns without its protocol's main idea. */
export const MAX_SCORE_WITHOUT_PROTOCOL = 50;

/** Whether each kind of outcome counts toward the score, and toward the verdict. */
const WORTH: Readonly<Record<Outcome['kind'], { isScored: boolean; hasVerdict: boolean }>> = {
  ran: { isScored: true, hasVerdict: true },
  notCompiled: { isScored: true, hasVerdict: true },
  forfeited: { isScored: true, hasVerdict: false },
  noCode: { isScored: true, hasVerdict: false },
  notImplemented: { isScored: false, hasVerdict: false },
  skipped: { isScored: false, hasVerdict: false },
  unsupported: { isScored: false, hasVerdict: false },
};

/** The score of one unit. */
export interface UnitScore extends Share {
  readonly component: string;
  /** The lab part. Unset for a system. */
  readonly part?: string | undefined;
  /** The tests that count, less what `caps` takes away. It can be a fraction. */
  readonly points: number;
  readonly caps: readonly UnitCap[];
  /** The one test that stands for all checks on reported events, if the unit has such checks. */
  readonly events?: Share | undefined;
}

/** An outcome, and the row that reports it. */
type Reported = Outcome & { readonly row: GradeRow };

export function withRows(file: string, outcomes: readonly Outcome[]): Reported[] {
  return outcomes.map((outcome) => ({ ...outcome, row: rowOf(file, outcome) }));
}

/** Returns the score of each unit, in the order of their first tests. */
export function scoreUnits(outcomes: readonly Reported[]): UnitScore[] {
  const units = Map.groupBy(
    outcomes.filter(canCostPoints),
    ({ test }) => `${test.component} ${labPartOf(test)}`,
  );
  return [...units.values()].map((own) => {
    const { test } = own[0]!;
    const [component, part] = [test.component, labPartOf(test)];
    const isShared = outcomes.some(
      (other) => other.test.part === part && other.test.component !== component,
    );
    const name =
      part === undefined ? component : `${isShared ? `${component} in ` : ''}lab ${part}`;
    const caps = capsOf(own).map((cap) => ({ unit: name, component, part, ...cap }));
    // The checks on reported events count as one test of their own, and the other tests are scored
    // without them. Leaving out the events can therefore only lower a score.
    const state = coverageOf(own.map(({ row }) => row)).events;
    const events = state && { counted: Number(state === 'held'), tests: 1 };
    const { counted, tests } = total([
      shareOf(own.filter((one) => isScored(one) || isRequiredPart(one))),
      events,
    ]);
    const points = Math.min(counted, ...caps.map(({ score }) => (tests * score) / 100));
    return { component, part, counted, tests, points, caps, events };
  });
}

function canCostPoints({ test }: Outcome): boolean {
  return test.unscored !== 'all';
}

function labPartOf({ lab, part }: GradedTest): string | undefined {
  return lab === undefined ? undefined : part;
}

/** Returns the limits on the points of one unit. */
function capsOf(outcomes: readonly Outcome[]): Pick<UnitCap, 'score' | 'reason' | 'lacks'>[] {
  const ran = outcomes.filter((one) => one.kind === 'ran');
  const score = MAX_SCORE_WITHOUT_PROTOCOL;
  const lacks = ran.find((one) => one.lacks !== undefined)?.lacks;
  const reason = `the protocol's main promise is not kept: ${lacks}`;
  const lacking = lacks === undefined ? [] : [{ score, reason, lacks }];
  // Code that does nothing passes the tests that only forbid something, and must earn no points.
  const idle = ran.find(
    ({ test, tally }) => test.isBaseline && tally.ran > 0 && tally.passed === 0,
  );
  if (idle !== undefined) {
    const why = `${idle.test.name} fails with every seed, although it has no faults`;
    return [{ score: 0, reason: why }, ...lacking];
  }
  const planned = outcomes.find(({ test }) => test.cap !== undefined)?.test.cap;
  if (planned !== undefined) return [...lacking, planned];
  const undecided = ran.filter((one) => one.isUndecided).map(({ test }) => test.name);
  if (undecided.length === 0) return lacking;
  const why = `${undecided.join(', ')} failed before the protocol's main promise could be checked`;
  return [...lacking, { score, reason: why }];
}

/** A test that can earn no points always lowers the score, even if it has not run. */
function isScored({ kind, test }: Outcome): boolean {
  return WORTH[kind].isScored || test.unearned !== undefined;
}

function isRequiredPart({ kind, test }: Outcome): boolean {
  return kind === 'notImplemented' && test.isRequired === true;
}

function shareOf(outcomes: readonly Reported[]): Share {
  const counted = outcomes.filter(({ row }) => counts(row)).length;
  return { counted, tests: outcomes.length };
}

function total(shares: readonly (Share | undefined)[]): Share {
  const all = shares.filter((share) => share !== undefined);
  return { counted: sum(all, ({ counted }) => counted), tests: sum(all, ({ tests }) => tests) };
}

/** The inputs of {@link gradeOf}. */
export interface GradeParts extends Pick<
  Grade,
  'file' | 'code' | 'about' | 'notes' | 'authorship' | 'kinds' | 'remarks' | 'limitedBy'
> {
  readonly outcomes: readonly Outcome[];
  /** The runs of tests that have no outcome, because the grade has ended early. Default: 0. */
  readonly otherRuns?: number;
  readonly elapsedMs: number;
  readonly isInterrupted: boolean;
  /** True if two runs of the same seed differed. */
  readonly isNondeterministic: boolean;
}

/** Computes the score and the verdict of a solution. A grade without any test is not a pass. */
export function gradeOf(parts: GradeParts): Grade {
  const { outcomes: unreported, isNondeterministic: _, otherRuns = 0, ...given } = parts;
  const outcomes = withRows(given.file, unreported);
  const rows = outcomes.map(({ row }) => row);
  const units = scoreUnits(outcomes);
  const all = total(units);
  const events = total(units.map((unit) => unit.events));
  const scored = outcomes.filter(canCostPoints).filter(isScored);
  const caps = units.flatMap((unit) => unit.caps);
  const lacks = caps.find((one) => one.lacks !== undefined)?.lacks;
  const cap = caps.find((one) => one.lacks === undefined);
  const isIncomplete = given.isInterrupted || given.limitedBy !== undefined;
  const points = sum(units, (unit) => unit.points);
  return {
    format: 1,
    ...all,
    ...given,
    ...coverageOf(rows),
    runs: otherRuns + sum(rows, ({ ran }) => ran),
    isInterrupted: isIncomplete,
    score: isIncomplete || all.tests === 0 ? 0 : Math.floor((100 * points) / all.tests),
    ...(caps.length > 0 && { caps }),
    ...(lacks !== undefined && { lacks }),
    ...(cap !== undefined && { cap: { score: cap.score, reason: cap.reason } }),
    official: shareOf(scored.filter(({ test }) => test.isOfficial)),
    beyond: total([shareOf(scored.filter(({ test }) => !test.isOfficial)), events]),
    parts: [
      ...sharesByPart(scored),
      ...(events.tests === 0 ? [] : [{ part: EVENTS_PART, ...events }]),
    ],
    courseFailures: [...new Set(outcomes.flatMap(courseFailureOf))],
    ...verdictOf(outcomes, parts),
  };
}

function verdictOf(
  outcomes: readonly Reported[],
  parts: GradeParts,
): Pick<Grade, 'verdict' | 'exitCode'> {
  const { authorship, isNondeterministic, isInterrupted } = parts;
  const all = outcomes.filter(({ kind }) => WORTH[kind].hasVerdict).map(({ row }) => row);
  const rows = all.filter(({ isUnscored }) => isUnscored !== true);
  // If Faultlab could not run an official test, it cannot say that the solution passes.
  const unsupported = outcomes.filter(
    ({ kind, test }) => kind === 'unsupported' && test.isOfficial,
  );
  const deciding = [...rows, ...unsupported.map(({ row }) => row)];
  const verdicts = deciding.map(({ verdict }) => verdict);
  const onEvents = rows.flatMap((row) =>
    row.lab !== undefined ? [] : (row.stricter?.verdict ?? []),
  );
  // A lab that was asked for, and that the solution lacks, was not tested.
  const ofMissing = outcomes.some(({ kind }) => kind === 'noCode') ? ['vacuous' as const] : [];
  const verdict: Verdict = isNondeterministic
    ? 'nondeterministic'
    : rows.length === 0 || passedWithoutOwnCode(verdicts, authorship)
      ? 'vacuous'
      : worstVerdict([...verdicts, ...onEvents, ...ofMissing]);
  const compiled = deciding.filter(({ compileErrors }) => compileErrors === undefined);
  const hasCompileErrors = compiled.length < deciding.length;
  const codes = [
    ...(hasCompileErrors && !isNondeterministic ? [] : [verdict]),
    ...compiled.map((row) => row.verdict),
    ...all.flatMap((row) => (row.isUnscored === true ? row : row.stricter)?.verdict ?? []),
  ].map(codeOf);
  const failures = all.flatMap((row) => row.failures.concat(row.stricter?.failures ?? []));
  if (failures.some(({ check }) => check === INTERNAL_ERROR)) codes.push(ExitCode.internal);
  const exitCode = worstExitCode(isInterrupted ? [...codes, ExitCode.interrupted] : codes);
  const hasOnlyCompileErrors = exitCode === ExitCode.asExpected && hasCompileErrors;
  return { verdict, exitCode: hasOnlyCompileErrors ? ExitCode.usage : exitCode };
}

/** Returns the results of the parts of labs in course order, followed by those of systems. */
function sharesByPart(outcomes: readonly Reported[]): Grade['parts'] {
  const ofLabs = outcomes.flatMap(({ test }) => labPartOf(test) ?? []);
  const parts = new Set([...ofLabs.toSorted(), ...outcomes.map(({ test }) => test.part)]);
  return [...parts].map((part) => ({
    part,
    ...shareOf(outcomes.filter(({ test }) => test.part === part)),
  }));
}

function passedWithoutOwnCode(
  verdicts: readonly Verdict[],
  authorship: readonly Authorship[] = [],
): boolean {
  const authors = new Set(authorship.map(({ author }) => author));
  const isOnlyImported = authors.has('imported') && !authors.has('user') && !authors.has('mixed');
  return isOnlyImported && verdicts.every((verdict) => verdict === 'pass');
}

function courseFailureOf(outcome: Outcome): string[] {
  if (outcome.kind === 'notCompiled') return [outcome.errors.split(':\n')[0]!];
  if (outcome.kind !== 'ran' || outcome.test.goTest === undefined) return [];
  return outcome.tally.failures.slice(0, 1).map(({ reason }) => `${outcome.test.name}: ${reason}`);
}

/**
 * Returns the exit code for a verdict. Nondeterminism gets the code of a violation, because in a
 * graded solution it is the solution's fault.
 */
function codeOf(verdict: Verdict): number {
  if (verdict === 'pass') return ExitCode.asExpected;
  return verdict === 'nondeterministic' ? ExitCode.violation : exitCodeOfVerdict(verdict);
}
