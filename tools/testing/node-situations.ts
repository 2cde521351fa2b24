/** Fails a test in none of whose runs a situation of `sometimes` has occurred. */
import type { RunResult } from '../../framework/harness/judge/result.ts';
import type { VitestTask } from './node-vitest.ts';

/** The number of runs with each situation, for each test, or for the process if there is no test. */
const tests = new Map<VitestTask | undefined, Map<string, number>>();

/** Counts a run's situations, and demands that each has occurred by the end of the test. */
export function demandSituations({ situations }: RunResult, task: VitestTask | undefined): void {
  if (situations === undefined) return;
  const counts = tests.get(task) ?? new Map<string, number>();
  for (const name in situations) counts.set(name, (counts.get(name) ?? 0) + situations[name]!);
  if (tests.has(task)) return;
  tests.set(task, counts);
  const check = (): void => {
    tests.delete(task);
    const missed = [...counts.keys()].find((name) => counts.get(name) === 0);
    if (missed !== undefined && task?.result?.state !== 'fail')
      throw new Error(`vacuous: your situation "${missed}" occurred in no run`);
  };
  if (task?.context === undefined) process.once('beforeExit', check);
  else task.context.onTestFinished(async () => check(), Infinity);
}
