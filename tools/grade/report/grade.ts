import pc from 'picocolors';
import { seedCount, type SeedRange } from '../../../framework/definitions/define/seed-range.ts';
import type { GradedTest } from '../grading.ts';
import { ExitCode } from '../../../framework/definitions/judge/exit-code.ts';
import { failureLine, failureName, failureTitle } from '../../../framework/report/failed-check.ts';
import { cleanRunsText } from './clean-runs.ts';
import { kindKeyOf } from '../failure-kinds.ts';
import { isOpen, statusOf, type Grade, type GradeRow } from '../grade-rows.ts';
import { quoted } from '../../../framework/report/shell-word.ts';
import { clean, padded } from '../../../framework/report/fold.ts';
import {
  counted,
  inItsColour,
  seconds,
  spelled,
  wrap,
} from '../../../framework/report/text/run.ts';
import { authorshipText, capTexts, unearnedTexts } from './authorship.ts';
import { failureLines, testNames } from './failures.ts';
import type { GradeFailure } from '../outcome.ts';
import { unwrittenPart } from '../../../framework/definitions/judge/run-failure.ts';

/** The maximum number of failed seeds that are listed for one test. */
const MAX_SEEDS = 6;

/** The maximum number of rows that a short report lists for one kind of failure. */
const MAX_ROWS_PER_KIND = 5;

/** The explanation that is printed below the score. */
const FORMULA = 'The score is the percentage of tests that pass with every seed, rounded down.';
/** The addition to {@link FORMULA} for a grade that includes official tests. */
const OFFICIAL_RULES = "An official test needs only the course's checks to pass.";
/** The addition to {@link FORMULA} for a system that has checks on reported events. */
const EVENT_RULES =
  'The checks on reported events count as one test, which passes if all of them ran and held.';

/** The information that a grade table needs before any test has run. */
export interface GradeForm {
  readonly file: string;
  readonly tests: readonly GradedTest[];
  /** The solution's exports, such as `makeRaft`. For Go, the Go version and the course edition. */
  readonly description: string;
  readonly notes: readonly string[];
  readonly code: string;
  /** Undefined if each test repeats the seed with which it has failed. */
  readonly range: SeedRange | undefined;
  /** Maximum line width, in columns. */
  readonly width: number;
  /** The number of kinds of failure that are explained below the table. */
  readonly maxExplained: number;
}

/** Formats the grade of one solution as a table, row by row as its tests finish. */
export class GradeTable {
  private readonly form: GradeForm;
  private readonly nameWidth: number;
  private part: string | undefined;
  private isOfficial = true;
  /** Why the previous test could not run. The same reason is not printed again. */
  private lastProblem: string | undefined;
  private readonly failedRows: GradeRow[] = [];
  /** The tests that ended at a stub of the skeleton. They are counted instead of listed. */
  private readonly unwrittenRows: GradeRow[] = [];
  /** The number of tests that are not listed, because enough others show the same failure. */
  private repeatedRows = 0;
  private hasNamedFailure = false;

  constructor(form: GradeForm) {
    this.form = form;
    const longest = Math.max(...form.tests.map(({ name }) => name.length));
    this.nameWidth = Math.max(20, Math.min(longest, form.width - 40));
  }

  heading(): string {
    const { file, tests, description, notes, code, range, width } = this.form;
    const official = tests.filter(({ isOfficial }) => isOfficial).length;
    const beyond = tests.length - official;
    const scenarios = counted(beyond, 'scenario');
    const tested =
      official === 0
        ? scenarios
        : `${counted(official, 'official test')} and ${counted(beyond, 'extra scenario')}`;
    const seeds = range === undefined ? 'the first seed that failed' : seedsText(range, tests);
    const what = `${tested}; ${seeds}`;
    return [
      ...wrap(`${clean(file)} (${description}; code ${code})`, '', width).map((l) => pc.bold(l)),
      ...[what, ...notes].flatMap((text) => wrap(text, '', width)),
      '',
    ].join('\n');
  }

  /** Returns the lines for a failure that has been found before the row of its test is complete. */
  earlyFailure({ name }: GradedTest, failure: GradeFailure): string {
    const lines = this.failureLinesOf(failure);
    this.hasNamedFailure = true;
    return [` ${pc.red('FAIL')}  ${name}, seed ${failure.seed}`, ...lines, ''].join('\n');
  }

