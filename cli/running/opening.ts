/** Runs the quickest of a sweep's other tests before its first seed. */
import { exitCodeOf } from '../../framework/definitions/judge/exit-code.ts';
import type { Opening, OtherRun } from '../../framework/harness/sweep/other-tests.ts';
import { unlessClosed } from '../../framework/loader/workers/node-workers.ts';
import type { Bail } from '../../framework/harness/sweep/bail.ts';
import type { StoredSweep } from '../../framework/report/store/node-sweep-file.ts';
import { fixtureOfTest, runTurn, type PlannedSweep, type SweepRound } from './other-tests.ts';

/**
 * Runs turns in their order, until they reach the limit of `--bail` or are interrupted.
 * @param onRun is called after each run
 */
export async function runOpening(
  { runs, otherTests }: PlannedSweep,
  turns: SweepRound['turns'],
  bail: Bail,
  onRun: (run: OtherRun) => void,
): Promise<Opening> {
  const otherRuns: OtherRun[] = [];
  for (const turn of turns) {
    if (bail.isReached) return { otherRuns, isCutShort: true };
    const fixture = fixtureOfTest(otherTests!, turn.test, runs.options);
    const run = await runTurn(turn, fixture, (one, seed) => runs.runOther(one, seed)).catch(
      unlessClosed(undefined),
    );
    if (run === undefined) return { otherRuns, isCutShort: true };
    otherRuns.push(run);
    onRun(run);
    // Code that has just killed its worker would probably hang in every test.
    if (run.failure?.digest === '') break;
  }
  return { otherRuns };
}

/**
 * Returns false if a saved sweep's opening was cut short before the limit of this `--bail`. No seed
 * follows such an opening, so the sweep starts again.
 */
export function hasEnoughOpening(saved: StoredSweep, bail: Bail): boolean {
  const { otherRuns = [], isCutShort } = saved.opening() ?? {};
  const failures = otherRuns.flatMap(({ failure }) => failure ?? []);
  return isCutShort !== true || bail.isReachedWith(failures.map(exitCodeOf));
}
