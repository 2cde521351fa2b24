import { classHeading, classLines } from '../../../tools/grade/report/grade.ts';
import { sum } from '../../../framework/common/sum.ts';
import { clean, widthOf } from '../../../framework/report/fold.ts';
import { counted } from '../../../framework/report/text/run.ts';
import { roughly } from '../../terminal/estimate.ts';
import { print } from '../../terminal/output.ts';
import { ProgressLine } from '../../terminal/progress.ts';
import { pageWidth } from '../../../framework/report/text/node-width.ts';
import { together, type Reporter } from '../../reporters/reporter.ts';
import { gradeProgress } from './progress.ts';

/** Prints a few lines for each solution of a class, and estimates the remaining time. */
export function classReporter(names: readonly string[]): Reporter {
  const nameWidth = Math.max(...names.map((name) => widthOf(clean(name))));
  let remaining = names.length;
  /** The time at which the current solution started. Undefined between two solutions. */
  let startedMs: number | undefined;
  /** The grading time of each solution whose tests ran. Grades that `--resume` reuses have none. */
  const durationsMs: number[] = [];
  const elapsedMs = (): number => (startedMs === undefined ? 0 : performance.now() - startedMs);
  /** Returns 0 if there is no mean time yet, or if the last solution has exceeded it. */
  const timeLeftMs = (): number => {
    const meanMs = sum(durationsMs, (ms) => ms) / Math.max(1, durationsMs.length);
    return meanMs * remaining - Math.min(elapsedMs(), meanMs);
  };
  const estimate = (): string =>
    timeLeftMs() > 0 ? `  about ${roughly(timeLeftMs())} left in total` : '';
  return together(gradeProgress(new ProgressLine(), estimate), {
    onGradeStart: () => void (startedMs = performance.now()),
    onGradeEnd(grade) {
      if (remaining-- === names.length) print(classHeading(nameWidth));
      print(classLines(grade, nameWidth, pageWidth()));
      const isTimed = startedMs !== undefined && grade.runs > 0;
      if (isTimed) durationsMs.push(elapsedMs());
      startedMs = undefined;
      // Print the estimated remaining time once. The status line also shows the estimate, but a
      // terminal overwrites that line.
      if (!isTimed || durationsMs.length > 1 || remaining === 0) return;
      const rest = counted(remaining, 'more submission');
      process.stderr.write(`about ${roughly(timeLeftMs())} for ${rest}\n`);
    },
  });
}
