import { runtimeDifferences } from '../../framework/harness/define/code-runtime.ts';
import { VERSION } from '../../framework/harness/define/version.ts';
import type { JobReport } from '../../framework/harness/run/job.ts';
import type { Recording } from '../options/subject.ts';

/** Explains why a replay differs from the saved run, or returns undefined if it does not. */
export function driftOf(
  recorded: Recording | undefined,
  { result, plan }: JobReport,
): { text: string; isSameCode: boolean } | undefined {
  if (recorded === undefined || recorded.digest === '') return undefined;
  if (recorded.digest === result.digest) return undefined;
  const had = `the saved run had a different digest, ${recorded.digest}`;
  const changes = runtimeDifferences(recorded.runtime, plan?.code?.runtime).map(
    ({ name, first, second }) => `the ${name} was ${first} and is now ${second}`,
  );
  if (changes.length > 0) {
    if (recorded.codeHash !== plan?.code?.hash) changes.push('the code has changed too');
    const advice = 'Restore these settings to reproduce the recorded run.';
    return { text: `${had}; ${changes.join('; ')}. ${advice}`, isSameCode: false };
  }
  if (recorded.faultlab !== VERSION || recorded.codeHash !== plan?.code?.hash) {
    return { text: `${had}; the code has changed since then`, isSameCode: false };
  }
  if (recorded.programsHash !== result.programsHash) {
    const why = 'the Node.js programs or the files that they load have changed since then';
    return { text: `${had}; ${why}`, isSameCode: false };
  }
  const why =
    'the Faultlab version and your code are unchanged, so either the run is ' +
    'nondeterministic or Faultlab itself was edited';
  return { text: `${had}; ${why}`, isSameCode: true };
}
