import type { Operation } from '../history/operation.ts';
import { isOfFile, type WeakGuess } from '../reading/weak-guess.ts';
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

/**
 * Returns the guess that the order of a log's events is right, if their times contradict it.
 * @param swaps - the result of {@link timeWarnings}
 */
export function timeGuesses(
  operations: readonly Operation<unknown, unknown>[],
  swaps: readonly HistoryWarning[],
): WeakGuess[] {
  if (swaps.length === 0 || !operations.every(hasValidTimes)) return [];
  const lines = new Set(swaps.map(({ line }) => line!));
  const reread: WeakGuess['reread'] = (history) => {
    const own = new Set(history.filter((one) => isOfFile(one, { lines })));
    const timeAt = new Map<number, number>();
    for (const { call, return: end, metadata } of own) {
      const { invokedUs, completedUs } = metadata as HistoryLineMetadata;
      timeAt.set(call, invokedUs!);
      if (end !== undefined) timeAt.set(end, completedUs!);
    }
    // The events exchange their positions, and those with equal times keep their order.
    const positions = [...timeAt.keys()].sort((a, b) => a - b);
    const byTime = positions.toSorted((a, b) => timeAt.get(a)! - timeAt.get(b)!);
    const moved = new Map<unknown, number>(byTime.map((old, place) => [old, positions[place]!]));
    return history.map((one) =>
      own.has(one) ? { ...one, call: moved.get(one.call)!, return: moved.get(one.return) } : one,
    );
  };
  const readings =
    'the events may have happened in the order of the file, or in that of their times';
  const remedy = 'If the first is right, remove the times. Otherwise, sort the events by them';
  return [{ lines, readings, remedy, reread, isAboutTimes: true }];
}

function hasValidTimes({ return: end, metadata }: Operation<unknown, unknown>): boolean {
  const { invokedUs, completedUs = -Infinity } = metadata as HistoryLineMetadata;
  return invokedUs !== undefined && (end === undefined || completedUs >= invokedUs);
}
