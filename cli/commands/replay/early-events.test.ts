import { expect, test } from 'vitest';
import { VERSION } from '../../../framework/common/version.ts';
import { runningBuild } from '../../../framework/common/node-clone.ts';
import type { Job, JobReport } from '../../../framework/harness/job/job.ts';
import { unmatchedTexts } from '../../../framework/report/trace/unmatched.ts';
import type { Recording } from '../../options/subject.ts';
import { runUntil } from './early-events.ts';

const JOB: Job = { from: { seed: '1' }, isTraced: true };

/** Every run ends at its limit, before a fault and an override have had their effect. */
const runs = {
  run: async ({ maxEvents }: Job): Promise<JobReport> =>
    ({
      result: { verdict: 'hang', events: maxEvents },
      plan: { code: { hash: 'code' }, faults: [], overrides: [] },
      idleFaults: ['crash0'],
      unmatchedOverrides: 1,
    }) as unknown as JobReport,
};

function saved(events: number, codeHash: string = 'code'): Recording {
  const outcome = { verdict: 'violation' as const, events };
  return { digest: 'a', faultlab: VERSION, build: runningBuild(), codeHash, outcome };
}

test('the start of a long run has the saved verdict, and calls no later fault idle', async () => {
  const report = await runUntil(runs, JOB, 100, saved(1_000_000));

  expect(report?.result).toEqual({ verdict: 'violation', events: 1_000_000 });
  expect(unmatchedTexts(report!)).toEqual([]);
});

test.for([
  ['is short', 100, saved(5000)],
  ['ends soon after the event', 900_000, saved(1_000_000)],
  ['had other code', 100, saved(1_000_000, 'edited')],
  ['has only the result from before shrinking', 100, { ...saved(1_000_000), digest: '' }],
] as const)('a run that %s is repeated whole', async ([, event, recording]) => {
  expect(await runUntil(runs, JOB, event, recording)).toBeUndefined();
});
