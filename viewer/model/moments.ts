/** Places the events of a failure's explanation in the trace. */
import type { PageMoment } from '../../report/page/page-explanation.ts';
import type { Flights } from './flights.ts';
import type { RunData } from './run-data.ts';

/** An event of the explanation. */
export interface PlacedMoment extends PageMoment {
  /** The number that marks the event in the list and in the diagram. Starts at 1. */
  readonly number: number;
  /** The index of the event's first trace record. */
  readonly record: number;
  readonly timeUs: number;
}

/** The events and messages that stay visible while the rest of the diagram is dimmed. */
export interface Spotlight {
  readonly events: ReadonlySet<number>;
  /** The indexes of the messages that those events received or sent. */
  readonly flights: ReadonlySet<number>;
}

export interface PlacedStory {
  readonly title: string;
  readonly moments: readonly PlacedMoment[];
}

export function placedStories(data: RunData): PlacedStory[] {
  let number = 0;
  return data.about.explanation.stories.map(({ title, moments }) => ({
    title,
    moments: moments.map((moment): PlacedMoment => {
      const record = data.firstOf(moment.event);
      return { ...moment, number: ++number, record, timeUs: data.timeUs[record] ?? data.endUs };
    }),
  }));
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