  /** Returns the lines for the next test, preceded by a blank line if it starts a new section. */
  add(row: GradeRow): string[] {
    // The end of the report counts these tests, and says which code is missing.
    if (row.hasNoCode === true) return [];
    if (row.failures[0]?.unwrittenPart !== undefined) {
      this.unwrittenRows.push(row);
      return [];
    }
    if (this.isRepeated(row)) {
      this.failedRows.push(row);
      this.repeatedRows++;
      return [];
    }
    const isNew =
      this.part !== undefined &&
      row.part !== this.part &&
      (row.isOfficial || row.lab === undefined);
    const isBeyond = this.part !== undefined && this.isOfficial && !row.isOfficial;
    this.part = row.part;
    this.isOfficial = row.isOfficial;
    const gap = isNew || isBeyond ? [''] : [];
    return [...gap, ...this.linesOf(row)];
  }

  /** Returns the end of the report: the failures, the parts, the score and the next command. */
  end(grade: Grade): string {
    const { width, maxExplained } = this.form;
    const first = this.failedRows[0] && firstFailure(this.failedRows[0]);
    // The course's own Go tests have no signature, and are explained in their rows.
    const isExplained = first !== undefined && first.signature === undefined;
    const kinds = grade.kinds.filter(({ smallest }) => unwrittenPart(smallest) === undefined);
    const [kind] = isExplained ? [] : kinds;
    const stub = this.unwrittenRows[0]?.failures[0];
    const task = stub && `write lab ${stub.unwrittenPart}${stub.where ? `, at ${stub.where}` : ''}`;
    // The explanation of a kind already has the command that repeats its run.
    const view = kind?.folder && `npx faultlab view ${quoted(kind.folder)}`;
    const next = kind === undefined ? (first?.repro ?? task) : view;
    const omitted = counted(this.unwrittenRows.length, 'test');
    const note = `Not listed: ${omitted} that stopped at code that is not written yet.`;
    const repeats =
      `Not listed: ${counted(this.repeatedRows, 'more test')} that failed in the same way as ` +
      'those above (--verbose lists them).';
    return [
      ...(stub === undefined ? [] : wrap(note, ' ', width)),
      ...(this.repeatedRows === 0 ? [] : wrap(repeats, ' ', width)),
      '',
      ...failureLines(kinds, maxExplained - Number(isExplained), width),
      ...gradeLines(grade, partLines(grade, this.failedRows, this.unwrittenRows), width),
      ...(next === undefined ? [] : [` ${pc.bold('Next:')} ${clean(next)}`]),
    ].join('\n');
  }

  private isRepeated(row: GradeRow): boolean {
    const failure = firstFailure(row);
    if (failure?.signature === undefined || this.form.maxExplained !== 1) return false;
    const isSame = (one: GradeRow): boolean => kindKeyOf(firstFailure(one)!) === kindKeyOf(failure);
    return this.failedRows.filter(isSame).length >= MAX_ROWS_PER_KIND;
  }

  private linesOf(row: GradeRow): string[] {
    const { width } = this.form;
    const { test, remark, stricter } = row;
    const name =
      test.length > this.nameWidth
        ? ` ${test}\n ${' '.repeat(this.nameWidth)}`
        : ` ${test.padEnd(this.nameWidth)}`;
    const [result, strictly] = [row, stricter ?? row].map(resultText);
    const strictness = row.lab !== undefined ? 'with stricter checks' : 'with the checks on events';
    const beside = strictly === result ? '' : `; ${strictness}: ${strictly}`;
    const lines = [`${name}  ${result}${beside}${row.isUnscored === true ? ' (not scored)' : ''}`];
    const first = firstFailure(row);
    if (first !== undefined) {
      this.failedRows.push(row);
      lines.push(...this.failureLinesOf(first));
    }
    const scored = row.isRequired === true ? ', and counts toward the score' : '';
    const missing =
      row.missingExports &&
      `${row.part} needs the export ${row.missingExports.join(' and ')}${scored}`;
    const problem = row.compileErrors ?? row.unsupported ?? row.notRun ?? missing;
    if (problem !== undefined && problem !== this.lastProblem) {
      lines.push(...problem.split('\n').map((line) => `   ${clean(line)}`));
    }
    this.lastProblem = problem;
    if (remark !== undefined) lines.push(...wrap(remark, '   ', width).map((l) => pc.yellow(l)));
    return lines;
  }

  /** A failure with a signature is explained below the table. The first is named at once. */
  private failureLinesOf(failure: GradeFailure): string[] {
    const { seed, signature, where, details = [], repro } = failure;
    if (signature !== undefined) {
      if (this.hasNamedFailure || this.failedRows.length > 1) return [];
      const what =
        failureName(failure) === undefined ? failureTitle(failure) : failureLine(failure);
      return [...wrap(what, '   ', this.form.width), `   rerun      ${clean(repro)}`];
    }
    const place = where === undefined ? '' : ` (${where})`;
    const lines = wrap(`seed ${seed}: ${failureLine(failure)}${place}`, '   ', this.form.width);
    const shown = this.failedRows.length <= this.form.maxExplained ? details : [];
    return [...lines, ...[...shown, `Repeat: ${repro}`].map((line) => `   ${clean(line)}`)];
  }
}

