import type { ProgressLine } from '../../terminal/progress.ts';
import type { Reporter } from '../../reporters/reporter.ts';

/**
 * Shows the current step of each grade on a status line.
 * @param estimate returns the text that follows the name of the solution
 */
export function gradeProgress(status: ProgressLine, estimate = (): string => ''): Reporter {
  let [name, total, done] = ['', 0, 0];
  return {
    onGradeStart(job) {
      [name, total, done] = [job.name, 0, 0];
      status.show(() => `loading ${name}${estimate()}`);
    },
    onPlan: (tests) => void (total = tests.length),
    onRow: () => void done++,
    onStep: (step) =>
      status.show(() => `${name}${estimate()}  ${done} of ${total} tests done  ${step}`),
    onGradeEnd: () => status.stop(),
  };
}
