/** Records the code that a question about a saved test needs, if the saved recording lacks it. */
import { existsSync } from 'node:fs';
import { findModule } from '../../go/build/node-module.ts';
import { RunTracer } from '../../go/course/trace/node-trace-run.ts';
import type { CodeQuestion } from '../../go/course/trace/code-window.ts';
import { isUsage } from '../../../framework/common/usage-error.ts';
import type { Recording } from '../../../framework/definitions/recording/recording.ts';
import { watchRaft } from '../../../scenarios/lab3-raft/node-go-watch.ts';
import { Trace } from '../../../sim/index.ts';
import { suiteOf } from './course-suite.ts';
import { hasChanged, type SavedTestRun } from './saved-trace.ts';

/**
 * Repeats a saved test with another window of code. Returns a clause that says why if that is not
 * possible, and undefined if it was interrupted.
 */
export async function recordAgain(
  { report, origin }: SavedTestRun,
  question: CodeQuestion,
  interrupted: AbortSignal,
): Promise<Recording | string | undefined> {
  const { code, traced, folder, test: name, seed } = origin;
  if (code === undefined || traced === undefined)
    return 'an earlier version of Faultlab has saved the test, so run it again';
  if (!existsSync(code.root)) return `${code.root} does not exist`;
  if (hasChanged(code)) return 'your code has changed';
  let tracer: RunTracer | undefined;
  try {
    const suite = suiteOf(findModule(code.root), traced.tests);
    const test = suite.tests.find((one) => one.folder === folder && one.name === name);
    if (test === undefined) return `${name} no longer exists`;
    tracer = new RunTracer(suite, watchRaft);
    const run = { ...traced, test, seed };
    return await tracer.recordAgain(run, Trace.from(report.trace), question, interrupted);
  } catch (error) {
    if (!isUsage(error)) throw error;
    return error.message.replace(/\.$/, '');
  } finally {
    tracer?.close();
  }
}
