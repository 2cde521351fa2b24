import type { EventKindName, TraceRecord } from '../../sim/index.ts';

/** A trace event with the notes that were recorded while it ran. */
export interface EventWithNotes {
  readonly event: TraceRecord;
  readonly notes: readonly TraceRecord[];
}

/** Like {@link EventWithNotes}, but `event` is unset for the notes of the setup. */
export interface EventGroup {
  readonly event?: TraceRecord | undefined;
  readonly notes: readonly TraceRecord[];
}

/** All kinds of event. The type makes compilation fail if a new kind is missing. */
const EVENTS: Readonly<Record<EventKindName, true>> = {
  start: true,
  timer: true,
  wake: true,
  message: true,
  answer: true,
  invoke: true,
  action: true,
};

/** Returns true if a record is an event, as opposed to a note within an event. */
export function isEvent({ kind }: TraceRecord): boolean {
  return kind in EVENTS;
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
