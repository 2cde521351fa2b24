/** Fails a test if something that it has asked for has happened in none of its runs. */
import {
  addSituations,
  missedSituations,
  stillUnmet,
} from '../../framework/definitions/judge/situations.ts';
import type { RunResult } from '../../framework/definitions/judge/result.ts';
import { vitestWorker, type VitestTask } from './node-vitest.ts';
import { warnOnce } from './node-warning.ts';

type Demands = Pick<RunResult, 'situations' | 'unmet'>;

/** The demands that no run of a test has met so far. */
interface Open extends Pick<Demands, 'situations'> {
  /** For each kind of call, the items that all calls of that kind have listed. */
  readonly unmet: Map<string, readonly string[]>;
  readonly hasPassed: boolean;
}

/** The demands of each running test, or of the whole process if Vitest does not run it. */
const tests = new Map<VitestTask | undefined, Open>();

/**
 * Adds a run to its test. The test fails at its end if a situation of `sometimes` has occurred in
 * no run, or if all runs have listed the same item as unmet.
 * @param kind separates calls that cannot meet each other's demands
 */
export function addDemands(
  run: Demands & Pick<RunResult, 'verdict'>,
  task: VitestTask | undefined,
  kind: 'run' | 'history' = 'run',
): void {
  if (task?.context === undefined && vitestWorker() !== undefined) {
    for (const text of missedSituations(run.situations))
      warnOnce(`${text} of one call. That can fail only a test, so make the call inside a test.`);
    return;
  }
  const known = tests.get(task);
  const unmet: Open['unmet'] = known?.unmet ?? new Map();
  tests.set(task, {
    situations: addSituations(known?.situations, run.situations),
    unmet: unmet.set(kind, stillUnmet(unmet.get(kind), run.unmet)),
    hasPassed: known?.hasPassed === true || run.verdict === 'pass',
  });
  if (known !== undefined) return;
  if (task === undefined) process.once('beforeExit', () => checkDemands(task));
  else task.context!.onTestFinished(async () => checkDemands(task), Infinity);
}

function checkDemands(task: VitestTask | undefined): void {
  const { situations, unmet, hasPassed } = tests.get(task)!;
  tests.delete(task);
  // A failed run ends early, and so does a test that has failed or was skipped.
  const isCutShort = !hasPassed || ['fail', 'skip'].includes(task?.result?.state ?? '');
  const missed = [...missedSituations(situations), ...[...unmet.values()].flat()];
  if (missed.length > 0 && !isCutShort) throw new Error(`vacuous: ${missed.join(', and ')}`);
}
