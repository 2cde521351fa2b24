import { lowerBound } from '../../../framework/common/lists.ts';
import { firstTarget } from '../model/code-links.ts';
import type { PlacedMoment } from '../model/moments.ts';
import type { CodeTarget } from '../model/recorded-code.ts';
import type { RunModel } from '../model/run-model.ts';
import { SHORTEST_US, toUs, wholeOf, within, type TimeWindow } from '../time/time-window.ts';
import type { RunState } from './run-state.ts';

/** The maximum number of messages whose labels fit on one screen. */
export const READABLE_MESSAGES = 16;
/** The maximum number of messages whose lines can be told apart on one screen. */
const DISTINCT_MESSAGES = 60;

const SMALL_RUN = { events: 1000, faults: 4 };

/** The time that is shown before a violation in a run without messages, in µs. */
const BEFORE_VIOLATION_US = 400_000;

/**
 * Returns the initial state of the timeline. It shows the violation if the run has one.
 * @param bounds the whole run, with its idle time shortened
 */
export function initialView(
  model: RunModel,
  bounds: TimeWindow,
): Pick<
  RunState,
  | 'model'
  | 'hasCursorMoved'
  | 'window'
  | 'isShort'
  | 'at'
  | 'cursorUs'
  | 'selected'
  | 'operation'
  | 'place'
  | 'trail'
> {
  const { data, violation, operations } = model;
  const isConflict = (model.failure?.operations.size ?? 0) > 1;
  const first = openingTarget(model);
  const step = first && (model.code.stepOf(first) ?? model.code.why.stepsAt(first.event).at(-1));
  const opening = first && data.firstOf(first.event);
  const shown = opening ?? violation;
  return {
    model,
    window: violation === undefined ? beginning(model, bounds) : failureWindow(model, bounds),
    hasCursorMoved: false,
    isShort: true,
    place: step?.site,
    trail: step === undefined ? [] : [{ step }],
    at: shown === undefined ? 0 : lastOfEvent(model, shown),
    cursorUs: data.timeUs[shown ?? 0] ?? 0,
    // Select nothing if several operations conflict, so that none of them appears to be at fault.
    selected: opening ?? (isConflict ? -1 : (violation ?? -1)),
    operation: isConflict || opening !== undefined ? -1 : (operations.blames[0]?.culprit ?? -1),
  };
}

/**
 * Returns the event and the line at which a failure opens: its excerpt, or else a line that its
 * report names, or else the start of its stall. The user's own check takes precedence over all.
 */
export function openingTarget(model: RunModel): CodeTarget | undefined {
  if (model.data.about.checkCode !== undefined) return undefined;
  const moment = openingMoment(model);
  return moment?.step === undefined ? firstTarget(model, moment) : moment;
}

/** Returns the last line before a run has stalled, or else the statement of the excerpt. */
function openingMoment({ moments, data }: RunModel): PlacedMoment | undefined {
  if (data.about.checkCode !== undefined) return undefined;
  const { stallEvent } = data.about.explanation;
  if (stallEvent === undefined) return moments.findLast(({ step }) => step !== undefined);
  const loop = moments.findIndex(({ startsLoop }) => startsLoop);
  const isProgress = ({ nodes, event }: PlacedMoment): boolean =>
    nodes.length > 0 && event <= stallEvent;
  return moments.slice(0, loop).findLast(isProgress) ?? moments[loop + 1];
}

/** Returns the last record that the first screen of a failure must show. */
function lastShown(model: RunModel): number {
  const { moments, data, violation = 0 } = model;
  const opening = openingMoment(model)?.record ?? violation;
  if (data.about.explanation.stallEvent !== undefined) return opening;
  return Math.max(opening, ...moments.filter(({ number }) => number).map(({ record }) => record));
}

/** Returns the index of the last trace record that belongs to the same event as `record`. */
export function lastOfEvent({ data }: RunModel, record: number): number {
  return Math.max(record, data.firstOf((data.event[record] ?? 0) + 1) - 1);
}

/**
 * Returns the time range that shows the run's first messages, but few enough to read their labels.
 */
function beginning({ flights, data }: RunModel, bounds: TimeWindow): TimeWindow {
  if (flights.length <= READABLE_MESSAGES) return bounds;
  return wholeOf(flights.fromUs[READABLE_MESSAGES] ?? data.endUs, bounds.short);
}

/** Returns true if a run is so small that its first screen has room for all of its faults. */
export function isSmall({ data, faults }: RunModel): boolean {
  return data.about.result.events <= SMALL_RUN.events && faults.length <= SMALL_RUN.faults;
}

/**
 * Returns a time range that shows a violation, its story, and as many of the faults before it as
 * fit without crowding.
 */
export function failureWindow(model: RunModel, bounds: TimeWindow): TimeWindow {
  const { data, operations, flights, moments } = model;
  const atUs = data.timeUs[lastShown(model)] ?? 0;
  const sent = lowerBound(flights.fromUs, atUs);
  const before = (count: number): number | undefined => flights.fromUs[Math.max(0, sent - count)];
  const near = before(READABLE_MESSAGES) ?? Math.max(0, atUs - BEFORE_VIOLATION_US);
  const farthest = before(DISTINCT_MESSAGES) ?? 0;
  const culprit = operations.get(operations.blames[0]?.culprit ?? -1);
  const causes = [
    culprit?.fromUs ?? atUs,
    ...(model.failure?.causes ?? []).map(({ timeUs }) => timeUs),
  ];
  const numbered = moments.filter(({ number }) => number !== undefined).map(({ timeUs }) => timeUs);
  const story = { ...bounds, fromUs: Math.min(atUs, ...numbered), untilUs: atUs };
  // An operation that returns within the story is shown from its call.
  const calls = [...(model.failure?.operations ?? [])]
    .flatMap((id) => operations.get(id) ?? [])
    .filter(({ untilUs }) => untilUs >= story.fromUs)
    .map(({ fromUs }) => fromUs);
  const context = Math.min(near, story.fromUs, ...calls, ...causes.filter((us) => us >= farthest));
  // The numbered events get at least a third of the diagram.
  const storyUs = story.fromUs < atUs ? Math.max(context, toUs(-2, story, 1)) : context;
  // Each fault of a small run matters, so one that has ended earlier is shown from its start.
  const earlier = isSmall(model) ? model.faults.filter(({ untilUs }) => untilUs <= storyUs) : [];
  const fromUs = Math.min(storyUs, ...earlier.map((fault) => fault.fromUs));
  const led = { ...bounds, fromUs, untilUs: Math.max(atUs, fromUs + SHORTEST_US) };
  const untilUs = Math.min(toUs(1.2, led, 1), toUs(1.04, { ...led, untilUs: data.endUs }, 1));
  return within({ fromUs: toUs(-0.06, led, 1), untilUs }, bounds);
}
