/** Limits the recording of the user's code to a size that a page can hold. */
import { excerptWindow } from '../../explain/code/explain.ts';
import type { Job, JobReport } from '../../harness/job/job.ts';
import { stallEventOf } from './page-explanation.ts';
import { pageState } from './page-state.ts';
import type {
  RecordedEvent,
  Recording,
  SourceFile,
} from '../../definitions/recording/recording.ts';

/** Limits on a page's recording, in characters. */
export interface RecordingLimits {
  /** The steps of all events, as JSON. The nodes' state may take as much again. */
  readonly steps: number;
  /** The text of all source files. */
  readonly source: number;
}

const LIMITS: RecordingLimits = { steps: 12_000_000, source: 2_000_000 };

const MAX_SOURCE_EVENTS = 300;

/** The numbers of events that are recorded before and after a run has stopped making progress. */
const AROUND_STALL = { before: 3000, after: 300 };

/** Returns what a replay must record for the page of a run. */
export function recordedForPage(
  report: JobReport,
): Pick<
  Job,
  'recordsViews' | 'recordsState' | 'recordsFrom' | 'recordsEvents' | 'foldsLowerLayer'
> {
  const always = { recordsViews: true, recordsState: {}, foldsLowerLayer: true };
  const stall = stallEventOf(report);
  if (stall === undefined) return always;
  const recordsEvents = [stall - AROUND_STALL.before, stall + AROUND_STALL.after] as const;
  return { ...always, recordsFrom: excerptWindow(report.result), recordsEvents };
}

/**
 * Returns the part of a recording that fits into a page. Its `problems` say what was left out. The
 * steps of the story's events are kept, then those nearest to the failure. Files in which nothing
 * ran lose their text, so that a page does not reveal more source code than it needs.
 * @param story the numbers of the events that explain the failure
 * @param stall the event with which a stalled run has stopped making progress
 */
export function pageRecording(
  recording: Recording,
  story: ReadonlySet<number>,
  stall?: number,
  limits: RecordingLimits = LIMITS,
): Recording {
  const problems = [...new Set(recording.problems)];
  const fitting = nearestEvents(recording.events, stall, limits.steps);
  const isWhole = fitting.size === recording.events.length;
  const kept = isWhole ? story : withSources(recording.events, story);
  const isKept = (one: RecordedEvent): boolean => fitting.has(one) || kept.has(one.event);
  const events = recording.events.filter(isKept);
  const lastDropped = recording.events.findLast((one) => !isKept(one))?.event ?? 0;
  const droppedUntil = Math.max(lastDropped, recording.droppedUntil ?? 0);
  if (droppedUntil > 0)
    problems.push(
      `to limit its size, this page lacks the code of some events up to ${droppedUntil}`,
    );
  const filesOf = (some: readonly RecordedEvent[]): number[] =>
    some.flatMap(({ steps }) => [...new Set(steps.map(([site]) => recording.sites[site]!.file))]);
  const files = recording.files.map(({ path }): SourceFile => ({ path, text: '' }));
  const inStory = events.filter(({ event }) => story.has(event));
  let room = limits.source;
  for (const i of new Set([...filesOf(inStory), ...filesOf(events)])) {
    const file = recording.files[i]!;
    if (file.text.length > room) {
      problems.push(
        `to limit the size of this page, it has only the lines of ${file.path} that ran`,
      );
    } else {
      room -= file.text.length;
      files[i] = file;
    }
  }
  const state = recording.state && pageState(recording.state, stall ?? Infinity, limits.steps);
  return { files, sites: recording.sites, events, droppedUntil, problems, state };
}

/** Adds the nearest events that produced the values which the story's events read. */
function withSources(events: readonly RecordedEvent[], story: ReadonlySet<number>): Set<number> {
  const eventOfStep = new Map<number | undefined, RecordedEvent>();
  for (const one of events) for (const { id } of one.dependencies ?? []) eventOfStep.set(id, one);
  const kept = new Set(events.filter(({ event }) => story.has(event)));
  // The loop also visits the events that it adds.
  for (const { dependencies = [] } of kept) {
    for (const { from } of dependencies.flatMap(({ reads }) => reads)) {
      if (eventOfStep.has(from) && kept.size < MAX_SOURCE_EVENTS) kept.add(eventOfStep.get(from)!);
    }
  }
  return new Set([...kept].map(({ event }) => event));
}

/** Returns the events that fit, of those nearest to the run's end and to the start of its stall. */
function nearestEvents(
  events: readonly RecordedEvent[],
  stall: number | undefined,
  room: number,
): Set<RecordedEvent> {
  const last = events.at(-1)?.event ?? 0;
  const start = stall ?? last;
  // The rounds of a loop are alike, so most of the room goes to what precedes them.
  const loopWeight = AROUND_STALL.before / AROUND_STALL.after;
  const distanceOf = ({ event }: RecordedEvent): number =>
    event <= start ? start - event : loopWeight * Math.min(event - start, last - event);
  const nearest = events.toSorted((a, b) => distanceOf(a) - distanceOf(b));
  let size = 0;
  const end = nearest.findIndex((one) => (size += JSON.stringify(one).length) > room);
  return new Set(end === -1 ? nearest : nearest.slice(0, end));
}
