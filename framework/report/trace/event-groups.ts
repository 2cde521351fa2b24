import { isEvent, type TraceRecord, type Trace } from '../../../sim/index.ts';

/** A trace event with its notes, which are the records of what happened while the event ran. */
export interface EventWithNotes {
  readonly event: TraceRecord;
  readonly notes: readonly TraceRecord[];
}

/** Like {@link EventWithNotes}, but `event` is unset for the notes of the setup. */
export interface EventGroup {
  readonly event?: TraceRecord | undefined;
  readonly notes: readonly TraceRecord[];
}

/** Yields the events of a trace in order, each with its notes. */
export function* eventGroups(trace: Iterable<TraceRecord>): Generator<EventGroup, undefined> {
  let event: TraceRecord | undefined;
  let notes: TraceRecord[] = [];
  for (const record of trace) {
    if (!isEvent(record)) {
      notes.push(record);
      continue;
    }
    if (event !== undefined || notes.length > 0) yield { event, notes };
    event = record;
    notes = [];
  }
  if (event !== undefined || notes.length > 0) yield { event, notes };
}

/** Yields the events of a trace, grouped by virtual time. */
export function* instants(trace: Iterable<TraceRecord>): Generator<EventGroup[], undefined> {
  let instant: EventGroup[] = [];
  let atUs = -1;
  for (const group of eventGroups(trace)) {
    const { timeUs } = (group.event ?? group.notes[0]) as TraceRecord;
    if (timeUs !== atUs && instant.length > 0) {
      yield instant;
      instant = [];
    }
    atUs = timeUs;
    instant.push(group);
  }
  if (instant.length > 0) yield instant;
}

/** Returns the nodes of a trace in the order of their first appearance. */
export function nodesOf(trace: Iterable<TraceRecord>): string[] {
  const nodes = new Set<string>();
  for (const { node } of trace) if (node !== undefined) nodes.add(node);
  return [...nodes];
}

/**
 * Returns an event's chain of causes, oldest first and ending with the event itself. Each event
 * records the event that scheduled it. Returns [] if the trace does not have the event.
 */
export function causesOf(trace: Trace, event: number): EventWithNotes[] {
  const chain: EventWithNotes[] = [];
  for (let number = event; number > 0;) {
    const [first, ...notes] = trace.of(number);
    if (first === undefined) break;
    chain.push({ event: first, notes });
    // A cause must precede its effect. Stop otherwise, so that a corrupt trace cannot loop forever.
    if (first.cause >= number) break;
    number = first.cause;
  }
  return chain.toReversed();
}