/** Returns the failure that is explained for a test: the shortest run of its first kind. */
function firstFailure({ failures, stricter }: GradeRow): GradeFailure | undefined {
  const all = [...(stricter?.failures ?? []), ...failures];
  return all
    .filter((one) => kindKeyOf(one) === kindKeyOf(all[0]!))
    .toSorted((a, b) => (a.events ?? 0) - (b.events ?? 0))[0];
}

/** Formats one line per part of a lab, with its score and its first failed tests. */
function partLines(
  { parts, notImplemented = [] }: Grade,
  failed: readonly GradeRow[],
  unwritten: readonly GradeRow[],
): string[] {
  if (parts.length + notImplemented.length <= 1 && failed.length + unwritten.length === 0)
    return [];
  const width = Math.max(0, ...parts.map(({ part }) => part.length));
  return [
    ...parts.map(({ part, counted: passed, tests }) => {
      const rows = failed.filter((row) => row.part === part);
      const kind = rows.some(({ failures, isUnscored }) => failures.length > 0 && !isUnscored)
        ? 'failures'
        : 'stricter failures';
      const names = testNames(rows.map(({ test }) => test));
      const problems = rows.length === 0 ? '' : ` pass; ${pc.red(`${kind} in`)} ${names}`;
      const stubs = unwritten.filter((row) => row.part === part);
      const needed = stubs.map(({ failures }) => failures[0]!.unwrittenPart!);
      const state = passed === 0 ? 'is not written yet' : 'is unfinished';
      const missing = stubs.length === 0 ? '' : pc.dim(`  lab ${needed.toSorted()[0]} ${state}`);
      return ` ${part.padEnd(width)}  ${`${passed}/${tests}`.padStart(5)}${problems}${missing}`;
    }),
    ...(notImplemented.length === 0 ? [] : [` ${notImplemented.join(', ')}: not implemented`]),
  ];
}

/** Describes the seeds of a grade. A test runs `weight` times as many seeds as `range` has. */
function seedsText(range: SeedRange, tests: readonly GradedTest[]): string {
  const { prefix, first } = range;
  const weights = tests.map(({ weight }) => weight);
  const [usual = 1] = weights;
  const end = first + Math.ceil(seedCount(range) * usual) - 1;
  const seeds = first === end ? `seed ${prefix}${first}` : `seeds ${prefix}${first}..${end}`;
  if (weights.every((weight) => weight === usual)) return seeds;
  const which = tests.some(({ isOfficial }) => isOfficial) ? 'extra' : 'some';
  return `${seeds} (${which} scenarios may use another number)`;
}

/** Formats a test's result, such as `pass 10 seeds` or `FAIL 3/10 seeds: 2, 5, 9`. */
function resultText(row: Omit<GradeRow, 'stricter'>): string {
  const { verdict, ran, seeds, failed } = row;
  if (ran === 0) return pc.yellow(statusOf(row));
  if (failed.length > 0) {
    const shown = failed.slice(0, MAX_SEEDS).join(', ');
    const more = failed.length > MAX_SEEDS ? ', ...' : '';
    const word = verdict === 'unknown' ? pc.yellow('inconclusive') : pc.red('FAIL');
    const stop = ran < seeds ? ' (stopped early)' : '';
    return `${word} ${failed.length}/${ran} seeds: ${shown}${more}${stop}`;
  }
  if (isOpen(row)) return `${pc.yellow('incomplete')} ${ran}/${seeds} seeds`;
  const word = inItsColour(verdict, spelled(verdict));
  const points = row.unearned === undefined ? '' : pc.yellow(' (no points)');
  return `${word} ${counted(ran, 'seed')}${points}`;
}

/** Returns the sentence with the score, and with the numbers of tests that it covers and omits. */
export function scoreText(grade: Grade): string {
  const { tests, official, beyond, score, limitedBy } = grade;
  const which = `${official.counted} of ${official.tests} official`;
  const extra = `${beyond.counted} of ${beyond.tests} extra`;
  const shares = official.tests === 0 ? '' : ` (${which}, ${extra})`;
  const cause = limitedBy === undefined ? 'the grade was interrupted' : `of ${limitedBy}`;
  const verb = grade.unearned ? 'count' : 'pass';
  const scoreWord = grade.isInterrupted ? `no score, because ${cause}` : `score ${score}`;
  return [
    `${scoreWord}: ${grade.counted} of ${tests} tests ${verb}${shares}`,
    ...gapCounts(grade),
  ].join('; ');
}

