/**
 * Formats a grade as Gradescope's `results.json`. The format is defined by "Autograder
 * Specifications" in the repository gradescope/autograder_samples.
 */
import { stripVTControlCharacters } from 'node:util';
import { EVENTS_PART } from '../coverage.ts';
import { counts, type Grade, type GradeRow } from '../grade-rows.ts';
import { shortenMiddle } from '../../../framework/common/shorten.ts';
import { gradeCases } from './test-cases.ts';
import { failureLines } from './failures.ts';

const MAX_OUTPUT_LENGTH = 20_000;

export interface GradescopeInput {
  readonly grade: Grade;
  readonly rows: readonly GradeRow[];
  /** The whole report, as the student would see it on a terminal. */
  readonly report: string;
  /** Adapts the paths and commands in a text to the student's folder. */
  readonly adapt: (text: string) => string;
  readonly width: number;
}

/**
 * Returns the file's content. The tests share 100 points. The top-level score overrides their sum,
 * because a score is rounded down and may be limited.
 */
export function gradescopeResults({ grade, rows, report, adapt, width }: GradescopeInput): string {
  const plain = (text: string): string =>
    shortenMiddle(adapt(stripVTControlCharacters(text)), MAX_OUTPUT_LENGTH);
  if (grade.notJudged !== undefined || grade.isInterrupted) return unscoredResults(plain(report));
  const points = (tests: number): number => Math.round((1e6 * tests) / grade.tests) / 1e4;
  const result = (counted: number, tests: number): object => ({
    score: points(counted),
    max_score: points(tests),
    status: counted === tests ? 'passed' : 'failed',
  });
  const tests = (grade.error === undefined ? rows : []).map((row) => ({
    name: `${row.part}: ${row.test}`,
    ...(isScored(row) && row.isUnscored !== true
      ? result(Number(counts(row)), 1)
      : { score: 0, max_score: 0, ...(hasFailed(row) && { status: 'failed' }) }),
    output: plain(explanationOf(row, grade, width)),
    tags: [row.part, row.isOfficial ? 'official' : 'extra'],
  }));
  const events = grade.parts
    .filter(({ part }) => part === EVENTS_PART)
    .map((share) => ({
      name: 'checks on reported events',
      ...result(share.counted, share.tests),
      output: 'This test passes if the code reports the events of the handout, and they are right.',
    }));
  return json({
    score: grade.score,
    execution_time: Math.ceil(grade.elapsedMs / 1000),
    ...textOutput(plain(report)),
    tests: [...tests, ...events],
  });
}

/** Returns results without a score. Gradescope requires either a score or a list of tests. */
export function unscoredResults(reason: string): string {
  const heading =
    'This submission was not graded. Ask your instructor to run the autograder again.';
  return json({ ...textOutput(`${heading}\n\n${reason}`), tests: [] });
}

function textOutput(output: string): object {
  return { output, output_format: 'text', test_output_format: 'text' };
}

function json(value: object): string {
  return `${JSON.stringify(value, undefined, 2)}\n`;
}

function isScored({
  notRun,
  unsupported,
  missingExports,
  isRequired,
  unearned,
}: GradeRow): boolean {
  if (unearned !== undefined) return true;
  return missingExports === undefined ? (notRun ?? unsupported) === undefined : isRequired === true;
}

/** Gradescope shows a test without points as passed, unless its status says otherwise. */
function hasFailed(row: GradeRow): boolean {
  return gradeCases(row)[0]!.failure !== undefined;
}

/** Returns a test's own result, followed by the hint and the explanation for its failure. */
function explanationOf(row: GradeRow, { kinds }: Grade, width: number): string {
  const results = gradeCases(row).map(({ name, failure, skipped }) => {
    const text = failure?.text ?? skipped ?? `passed with ${row.passed} of ${row.seeds} seeds`;
    return name === row.test ? text : `${name}: ${text}`;
  });
  const own = kinds.filter(({ tests }) => tests.includes(row.test)).slice(0, 1);
  return [results.join('\n'), failureLines(own, 1, width).join('\n')].join('\n\n').trim();
}
