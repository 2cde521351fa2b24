import type { Operation } from '../history/operation.ts';
import type { HistoryWarning } from './annotated-history.ts';
import type { HistoryLineMetadata } from './history-line.ts';

interface TimedEvent {
  readonly kind: 'call' | 'return';
  readonly position: number;
  readonly time: number;
  readonly line: number;
}

/** Warns if the times that a file gives next to its order of events swap a call and a return. */
export function timeWarnings(history: readonly Operation<unknown, unknown>[]): HistoryWarning[] {
  const events: TimedEvent[] = [];
  for (const { call, return: end, metadata } of history) {
    const { line, invokedUs, completedUs } = metadata as HistoryLineMetadata;
    if (invokedUs !== undefined)
      events.push({ kind: 'call', position: call, time: invokedUs, line });
    if (end !== undefined && completedUs !== undefined)
      events.push({ kind: 'return', position: end, time: completedUs, line });
  }
  const latest: Partial<Record<TimedEvent['kind'], TimedEvent>> = {};
  for (const event of events.sort((a, b) => a.position - b.position || a.time - b.time)) {
    const { kind, time, line } = event;
    const other = latest[kind === 'call' ? 'return' : 'call'];
    if (other !== undefined && other.time > time) {
      const message =
        `this operation's ${kind} follows the ${other.kind} of the operation in line ` +
        `${other.line}, but has an earlier time. The check uses the order of the events, and ` +
        'not their times. If the times are right, sort the events by them';
      return [{ line, message }];
    }
    if (time > (latest[kind]?.time ?? -Infinity)) latest[kind] = event;
  }
  return [];
}
