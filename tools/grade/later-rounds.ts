/** Finds the failures that a scenario's first failed round has hidden. */
import { isSameFailure } from '../../framework/definitions/judge/failure-key.ts';
import { isAsExpected, type RunResult } from '../../framework/definitions/judge/result.ts';
import { RPC_FAULTS, SKIPPED_FAULTS } from '../../framework/authoring/workload/rpc-faults.ts';
import type { TestHost, TestOptions, TestResults } from './run-test.ts';

/** The maximum number of times that a seed is repeated. One bug can fail many rounds. */
const MAX_REPEATS = 6;

/** A failed run, and the options that repeat it. */
export interface LaterFailure {
  readonly options: TestOptions;
  readonly result: RunResult;
}

/**
 * Repeats the first failed seed of a scenario that tries one fault per round. Each repetition
 * leaves out the faults of the rounds that have failed so far, so that the run reaches the later
 * ones.
 * @returns one run for each kind of failure that the test's own runs do not have
 */
export async function failuresOfLaterRounds(
  host: TestHost,
  { options: given, results }: Pick<TestResults, 'options' | 'results'>,
): Promise<LaterFailure[]> {
  // A run without a digest was killed, and would only hang again.
  let last = results.find((result) => !isAsExpected(result) && result.digest !== '');
  const known = [...results];
  const skipped: number[] = [];
  const failures: LaterFailure[] = [];
  while (last !== undefined && last.digest !== '' && skipped.length < MAX_REPEATS) {
    const round = last.activity[RPC_FAULTS];
    // If a round fails without its fault too, no later round can be reached.
    if (round === undefined || skipped.includes(round)) break;
    skipped.push(round);
    const options = {
      ...given,
      set: [...(given.set ?? []), `${SKIPPED_FAULTS}=[${skipped.join()}]`],
    };
    const runs = await host.open(last.scenario, options);
    const { seed } = last;
    last = undefined;
    for await (const result of runs.results([seed])) {
      if (result === undefined || isAsExpected(result)) continue;
      last = result;
      if (!known.some((one) => isSameFailure(one, result))) failures.push({ options, result });
      known.push(result);
    }
  }
  return failures;
}
