import type { Operation } from '../history/operation.ts';
import type { HistoryWarning } from './annotated-history.ts';
import type { HistoryLineMetadata } from './history-line.ts';

const KINDS = ['call', 'return'] as const;

/**
 * Collects the times that a file gives next to its order of events. It holds only numbers, so that
 * a reader need not keep the operations of a large file.
 */
export class EventTimes {
  private readonly positions: number[] = [];
  private readonly times: number[] = [];
  /** For each event, twice the number of its line, plus its index in `KINDS`. */
  private readonly origins: number[] = [];

  add({ call, return: end, metadata }: Operation<unknown, unknown>): void {
    const { line, invokedUs, completedUs } = metadata as HistoryLineMetadata;
    if (invokedUs !== undefined) this.addEvent(call, invokedUs, 2 * line);
    if (end !== undefined && completedUs !== undefined)
      this.addEvent(end, completedUs, 2 * line + 1);
  }

  /** Warns if the times swap a call and a return. */
  warnings(): HistoryWarning[] {
    const { positions, times, origins } = this;
    const events = Array.from(positions.keys()).sort(
      (a, b) => positions[a]! - positions[b]! || times[a]! - times[b]!,
    );
    /** For each kind, the event with the latest time so far. */
    const latest: (number | undefined)[] = [];
    for (const event of events) {
      const kind = origins[event]! % 2;
      const [same, other] = [latest[kind], latest[1 - kind]];
      if (other !== undefined && times[other]! > times[event]!) {
        const message =
          `this operation's ${KINDS[kind]} follows the ${KINDS[1 - kind]} of the operation in ` +
          `line ${origins[other]! >> 1}, but has an earlier time. The check uses the order of ` +
          'the events, and not their times. If the times are right, sort the events by them';
        return [{ line: origins[event]! >> 1, message }];
      }
      if (same === undefined || times[event]! > times[same]!) latest[kind] = event;
    }
    return [];
  }

  private addEvent(position: number, time: number, origin: number): void {
    this.positions.push(position);
    this.times.push(time);
    this.origins.push(origin);
  }
}

/** Returns the warnings of {@link EventTimes} for a whole history. */
export function timeWarnings(history: readonly Operation<unknown, unknown>[]): HistoryWarning[] {
  const times = new EventTimes();
  for (const operation of history) times.add(operation);
  return times.warnings();
}
