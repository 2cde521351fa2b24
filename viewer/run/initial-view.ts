import { lowerBound } from '../../harness/lists.ts';
import type { RunModel } from '../model/run-model.ts';
import { SHORTEST_US, toUs, wholeOf, within, type TimeWindow } from '../time/time-window.ts';
import type { RunState } from './run-state.ts';
import type { RunSummary } from './run-summary.ts';

/** The maximum number of messages whose labels fit on one screen. */
export const READABLE_MESSAGES = 16;
/** The maximum number of messages whose lines can be told apart on one screen. */
const DISTINCT_MESSAGES = 60;

/** The time that is shown before a violation in a run without messages, in µs. */
const BEFORE_VIOLATION_US = 400_000;

/** Returns the initial state of the timeline. It shows the violation if the run has one. */
export function initialView(
  model: RunModel,
  { axes }: RunSummary,
): Pick<
  RunState,
  'model' | 'window' | 'isShort' | 'at' | 'cursorUs' | 'selected' | 'operation' | 'place' | 'trail'
> {
  const { data, violation, operations } = model;
  const { bounds } = axes.short;
  const isConflict = (model.failure?.operations.size ?? 0) > 1;
  // If the code was recorded, open on the statement of the excerpt.
  const first = model.moments.findLast(({ step }) => step !== undefined);
  const step = first && model.code.stepOf(first);
  const opening = step && first?.record;
  const shown = opening ?? violation;
  return {
    model,
    window:
      violation === undefined
        ? beginning(model, bounds)
        : aroundViolation(model, violation, bounds),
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

/**
 * Returns a time range that shows a violation, its story, and as many of the faults before it as
 * fit without crowding.
 */
function aroundViolation(model: RunModel, violation: number, bounds: TimeWindow): TimeWindow {
  const { data, operations, flights, moments } = model;
  const atUs = data.timeUs[violation] ?? 0;
  const sent = lowerBound(flights.fromUs, atUs);
  const before = (count: number): number | undefined => flights.fromUs[Math.max(0, sent - count)];
  const near = before(READABLE_MESSAGES) ?? Math.max(0, atUs - BEFORE_VIOLATION_US);
  const farthest = before(DISTINCT_MESSAGES) ?? 0;
  const culprit = operations.get(operations.blames[0]?.culprit ?? -1);
  const causes = [
    culprit?.fromUs ?? atUs,
    ...(model.failure?.causes ?? []).map(({ timeUs }) => timeUs),
  ];
  const fromUs = Math.min(
    near,
    ...causes.filter((us) => us >= farthest),
    ...moments.filter(({ number }) => number !== undefined).map(({ timeUs }) => timeUs),
  );
  const led = { ...bounds, fromUs, untilUs: Math.max(atUs, fromUs + SHORTEST_US) };
  const untilUs = Math.min(toUs(1.2, led, 1), toUs(1.04, { ...led, untilUs: data.endUs }, 1));
  return within({ fromUs: toUs(-0.06, led, 1), untilUs }, bounds);
}
