import type { GradeRow } from '../../../tools/grade/grade-rows.ts';
import { authorshipText } from '../../../tools/grade/report/authorship.ts';
import { scoreText } from '../../../tools/grade/report/grade.ts';
import { gradeCases, solutionCases } from '../../../tools/grade/report/test-cases.ts';
import { startLaps } from './laps.ts';
import type { Reporter } from '../../reporters/reporter.ts';

/** Converts the rows of grades to tests and their scores to notes, and passes those to `target`. */
export function asTests(target: Reporter, isScored: boolean): Reporter {
  const add = (row: GradeRow, wallMs: number | undefined): void =>
    // A second case shares the runs of the first.
    target.onTests?.(gradeCases(row).map((one, i) => (i === 0 ? { ...one, wallMs } : one)));
  return {
    ...timingRows(add),
    onGradeResume: ({ rows, durationsMs }) => rows.forEach((row, i) => add(row, durationsMs?.[i])),
    onGradeEnd(grade) {
      target.onTests?.(solutionCases(grade));
      if (grade.tests === 0 || !isScored) return;
      const authors = authorshipText(grade.authorship ?? []);
      target.onNote?.(`${grade.file}: ${scoreText(grade)}. ${authors}`.trim());
    },
  };
}

/** Returns a reporter that passes on each row with its own time, or else that since the last. */
export function timingRows(add: (row: GradeRow, wallMs: number) => void): Reporter {
  const lapMs = startLaps();
  return {
    onPlan: () => void lapMs(),
    onRow(row, wallMs) {
      const sinceLastMs = lapMs();
      add(row, wallMs ?? sinceLastMs);
    },
  };
}