/** Formats the warnings, the given table of the parts, and the score. */
function gradeLines(grade: Grade, parts: readonly string[], width: number): string[] {
  const { official, remarks, limitedBy } = grade;
  const formula = [FORMULA, official.tests > 0 && OFFICIAL_RULES, grade.events && EVENT_RULES]
    .filter(Boolean)
    .join(' ');
  return [
    ...[...remarks, ...gapTexts(grade)].flatMap((text) =>
      wrap(text, ' ', width).map((line) => pc.yellow(line)),
    ),
    ...(grade.authorship?.length ? wrap(authorshipText(grade.authorship), ' ', width) : []),
    ...parts,
    ...wrap(scoreText(grade), ' ', width).map((line) => pc.bold(line)),
    ...(grade.isInterrupted ? [] : wrap(formula, ' ', width).map((line) => pc.dim(line))),
    ` ${counted(grade.runs, 'run')} in ${seconds(grade.elapsedMs)}`,
    ...(grade.exitCode === ExitCode.asExpected && limitedBy === undefined
      ? wrap(cleanRunsText(grade.runs), ' ', width)
      : []),
    ...(grade.isInterrupted && limitedBy === undefined
      ? [pc.yellow(' interrupted; these results are incomplete')]
      : []),
  ];
}

/** Counts what the score does not cover, for the line with the score. */
function gapCounts(grade: Grade): string[] {
  const { notImplemented = [], withoutCode = [], notRun = [], unchecked = [] } = grade;
  const hasUnscoredFailure = grade.verdict === 'pass' && grade.exitCode === ExitCode.violation;
  return [
    ...(withoutCode.length > 0
      ? [`${counted(withoutCode.length, 'test')} had no code to grade`]
      : []),
    ...(notImplemented.length > 0
      ? [`${counted(notImplemented.length, 'part')} not implemented`]
      : []),
    ...(notRun.length > 0 ? [`${counted(notRun.length, 'test')} did not run`] : []),
    ...(unchecked.length > 0 ? [`${counted(unchecked.length, 'check')} did not run`] : []),
    ...(hasUnscoredFailure ? ['a check that costs no points has failed'] : []),
  ];
}

/** Names the tests and checks that did not run, and explains a limit on the score. */
function gapTexts(grade: Grade): string[] {
  const { notRun = [], unchecked = [], unearned } = grade;
  return [
    ...(notRun.length > 0 ? [`not run: ${notRun.join(', ')}`] : []),
    ...unearnedTexts(unearned),
    ...unchecked.map((text) => `not checked: ${text}`),
    ...capTexts(grade),
  ];
}

/** Returns the heading of the table for several solutions, which has one row per solution. */
export function classHeading(nameWidth: number): string {
  return pc.dim(` ${'file'.padEnd(nameWidth)}  score  official    extra`);
}

/** Formats a solution as one row of the class table, followed by its main failures. */
export function classLines(grade: Grade, nameWidth: number, width: number): string {
  const { file, score, official, beyond, kinds, remarks, error, notJudged } = grade;
  const name = ` ${padded(clean(file), nameWidth)}`;
  if (error !== undefined) {
    const [first = '', ...rest] = error.split('\n').filter((line) => line.trim() !== '');
    const problem = first.startsWith('cannot load') ? first : `cannot be graded: ${first}`;
    const lines = [
      ...wrap(problem, '   ', width).map(pc.red),
      ...rest.map((line) => `   ${clean(line)}`),
    ];
    return [`${name}      -`, ...lines].join('\n');
  }
  if (notJudged !== undefined) {
    return [
      `${name}      -`,
      ...wrap(`not judged: ${notJudged}`, '   ', width).map(pc.yellow),
    ].join('\n');
  }
  const shares = [official, beyond].map((s) => `${s.counted}/${s.tests}`.padStart(9)).join('');
  const failures = kinds.slice(0, 2).map(({ smallest, where, test }) => {
    const place = where === undefined ? '' : ` (${where})`;
    return `${test.name}, seed ${smallest.seed}: ${failureLine(smallest)}${place}`;
  });
  if (kinds.length > 2) failures.push(`and ${counted(kinds.length - 2, 'other kind')} of failure`);
  const { courseFailures = [] } = grade;
  const others =
    courseFailures.length > 2
      ? [`and ${counted(courseFailures.length - 2, 'other official test')}`]
      : [];
  failures.unshift(...courseFailures.slice(0, 2), ...others);
  return [
    `${name}  ${(grade.isInterrupted ? '-' : String(score)).padStart(5)} ${shares}`,
    ...[
      ...failures,
      ...remarks,
      ...gapCounts(grade),
      ...unearnedTexts(grade.unearned),
      ...capTexts(grade),
    ].flatMap((text) => wrap(text, '   ', width)),
    ...(grade.isInterrupted ? [pc.yellow('   interrupted; these results are incomplete')] : []),
  ].join('\n');
}
