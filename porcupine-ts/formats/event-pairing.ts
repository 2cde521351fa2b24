import { HistoryError } from '../history/history-error.ts';
import type { HistoryLineMetadata } from './history-line.ts';
import type { Operation } from '../history/operation.ts';

/**
 * The type of a log event: an operation started (`invoke`), returned (`ok`), had no effect
 * (`fail`), or has an unknown outcome (`info`).
 */
export type EventType = 'invoke' | 'ok' | 'fail' | 'info';

/** The client ID of the events that name no process. */
export const UNNAMED_PROCESS = '(no process)';

/** One event of a log. */
export interface LogEvent {
  /** One-based line number in the log. */
  readonly line: number;
  /**
   * The event's position among all events, which becomes the timestamp of its call or return.
   * Default: the event's line number.
   */
  readonly stamp?: number;
  readonly timeUs?: number | undefined;
  /** The time as the log has it, if its unit is unknown. */
  readonly shownTime?: number | undefined;
  /** True for a call that the log does not contain, and that was inferred from its result. */
  readonly isInferred?: boolean;
  readonly process: string | number;
  readonly type: EventType;
  /** The name of the operation, such as `read`. It is the same in the start and end events. */
  readonly name: string;
}

interface OpenOperation<I, O> {
  readonly event: LogEvent;
  operation: Operation<I, O> | undefined;
}

/**
 * Pairs the start and end events of a log into operations. Each process has at most one operation
 * in progress, and an operation that never ends stays pending.
 */
export class EventPairing<I, O> {
  private readonly open = new Map<string | number, OpenOperation<I, O>>();
  private readonly all: OpenOperation<I, O>[] = [];

  /** The operations that are known to have had no effect. */
  readonly failed: Operation<I, O>[] = [];

  /** The operations that may have had an effect, in call order. */
  get operations(): Operation<I, O>[] {
    return this.all.flatMap(({ operation }) => (operation === undefined ? [] : [operation]));
  }

  /** Starts an operation. Throws a HistoryError if the process already has one in progress. */
  begin(event: LogEvent, input: I): void {
    const earlier = this.open.get(event.process);
    if (earlier !== undefined && event.process === UNNAMED_PROCESS) {
      throw new HistoryError(
        `this call overlaps the call on line ${earlier.event.line}, and neither has a :process, ` +
          'so their results cannot be matched to them; add :process to every event',
        { line: event.line },
      );
    }
    if (earlier !== undefined) {
      throw new HistoryError(
        `process ${event.process} calls ${event.name}, but its ${earlier.event.name} of line ` +
          `${earlier.event.line} has not returned`,
        { line: event.line },
      );
    }
    const operation = {
      clientId: event.process,
      input,
      call: stampOf(event),
      metadata: metadataOf(event),
    };
    const begun: OpenOperation<I, O> = { event, operation };
    this.open.set(event.process, begun);
    this.all.push(begun);
  }

  /**
   * Returns the input of the operation that an event ends.
   * @throws HistoryError if the process has no such operation in progress
   */
  inputOf(event: LogEvent): I {
    return this.openFor(event).operation!.input;
  }

  /** Records that the operation in progress on the event's process returned `output`. */
  return(event: LogEvent, output: O): void {
    const ended = this.close(event);
    const { clientId, input, call } = ended.operation!;
    const metadata = metadataOf(ended.event, event);
    ended.operation = { clientId, input, call, output, return: stampOf(event), metadata };
  }

  /**
   * Removes the operation in progress on the event's process from the history, because the event
   * reports that the operation had no effect.
   */
  discard(event: LogEvent): void {
    const ended = this.close(event);
    this.failed.push(ended.operation!);
    ended.operation = undefined;
  }

  /**
   * Marks the operation in progress on the event's process as pending forever, so that the process
   * can start another operation.
   */
  abandon(event: LogEvent): void {
    this.close(event);
  }

  private close(event: LogEvent): OpenOperation<I, O> {
    const ended = this.openFor(event);
    this.open.delete(event.process);
    return ended;
  }

  private openFor(event: LogEvent): OpenOperation<I, O> {
    const begun = this.open.get(event.process);
    if (begun?.event.name === event.name) return begun;
    const { process, name, line } = event;
    const message =
      begun === undefined
        ? `process ${process} completes ${name}, but it has no call in progress`
        : `process ${process} completes ${name}, but its call in progress is ` +
          `${begun.event.name} (line ${begun.event.line})`;
    throw new HistoryError(message, { line });
  }
}

function metadataOf(start: LogEvent, end?: LogEvent): HistoryLineMetadata {
  const { line, timeUs, shownTime, isInferred } = start;
  if (isInferred === true) return { line, isUntimed: true };
  if (timeUs === undefined) return { line };
  const completedUs = end?.timeUs;
  const metadata =
    completedUs === undefined
      ? { line, invokedUs: timeUs }
      : { line, invokedUs: timeUs, completedUs };
  return shownTime === undefined
    ? metadata
    : { ...metadata, shownTimes: [shownTime, end?.shownTime] };
}

function stampOf({ stamp, line }: LogEvent): number {
  return stamp ?? line;
}
