/** The entry point of the process that grades one submission. See isolated.ts. */
import { unjudged } from '../../../../../tools/grade/grade-rows.ts';
import { toJson } from '../../../../../framework/report/json.ts';
import { describeThrown } from '../../../../../sim/index.ts';
import { loadPacks } from '../../../../load-packs.ts';
import {
  gradeSubmission,
  type Submission,
} from '../../../../../tools/grade/class/grade-submission.ts';
import { host } from '../host.ts';
import type { Notice } from './isolated.ts';

const interrupted = new AbortController();
// The parent disconnects after the last notice, so a later heartbeat may fail.
const send = (notice: Notice): void => void process.send!(toJson(notice), () => {});

async function run(submission: Submission): Promise<void> {
  await loadPacks(submission.job.pack ?? []);
  const grade = await gradeSubmission(host, submission, interrupted.signal, {
    onGradeStart: (job) => send({ kind: 'start', job }),
    onPlan: (...args) => send({ kind: 'plan', args }),
    onRow: (row) => send({ kind: 'row', row }),
    onStep: (step) => send({ kind: 'step', step }),
  });
  send({ kind: 'end', grade });
}

// The parent receives the terminal's signals too, and decides what they mean.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => {});
process.on('disconnect', () => process.exit());
process.on('message', (message: Submission | 'interrupt') => {
  if (message === 'interrupt') return interrupted.abort();
  setInterval(() => send({ kind: 'alive' }), 1000);
  run(message).catch((error: unknown) => {
    const { stack, message: cause } = describeThrown(error);
    process.stderr.write(`faultlab: ${stack ?? cause}\n`);
    send({ kind: 'end', grade: unjudged(message.name, `Faultlab failed on it: ${cause}`) });
  });
});
