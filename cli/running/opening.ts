/** Runs the quickest of a sweep's other tests before its first seed. */
import { exitCodeOf } from '../../framework/definitions/judge/exit-code.ts';
import type { Opening, OtherRun } from '../../framework/harness/sweep/other-tests.ts';
import { unlessClosed } from '../../framework/loader/workers/node-workers.ts';
import type { Bail } from '../../framework/harness/sweep/bail.ts';
import { fixtureOfTest, runTurn, type PlannedSweep, type SweepRound } from './other-tests.ts';

/**
 * Runs turns in their order, until they reach the limit of `--bail`. Returns undefined if
 * interrupted.
 * @param onRun is called after each run
 */
export async function runOpening(
  { runs, otherTests }: PlannedSweep,
  turns: SweepRound['turns'],
  bail: Bail,
  onRun: (run: OtherRun) => void,
): Promise<Opening | undefined> {
  const otherRuns: OtherRun[] = [];
  for (const turn of turns) {
    if (bail.isReached) return { otherRuns, isCutShort: true };
    const fixture = fixtureOfTest(otherTests!, turn.test, runs.options);
    const run = await runTurn(turn, fixture, (one, seed) => runs.runOther(one, seed)).catch(
      unlessClosed(undefined),
    );
    if (run === undefined) return undefined;
    otherRuns.push(run);
    onRun(run);
    // Code that has just killed its worker would probably hang in every test.
    if (run.failure?.digest === '') break;
  }
  return { otherRuns };
}

/** Returns true if a saved opening has all the runs that a sweep with this `--bail` would make. */
export function isEnough({ otherRuns, isCutShort }: Opening, bail: Bail): boolean {
  const failures = otherRuns.flatMap(({ failure }) => failure ?? []);
  return isCutShort !== true || bail.isReachedWith(failures.map(exitCodeOf));
}
