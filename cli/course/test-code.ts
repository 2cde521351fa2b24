/** Finds the code for a question about a saved run of one of the course's tests. */
import type { CodeQuestion } from '../../tools/go/course/trace/code-window.ts';
import type { Recording } from '../../framework/definitions/recording/recording.ts';
import { WorkersClosed } from '../../framework/loader/workers/node-thread.ts';
import type { TraceFilter } from '../../framework/report/trace/filter.ts';
import { recordingOfEvents } from '../../framework/report/trace/message-origins.ts';
import { lastEventAt } from '../../framework/report/step/run-events.ts';
import { Trace } from '../../sim/index.ts';
import { hasSavedCode, type SavedTestRun } from '../../tools/grade/go/saved-trace.ts';
import { onInterrupt } from '../terminal/interrupt.ts';
import { warn } from '../terminal/output.ts';
import { validateView, type View } from '../terminal/trace-view.ts';
import { during } from '../terminal/progress.ts';

/** A process starts to record at its next RPC or Unlock, so its window opens this much earlier. */
const LEAD_MS = 1000;

/**
 * Returns a recording with the events that a view names, and with the senders of their messages.
 * @throws UsageError if the run has no such event
 */
export async function codeOfEvents(test: SavedTestRun, view: View): Promise<Recording | undefined> {
  const trace = Trace.from(test.report.trace);
  validateView(view, trace, test.report.result.events);
  const [first, last] = recordingOfEvents(trace, view.events!).recordsEvents!;
  return await codeFor(test, { first, last, lastAsked: view.events![1] });
}

/** Returns a recording with the assignments to a name in the time that a filter selects. */
export async function codeOfField(
  test: SavedTestRun,
  name: string | undefined,
  { fromMs = 0, untilMs = Infinity }: TraceFilter,
): Promise<Recording | undefined> {
  const trace = Trace.from(test.report.trace);
  const first = lastEventAt(trace, (fromMs - LEAD_MS) * 1000);
  const last = lastEventAt(trace, untilMs * 1000) + 1;
  return await codeFor(test, { first, last, lastAsked: last, name });
}

async function codeFor(test: SavedTestRun, question: CodeQuestion): Promise<Recording | undefined> {
  const { recording, result } = test.report;
  if (hasSavedCode(test, question.first, question.last)) return recording;
  const { recordAgain } = await import('../../tools/grade/go/record-again.ts');
  const again = await during(
    `repeating ${result.scenario} to record its code`,
    recordAgain(test, question, onInterrupt()),
  );
  if (again === undefined) throw new WorkersClosed();
  if (typeof again === 'object') return again;
  warn(
    'This answer has only the code that was saved, which omits a part of the test. ' +
      `The rest cannot be recorded: ${again}.`,
  );
  return recording;
}
