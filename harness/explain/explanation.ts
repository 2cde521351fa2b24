/** The explanation of a failure, as plain data that the reports and the viewer show. */
import type { TraceRecord } from '../../sim/index.ts';
import type { Site } from './recording.ts';

/** The values of a site; see {@link SiteKind}. */
export interface Result {
  readonly site: Site;
  readonly values: readonly string[];
}

/** A line of the user's code that ran in an event, with everything that is needed to print it. */
export interface CodeLine {
  readonly path: string;
  readonly line: number;
  /** The function that contains the line. */
  readonly within: string;
  readonly text: string;
  readonly results: readonly Result[];
  /** How often the line ran in the event. The results are those of one of these times. */
  readonly times: number;
}

/** One event of a story. */
export interface Moment {
  readonly event: TraceRecord;
  /** What else happened in the event, such as a crash, a save or a send. */
  readonly notes: readonly TraceRecord[];
  /** The lines that matter most, in the order in which they ran. */
  readonly code: readonly CodeLine[];
  /** The number of events that took the same path through the code, if the story counts them. */
  readonly times?: number | undefined;
  /** The state that the node had published before the event, if the story shows it. */
  readonly state?: Readonly<Record<string, unknown>> | undefined;
  /** The other nodes on which the same happened. */
  readonly others?: readonly string[] | undefined;
}

export type StoryKind =
  'data' | 'writes' | 'unsaved' | 'restart' | 'rare' | 'causes' | 'stopped' | 'loop' | 'waits';

export interface Story {
  readonly kind: StoryKind;
  readonly title: string;
  readonly moments: readonly Moment[];
}

export interface Explanation {
  /** Sentences that precede the stories, such as the stage at which a Raft command stopped. */
  readonly findings: readonly string[];
  readonly stories: readonly Story[];
  /** What is missing from the explanation, and why. */
  readonly limits: readonly string[];
}
