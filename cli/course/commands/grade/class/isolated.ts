/**
 * Grades a submission in its own process. A worker thread is not enough to protect the rest of a
 * class, because V8 aborts the whole process if one large allocation fails.
 */
import { fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import {
  unjudged,
  unloadable,
  type Grade,
  type GradeRow,
} from '../../../../../tools/grade/grade-rows.ts';
import type { GradeJob } from '../../../../../tools/grade/solution/job.ts';
import type { Reporter } from '../../../../reporters/reporter.ts';
import type { Submission } from '../../../../../tools/grade/class/grade-submission.ts';

/** A message from the grading process. */
export type Notice =
  | { readonly kind: 'start'; readonly job: GradeJob }
  | { readonly kind: 'plan'; readonly args: Parameters<NonNullable<Reporter['onPlan']>> }
  | { readonly kind: 'row'; readonly row: GradeRow }
  | { readonly kind: 'step'; readonly step: string }
  | { readonly kind: 'alive' }
  | { readonly kind: 'end'; readonly grade: Grade };

/** A process that sends nothing for this many seconds is killed. It normally does every second. */
const MAX_SILENT_SECONDS = 120;

/** The maximum number of characters of one submission's output that are shown. */
const MAX_PRINTED = 20_000;

/** Like `gradeSubmission`, but returns a grade even if the process dies or hangs. */
export async function gradeIsolated(
  submission: Submission,
  interrupted: AbortSignal,
  reporter: Reporter,
): Promise<Grade> {
  const entry = fileURLToPath(new URL('./grade-process.js', import.meta.url));
  const child = fork(entry, { stdio: ['ignore', 'pipe', 'pipe', 'ipc'] });
  const lastOutput = forwardOutput(child, submission.name);
  const seen: { step?: string; grade?: Grade } = {};
  let silentSeconds = 0;
  child.on('message', (text: string) => {
    const notice = JSON.parse(text) as Notice;
    silentSeconds = 0;
    if (notice.kind === 'start') reporter.onGradeStart?.(notice.job);
    else if (notice.kind === 'plan') reporter.onPlan?.(...notice.args);
    else if (notice.kind === 'row') reporter.onRow?.(notice.row);
    else if (notice.kind === 'step') reporter.onStep?.((seen.step = notice.step));
    else if (notice.kind === 'end') {
      seen.grade = notice.grade;
      child.disconnect();
    }
  });
  // Count ticks instead of time, so that suspending the machine does not end a grade.
  const timer = setInterval(() => {
    if (++silentSeconds > MAX_SILENT_SECONDS) child.kill('SIGKILL');
  }, 1000);
  // If the process has already ended, the message is lost and its exit is reported.
  const send = (message: Submission | 'interrupt'): void => void child.send(message, () => {});
  const interrupt = (): void => send('interrupt');
  interrupted.addEventListener('abort', interrupt);
  send(submission);
  const [code, signal] = (await once(child, 'exit').finally(() => {
    clearInterval(timer);
    interrupted.removeEventListener('abort', interrupt);
  })) as [number | null, string | null];
  const output = await lastOutput();
  if (seen.grade !== undefined) return seen.grade;
  const when = seen.step === undefined ? 'while it was loaded' : `during "${seen.step}"`;
  const ending =
    silentSeconds > MAX_SILENT_SECONDS
      ? `did not respond for ${MAX_SILENT_SECONDS} s`
      : `ended with ${signal ?? `exit code ${code}`}`;
  const fatal = /^(?:FATAL ERROR:|# Fatal JavaScript) .*(?:memory|size|length).*/m.exec(
    output,
  )?.[0];
  // Only V8's own message shows that the code is at fault. The system may have killed the process.
  return fatal === undefined
    ? unjudged(submission.name, `its process ${ending} ${when}`)
    : unloadable(submission.name, `the code ran out of memory ${when} (${fatal})`);
}

/**
 * Copies the start of a process's output to stderr.
 * @returns a function to call after the process has exited, which returns the end of the output
 */
function forwardOutput(child: ChildProcess, name: string): () => Promise<string> {
  const streams = [child.stdout!, child.stderr!];
  let left = MAX_PRINTED;
  let last = '';
  const forward = (text: string): void => {
    last = (last + text).slice(-MAX_PRINTED);
    if (left < 0) return;
    process.stderr.write(text.slice(0, left));
    left -= text.length;
    if (left < 0) process.stderr.write(`\n(further output of ${name} is hidden)\n`);
  };
  for (const stream of streams) stream.setEncoding('utf8').on('data', forward);
  const closed = Promise.all(streams.map((stream) => once(stream, 'close')));
  return async () => {
    // A process that the child has started may keep the pipes open.
    const timer = setTimeout(() => streams.forEach((stream) => stream.destroy()), 1000);
    await closed;
    clearTimeout(timer);
    return last;
  };
}
