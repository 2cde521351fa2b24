/** Fails a test in none of whose runs a situation of `sometimes` has occurred. */
import {
  addSituations,
  missedSituations,
  stillUnmet,
  type Situations,
} from '../../framework/harness/judge/situations.ts';
import type { RunResult } from '../../framework/harness/judge/result.ts';
import { vitestWorker, type VitestTask } from './node-vitest.ts';
import { warnOnce } from './node-warning.ts';

/** The situations of each running test, or of the whole process if Vitest does not run it. */
const tests = new Map<
  VitestTask | undefined,
  { counts: Situations | undefined; unmet: RunResult['unmet']; hasPassed: boolean }
>();

/** Counts a run's situations, and demands that each has occurred by the end of the test. */
export function demandSituations(
  { situations, verdict, unmet: ofRun }: RunResult,
  task: VitestTask | undefined,
): void {
  if (task?.context === undefined && vitestWorker() !== undefined) {
    for (const text of missedSituations(situations))
      warnOnce(`${text} of one call. That can fail only a test, so make the call inside a test.`);
    return;
  }
  const known = tests.get(task);
  const counts = addSituations(known?.counts, situations);
  const unmet = stillUnmet(known?.unmet, ofRun);
  tests.set(task, { counts, unmet, hasPassed: known?.hasPassed === true || verdict === 'pass' });
  if (known !== undefined) return;
  if (task === undefined) process.once('beforeExit', () => checkSituations(task));
  else task.context!.onTestFinished(async () => checkSituations(task), Infinity);
}

function checkSituations(task: VitestTask | undefined): void {
  const { counts, unmet = [], hasPassed } = tests.get(task)!;
  tests.delete(task);
  // A failed run ends early, and so does a test that has failed or was skipped.
  const isCutShort = !hasPassed || ['fail', 'skip'].includes(task?.result?.state ?? '');
  const missed = [...missedSituations(counts), ...unmet];
  if (missed.length > 0 && !isCutShort) throw new Error(`vacuous: ${missed.join(', and ')}`);
}
