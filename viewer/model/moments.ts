/** Places the events of a failure's explanation in the trace. */
import type { PageMoment } from '../../report/page/page-explanation.ts';
import type { Flights } from './flights.ts';
import type { RunData } from './run-data.ts';

/** A line of the failure's timeline, or a statement of its explanation. */
export interface PlacedMoment extends PageMoment {
  /** The number that marks the line in the list and in the diagram. A fault has none. */
  readonly number: number | undefined;
  /** The index of the event's first trace record. */
  readonly record: number;
}

/** The events and messages that stay visible while the rest of the diagram is dimmed. */
export interface Spotlight {
  readonly events: ReadonlySet<number>;
  /** The indexes of the messages that those events received or sent. */
  readonly flights: ReadonlySet<number>;
}

/** Numbers moments from 1, in the order of their list. */
export function placedMoments(data: RunData, moments: readonly PageMoment[]): PlacedMoment[] {
  let number = 0;
  return moments.map((moment): PlacedMoment => {
    const record = moment.event > 0 ? data.firstOf(moment.event) : data.firstAt(moment.timeUs);
    const event = data.event[record] ?? moment.event;
    return { ...moment, event, record, number: moment.nodes.length > 0 ? ++number : undefined };
  });
}

export function spotlightOn(events: Iterable<number>, data: RunData, all: Flights): Spotlight {
  const flights = new Set<number>();
  for (const event of events) {
    for (let i = data.firstOf(event); data.event[i] === event; i++) {
      for (const flight of [all.endedBy(i) ?? [], all.begunBy(i)].flat()) flights.add(flight);
    }
  }
  return { events: new Set(events), flights };
}
