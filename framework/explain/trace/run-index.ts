/** Groups the records of a trace by event. */
import { isEvent, topicOf, type TraceRecord } from '../../../sim/index.ts';
import type { Recording } from '../../definitions/recording/recording.ts';

/** An event with its notes. */
export interface RunEvent {
  readonly record: TraceRecord;
  /** The node whose code ran, or that the event crashed or restarted. */
  node: string | undefined;
  readonly notes: TraceRecord[];
}

export class RunIndex {
  /** The events up to the failure, in order. */
  readonly events: readonly RunEvent[];
  readonly nodes: ReadonlySet<string | undefined>;
  private readonly byNumber = new Map<number, RunEvent>();

  /** @param last the number of the last event to include */
  constructor(trace: Iterable<TraceRecord>, recording: Recording, last: number = Infinity) {
    const recorded = new Map(recording.events.map(({ event, node }) => [event, node]));
    const { droppedUntil = 0 } = recording;
    let current: RunEvent | undefined;
    for (const record of trace) {
      const { event } = record;
      if (event > last) break;
      if (current?.record.event === event) {
        current.notes.push(record);
        current.node ??= record.node;
      } else if (isEvent(record)) {
        current = { record, node: recorded.get(event) ?? record.node, notes: [] };
      } else continue;
      // To limit memory, an event without recorded code is kept only if it changed some state.
      const isNotable = isEvent(record) ? isNodeStart(record) : topicOf(record.kind) !== 'network';
      if (isNotable || event > droppedUntil || recorded.has(event))
        this.byNumber.set(event, current);
    }
    this.events = [...this.byNumber.values()];
    this.nodes = new Set(this.events.map(({ node }) => node));
  }

  at(event: number): RunEvent | undefined {
    return this.byNumber.get(event);
  }

  /** Returns an event and the events that caused it, latest first, up to a maximum number. */
  causesOf(event: RunEvent | undefined, max: number): RunEvent[] {
    const causes: RunEvent[] = [];
    for (let at = event; at !== undefined && causes.length < max;) {
      causes.push(at);
      if (isNodeStart(at.record)) break;
      at = at.record.cause < at.record.event ? this.at(at.record.cause) : undefined;
    }
    return causes;
  }
}

/** Returns true if the event starts or restarts its node, rather than a task. */
export function isNodeStart({ kind, label }: TraceRecord): boolean {
  return kind === 'start' && label === 'start';
}

export function hasNote({ notes }: RunEvent, kind: TraceRecord['kind']): boolean {
  return notes.some((note) => note.kind === kind);
}

/** Formats the time of an event, such as `1.250 s`. */
export function timeOf({ record }: RunEvent): string {
  return `${(record.timeUs / 1e6).toFixed(3)} s`;
}
