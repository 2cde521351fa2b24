/** Records a traced run again, with the window of code that a question needs. */
import { isEvent, type Trace } from '../../../../sim/index.ts';
import { UserCodeError } from '../../../../framework/common/user-code-error.ts';
import type { Recording } from '../../../../framework/definitions/recording/recording.ts';
import { KEPT_BYTES, windowUntil, type CodeQuestion, type CodeWindow } from './code-window.ts';
import { convertTrace, type TraceContext } from './convert-trace.ts';
import type { RawTrace } from './raw-trace.ts';
import { SavedEvents } from './saved-events.ts';
import { SAME_EVENT_US } from './trace-builder.ts';

/** The budget for the code that is searched for the assignments to one name. */
const FIELD_BYTES = 32 * 2 ** 20;

/** If the code of a window does not fit, a shorter window is tried at most this often. */
const MAX_RETRIES = 2;

/** Runs the test, and records at most `bytes` of a window's code. Undefined if interrupted. */
export type Repeat = (
  window: CodeWindow,
  bytes: number,
) => Promise<(RawTrace & Omit<TraceContext, 'fields'>) | undefined>;

/**
 * Returns a recording whose events have the numbers that they have in `saved`, or undefined if it
 * was interrupted.
 * @throws UserCodeError whose message is a clause that says why there is no recording
 */
export async function secondRecording(
  repeat: Repeat,
  saved: Trace,
  { first, last, lastAsked, name }: CodeQuestion,
  interrupted: AbortSignal,
): Promise<Recording | undefined> {
  const all = saved.records.filter(isEvent);
  const startNs = (event: number): number => (all[event - 1] ?? all.at(-1)!).timeUs * 1000;
  const endNs = (event: number): number => startNs(event) + (SAME_EVENT_US + 1) * 1000;
  let window = { fromNs: first > 1 ? startNs(first) : 0, untilNs: endNs(last) };
  for (let retries = 0; retries <= MAX_RETRIES; retries++) {
    const run = await repeat(window, name === undefined ? KEPT_BYTES : FIELD_BYTES);
    if (run === undefined) return undefined;
    const shorter = windowUntil(run, window, endNs(lastAsked));
    if (shorter !== undefined) {
      window = shorter;
      continue;
    }
    const [events, { untilNs }] = [new SavedEvents(saved), window];
    const context = { ...run, fields: undefined, saved: events, writtenName: name, untilNs };
    const { trace, recording, thinnedUntil } = await convertTrace(
      run.records,
      context,
      interrupted,
    );
    if (interrupted.aborted) return undefined;
    const thinnedNs = (trace.of(thinnedUntil)[0]?.timeUs ?? 0) * 1000;
    const droppedNs = Math.max(retries > 0 ? window.fromNs : 0, thinnedNs);
    const numbered = events.renumber(recording.events, trace, SAME_EVENT_US);
    return {
      ...recording,
      events: numbered.filter(({ laterUs }) => name !== undefined || laterUs === undefined),
      sends: events.renumberSends(recording.sends ?? [], trace),
      droppedUntil: all.findLast(({ timeUs }) => timeUs * 1000 < droppedNs)?.event,
      isPart: window.fromNs > 0 || last < all.length,
    };
  }
  throw new UserCodeError('too much code runs at that time');
}
